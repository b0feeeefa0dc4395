/*
 * What the files of the kafka checker share. Each file finds some of the anomalies that
 * jepsen.tests.kafka defines, and check.c puts them together.
 *
 * Terms:
 * - A key is the name of a log.
 * - A message is a value that was sent to a key. Equal values are the same message.
 * - An offset is a message's number in its log, as the nodes gave it. Offsets may have gaps.
 * - A place is an offset at which somebody saw a message. Places are numbered from 0 without gaps,
 *   so the next place is always the next message that a client should get.
 */
#ifndef KAFKA_CHECK_H
#define KAFKA_CHECK_H

#include "array.h"
#include "harness/check/check.h"
#include "harness/explain/explainer.h"
#include "harness/explain/picture.h"
#include "harness/value/value_table.h"

#define KAFKA_NONE SIZE_MAX
#define NO_OFFSET  INT64_MIN

struct kafka_message {
	const struct value *value;
	size_t writer, reader;   /* positions of the last operation that sent it, and of the first that read it */
	bool read_ok;            /* an operation that succeeded read it */
	bool sent_ok, sent_fail; /* an operation that sent it succeeded, or failed */
	int64_t offset;          /* where it was seen first, or NO_OFFSET */
	int64_t index;           /* the last place that it represents (struct kafka_place), or -1 */
	int64_t first, last;     /* the first and the last place at which it was seen, or -1 */
	size_t mark;             /* scratch space for a function; KAFKA_NONE between calls */
};

/*
 * A place in a log. The messages that were seen there are members[first] ... members[first + count -
 * 1], in the order of a Clojure set. There should be only one. If there are more, the first one
 * represents the place.
 */
struct kafka_place {
	int64_t offset;
	size_t first, count;
};

/* Somebody saw this message at this offset. */
struct kafka_sighting {
	int64_t offset;
	size_t message;
};

struct kafka_key {
	const struct value *name;
	struct value_table values; /* gives the messages their numbers */
	struct kafka_message *messages;
	size_t capacity;
	struct kafka_sighting *sightings;
	size_t sighting_count, sighting_capacity;
	struct kafka_place *places;
	size_t *members;
	size_t place_count;
	bool sent_ok; /* an operation that sent to it succeeded */
	size_t mark;  /* scratch space, as above */
};

/* A message that an operation read or sent. */
struct kafka_pair {
	size_t key, message;
	int64_t offset; /* or NO_OFFSET */
};

/* The messages of one key that an operation read, or sent: pairs[first] ... pairs[first + count - 1]. */
struct kafka_span {
	size_t key, first, count;
};

/*
 * Everything that an operation read, or sent. It has a span for each key, in the order of a Clojure
 * map: spans[first] ... spans[first + count - 1]. The pairs of all these spans follow each other:
 * pairs[first_pair] ... pairs[first_pair + pair_count - 1].
 */
struct kafka_spans {
	size_t first, count;
	size_t first_pair, pair_count;
};

/* Everything that the checker can find, named as in its result. explain.c explains the names. */
enum kafka_error {
	/* Steps of clients in a log: check_steps.c. */
	KAFKA_INT_POLL_SKIP,
	KAFKA_INT_NONMONOTONIC_POLL,
	KAFKA_INT_SEND_SKIP,
	KAFKA_INT_NONMONOTONIC_SEND,
	KAFKA_POLL_SKIP,
	KAFKA_NONMONOTONIC_POLL,
	KAFKA_NONMONOTONIC_SEND,
	KAFKA_STEPS, /* how many kinds of steps there are */

	/* Single messages: check_log.c and check_messages.c. */
	KAFKA_DUPLICATE = KAFKA_STEPS,
	KAFKA_INCONSISTENT_OFFSETS,
	KAFKA_PRECOMMITTED_READ,
	KAFKA_G1A,
	KAFKA_LOST_WRITE,
	KAFKA_UNSEEN,

	/* Dependencies between operations: check_cycles.c. */
	KAFKA_G1C,
	KAFKA_G1C_REALTIME,
	KAFKA_PL_2_CYCLE_EXISTS,
	KAFKA_STRONG_PL_2_CYCLE_EXISTS,
	KAFKA_EMPTY_TRANSACTION_GRAPH,
	KAFKA_ERRORS
};

/* The error's name, without a colon. */
const char *kafka_error_name(enum kafka_error);

struct kafka {
	struct arena *arena;  /* for the result */
	struct arena scratch; /* freed by kafka_free() */
	const struct history *history;
	bool is_strict;    /* see judging_is_strict() */
	const char *error; /* why Jepsen's checker would throw an exception; NULL: it would not */
	struct value_table key_names;
	struct kafka_key *keys;
	size_t key_capacity;
	struct kafka_pair *pairs;
	size_t pair_count, pair_capacity;
	struct kafka_span *spans;
	size_t span_count, span_capacity;
	struct kafka_spans *reads, *sends; /* for each position in the history */
	const struct value **shown;        /* operations as values; kafka_show_op() makes them when needed */
};

