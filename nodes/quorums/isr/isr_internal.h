/*
 * The state of a broker, its messages, and what the files of this folder call in each other. The first comment of
 * nodes/quorums/kafka-isr.c says why it works.
 *
 * An "offset" here is a place in a partition's log, as in Kafka. The workload has a log for each key, so clients see
 * a "key offset": the number of earlier messages with the same key.
 */
#ifndef ISR_INTERNAL_H
#define ISR_INTERNAL_H

#include <sys/queue.h>

#include <assert.h>

#include "isr.h"
#include "kv_cell.h"
#include "rtt.h"
#include "wire.h"

constexpr int64_t ISR_NEVER = INT64_MIN / 2;           /* a time before all others */
constexpr uint64_t ISR_RANDOM_MAX = (uint64_t)1 << 52; /* of incarnations and processes */

/* ---- logs ---------------------------------------------------------------- */

/* A client's message or commit. Its pointers are borrowed. */
struct isr_entry {
	int64_t epoch;              /* of the leader that has appended it */
	int node;                   /* the node that the client has asked */
	int64_t producer, sequence; /* that node's process, and its number for this entry */
	const char *key;            /* of a message; NULL in a commit */
	json_t *msg;                /* a message */
	json_t *offsets;            /* a commit: {key: key offset} */
};

/* An entry in a log. */
struct isr_slot {
	json_t *json;           /* the entry as it is stored and sent; owned */
	struct isr_entry entry; /* points into `json` */
	size_t bytes;           /* the length of `json` as text */
	int64_t key_offset;     /* of a message */
};

struct isr_log {
	struct isr_slot *slots; /* by offset */
	int64_t end_offset;     /* Kafka's "log end offset": that of the next entry */
	int64_t capacity;
	int64_t high_watermark; /* the entries below it are committed */
	json_t *by_key;         /* {key: [offset of each of its messages]} */
	json_t *by_sequence;    /* {"producer/sequence": offset} */
	json_t *group_offsets;  /* {key: key offset}: the clients' highest commits below the high watermark */
};

/* Where the entries of an epoch end in a log. */
struct isr_epoch_end {
	int64_t epoch, end_offset;
};

/* ---- partitions ---------------------------------------------------------- */

/*
 * What the service has for a partition. Arrays of replicas are in the order of isr_replica_node(). The ISR names
 * incarnations, so a node that has lost its log is not in it.
 */
struct isr_leader_and_isr {
	int leader; /* a node's index */
	int64_t leader_epoch;
	int64_t isr[ISR_REPLICAS_MAX]; /* the incarnation of each replica that is in sync, and 0 for the others */
};

/* What a leader knows of a follower, in the current epoch. */
struct isr_follower {
	int64_t incarnation;        /* 0: unknown */
	int64_t process;            /* the only one whose fetches count in this epoch; 0: none has fetched yet */
	int64_t end_offset;         /* it has stored the leader's entries up to here */
	int64_t last_fetched_epoch; /* that of its last entry */
	int64_t caught_up_ms;       /* it has all that the leader had at this time */
	int64_t target_ms;          /* when a fetch last reached its target */
	int64_t target_offset;      /* the next target: where the leader's log ended at that time */
	bool waits;                 /* its fetch has not been answered yet */
};

TAILQ_HEAD(isr_parts, isr_part);

struct isr_partition {
	struct isr_broker *broker;
	int index;
	int own_replica;    /* this node's place among the replicas, or -1 */
	struct isr_log log; /* empty unless this node is a replica */
	bool is_unverified; /* the log came from a file, which may have lost committed entries */

	/* controller.c */
	struct kv_cell cell;
	struct isr_leader_and_isr state; /* as last seen. The epoch is -1 before the first answer of the service */
	bool is_consulting;              /* a task talks to the service */
	bool is_doubted;                 /* the state is to be read again */
	bool is_elected;                 /* this process has won the current epoch, and has not resigned */

	/* leader.c */
	bool leads;                 /* it is elected, and its log is verified */
	int64_t epoch_start_offset; /* where its log ended when it began to lead, after its marker */
	struct isr_follower followers[ISR_REPLICAS_MAX];
	int64_t proposed_isr[ISR_REPLICAS_MAX]; /* while the service has not answered; otherwise zeros */

	/* follower.c */
	int64_t heard_ms;   /* when the leader last answered, or its epoch began */
	int64_t fetched_ms; /* when the last fetch was sent */

