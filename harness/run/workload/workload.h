/*
 * The interface of a workload: which operations clients do, how a node's reply
 * becomes the outcome of an operation, and which checker judges the history.
 *
 * Each folder in workloads/ defines one `struct workload`, named after the
 * folder with underscores for dashes (txn_list_append_workload). The build finds
 * it there and generates the table of all workloads. workloads/echo/ is the
 * shortest example. harness/run/outside/ makes one at run time, for a folder outside
 * this tree.
 */
#ifndef WORKLOAD_H
#define WORKLOAD_H

#include <stdint.h>

#include "effects.h"
#include "harness/check/check.h"
#include "harness/check/recognition.h"
#include "harness/cluster/rpc.h"
#include "harness/explain/explainer.h"
#include "harness/run/test.h"
#include "harness/value/random.h"
#include "harness/value/value.h"
#include "node_errors.h"
#include "phrase.h"
#include "promise.h"
#include "rules.h"
#include "schema.h"

/* ---- operations ---------------------------------------------------------- */

/*
 * One operation that a client is doing. The harness calls the workload's
 * invoke() with it. The workload sends RPCs, and ends the operation exactly once
 * by call_ok(), call_fail(), call_info(), call_malformed() or call_overflows(), in
 * invoke() or later. An RPC that fails ends it, too.
 */
struct call;
struct client;

/* Handles a reply. The body lives as long as the history. */
typedef void call_fn(struct call *, const struct value *reply_body);

/* Returns the operation, with its f and value. */
const struct op *call_op(const struct call *);
/* Returns the workload whose operation it is. */
const struct workload *call_workload(const struct call *);
/* Returns an arena that lives as long as the history. */
struct arena *call_arena(struct call *);
/*
 * Returns `size` bytes that belong to the client and last from one of its operations to the next. They are zero in a
 * new client. Always ask for the same size.
 */
void *call_memory(struct call *, size_t size);
/* Sets the `notes` of the operation's completion, however it ends. They must live as long as the history. */
void call_note(struct call *, const void *notes);
/* Returns the time in nanoseconds, from any origin. */
int64_t call_now(const struct call *);
/* Returns the mean latency of messages between servers, in milliseconds. */
int64_t call_latency_ms(const struct call *);
/* Returns whether a value is the id of one of the cluster's nodes. */
bool call_is_node(const struct call *, const struct value *);

/*
 * Sends {"type": rpc->request, "msg_id": ...} to the client's node, with the
 * pairs of `fields`, a map with string keys (NULL: none). Calls done() with a
 * reply that fits the schema of `rpc`. After an error, a malformed reply, or a
 * time-out the operation ends by itself: see catches_errors and idempotent
 * below. timeout_ms 0 stands for Maelstrom's 5 s. One RPC at a time; done() may
 * send the next one.
 */
void call_rpc(struct call *, const struct rpc *, const struct value *fields, int64_t timeout_ms, call_fn *done);

#define CALL_TIMEOUT_TEXT "Client read timeout" /* the exception for a time-out, without catches_errors */

/* Ends the operation as :ok with this value, which must live as long as the history. */
void call_ok(struct call *, const struct value *);
/* Ends it as :fail with this error: it has not taken effect, and never will. */
void call_fail(struct call *, const struct value *error);
/* Ends it as :info: it may or may not have taken effect. */
void call_info(struct call *);
/*
 * Ends it like any malformed reply, as :info with a protocol error, for a body that fits its schema but not the
 * workload's stricter rules. `why`
 * completes the sentence "Node n0 was sent ... and answered ..., but <why>."
 */
void call_malformed(struct call *, const struct value *reply_body, const char *why);
/*
 * The same for a number that does not fit into 64 bits. Maelstrom's client then throws an exception of this Java class,
 * with this message.
 */
void call_overflows(struct call *, const struct value *reply_body, const char *class, const char *message);

/*
 * Replies that Maelstrom accepts although they cannot be right. These functions
 * report them as protocol errors, which make the verdict invalid. They do not
 * end the operation, and do not change what the checker sees of it.
 */
/*
 * Reports a reply that does not belong to this request. The text completes "n0 ...". `signature` names the mistake in
 * scenario files, and must never change.
 */
void call_breach(struct call *, const struct value *reply_body, const char *signature, const char *fmt, ...)
    __attribute__((format(printf, 4, 5)));
/* Returns a value as short JSON for such texts, in the arena. */
const char *call_text(struct call *, const struct value *);
/* Notes that the operation writes this value under a key (NULL: without one). Call it before the request is sent. */
void call_writes(struct call *, const struct value *key, const struct value *);
/*
 * Reports a protocol error if the operation has read a value (or one of an array of values) that no client ever asked
 * to be written under this key. nil is always allowed.
 */
