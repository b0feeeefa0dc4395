/*
 * What the modules of three-phase commit offer each other. Programs include three_phase.h instead.
 *
 * Why it works. A process that has voted yes is Uncertain: the others may have aborted. PRE-COMMIT tells it that all
 * have voted yes, which makes it Committable. A coordinator commits only when every process has acknowledged that or
 * has failed. This gives the non-blocking property:
 *
 *	NB	While an operational process is Uncertain, no process has committed, whether operational or failed.
 *
 * And a coordinator aborts only while no operational process is Committable. So the state of any operational process
 * is enough to finish: Uncertain allows an abort, and Committable a commit. A new coordinator restores NB before it
 * commits, so it may fail, too.
 *
 * All this rests on time-outs that never err: "has failed" means "has not answered in time". In a partition each side
 * takes the other for failed, and an Uncertain side aborts what a Committable side commits.
 *
 * A process that was started again is no longer operational for the transactions in its log: it may have missed a
 * PRE-COMMIT or an ABORT. It keeps its locks, and waits to be told (recovery.c).
 *
 * The processes of a transaction are the client's node, called its home, and then the nodes of its accounts. A
 * process's place in this list is its rank. They become coordinator in this order.
 *
 * Messages:
 *
 *	vote_req	home to all		lock your accounts, and vote
 *	yes, no		to the home
 *	pre_commit	coordinator to all	all have voted yes
 *	ack		to the coordinator	I am Committable
 *	commit, abort	to anybody		the sender's decision
 *	ur_elected	to the next coordinator	all before you have failed
 *	state_req	new coordinator to all	follow me, and report your state
 *	state		to the coordinator	Uncertain or Committable
 *	decision_req	to all			tell me the decision, if you have one
 *	recovered	to all			I have failed, and this is what my log says
 */
#ifndef THREE_PHASE_INTERNAL_H
#define THREE_PHASE_INTERNAL_H

#include "account_locks.h"
#include "incarnation.h"
#include "three_phase.h"
#include "wire.h"

constexpr int HOME = 0; /* the rank of the first coordinator */
constexpr int PROCESSES_MAX = 1 + BRANCH_ACCOUNTS;
constexpr int64_t NUMBER_MAX = (int64_t)1 << 62; /* no home gets there by counting */

/* Time-outs, in multiples of delay_ms. */
constexpr int COORDINATOR_WAITS = 2; /* for a message to go there, and its answer to come back */
constexpr int PARTICIPANT_WAITS = 3; /* for the coordinator to wait as long, and its next message to come */

/* A process forgets a transaction when it aborts. So the state Aborted is that of any transaction it does not know. */
enum state {
	NOT_VOTED, /* it waits for its lock, and may still abort on its own */
	UNCERTAIN,
	COMMITTABLE,
	COMMITTED, /* until all other processes have committed, too */
};

/* What the coordinator waits for. */
enum phase { NOT_COORDINATING, COLLECTING_VOTES, COLLECTING_STATES, COLLECTING_ACKS };

struct transaction_id {
	int home;       /* a node's index */
	int64_t number; /* the home counts from 1 */
};

/* What a transaction is to do. */
struct work {
	bool is_read;             /* of all accounts */
	struct transfer transfer; /* otherwise */
	int64_t began_ms;         /* by the home's wall clock */
};

/* What this process knows of one of the transaction's processes. */
struct process {
	int node;
	bool is_awaited;    /* by the coordinator, in this phase */
	bool has_failed;    /* the coordinator has awaited it in vain */
	bool has_committed; /* known once this process has */

	/* After a restart: what its log says. */
	bool has_recovered;
	enum state logged_state;
	int logged_coordinator;
};

/* One process's part in one transaction. */
struct transaction {
	TAILQ_ENTRY(transaction) entry;
	struct three_phase *site;
	struct transaction_id id;
	struct work work;
	struct process processes[PROCESSES_MAX]; /* by rank */
	int count;
	int self; /* the rank of this process */

	enum state state;
	int coordinator;           /* a rank. All before it have failed: the set UP is this one and those behind it */
	bool is_recovering;        /* this process has failed since its vote */
	struct account_lock *lock; /* NULL once it has committed */
	uint64_t timer;

	/* At the coordinator: */
	enum phase phase;
	bool has_seen_committable;

	/* At the home: */
	struct request *client; /* NULL if it is answered, or was lost in a kill */
	three_phase_reply_fn *reply;
	json_t *balances; /* money: what the voters have reported to a read */
};

TAILQ_HEAD(transactions, transaction);

struct three_phase {
	struct node *node;
	struct three_phase_options options;
	struct durable durable;
	struct incarnations incarnations;
	int64_t started_ms;

	json_t *balances; /* money: this node's accounts */
	struct account_locks locks;
	struct transactions transactions; /* in the order of arrival */
	size_t open;                      /* how many there are */
	int64_t last_number;              /* of this node's own transactions */
	int64_t *forgotten; /* by home: the highest number that was forgotten. Up to it, a VOTE-REQ gets a no */
};

enum three_phase_type {
	VOTE_REQ,
	YES,
	NO,
	PRE_COMMIT,
	ACK,
	COMMIT,
	ABORT,
	UR_ELECTED,
	STATE_REQ,
	STATE,
	DECISION_REQ,
	RECOVERED,
};