	/* lag.c */
	int64_t network_lag_ms; /* the lag that the network explains, as a leader has last measured it */
	struct rtt round_trips[ISR_REPLICAS_MAX]; /* to each follower, while this node was the leader */

	/* producer.c */
	struct isr_parts parts; /* that wait for the leader, the oldest first */
};

/* Three steps that are easy to get wrong. Each of the planted bugs tests/broken/kafka-isr-*.c replaces at most one. */
struct isr_steps {
	void (*become_follower)(struct isr_partition *);
	struct isr_epoch_end (*answer_end_of_epoch)(const struct isr_log *, int64_t epoch);
	json_t *(*poll)(const struct isr_log *, json_t *offsets);
};

struct isr_broker {
	struct node *node;
	struct isr_options options; /* with the numbers that apply to this cluster */
	struct isr_steps steps;
	bool claims;         /* the simulator is to compare the committed entries of all nodes */
	int64_t incarnation; /* random, and kept for as long as the logs are */
	struct isr_partition *partitions;
	int64_t process;       /* random, and new at each start. It also names this producer */
	int64_t last_sequence; /* of this producer */
	size_t request_count;  /* of clients that wait */
};

/* ---- messages ------------------------------------------------------------ */

/* Each also has "partition" and "leader_epoch". */
enum isr_type {
	ISR_PRODUCE,      /* to the leader: {producer, sequence, key, msg}, or {producer, sequence, offsets} */
	ISR_CONSUME,      /* to the leader: {producer, sequence, offsets}, for a poll */
	ISR_OFFSET_FETCH, /* to the leader: {producer, sequence, offsets}, for the commits of these keys */
	ISR_RESPONSE,     /* to any of these three: {producer, sequence, result} */
	ISR_FETCH,        /* from a follower: {fetch_offset, last_fetched_epoch, incarnation, process} */
	ISR_FETCHED,      /* to a fetch: {fetch_offset, last_fetched_epoch, entries, high_watermark, verified} */
	ISR_DIVERGING,    /* to a fetch: {fetch_offset, last_fetched_epoch, epoch, end_offset} */
	ISR_NEW_EPOCH,    /* only tells the sender's epoch, and is the answer to any message with an old one */
};

/* A message of any type. Its pointers are borrowed. */
struct isr_message {
	enum isr_type type;
	int sender; /* of one that was received */
	int partition;
	int64_t leader_epoch;
	struct isr_entry entry; /* without epoch and node. Reads and responses use a part of it */
	json_t *result;
	int64_t fetch_offset;       /* where the follower's log ends */
	int64_t last_fetched_epoch; /* of its last entry */
	int64_t incarnation, process;
	int64_t verified; /* the follower's process if that has all committed entries, and otherwise 0 */
	json_t *entries;
	int64_t high_watermark;
	int64_t answered_ms; /* the leader's clock in ISR_FETCHED, and in the fetch that follows at once; otherwise 0 */
	int64_t network_lag_ms; /* in ISR_FETCHED */
	struct isr_epoch_end diverging;
};

/* ---- messages.c ---------------------------------------------------------- */

/* Sends a message in the partition's current epoch. One to this node itself takes a timer, and not the network. */
void isr_message_send(struct isr_partition *, int node, const struct isr_message *);
/* Returns an entry as JSON (a new reference). */
json_t *isr_entry_encode(const struct node *, const struct isr_entry *);
/* Returns false if the JSON is no entry. */
bool isr_entry_decode(const struct node *, json_t *, struct isr_entry *);

/* ---- log.c --------------------------------------------------------------- */

void isr_log_init(struct isr_log *);
void isr_log_free(struct isr_log *);

/* Returns the epoch of the entry before that offset, and 0 at the beginning of the log. */
int64_t isr_log_epoch_before(const struct isr_log *, int64_t offset);
/* Returns the log's latest epoch that is not after this one, and where its entries end; {0, 0} if there is none. */
struct isr_epoch_end isr_log_end_of_epoch(const struct isr_log *, int64_t epoch);
/* Returns the offset of the entry with the same producer and sequence number, or -1. */
int64_t isr_log_find(const struct isr_log *, const struct isr_entry *);
/* Returns a new array with the entries from that offset on, or with at least one if `bytes` do not suffice for all. */
json_t *isr_log_read(const struct isr_log *, int64_t offset, size_t bytes);
/* Takes {key: key offset}. Returns a new {key: [[key offset, message], ...]}, with committed messages only. */
json_t *isr_log_poll(const struct isr_log *, json_t *offsets);