void call_has_read(struct call *, const struct value *reply_body, const struct value *key, const struct value *value);
void call_have_read(struct call *, const struct value *reply_body, const struct value *key, const struct value *values);

/* ---- generating operations ------------------------------------------------- */

/* The workers as a generator sees them (jepsen.generator.context). Arrays are indexed by the worker's number. */
struct workers {
	int count;
	const bool *free;         /* the worker has no operation under way */
	const int64_t *processes; /* the process number that its next operation gets */
};

/* The next operation. The harness sets `workers` and `now`, the workload the rest. */
struct op_template {
	const char *f;
	const struct value *value;     /* NULL: nil */
	const struct value *extra;     /* a map of further keys of the operation; NULL: none */
	const struct workers *workers; /* valid only during the call */
	int64_t now;                   /* nanoseconds since the start of the main phase */
	/* Only the `count` workers from number `first` on may do it, and one of them must be free. 0: any worker. */
	int first, count;
};

/* Gives the operation to one of the free workers, each as likely as the others, and returns that worker. */
int op_template_choose_worker(struct op_template *, struct random *);

#define OPENING_BEAT_MS 200

/* An operation of the example for --opening. It begins at the first beat at which no other one is under way. */
struct opening_op {
	int worker; /* modulo the number of workers */
	const char *f;
	const char *value; /* EDN; NULL: nil */
	int spread_ms;     /* delays the next beat, so that the effect can reach the other nodes */
};

/* ---- figures for labs -------------------------------------------------------- */

struct run;
struct trace;

#define WORKLOAD_FIGURES_KEY "eddy/figures" /* in the checker's result: a map from names to numbers */

/* Measures what the checker does not look at, as a count or a maximum. A budget can set a bound for it. */
struct workload_figure {
	const char *name;
	const char *meaning; /* follows the number in a sentence */
	/*
	 * Gets only valid runs. Unless the figure is 0, it tells of an example: `promised`, `seen` and what shows it.
	 * NULL: the number is under WORKLOAD_FIGURES_KEY.
	 */
	int64_t (*measure)(struct finding *, const struct run *, const struct trace *);
	bool needs_messages; /* otherwise the trace may be empty */
};

/* ---- the parts of a workload ------------------------------------------------- */

/*
 * The generator decides which operation comes next. Only `generate` is required. All functions get the same `state`.
 * Whatever they allocate belongs in the arena they are given.
 */
struct workload_generator {
	/* The size of the state, which is zero at the start of a run. */
	size_t state_size;
	/* Prepares the state, before any other function gets it. */
	void (*begin)(void *state, struct arena *, const struct test_options *);
	/* Fills in the next operation. Returns false when there is none left. */
	bool (*generate)(
	    void *state, struct random *, struct arena *, const struct test_options *, struct op_template *);
	/* true: a random free worker gets the next operation (gen/each-thread). false: workers take turns. */
	bool each_thread;
	/* A few operations that show a node at work, where drawn ones may take long to do so. Ends with a NULL f. */
	const struct opening_op *opening;

	/* Learns of an operation from a list (op_list.h), so that generate() does not write the same value again. */
	void (*skip)(void *state, struct arena *, const struct test_options *, const char *f, const struct value *);
	/* For `eddy play`, which extends a list many times: gets to fresh values by chance, where skip() cannot tell.
	 */
	void (*branch)(void *state, struct random *);
	/* Learns of a completed operation and the number of its worker. */
	void (*update)(void *state, struct arena *, int worker, const struct op *);
	/*
	 * For --clients (client_patterns.h): sets `f` and `value` to an operation that only reads a key of a completed
	 * one, which any worker may do. Returns false if there is none.
	 */
	bool (*read_back)(struct arena *, const struct op *, struct op_template *);

	/*
	 * The final phase, after recovery: each worker does either one operation `f`, or a sequence of its own
	 * (gen/each-thread in :final-generator).
	 */
	struct {
		const char *f; /* the one operation; NULL: none */
		bool flagged;  /* mark the operations with :final? true */

		/*
		 * For a sequence: when the worker's next operation is due, in nanoseconds since the start of the main
		 * phase (a time in the past: now; INT64_MAX: it is done). generate() then fills it in. NULL: no
		 * sequence.
		 */
		int64_t (*due)(const void *state, int worker);
		void (*generate)(void *state, struct random *, struct arena *, int worker, struct op_template *);
		int limit_s; /* no operation begins later than this after the phase began; 0: no limit */
		/*
		 * Returns when an operation has last brought anything new, or 0 if nothing is missing any more. Unless
		 * the test is Maelstrom's or a lab's, the limit waits for such progress to end. May be NULL.
		 */
		int64_t (*progressed)(const void *state);
	} final;
};

