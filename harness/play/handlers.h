/* Tells the page which functions a node enters in each turn. It says nothing of a node that lacks entered.h. */
#ifndef HANDLERS_H
#define HANDLERS_H

#include "answer.h"
#include "harness/network/net.h"

/* Takes what the network shows its onlooker during the page's period. A process may watch only one run. */
void handlers_note(struct answer_writer *, enum net_sight, const char *node, int64_t now, const struct envelope *);

#endif
