/*
 * One decision of a node, and the clients that wait for it: requests of type "propose"
 * (workloads/consensus/README.md).
 */
#ifndef DECISIONS_H
#define DECISIONS_H

#include "node.h"

#define DECISION_WAITING_MAX 8 /* the most waiting requests; one more displaces the oldest, which gets error 0 */

/* Zero-initialise before use. It does not need to be freed. */
struct decision {
	bool is_made;
	int value; /* valid once is_made is true */

	/* Private. */
	struct request *waiting[DECISION_WAITING_MAX];
	unsigned requests; /* how many requests have arrived */
};

/* Answers a client as soon as the decision is made, which may be now. */
void decision_await(struct decision *, struct node *, const struct message *);
/* Returns whether any client is still waiting and has not timed out. */
bool decision_is_awaited(const struct decision *);
/* Makes the decision, and answers the waiting clients. */
void decision_make(struct decision *, int value);
/* Returns the value, or null if there is none yet, as a new reference for a program's describe(). */
json_t *decision_describe(const struct decision *);

#endif
