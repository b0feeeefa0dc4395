/*
 * The state of Calvin, its messages, and what its files call of each other. Every node has the paper's three layers: a
 * sequencer, a scheduler, and the storage of one partition. A transaction's position is its place in the log, from 1.
 *
 *	raft_...		any to any			put this batch into the log		input_log.c
 *	calvin_reads		participant to who collects	I have read this, for these positions	remote_reads.c
 *	calvin_fetch		who collects to participant	I lack your reads for these positions	remote_reads.c
 *	calvin_behind		replica to replica		what I need was truncated		checkpoint.c
 *	calvin_checkpoint	in answer			here is our partition			checkpoint.c
 *
 * None of them is a vote or a decision. All replicas of a partition read the same for a position, also when they replay
 * the log. So it does not matter which of them sends the reads, how often, or how late.
 *
 * Arguments are borrowed unless it says otherwise.
 */
#ifndef CALVIN_INTERNAL_H
#define CALVIN_INTERNAL_H

#include <sys/queue.h>
#include <sys/tree.h>

#include <assert.h>

#include "calvin.h"
#include "wire.h"

/* ---- messages ------------------------------------------------------------ */

enum calvin_type { CALVIN_READS, CALVIN_FETCH, CALVIN_BEHIND, CALVIN_CHECKPOINT };

/* messages.c says which member each type has. */
struct calvin_message {
	int peer;           /* the sender */
	json_t *reads;      /* [[position, {key: list}], ...] */
	json_t *positions;  /* [position, ...] */
	int64_t finished;   /* the sender's calvin_scheduler_finished() */
	json_t *checkpoint; /* see checkpoint.c */
};

typedef void calvin_handler_fn(struct calvin *, const struct calvin_message *);

/* ---- the sequencing layer ------------------------------------------------ */

/* A transaction's input, which is all that is logged of it. As JSON it is [sequencer, id, ops]. */
struct calvin_input {
	int sequencer; /* the node that has its client */
	int64_t id;    /* by which that node knows it */
	json_t *ops;
};

/* Raft's state machine. It is the same at all nodes. */
struct calvin_log {
	int64_t base;        /* positions up to here are truncated */
	json_t *inputs;      /* of the positions behind it */
	size_t bytes;        /* of these */
	int64_t data_bytes;  /* of the lists of all partitions, at most */
	int64_t point;       /* the position that checkpoints are to cover in this round */
	int64_t *checkpoint; /* by node: the last point that its checkpoint covers */
};

/* A request at the node that it was sent to. */
struct calvin_client {
	TAILQ_ENTRY(calvin_client) entry;
	struct request *request;
	int64_t id;
	struct calvin_txn *txn; /* NULL until the scheduler finds it in the log */
};

TAILQ_HEAD(calvin_clients, calvin_client);

struct calvin_sequencer {
	struct calvin_clients submitted, scheduled; /* without and with a txn, oldest first */
	size_t client_count;
	int64_t next_id;
	json_t *batch; /* the inputs of this epoch */
	size_t batch_bytes;
	uint64_t epoch_timer; /* 0: no epoch has begun */
	size_t proposals;     /* batches on their way into the log */
};

/* ---- the scheduling layer ------------------------------------------------ */

enum calvin_mode { CALVIN_SHARED, CALVIN_EXCLUSIVE };

/* A key of a transaction's read and write sets. For a local key, this is also the request for its lock. */
struct calvin_access {
	struct calvin_txn *txn;
	char *key; /* txn_key() */
	int partition;
	enum calvin_mode mode; /* exclusive: it is in the write set. An append reads, too, so all are in the read set */
	bool is_read;          /* its value has been collected */
	struct calvin_lock *lock; /* NULL: not requested, or released */
	bool is_granted;
	TAILQ_ENTRY(calvin_access) entry; /* in the lock's queue */
};

enum calvin_phase {
	CALVIN_LOCKING,    /* it waits for its local locks */
	CALVIN_COLLECTING, /* it has served its local reads, and waits for remote ones */
};

/* A transaction that this node has not finished. */
struct calvin_txn {
	RB_ENTRY(calvin_txn) entry;
	TAILQ_ENTRY(calvin_txn) ready_entry;
	int64_t position;
	struct calvin_input input;
	struct calvin_access *accesses;
	size_t access_count;
	bool is_participant; /* some of its keys are local, ... */
	bool is_active;      /* ... and it writes one of these; otherwise the participant is passive */
	enum calvin_phase phase;
	size_t locks_missing, reads_missing;
	json_t *reads;                /* the lists collected so far, by key */
	struct calvin_client *client; /* NULL unless it waits at this node */
	int64_t ticks;                /* for so many it has been here */
};

RB_HEAD(calvin_txns, calvin_txn);
RB_PROTOTYPE(calvin_txns, calvin_txn, entry, by_position)

RB_HEAD(calvin_locks, calvin_lock);

struct calvin_scheduler {
	int64_t scheduled;       /* the last position whose locks were requested */
	struct calvin_txns txns; /* by position */
	struct calvin_locks locks;
	TAILQ_HEAD(, calvin_txn)
	ready; /* they have just got their last lock */
};

/* Reads that are about to leave for one node. */
struct calvin_outbox {
	json_t *reads; /* [[position, {key: list}], ...]; NULL: none */
	size_t bytes;
};

struct calvin_exchange {
	json_t *served;               /* {position: {key: list}}: local reads that others need, until truncation */
	json_t *early;                /* {position: [{key: list} or null, by partition]}: not scheduled here yet */
	struct calvin_outbox *outbox; /* by node */
	uint64_t flush_timer;
};

/* ---- all of it ----------------------------------------------------------- */

