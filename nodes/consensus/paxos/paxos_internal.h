/*
 * The state of Multi-Paxos, its messages, and what its files call of each other. Every node is an acceptor and a
 * replica, and at times the leader. Ballot b belongs to node b mod n. A value is a request (sessions.h), or null, which
 * does nothing.
 *
 * Why it works. A value is chosen for a slot once a quorum of phase 2 has accepted it in one ballot. Before a leader
 * proposes anything, a quorum of phase 1 promises it to accept nothing of a lower ballot, and reports what it has
 * accepted so far. These two quorums share a node; usually both are majorities. So if a lower ballot has chosen a
 * value, or still can, one of the reports has it. The leader proposes the reported value with the highest ballot. By
 * induction over the ballots that is the chosen one, so no slot ever gets a second value (Paxos §2.2).
 *
 *	paxos_request	replica to leader	give this request a slot			leader.c
 *	paxos_prepare	leader to acceptors	phase 1a: promise my ballot			acceptor.c
 *	paxos_promise	in answer		phase 1b: I do, and have accepted these		leader.c
 *	paxos_accept	leader to acceptors	phase 2a: accept this value for this slot	acceptor.c
 *	paxos_accepted	in answer		phase 2b: I have				leader.c
 *	paxos_preempted	in answer to any	I have promised a higher ballot			paxos.c
 *	paxos_chosen	leader to replica	my proposals up to this slot are chosen		replica.c
 *	paxos_fetch	replica to leader	I lack chosen values				replica.c
 *	paxos_missed	leader to replica	here they are, or a snapshot			replica.c
 *	paxos_life	any to any		this is my incarnation				incarnation.h
 *
 * Arguments are borrowed unless it says otherwise.
 */
#ifndef PAXOS_INTERNAL_H
#define PAXOS_INTERNAL_H

#include <assert.h>

#include "incarnation.h"
#include "leader_timeout.h"
#include "paxos.h"
#include "record_log.h"
#include "sessions.h"
#include "wire.h"

/* ---- messages ------------------------------------------------------------ */

/* The most frequent types come first. */
enum paxos_type {
	PAXOS_ACCEPT,
	PAXOS_ACCEPTED,
	PAXOS_REQUEST,
	PAXOS_CHOSEN,
	PAXOS_PREPARE,
	PAXOS_PROMISE,
	PAXOS_FETCH,
	PAXOS_MISSED,
	PAXOS_PREEMPTED,
};

/* A value that an acceptor has accepted: van Renesse and Altinbuken's pvalue. */
struct paxos_pvalue {
	int64_t slot, ballot;
	json_t *value;
};

/* messages.c says which members each type has. */
struct paxos_message {
	/* Every message says this about its sender. Several types say no more. */
	int peer;
	int64_t ballot;  /* that it has promised */
	int64_t applied; /* its last applied slot */

	json_t *request;
	int64_t slot;
	json_t *value;

	/* What was chosen in slots that the sender has applied and the receiver has not. One of the two is NULL. */
	json_t *values; /* an array, which ends with the sender's last applied slot */
	json_t *state;  /* a snapshot after that slot */

	json_t *accepted; /* an array of the pvalues of later slots */
};

typedef void paxos_handler_fn(struct paxos *, const struct paxos_message *);

/* ---- state --------------------------------------------------------------- */

struct paxos_slot {
	int64_t ballot; /* in which the value was accepted; 0: in none */
	json_t *value;  /* in an applied slot: the chosen one */
};

enum paxos_role {
	PAXOS_FOLLOWER,
	PAXOS_SCOUT,  /* it runs phase 1 */
	PAXOS_LEADER, /* it has the promises of a quorum, and runs phase 2 */
};

/* The state of phase 1. */
struct paxos_scout {
	bool *promised;                /* by node */
	struct paxos_pvalue *reported; /* what these nodes have accepted */
	size_t reported_count, reported_capacity;
	int64_t sent_ms;
};

/* What a leader proposes for a slot: the state of phase 2, or of a commander. */
struct paxos_proposal {
	json_t *value;
	struct request_id id; /* sequence number 0: the value is no request */
	bool *accepted;       /* by node */
	int64_t sent_ms;
};

struct paxos {
	struct node *node;
	struct record_log records;
	struct incarnations incarnations;
	uint64_t timer;
	struct paxos_quorums quorums;
	bool has_warned; /* of a peer with other quorums */

	/* The acceptor. */
	int64_t ballot;           /* the promise: it accepts nothing in a lower one */
	struct paxos_slot *slots; /* a ring of those after `base`, up to applied + window */
	int64_t base;             /* the values up to this slot are forgotten */
	int64_t keep;             /* how many applied slots are not */
	int64_t window;           /* PAXOS_WINDOW, or less: see node_limit() */

	/* The replica. */
	struct sessions sessions;
	int64_t applied;
	int64_t chosen;     /* the leader of `ballot` has applied so many slots */
	int64_t fetch_ms;   /* when to ask for those that have not come */
	int64_t waiting_ms; /* since when its clients have waited in vain */
	int64_t timeout_ms;