/* The client turns an operation into requests, and the replies into its outcome. `ops` and `invoke` are required. */
struct workload_client {
	/*
	 * Returns the body of a request that every node must answer before the test begins (broadcast's topology), and
	 * sets its RPC.
	 */
	const struct value *(*setup)(struct arena *, const struct test_options *, const struct rpc **);

	/* The valid operations, with an example of each; ends with a NULL f. */
	const struct op_kind *ops;
	/* The words for values whose parts have no names, such as [key value]. */
	const struct phrase *phrases;
	/* What no two operations may share: a value, or an item of one, that fits the pattern. These have no words. */
	const struct phrase *unique;
	/* Returns why the last of a user's operations, which all fit `ops`, may not follow the others, or NULL. */
	const char *(*refuse_after)(const struct op *ops, size_t count);
	/* Does one operation: see struct call. */
	void (*invoke)(struct call *);

	/*
	 * true: a definite error ends the operation as :fail, another one or a time-out as :info
	 * (maelstrom.client/with-errors). false: errors and time-outs are exceptions, and end it as :info.
	 */
	bool catches_errors;
	/*
	 * With catches_errors: the operations that become :fail on any error, since they change nothing (the idempotent
	 * set of with-errors). Ends with NULL.
	 */
	const char *const *idempotent;
	/* Returns whether an error with this code goes to the done() of call_rpc(), as a reply does. */
	bool (*expects_error)(const struct call *, int64_t code);
	/* true: a worker keeps its client after an :info (jepsen.client/Reusable). false: it opens a new one. */
	bool reusable;
	/* true: no answer depends on the node that gives it, so under the fault `retry` a request may move to another.
	 */
	bool asks_any_node;
	/*
	 * true: replies have arrays that grow with the run. They are then kept in shared pieces, so that memory does
	 * not follow their bytes. Take their items with value_at().
	 */
	bool replies_grow;
};

/* An error that a right node may give to a valid request, although there is no fault. */
struct allowed_error {
	enum error code; /* ERROR_CRASH also stands for ERROR_TIMEOUT: both say "perhaps" */
	const char *f;   /* only for this kind of operation; NULL: for all */
	bool if_busy;    /* only for an operation that overlaps another one */
};

#define ALLOWED_IF_BUSY(error)                   \
	{                                        \
		.code = (error), .if_busy = true \
	}
/* For a table of these, if operations can get in each other's way: the ways to give up after a collision. */
#define ALLOWED_IN_COLLISIONS                                                                                       \
	ALLOWED_IF_BUSY(ERROR_TEMPORARILY_UNAVAILABLE), ALLOWED_IF_BUSY(ERROR_CRASH), ALLOWED_IF_BUSY(ERROR_ABORT), \
	    ALLOWED_IF_BUSY(ERROR_TXN_CONFLICT)

/* A line in the summary of a pass. It must hold for every run in which its judge has found no error. */
struct checked_promise {
	const char *text;                                       /* "no poll skips a message" */
	enum { JUDGE_CHECKER, JUDGE_ANSWERS, JUDGE_END } judge; /* check(), or one of the rules (rules.h) */
	const char *f;     /* the kind of operation whose successes have tested it; NULL: no single one */
	const char *noun;  /* for such an operation; NULL: its f */
	bool names_models; /* the consistency models complete the text */
	bool (*applies)(const struct check_options *); /* NULL: whatever the options are */
};

/* The checker judges the history of a run, and explains its verdict. Only `check` is required. */
struct workload_checker {
	check_fn *check;
	/* Ends with a NULL text. NULL: the workload's summary says what is checked. */
	const struct checked_promise *promises;
	/*
	 * Any other error is a refusal, and a node that keeps refusing is wrong (refusals.h). Ends with a code of 0.
	 * NULL allows none. If an error says something of the state, check() must test whether that is true.
	 */
	const struct allowed_error *allowed_errors;
	/* Its own values for --consistency-models, such as "eventual". Each stands alone. Ends with NULL. */
	const char *const *models;
	/* The history ends with :stored, all numbers in the values that these services took. Ends with NULL. */
	const char *const *stores;
	/* Turns the result of check() into words, and into a failure signature. */
	struct explainer explain;
	/* How `eddy check` recognises the workload's histories. */
	struct recognition histories;
	/* What the stages of a lab can bound. Ends with a NULL name. */
	const struct workload_figure *figures;
	/* check() looks at the messages of the run, which it finds in its options. */
	bool needs_messages;
};

#define WORKLOAD_KINDS_MAX 16 /* kinds and subkinds of operations together */

/*
 * Liveness says what counts as progress: what every node must do in the phase that --liveness adds (liveness.h), and
 * what must succeed in some seed of a sweep. Only `kinds` is required. The lists of names end with NULL.
 */
struct workload_liveness {
	const char *const *kinds;      /* the operations to do: all but those that end as :info by design */
	const char *const *answers;    /* definite errors that count as success: the state demands them */
	const char *const *collisions; /* definite errors that prove nothing: another operation interfered */

