/*
 * What the files of Spanner share. nodes/transactions/txn-list-append-spanner.c says why it works.
 *
 * The node that has a client's request is the paper's client: it drives the transaction. It talks to a group by
 * proposing commands to the group's log, and Raft performs each proposal at most once.
 *
 *	command		to		what the group does
 *	prepare		participants	queues the transaction for its locks; votes when it has them all
 *	commit		coordinator	decides to commit, and chooses the timestamp s, unless it has aborted
 *	apply		participants	writes at s and releases the locks; sent after commit wait
 *	forget		coordinator	drops the commit record; sent when all participants have applied
 *	abort		participants	releases the locks. A coordinator that has committed refuses, and tells s
 *	advance		any group	gives out no timestamp up to t any more, and reads at t if it can
 *
 * The coordinator is one of the participants. A transaction without a record there counts as aborted.
 *
 * Apart from Raft's there is one message, spanner_vote. A transaction that waits gets its locks when another one
 * releases them. The node that has proposed the release finds the vote in its reply, and passes it on. If that is lost,
 * the client learns the vote a little later from its own replica.
 *
 * Timestamps are microseconds since 1970. A set of groups is a bit mask. Keys are texts: txn_key().
 */
#ifndef SPANNER_INTERNAL_H
#define SPANNER_INTERNAL_H

#include <sys/queue.h>

#include "ring.h"
#include "spanner.h"
#include "task.h"
#include "wire.h"

constexpr int MS_US = 1000; /* timestamps in a millisecond */
#define GROUP_BIT(group) (1u << (group))

/* ---- truetime.c: clocks that know their error ------------------------------ */

struct tt_interval {
	int64_t earliest, latest;
};

struct truetime {
	struct node *node;
	struct spanner_options options;
	int64_t phase_ms; /* nodes poll at different times */
	int64_t poll;     /* the number of the last poll */
	int64_t rate;     /* of the drift since then, in thousandths of the worst case; may be negative */
	bool has_warned;
};

void truetime_init(struct truetime *, struct node *, const struct spanner_options *);
/* TT.now(): returns an interval that contains the true time. */
struct tt_interval truetime_now(struct truetime *);
/* Commit wait, in a task: returns true once TT.after(s), or false if the node is ending. */
bool truetime_wait_after(struct truetime *, int64_t s);

/* ---- tablet.c: a group's lists, with their recent versions ----------------- */

/* A list only grows, so an old version is a prefix: before `timestamp`, the key's list had `length` elements. */
struct version {
	int64_t timestamp;
	char *key;
	size_t length;
};

struct tablet {
	json_t *lists;            /* the newest, by key. A list is replaced, never changed */
	int64_t bytes;            /* capacity_used() of them */
	struct version *versions; /* in the order of their timestamps */
	size_t count, capacity;
	int64_t horizon; /* the earliest timestamp that can still be read */
};

void tablet_free(struct tablet *);
/* Appends elements to a key's list, at a timestamp above that of its last write. */
void tablet_append(struct tablet *, const char *key, json_t *elements, int64_t timestamp);
/* Returns the lists of an object's keys at a timestamp, without the empty ones (a new reference). */
json_t *tablet_read(const struct tablet *, json_t *keys, int64_t timestamp);
/* Drops the versions that only reads before the horizon need, and the oldest ones beyond `most`. */
void tablet_collect(struct tablet *, int64_t horizon, size_t most);

/* ---- locks.c: a group's unfinished transactions, and their locks ----------- */

/* One attempt at a read-write transaction. Each of its participants knows all of this. */
struct transaction {
	int64_t id;      /* random, and new for each attempt */
	int64_t start;   /* TT.now().latest when the request came: its age, and the least commit timestamp */
	int client;      /* the index of the node that drives it */
	int coordinator; /* a group */
	unsigned groups; /* the participants */
};

enum stage {
	STAGE_WAITING,   /* for its locks */
	STAGE_PREPARED,  /* it has them, and the group has voted */
	STAGE_COMMITTED, /* coordinator only: it still has them, during commit wait */
	STAGE_APPLIED,   /* coordinator only: it has released them, but other participants may still ask for s */
};

/* What a group has of a transaction. */
struct record {
	struct transaction txn;
	json_t *reads;   /* {key: null}: it needs these keys shared, ... */
	json_t *appends; /* {key: [element, ...]}: ... and these alone */
	enum stage stage;
	int64_t timestamp; /* the prepare timestamp, or from STAGE_COMMITTED on the commit timestamp */
	int64_t bytes;     /* of reads and appends: they count towards the group's limit */
	int64_t since_ms;  /* not replicated: when this replica got it, or last tried to finish it */
};

struct lock_table {
	struct record *records; /* the oldest transaction first */
	size_t count, capacity;
};

void lock_table_free(struct lock_table *);
/* Adds a record like this one, which shares its JSON. Adding and removing move the other records. */
struct record *lock_table_add(struct lock_table *, const struct record *);
void lock_table_remove(struct lock_table *, struct record *);
/* Returns a transaction's record, or NULL. */
struct record *lock_table_find(const struct lock_table *, int64_t id);
/* Returns the size of all records. */
int64_t lock_table_bytes(const struct lock_table *);
/* Returns whether a waiting transaction can have all its locks now. */
bool lock_table_admits(const struct lock_table *, const struct record *);
/* Returns whether a waiting transaction must wound another one. Both are records of one table. */
bool lock_table_wounds(const struct record *waiting, const struct record *other);
/* Returns t_safe^TM for an object's keys: no transaction that has locks now will write them at or below it. */
int64_t lock_table_safe_time(const struct lock_table *, json_t *keys);

