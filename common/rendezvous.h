/*
 * Rendezvous hashing: all nodes agree, without asking, which of them owns a
 * key. The owner is the node with the highest hash of its id and the key. So
 * the order of the list of nodes does not matter, and removing a node would
 * move only that node's keys (Thaler and Ravishankar, Using Name-Based Mappings
 * to Increase Hit Rates, IEEE/ACM ToN 6(1), 1998).
 */
#ifndef RENDEZVOUS_H
#define RENDEZVOUS_H

#include "node.h"

/* Returns the index of the key's owner. */
int rendezvous(const struct node *, const char *key);

#endif
