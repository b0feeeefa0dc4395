/*
 * A replicated counter, as a state-based CRDT on replication.h. nodes/crdts/pn-counter.c
 * says why it works and what it promises.
 *
 * A program takes its state, start(), read handler and options from here. Its stop()
 * is replication_stop(), and its routes include REPLICATION_ROUTE.
 */
#ifndef PN_COUNTER_H
#define PN_COUNTER_H

#include "replication.h"

/*
 * What one incarnation of a node has added and taken away: its elements of the paper's vectors P and N. Neither ever
 * shrinks. They are wider than 64 bits, because a node may add and take away the largest number again and again.
 */
struct pn_counter_sums {
	unsigned __int128 increments, decrements;
};

/* The state of the program: its state_size is sizeof(struct pn_counter). The members are private. */
struct pn_counter {
	struct replication replication; /* first; its log has the newest sums of every incarnation */
	int64_t gossip_ms;              /* option */
	struct pn_counter_sums own;
	__int128 value; /* all increments less all decrements, as far as this node knows */
};

/* The program's start(). */
void pn_counter_start(struct node *);

/* Adds `delta`, which may be negative, and answers the request: with add_ok, or with error 22 on overflow. */
void pn_counter_add(struct node *, const struct message *, int64_t delta);
/* The handler of "read". Answers with the value, even if that does not fit into 64 bits. */
void pn_counter_read(struct node *, const struct message *);

/* The program's options. */
extern const struct option_spec pn_counter_options[];

/* The program's describe(): the value, and the paper's vectors P and N. N is left out while it is all zero. */
json_t *pn_counter_describe(struct node *);

#endif
