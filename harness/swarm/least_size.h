/* Many consensus libraries refuse a cluster of one node, or of two. This finds out whether a program does. */
#ifndef LEAST_SIZE_H
#define LEAST_SIZE_H

#include "harness/options/options.h"

/*
 * For a swarm of the user's program that has crashed: starts a cluster of each size, without operations or faults. If
 * only the smallest ones crash, it appends a line with the --node-count that leaves them out.
 */
void least_size_advise(const struct options *, struct buffer *);

#endif