/* ---- group.c: the state machine of a group --------------------------------- */

/* All that the log determines. */
struct group_state {
	int64_t timestamp; /* the highest so far, and so t_safe^Paxos: later prepare timestamps are above it */
	struct tablet tablet;
	struct lock_table locks;
	json_t *aborted;   /* the ids of the last aborts that found no record, the oldest first */
	int64_t forgotten; /* how many such ids were dropped */
};

struct group {
	struct spanner *spanner;
	int number;
	struct raft *raft;
	struct group_state state;
	TAILQ_HEAD(, reader)
	readers; /* that wait for this replica's safe time */
};

enum command_kind {
	COMMAND_PREPARE,
	COMMAND_COMMIT,
	COMMAND_APPLY,
	COMMAND_FORGET,
	COMMAND_ABORT,
	COMMAND_ADVANCE,
};

/* encoding.c says which members each kind has. Its JSON is borrowed. */
struct command {
	enum command_kind kind;
	struct transaction txn;
	json_t *reads, *appends; /* as in a record */
	int64_t aborts;          /* spanner_group_aborts() of any replica before the attempt began */
	int64_t timestamp;       /* commit: the least s; apply: s; advance: t */
};

/* A participant's answer to prepare. */
struct vote {
	int64_t id;
	int client, group;
	int64_t timestamp; /* the prepare timestamp; -1: it was aborted while it waited */
	json_t *values;    /* what it has read under its locks; borrowed */
};

enum read_status {
	READ_DONE,
	READ_BEHIND,   /* t_safe^Paxos is too low */
	READ_PREPARED, /* t_safe^TM is too low */
	READ_TOO_OLD,  /* the versions are gone */
};

extern const struct raft_group_machine spanner_group_machine;

/* Makes an empty group; the caller adds `raft`. */
void spanner_group_init(struct group *, struct spanner *, int number);
void spanner_group_state_free(struct group_state *);
/* Returns how many aborts have found no record so far. */
int64_t spanner_group_aborts(const struct group *);
/* Reads an object's keys from this replica at a timestamp. With READ_DONE, *values is a new reference. */
enum read_status spanner_group_read(const struct group *, json_t *keys, int64_t timestamp, json_t **values);

/* ---- encoding.c: JSON. Decoders borrow, and return false if it is malformed  */

extern const struct wire_member spanner_transaction_members[];
extern const struct wire_type spanner_vote_type;
json_t *spanner_encode_command(const struct node *, const struct command *);
bool spanner_decode_command(const struct node *, json_t *, struct command *);
json_t *spanner_encode_state(const struct node *, const struct group_state *);
/* The caller frees the state, also after false. Its records count as having come now. */
bool spanner_decode_state(struct node *, json_t *, struct group_state *);

/* ---- spanner.c: a node's part ----------------------------------------------- */

struct spanner {
	struct node *node;
	struct truetime truetime;
	struct ring ring; /* from keys to groups */
	struct raft_groups *raft_groups;
	struct group groups[SPANNER_GROUPS];
	TAILQ_HEAD(, attempt)
	attempts;       /* that wait for votes */
	uint64_t timer; /* of recovery */
	struct {
		size_t records, aborted, versions;
	} limits;
};

/* A client's transaction, split by group. */
struct parts {
	unsigned groups;                                         /* that have a key of it */
	int first_writer;                                        /* the group of its first append; -1: it only reads */
	json_t *reads[SPANNER_GROUPS], *appends[SPANNER_GROUPS]; /* as in a record */
	int64_t deadline_ms;                                     /* for waiting, and for further attempts */
};

/*
 * Proposes a command, in a task, and passes on the votes that it brings about. Returns -1 and the group's reply in
 * *reply (a new reference), or an error code. After a definite one the command has not happened and never will.
 */
int spanner_propose(struct group *, const struct command *, json_t **reply);
/* Waits for task_wake(*waiter) or the deadline. Returns false if the deadline had passed, or the node is ending. */
bool spanner_wait(struct spanner *, struct task **waiter, int64_t deadline_ms);

/* ---- read_write.c, read_only.c: the client ---------------------------------- */

/* Each runs in a task, and returns -1 or an error code. It adds the lists that the transaction has read to `values`. */
int spanner_read_write(struct spanner *, const struct parts *, json_t *values);
int spanner_read_only(struct spanner *, const struct parts *, json_t *values);

/* Counts a vote if an attempt of this node waits for it. */
void spanner_count_vote(struct spanner *, const struct vote *);
/* Tells those who wait for this replica's safe time that it may have advanced. */
void spanner_wake_readers(struct group *);

/* ---- outcome.c: the second phase, and recovery ------------------------------ */

/* Each starts a task that tells a transaction's participants its outcome. If that fails, recovery does it later. */
void spanner_apply(struct spanner *, const struct transaction *, int64_t s);
/* Only for a transaction's own client, if it is sure that the coordinator will never commit. */
void spanner_abort(struct spanner *, const struct transaction *, unsigned groups);
/* For anybody: the outcome is an abort, unless the coordinator has committed already. */
void spanner_resolve(struct spanner *, const struct transaction *);

/* A timer, with the struct spanner: resolves transactions that have been in this node's groups for too long. */
void spanner_recover(struct node *, void *arg);

#endif