struct calvin {
	struct node *node;
	struct raft_groups *groups;
	struct raft *raft; /* NULL while it loads the node's records */
	int self, count;   /* of nodes */
	int partition, partitions;
	struct calvin_log log;
	struct calvin_sequencer sequencer;
	struct calvin_scheduler scheduler;
	struct calvin_exchange exchange;
	json_t *storage;     /* the lists of this partition, by key */
	int64_t checkpoint;  /* the last point that this process has stored a checkpoint for */
	size_t round_bytes;  /* of input and served reads since the log's point was set */
	int64_t transfer_ms; /* no checkpoint is asked for before this time, ... */
	int donor;           /* ... and this replica was asked last */
	uint64_t tick_timer;
};

static inline int
calvin_partition_of_node(const struct calvin *c, int node)
{
	return node % c->partitions;
}

static inline int64_t
calvin_log_end(const struct calvin_log *log)
{
	return log->base + (int64_t)json_array_size(log->inputs);
}

/* ---- sequencer.c --------------------------------------------------------- */

void calvin_sequencer_init(struct calvin *);
void calvin_sequencer_free(struct calvin *);
/* Forgets requests that have timed out before they were seen in the log, and sends news of checkpoints. */
void calvin_sequencer_tick(struct calvin *);
/* Returns the client that waits here for an input that is not scheduled yet, or NULL. */
struct calvin_client *calvin_client_find(struct calvin *, const struct calvin_input *);
/* Ties such a client to its transaction. */
void calvin_client_attach(struct calvin *, struct calvin_client *, struct calvin_txn *);
/* Replies with a body (stolen), and frees the client. */
void calvin_client_answer(struct calvin *, struct calvin_client *, json_t *body);

/* ---- input_log.c --------------------------------------------------------- */

/* Returns false if the JSON is no input. */
bool calvin_input_decode(const struct calvin *, json_t *, struct calvin_input *);
json_t *calvin_input_encode(const struct calvin_input *); /* a new reference */

void calvin_log_init(const struct calvin *, struct calvin_log *);
void calvin_log_free(struct calvin_log *);
/* Returns the input at a position behind the base. */
struct calvin_input calvin_log_at(const struct calvin *, int64_t position);
/* Performs a committed batch, and returns a new reply for its sequencer. */
json_t *calvin_log_apply(struct calvin *, json_t *batch);
/* Returns whether this node should ask for a new round of checkpoints. */
bool calvin_log_wants_round(const struct calvin *);
json_t *calvin_log_encode(const struct calvin *); /* a new reference */
/* Makes a new log. Returns false, and leaves nothing to free, if the JSON is none. */
bool calvin_log_decode(const struct calvin *, json_t *, struct calvin_log *);

/* ---- lock_manager.c ------------------------------------------------------ */

/* Requests the locks of all local keys. Once the transaction has them all, it is put into the queue `ready`. */
void calvin_lock(struct calvin *, struct calvin_txn *);
/* Gives up the locks that it has or waits for, and grants them to the next transactions. */
void calvin_unlock(struct calvin *, struct calvin_txn *);

/* ---- scheduler.c --------------------------------------------------------- */

/* Begins a transaction, which is later than all others here, and executes all that can go on. */
void calvin_schedule(struct calvin *, int64_t position, const struct calvin_input *);
/* Begins the transactions that are new in the log. */
void calvin_scheduler_advance(struct calvin *);
/* Returns the unfinished transaction at a position, or NULL. */
struct calvin_txn *calvin_scheduler_find(struct calvin *, int64_t position);
/* Takes what another partition has read for a transaction, and executes all that can go on. */
void calvin_scheduler_collect(struct calvin *, struct calvin_txn *, int partition, json_t *reads);
/* Returns the position up to which this node has finished all transactions. */
int64_t calvin_scheduler_finished(struct calvin *);
/* Returns whether the partition has work left for a transaction. If not, only its client waits. */
bool calvin_txn_is_unfinished(const struct calvin_txn *);
/* Drops truncated transactions that only a client waits for, or all transactions. Their clients get error 0. */
void calvin_scheduler_drop_truncated(struct calvin *);
void calvin_scheduler_drop_all(struct calvin *);

/* ---- remote_reads.c ------------------------------------------------------ */

void calvin_exchange_init(struct calvin *);
void calvin_exchange_free(struct calvin *);
/* Sends a transaction's local reads to the nodes that collect them, and keeps them. They must not change any more. */
void calvin_serve_reads(struct calvin *, const struct calvin_txn *, json_t *reads);
/* Removes the reads that came before a position was scheduled. Returns their array (a new reference), or NULL. */
json_t *calvin_take_early_reads(struct calvin *, int64_t position);
/* Forgets the served reads of truncated positions. */
void calvin_truncate_reads(struct calvin *);
/* Asks for the reads that are late. */
void calvin_fetch_reads(struct calvin *);
/* Returns whether JSON has the form {key: list}, as reads and the storage have. */
bool calvin_are_lists(json_t *);
calvin_handler_fn calvin_on_reads, calvin_on_fetch;

/* ---- checkpoint.c -------------------------------------------------------- */

/* Raft's snapshot() and restore(). */
json_t *calvin_snapshot(struct calvin *);
bool calvin_restore(struct calvin *, json_t *snapshot);
/* Returns whether this node needs input or remote reads that are truncated. */
bool calvin_is_behind(struct calvin *);
/* Stores a checkpoint if the round asks for one, or asks another replica for its own if this one is behind. */
void calvin_checkpoint_tick(struct calvin *);
calvin_handler_fn calvin_on_behind, calvin_on_checkpoint;

/* ---- messages.c ---------------------------------------------------------- */

void calvin_send(struct calvin *, int peer, enum calvin_type, const struct calvin_message *);

#endif