	/* The leader of `ballot`. */
	enum paxos_role role;
	struct paxos_scout scout;
	json_t *queue;                                 /* an array of requests that wait for the end of phase 1 */
	struct paxos_proposal proposals[PAXOS_WINDOW]; /* a ring of those after `applied`, up to `proposed` */
	int64_t proposed;
	bool *first_asked;   /* by node: the quorum that has chosen a value last. NULL: the leader is not thrifty */
	int64_t *applied_at; /* by node: its last applied slot when it has sent its latest request */
};

/* ---- paxos.c ------------------------------------------------------------- */

/* Returns the index of the node that this node's ballot belongs to. */
int paxos_leader(const struct paxos *);
/* Promises a sender's higher ballot, or refuses its lower one. Returns whether both now have the same. */
bool paxos_compare_ballots(struct paxos *, const struct paxos_message *);

/* ---- quorums.c ----------------------------------------------------------- */

/* NULL stands for majorities, and a leader that is not thrifty. */
void paxos_quorums_init(struct paxos *, const struct paxos_quorums *);
/* Returns whether each quorum of phase 1 shares a node with each one of phase 2. */
bool paxos_quorums_meet(const struct paxos *);
/* Return whether a set, which has a flag for each node, is a quorum of phase 1, or of phase 2. */
bool paxos_is_quorum1(const struct paxos *, const bool *nodes);
bool paxos_is_quorum2(const struct paxos *, const bool *nodes);
/* Returns whether a peer gets a new proposal at once. All do, unless a thrifty leader knows a quorum that answers. */
bool paxos_is_asked_first(const struct paxos *, int peer);
/* Tells a thrifty leader of a quorum that has just answered. */
void paxos_ask_first(struct paxos *, const bool *quorum);
/* Names the quorums in a message or record, unless they are majorities. */
void paxos_add_quorums(const struct paxos *, json_t *object);
/* Reads them from there into `named`, as zeros if they are malformed. Returns whether they are this node's. */
bool paxos_has_same_quorums(const struct paxos *, json_t *object, struct paxos_quorums *named);

/* ---- acceptor.c ---------------------------------------------------------- */

/* Returns a slot after `base`, up to the end of the window. */
struct paxos_slot *paxos_slot(const struct paxos *, int64_t slot);
/* Returns whether a slot is within the window after the last applied one. */
bool paxos_is_open(const struct paxos *, int64_t slot);
/* Replaces what a slot holds, in memory. */
void paxos_put(struct paxos *, int64_t slot, int64_t ballot, json_t *value);
/* Promises a higher ballot, durably. The node becomes a follower. */
void paxos_promise(struct paxos *, int64_t ballot);
/* Accepts a value for an open slot in the promised ballot, durably. */
void paxos_accept(struct paxos *, int64_t slot, json_t *value);
/* Returns the pvalue of a slot, and an array of those of all open slots, as new JSON. */
json_t *paxos_pvalue(const struct paxos *, int64_t slot);
json_t *paxos_pvalues(const struct paxos *);
paxos_handler_fn paxos_on_prepare, paxos_on_accept;

/* ---- leader.c ------------------------------------------------------------ */

/* Begins phase 1 with a new ballot. */
void paxos_campaign(struct paxos *);
/* Forgets all that a scout or leader knows. */
void paxos_resign(struct paxos *);
/* Proposes a request of any node, if the ballot is this node's. */
void paxos_take_request(struct paxos *, json_t *request);
paxos_handler_fn paxos_on_request, paxos_on_promise, paxos_on_accepted;
/* Sends again what was not answered. */
void paxos_leader_tick(struct paxos *);

/* ---- replica.c ----------------------------------------------------------- */

/* Applies the value that was chosen for the next slot, in memory. */
void paxos_apply(struct paxos *, json_t *value);
/* Applies it, and stores it. */
void paxos_learn(struct paxos *, json_t *value);
/* Jumps to the state after a later slot, in memory. Returns false if the slot is no later one, or the state is none. */
bool paxos_restore(struct paxos *, int64_t applied, json_t *state);
/* Applies what a sender has applied, as far as its message tells. */
void paxos_catch_up(struct paxos *, const struct paxos_message *);
/* Sends a paxos_missed, or a paxos_promise with `accepted`: what was chosen after the peer's last applied slot. */
void paxos_send_chosen(struct paxos *, int peer, int64_t applied, json_t *accepted);
paxos_handler_fn paxos_on_chosen, paxos_on_fetch, paxos_on_missed;
/* Sends the requests of this node's clients to a new leader. */
void paxos_resend_requests(struct paxos *);
/* Repeats requests, fetches slots, and replaces the leader. */
void paxos_replica_tick(struct paxos *);

/* ---- messages.c ---------------------------------------------------------- */

/* Sends a message, and adds what it says about its sender. The struct may be NULL if the type says no more. */
void paxos_send(struct paxos *, int peer, enum paxos_type, const struct paxos_message *);
/* Messages and records have the same form of a struct paxos_pvalue. */
extern const struct wire_member paxos_pvalue_members[];

/* ---- records.c ----------------------------------------------------------- */

/* Each stores a change that the state has already, before any message of this turn leaves. */
void paxos_store_promise(struct paxos *);
void paxos_store_accepted(struct paxos *, int64_t slot);
void paxos_store_chosen(struct paxos *, json_t *value); /* of the last applied slot; NULL: an earlier record has it */
void paxos_store_snapshot(struct paxos *);
/* Takes up what an earlier process has stored. */
void paxos_load(struct paxos *);

#endif