	/*
	 * Where one kind of operation does different things, each of them must succeed in some seed of a sweep, as each
	 * kind must. Ends with a NULL name.
	 */
	const struct subkind {
		const char *name;                    /* "txn that writes" */
		bool (*includes)(const struct op *); /* gets the invocation */
	} * subkinds;

	/* The keys that the survivors of a lasting fault must serve. NULL: they only do each kind of operation. */
	const struct workload_effects *effects;
};

/* The swarm and the nemesis learn here which faults to inject. Nothing is required. */
struct workload_faults {
	bool long_kills; /* some kills last long enough for the others to notice (nemesis.h) */
	/* Nodes usually elect a leader, so some runs of a swarm aim at it (styles.h). */
	bool has_leaders;
};

/* These flags make a run test the nodes harder, where the usual ones would not. Nothing is required. */
struct workload_flags {
	/* All runs that `eddy sim --swarm` draws have these, in place of drawn ones. */
	const char *swarm;
	/* Reports recommend these for the faults that put the nodes to the test. NULL: partitions do. */
	const char *faults;
	/* Reports recommend these to make operations meet on one key. NULL: they do anyway. */
	const char *contention;
};

/* ---- the workload ------------------------------------------------------------ */

/* A workload needs a name, a summary, and what each of its parts requires. All other members may be zero or NULL. */
struct workload {
	const char *name;
	const char *summary; /* one line for `eddy list` */
	/* true: Maelstrom has no such workload, so `eddy cases` skips it with --compare and --harness maelstrom. */
	bool maelstrom_lacks;
	bool is_default; /* a test without -w runs it, as in Maelstrom */
	/* The number of its challenge in the Gossip Glomers, or 0. `eddy cases` begins with these workloads. */
	int challenge;
	/*
	 * Returns why a test with these options cannot run although each value is allowed, or NULL if it can. Such a
	 * run crashes, as in Maelstrom.
	 */
	const char *(*refuse)(struct arena *, const struct test_options *);
	int nodes_max; /* the largest cluster that Maelstrom accepts, and that swarms draw by default; 0: any */

	struct workload_generator generator;
	struct workload_client client;
	struct workload_checker checker;
	struct workload_rules rules; /* rules.h */
	struct workload_liveness liveness;
	struct workload_faults faults;
	struct workload_flags flags;

	/* Only harness/run/outside/ sets the rest, for a workload outside the tree. */
	const char *folder; /* as -w takes it */
	/*
	 * Returns a line that says how the workload itself has broken down, or NULL while it works. The run then ends
	 * without a verdict.
	 */
	const char *(*failure)(const struct workload *);
};

/* All workloads, generated from the folders in workloads/; ends with NULL. */
extern const struct workload *const workloads[];
/* Returns the workload of that name, or NULL. */
const struct workload *workload_find(const char *name);
/* Returns the one that has `is_default`. */
const struct workload *workload_default(void);
/* Returns why the workload refuses these options (see `refuse`), in the arena, or NULL if it accepts them. */
const char *workload_refusal(struct arena *, const struct test_options *);
/* Returns whether `allowed_errors` has this code for a kind of operation, which may overlap another operation. */
bool workload_allows(const struct workload *, enum error, const char *f, bool overlaps);
/* Returns how the workload has broken down (see `failure`), or NULL if it works. */
const char *workload_failure(const struct workload *);

/* Returns whether it has a final phase of its own. An audit (client_patterns.h) is none. */
static inline bool
workload_has_final(const struct workload *workload)
{
	return workload->generator.final.f != NULL || workload->generator.final.due != NULL;
}

/* Returns whether only the inspection (inspection.h) can show that the nodes of a test store anything. */
static inline bool
test_checker_is_blind(const struct test_options *test)
{
	return test->workload->rules.checker_is_blind != NULL && test->workload->rules.checker_is_blind(&test->check);
}

/* Returns whether the test applies the rules of its workload (rules.h). */
static inline bool
test_has_rules(const struct test_options *test)
{
	const struct workload_rules *rules = &test->workload->rules;

	return test->schedule.inspects == INSPECTS_ALL && (rules->answers.apply != NULL || rules->end.apply != NULL);
}

/* ---- call.c ---------------------------------------------------------------- */

/* Gets the completed operation, with its type, value, error and exception; it is borrowed for the call. */
typedef void call_done_fn(void *arg, const struct op *completed);
/*
 * Starts an operation of `workload` on `client`, against node `dest`. Calls done(arg, ...) once when it has completed,
 * which may be before call_start() returns.
 */
void call_start(struct client *, const struct workload *, const char *dest, struct arena *, const struct op *invocation,
    call_done_fn *, void *arg);

#endif