/* ---- check_ops.c: what each operation read and sent -------------------------------------- */

/* Reads the history. Returns false and sets `error` if an operation has a value that makes no sense. */
bool kafka_read_ops(struct kafka *);
void kafka_free(struct kafka *);
/* Sets `error`, unless it is already set. Always returns false. */
bool kafka_fail(struct kafka *, const char *error);
/* Whether the operation is a client's send, poll or txn. */
bool kafka_is_txn(const struct op *);
/*
 * Whether the operation at a position took effect. If its outcome is unknown, it did if somebody
 * read a message that it sent.
 */
bool kafka_happened(const struct kafka *, size_t op);
/* The operation as Jepsen shows it; nil for KAFKA_NONE. */
const struct value *kafka_show_op(struct kafka *, size_t op);
struct kafka_message *kafka_message(const struct kafka *, const struct kafka_pair *);
/* Sorts keys as Clojure lists a map into which they were put in the given order. */
void kafka_order_keys(const struct kafka *, size_t *keys, size_t count);

/* ---- check_log.c: which message is at which offset ---------------------------------------- */

void kafka_build_logs(struct kafka *);
/* The message that represents a place. */
const struct kafka_message *kafka_at(const struct kafka_key *, int64_t index);

/*
 * This function and all others with a `count` return a list of errors, each a map, or NULL if there
 * are none. Only the worst errors are in the list; *count is the number of all.
 */
const struct value *kafka_inconsistent_offsets(struct kafka *, size_t *count);
const struct value *kafka_duplicates(struct kafka *, size_t *count);

/* ---- check_messages.c: messages that should have been read, or should not have been --------- */

const struct value *kafka_aborted_reads(struct kafka *, size_t *count);
const struct value *kafka_precommitted_reads(struct kafka *, size_t *count);
const struct value *kafka_lost_writes(struct kafka *, size_t *count);
/* Acknowledged messages that nobody read, as a map with :time, :unseen and :messages. NULL: there are none. */
const struct value *kafka_unseen(struct kafka *);

/* ---- check_steps.c: skips and steps back in a log ------------------------------------------------ */

/* A step from one message to the next, within an operation or between two of the same process. */
struct kafka_step {
	const struct kafka_pair *pairs[2];
	size_t ops[2];
	int64_t delta, from; /* how many places it goes ahead, and from which place */
};

/* The steps of each kind that were found. Zero-initialise before use. */
struct kafka_steps {
	struct {
		struct kafka_step *items;
		size_t count, capacity;
	} of[KAFKA_STEPS];
};

void kafka_find_steps(struct kafka *, struct kafka_steps *);
void kafka_steps_free(struct kafka_steps *);
/* A list with the worst steps of one kind. NULL: there are none. */
const struct value *kafka_show_steps(struct kafka *, const struct kafka_steps *, enum kafka_error);

/* ---- check_cycles.c: reads from the future ------------------------------------------------------- */

/* The arrays have one item for cycles of reads only, and one for cycles with realtime order. */
struct kafka_cycle_errors {
	const struct value *cycles[2]; /* lists of cycles, or NULL */
	const struct value *exists[2]; /* lists of components that have cycles, or NULL */
	size_t counts[2];
	bool empty; /* no operation depends on another one */
};

void kafka_find_cycles(struct kafka *, struct kafka_cycle_errors *);

/* ---- check_reasons.c: explanations of cycles --------------------------------------------------------- */

/* Explains a cycle: its operations, and why each one depends on the one before. */
const struct value *kafka_explain_cycle(struct kafka *, const uint32_t *cycle, size_t length, bool realtime);
/*
 * Explains that a component has some cycle, and which model that rules out: read committed, or with
 * realtime order its strong form.
 */
const struct value *kafka_explain_component(struct kafka *, const uint32_t *members, size_t count, bool realtime);

/* ---- check_lag.c: old reads ----------------------------------------------------------------------- */

/* The oldest poll, as a map with :time, :process, :key and :lag. Times are in seconds. */
const struct value *kafka_worst_lag(struct kafka *);
/* Calls the function for each poll of a client that has keys, with the longest lag among these. */
typedef void kafka_lag_fn(void *arg, const struct op *poll, int64_t began_ns, int64_t lag_ns);
void kafka_each_lag(struct kafka *, kafka_lag_fn *, void *arg);

/* ---- picture_plots.c and picture_orders.c: they need the logs, and add to the gallery ------------- */

void kafka_picture_unseen(struct gallery *, struct kafka *);
void kafka_picture_lag(struct gallery *, struct kafka *);
void kafka_picture_orders(struct gallery *, struct kafka *, const struct evidence *);

#endif