/* Returns whether an array has entries that may follow that offset: their epochs must rise, up to `epoch` at most. */
bool isr_log_accepts(const struct isr_partition *, int64_t offset, json_t *entries, int64_t epoch);
/* Removes the entries from that offset on, and appends those of an array (borrowed) that the log accepts. */
void isr_log_replace(struct isr_partition *, int64_t offset, json_t *entries);
/* Raises the high watermark to that offset, but not beyond the end of the log. */
void isr_log_commit(struct isr_partition *, int64_t high_watermark);

/* ---- storage.c ----------------------------------------------------------- */

/* Loads the logs of all partitions. Calls node_fail() if the records are not of this program with these options. */
void isr_storage_load(struct isr_broker *);
/* These two change the log, and store that before any message of this turn leaves. The array is borrowed. */
void isr_storage_append(struct isr_partition *, json_t *entries);
void isr_storage_truncate(struct isr_partition *, int64_t offset);

/* ---- leader.c ------------------------------------------------------------ */

/* Begins an epoch that this node has won. With an unverified log, it leads only after another member's fetch. */
void isr_on_elected(struct isr_partition *, int previous_leader);
void isr_on_produce(struct isr_partition *, const struct isr_message *);
void isr_on_consume(struct isr_partition *, const struct isr_message *);
void isr_on_offset_fetch(struct isr_partition *, const struct isr_message *);
void isr_on_fetch(struct isr_partition *, const struct isr_message *);
/* Commits and acknowledges the entries that all in-sync replicas have. */
void isr_advance_high_watermark(struct isr_partition *);
/* Fills in the ISR that the leader should have now. Returns its size. */
int isr_wanted(const struct isr_partition *, int64_t isr[ISR_REPLICAS_MAX]);
/* Answers the fetches that wait, so that the followers hear their leader. */
void isr_leader_tick(struct isr_partition *);

/* ---- follower.c ---------------------------------------------------------- */

/* Returns whether this node is a replica, and another one has won the current epoch. */
bool isr_follows(const struct isr_partition *);
/* Begins such an epoch. */
void isr_become_follower(struct isr_partition *);
void isr_on_fetched(struct isr_partition *, const struct isr_message *);
void isr_on_diverging(struct isr_partition *, const struct isr_message *);
/* Repeats a fetch that has no answer. */
void isr_follower_tick(struct isr_partition *);

/* ---- lag.c --------------------------------------------------------------- */

/* Returns how long a follower may lag and stay in sync: replica_lag_ms, or longer in a slow network. */
int64_t isr_lag_ms(const struct isr_partition *);
/* Measures a round trip at the leader, if this replica's fetch has ended one. */
void isr_lag_measure(struct isr_partition *, int replica, const struct isr_message *fetch);

/* ---- controller.c -------------------------------------------------------- */

/* Has the state read from the service, since it may be outdated. Returns at once. */
void isr_doubt(struct isr_partition *);
/* Stops leading, and stands for the next epoch. */
void isr_resign(struct isr_partition *);
/* Has the state read if an election or a change of the ISR may be due. */
void isr_controller_tick(struct isr_partition *);

/* ---- producer.c ---------------------------------------------------------- */

void isr_on_response(struct isr_partition *, const struct isr_message *);
/* Sends all parts that wait to the leader of a new epoch. */
void isr_producer_resend(struct isr_partition *);
/* Repeats the parts that have waited for long, and drops those whose client has had its error. */
void isr_producer_tick(struct isr_partition *);
/* Frees the parts that wait. */
void isr_producer_free(struct isr_partition *);

/* ---- broker.c ------------------------------------------------------------ */

/* Returns the index of the node that is this replica of a partition. Replica 0 is the first leader. */
int isr_replica_node(const struct isr_partition *, int replica);
/* The reverse. Returns -1 if the node is no replica. */
int isr_replica_of(const struct isr_partition *, int node);
/* Returns whether this node is in the ISR as last seen. */
bool isr_is_in_sync(const struct isr_partition *);
/* Returns after how long a request without an answer is sent again. */
int64_t isr_retry_ms(const struct isr_broker *);

#endif