/* A message, or a record of the DT log. messages.c and dt_log.c say which members each type has. */
struct three_phase_message {
	int node; /* the sender */
	int rank; /* of the sender, if the receiver knows the transaction */
	struct transaction_id id;
	struct work work;
	enum state state;
	int coordinator;  /* a rank */
	json_t *balances; /* money; borrowed, and may be NULL */
	int reason;       /* for a no: the error for the client */
};

typedef void three_phase_handler_fn(struct transaction *, const struct three_phase_message *);
/* For a transaction that the receiver does not know. */
typedef void three_phase_unknown_fn(struct three_phase *, const struct three_phase_message *);

/* ---- three_phase.c ---------------------------------------------------------------------- */

struct three_phase *three_phase_of(struct node *);

/* ---- transaction.c ---------------------------------------------------------------------- */

/* Adds a transaction that waits for its lock. Returns NULL if this node is none of its processes. */
struct transaction *three_phase_add(struct three_phase *, struct transaction_id, const struct work *);
/* Returns the transaction, or NULL. */
struct transaction *three_phase_find(const struct three_phase *, struct transaction_id);
/* Frees the transaction with its lock and its timer, and logs nothing. */
void three_phase_remove(struct transaction *);
/* Gives up the transaction's lock, if it has one. */
void three_phase_unlock(struct transaction *);
/* Returns the rank of a node, or -1. */
int three_phase_rank(const struct transaction *, int node);
/* Returns whether this node may take part in one more transaction. */
bool three_phase_has_room(const struct three_phase *);
/* Calls the function with the transaction after so many delays, in place of its last timer. */
void three_phase_set_timer(struct transaction *, int delays, timer_fn *);

/* ---- phases.c. Any function that takes a transaction may end it, and so free it ---------- */

/* Begins a transaction of which this node is the home. Consumes the request. */
void three_phase_begin(struct three_phase *, struct request *, const struct work *, three_phase_reply_fn *);
/* Lets all transactions vote that need wait no longer. Call it at the end of each handler and timer. */
void three_phase_cast_votes(struct three_phase *);
/* Begins a phase: sends a message to all of UP that have not failed, and waits for their answers. */
void three_phase_collect(struct transaction *, enum phase, enum three_phase_type);
/* Counts the answer of a process. The last one ends the phase. */
void three_phase_count_answer(struct transaction *, int rank);
/* Makes the coordinator Committable, and then all others. */
void three_phase_pre_commit(struct transaction *);

three_phase_unknown_fn three_phase_on_vote_req;
three_phase_handler_fn three_phase_on_yes, three_phase_on_no, three_phase_on_pre_commit, three_phase_on_ack;

/* ---- decision.c ------------------------------------------------------------------------- */

void three_phase_commit(struct transaction *);
/* A client that waits here gets the error. */
void three_phase_abort(struct transaction *, enum error);
/* Asks the processes that are not known to have committed, again and again. `arg` is a Committed transaction. */
timer_fn three_phase_ask_stragglers;
/*
 * Answers a request with this process's decision. It aborts first if it has not voted, or if the transaction is NULL.
 * Returns false, and does nothing, if it is Uncertain or Committable.
 */
bool three_phase_tell_decision(struct three_phase *, struct transaction *, const struct three_phase_message *);

three_phase_handler_fn three_phase_on_commit, three_phase_on_abort;
three_phase_unknown_fn three_phase_on_early_abort;

/* ---- termination.c ---------------------------------------------------------------------- */

/* Waits for the coordinator's next message, and elects another coordinator if none comes. */
void three_phase_await_coordinator(struct transaction *);
/* Goes on when a new coordinator has the states of all operational processes. */
void three_phase_apply_termination_rule(struct transaction *);

three_phase_handler_fn three_phase_on_ur_elected, three_phase_on_state_req, three_phase_on_state;

/* ---- recovery.c ------------------------------------------------------------------------- */

/* Takes up all transactions that the log has brought back. */
void three_phase_recover(struct three_phase *);

three_phase_handler_fn three_phase_on_decision_req, three_phase_on_recovered;

/* ---- dt_log.c. Records are on the disk before any message of the same turn leaves -------- */

/* Restores the balances and the transactions from the log. */
void three_phase_load(struct three_phase *);
/* Each logs a change that the state has already. */
void three_phase_log_start(struct three_phase *);
void three_phase_log_state(const struct transaction *);
void three_phase_log_end(struct three_phase *, struct transaction_id);

/* ---- messages.c ------------------------------------------------------------------------- */

/* Returns what this process can say of a transaction, without balances. */
struct three_phase_message three_phase_report(const struct transaction *);
/* These send that report to one of the transaction's processes, or to all the others. */
void three_phase_tell(const struct transaction *, int rank, enum three_phase_type);
void three_phase_tell_others(const struct transaction *, enum three_phase_type);
void three_phase_send(struct three_phase *, int node, enum three_phase_type, const struct three_phase_message *);

/* What messages and records share. Set `work.is_read` before decoding: only a "transfer" clears it. */
extern const struct wire_member three_phase_id_members[], three_phase_work_members[];
extern const char *const three_phase_state_names[];

#endif
