/*
 * What the modules of CASPaxos offer each other. Programs include caspaxos.h instead.
 *
 * A ballot is the number of a proposal (CASPaxos §2.1). Here a pair (counter, node) is one number:
 * counter * nodes + node. 0 stands for none. All times are in milliseconds of node_now_ms().
 */
#ifndef CASPAXOS_INTERNAL_H
#define CASPAXOS_INTERNAL_H

#include <sys/queue.h>
#include <sys/tree.h>

#include "caspaxos.h"
#include "dedup.h"
#include "incarnation.h"
#include "rtt.h"
#include "wire.h"

/* ---- messages ------------------------------------------------------------ */

enum caspaxos_type {
	CASPAXOS_STATE,   /* an acceptor's answer to each of the next three: what it has promised and accepted now */
	CASPAXOS_ACCEPT,  /* accept this state, and promise the next ballot */
	CASPAXOS_PREPARE, /* promise this ballot */
	CASPAXOS_READ,    /* what have you accepted? It may bring the highest state that the reader has found */
	CASPAXOS_FORWARD, /* to the home of a contended key: perform this operation */
};

/* messages.c says which members each type has. All pointers are borrowed. */
struct caspaxos_message {
	const struct message *request; /* for the reply to a forward */
	int from;
	int64_t incarnation; /* of the sender */
	json_t *key, *state;
	json_t *round, *sent; /* the number and the time of a question: its answer repeats them as they came */
	int64_t ballot, next;
	int64_t known; /* the ballot of a state that the proposer has */
	int64_t promised, accepted;
	json_t *command;
	int64_t id, to; /* of a forward: its number, and the incarnation that it is meant for */
};

typedef void caspaxos_handler_fn(struct caspaxos *, const struct caspaxos_message *);

/* ---- a register ---------------------------------------------------------- */

/*
 * What an acceptor keeps for one register.
 *
 * A state is {"value": any, "changes": [ballot by node]}, without "value" if the register has none. "changes" tells
 * which change of each node the state contains last: batch_done_in(). States are never changed, only replaced, so
 * references to them can be shared.
 */
struct acceptor {
	int64_t promised;       /* it takes part in no lower ballot */
	int64_t accepted;       /* the ballot that it has accepted last, ... */
	json_t *state;          /* ... and the state; NULL: none */
	int64_t reserved_until; /* before this, the promise excludes other proposers, whatever their ballots are */
};

/* A client's request. It is in the queue or in the batch of its register, or a peer has it. */
struct operation {
	STAILQ_ENTRY(operation) entry;
	struct caspaxos *paxos;
	struct request *request;
	json_t *key, *command; /* owned */
	bool reads;            /* it never changes anything, so it can be performed any number of times */
	bool from_peer;        /* a peer has forwarded it: it is not forwarded again */
	bool uncertain;        /* an accept message has it: only the outcome of that can refuse it */
	int home;              /* the node that it was forwarded to */
};
STAILQ_HEAD(operations, operation);

/* An accept message has left with the batch applied. */
struct attempt {
	int64_t ballot;
	json_t *replies; /* what the operations are answered if the attempt has succeeded, in their order; owned */
};

enum phase {
	PHASE_IDLE,
	PHASE_WAITING, /* to try again */
	PHASE_READING,
	PHASE_PREPARING,
	PHASE_ACCEPTING
};

/* The last answer of an acceptor. It counts if `round` is the register's. */
struct view {
	int64_t round, promised, accepted;
	int asked;       /* how often it was asked in this round */
	int64_t offered; /* reading: the ballot of the state that was sent along */
};

struct reg {
	RB_ENTRY(reg) entry;
	struct caspaxos *paxos;
	char *text;  /* the key as canonical JSON */
	json_t *key; /* owned */
	uint64_t hash;
	struct acceptor acceptor;

	/* batch.c: what this node's proposer works on */
	struct operations queue, batch;
	size_t queued;
	struct attempt attempts[CASPAXOS_ATTEMPTS_MAX]; /* with this batch */
	size_t attempt_count;

	/* proposer.c */
	json_t *replies; /* what the batch is answered if the round succeeds; owned */
	bool no_read;    /* the batch changes something, or reading has not worked */
	int refusals;    /* of the batch, in a row */
	int64_t seen;    /* the highest ballot that anybody has promised */

	/* proposer.c: a majority has promised this ballot already (CASPaxos §2.2.1); 0: none. What it had accepted
	 * then: */
	int64_t prepared;
	int64_t prepared_base;  /* the highest ballot, ... */
	json_t *prepared_state; /* ... and its state; owned */

	/* forward.c */
	int64_t contended_until; /* others propose for this key, too */

	/* round.c: the question to the acceptors that is open now */
	enum phase phase;
	int64_t round;      /* its number */
	int64_t ballot;     /* preparing, accepting: the ballot that is asked for, ... */
	int64_t next;       /* ... accepting: and the one to promise for the next accept */
	int64_t best;       /* the highest ballot that was accepted anywhere; accepting: the one to be accepted */
	json_t *best_state; /* its state; owned */
	int64_t base;       /* accepting: the ballot of the state that this one was made of */
	struct view *views; /* by node */
	int64_t wait_ms;    /* for answers */
	bool repeated;      /* silent nodes were asked a second time */
	uint64_t timer;
};

RB_HEAD(reg_tree, reg);
RB_PROTOTYPE(reg_tree, reg, entry, reg_by_text)

/* ---- the node ------------------------------------------------------------ */

/* What a node knows of a peer. */
struct peer_state {
	int64_t incarnation;   /* 0: not known */
	bool silent;           /* it did not answer in time when it was last asked */
	int64_t waiting_since; /* operations were forwarded to it, and nothing was heard since; -1: no */
	int64_t avoided_until; /* nothing is forwarded to it before that */
	int64_t last_forward;  /* the number of the last operation that was forwarded to it */
	struct dedup forwards; /* the operations that it has forwarded to us */
};

struct caspaxos {
	struct node *node;
	caspaxos_apply_fn *apply;
	int self, count; /* nodes are named by their place in the list of init */
	int quorum;      /* how many are a majority */
	struct reg_tree registers;
	struct peer_state *peers; /* by node */
	int64_t rounds;           /* the number of the last round */
	struct rtt trips;
	int64_t contended_until; /* the same for any key: new keys may be contended as well */
	int64_t incarnation;     /* with a disk they are counted; without one this is a random number */
	struct incarnations incarnations;
	bool claims; /* nodes are compared while they run: reg_claim() */
	bool dirty;  /* a record was appended in this turn, and must be synced */
};

/* ---- caspaxos.c: registers ----------------------------------------------- */

struct reg *reg_find(struct caspaxos *, const json_t *key); /* NULL if there is none */
struct reg *reg_get(struct caspaxos *, const json_t *key);  /* creates it if there is none */
void reg_free(struct reg *);
/* Replaces the state at `place`. Borrows `state`. */
void reg_set_state(json_t **place, json_t *state);
/* Ends the process if another node of the simulation has claimed another value for (what, register, ballot). */
void reg_claim(const struct reg *, const char *what, int64_t ballot, uint64_t value);
/* Logs one decision of the protocol, at level debug. */
void reg_trace(const struct reg *, const char *what, int64_t ballot);
caspaxos_handler_fn caspaxos_on_read, caspaxos_on_prepare, caspaxos_on_accept, caspaxos_on_state;

/* ---- messages.c: JSON ---------------------------------------------------- */

/* Returns a new body. It fills in this node's incarnation. */
json_t *caspaxos_encode(const struct caspaxos *, enum caspaxos_type, struct caspaxos_message);

/* ---- acceptor.c: promises and accepted states ---------------------------- */

/* Loads what an earlier incarnation has stored, and counts this one. */
void acceptor_begin(struct caspaxos *);
/* Promises the ballot, unless a higher one was promised or another proposer has the register reserved. */
void acceptor_prepare(struct reg *, int64_t ballot);
/* Accepts a state (borrowed), unless a higher ballot was promised. Then promises `next`; 0: nothing more. */
void acceptor_accept(struct reg *, int64_t ballot, json_t *state, int64_t next);
/* Whether another proposer has the register reserved. */
bool acceptor_is_reserved(const struct reg *, int64_t ballot);
/* Makes everything durable that was promised and accepted in this turn. */
void acceptor_sync(struct caspaxos *);

/* ---- proposer.c: which questions a batch needs --------------------------- */

/* All three may free the register. */
void proposer_work(struct reg *); /* starts the next round if there is something to do and none is open */
void proposer_step(struct reg *); /* an answer has come */
void proposer_timeout(struct reg *);

/* ---- round.c: one question to a majority --------------------------------- */

/* Starts a round, and asks as many peers as are needed. */
void round_begin(struct reg *, enum phase);
/* Asks others in place of the `refused` ones. False if there are not enough left. */
bool round_ask_more(struct reg *, int refused);
/* Reading: sends the highest state to an acceptor that lacks it. */
void round_offer(struct reg *, int node);
/* Whether that node has answered in this round. */
bool round_has(const struct reg *, int node);
/* Takes an answer. Borrows `state`. False if it belongs to another round, or cannot be. */
bool round_answer(struct reg *, int node, int64_t round, int64_t promised, int64_t accepted, json_t *state);
/* Asks everybody who has not answered. */
void round_again(struct reg *);
void round_end(struct reg *);
/* Ends the round. proposer_timeout() is called after `ms`. */
void round_pause(struct reg *, int64_t ms);
/* What a round trip rarely exceeds. */
int64_t round_trip_ms(const struct caspaxos *);

/* ---- batch.c: client requests -------------------------------------------- */

/* Takes a request. Borrows key, steals command. Answers with error 11 at a limit. */
void operation_take(struct caspaxos *, struct request *, json_t *key, json_t *command, bool reads, bool from_peer);
/* Queues an operation that was certainly not performed. */
void operation_queue(struct operation *);
void operation_free(struct operation *);
/* Answers all requests on that register with an error: this node takes no part any more. */
void operations_fence(struct reg *);

/* Moves operations from the queue to the batch, if that can still change. */
void batch_fill(struct reg *);
/* Drops operations that nobody waits for any more, if that is still possible. False if the batch is empty. */
bool batch_prune(struct reg *);
/* Applies the batch. *changed: the new state (a new reference), NULL if it is the same. Returns the replies. */
json_t *batch_apply(struct reg *, json_t *state, int64_t ballot, json_t **changed);
/* Whether the batch would change that state. */
bool batch_changes(struct reg *, json_t *state);
/* The state of a register without a value (a new reference). */
json_t *batch_nothing(const struct reg *);
/* The replies of the attempt that this state contains, or NULL. Borrowed. */
json_t *batch_done_in(const struct reg *, const json_t *state);
/* The next accept message will contain the batch. Steals replies. */
void batch_attempt(struct reg *, int64_t ballot, json_t *replies);
/* Answers the batch, and empties it. Borrows replies; NULL: nobody can tell what has become of it. */
void batch_finish(struct reg *, json_t *replies);

/* ---- forward.c: contended keys ------------------------------------------- */

/* Another node proposes for this key, too. */
void forward_contended(struct reg *);
/* Whether another node should perform the batch. */
bool forward_wanted(const struct reg *);
/* Forwards what can be forwarded. */
void forward_batch(struct reg *);
/* That peer is there: a message of it has come. */
void forward_heard(struct caspaxos *, int peer);
caspaxos_handler_fn forward_receive;

#endif
