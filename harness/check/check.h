/*
 * Checkers judge a history after a test. Each takes a history and returns a map in Jepsen's own
 * terms, with at least :valid?, which is true, false or :unknown. A checker always ends: those that
 * search have a limit on their work. Where Jepsen's checker would throw an exception, the result is
 * :unknown with :error.
 */
#ifndef CHECK_H
#define CHECK_H

#include "harness/network/net.h"
#include "harness/value/history.h"
#include "harness/value/value.h"
#include "judging.h"
#include "meanings.h"

/* In which order the operations of a file happened. */
enum reading_order { ORDER_UNSAID, ORDER_FILE, ORDER_TIME, ORDER_INDEX };

/* How to read somebody else's history, where the file leaves that open. Zero means that nobody has said it. */
struct reading {
	const char *const *keys;    /* the fields that together name an operation's object; ends with NULL */
	const char *const *values;  /* fields that stand for :value; ends with NULL */
	const char *const *ignored; /* fields and functions that do not matter; ends with NULL */
	enum reading_order order;
	enum { PAIRS_UNSAID, PAIRS_KEYED, PAIRS_PLAIN } pairs; /* whether a value [k v] is v of the object k */
};

#define SEARCH_BUDGET_DEFAULT 100
#define SEARCH_BUDGET_MAX     1000000

/* What checkers need to know besides the history. Zero means the default. */
struct trace;

struct check_options {
	enum { AVAILABILITY_ANY, AVAILABILITY_TOTAL, AVAILABILITY_FRACTION } availability;
	double availability_fraction;
	const char *const *consistency_models; /* ends with NULL */
	/*
	 * Anomalies of transactions that must not occur either; ends with NULL. If they are given, consistency_models
	 * may be an empty list, and nothing else is looked for.
	 */
	const char *const *anomalies;
	/*
	 * Judge transactions as Elle does since June 2026: one that reads nothing, and then a value of the same key
	 * that it has not written, contradicts itself. Otherwise as the Elle of Maelstrom's release.
	 */
	bool latest_elle;
	/* Whether each key of a register by itself may be assumed to be sequentially consistent, or linearizable. */
	bool sequential_keys, linearizable_keys;
	bool negative_balances;      /* accounts of a bank may be overdrawn */
	int64_t total_amount;        /* the money in a bank; 0: what the first read shows */
	int64_t group_size;          /* how many keys each read of long-fork asks for; 0: any number */
	int64_t ordered_ids_ms;      /* ids this far apart must be in order; 0: in any order */
	bool strict;                 /* eddy's way; only judging.h reads it */
	struct rank_choice choice;   /* which of these findings decide */
	int64_t search_budget;       /* millions of steps for each search for a linearization; 0: the default */
	const struct value *initial; /* what each register, key or counter holds at first; NULL: nothing */
	int64_t max_txn_length;      /* of the run */
	struct reading reading;      /* only for `eddy check` */
	/* The run is a lab's, or a scenario with `inspect none`. Its result must not change, so no newer rule
	 * applies. */
	bool keeps_result;
	/* What a right wall clock showed at time 0 of the history, in nanoseconds since 1970; 0: it is not known. */
	int64_t date_ns;
	/* Of the run, for checkers that allow nodes some time (fault_free.h). */
	int64_t latency_ms, node_count;
	double recovery_s;
	bool is_never_fault_free; /* a scheduler has delayed or dropped messages, and the history does not say where */
	const char *const *nodes; /* the names of the node_count nodes; NULL: only the history is known */
	const struct net_stats *net;  /* NULL: messages were not counted, and the results have no :net */
	const struct trace *messages; /* for a checker that asks for them; NULL: they are not known */
	const char *directory;        /* where a checker may write explanations and pictures; NULL: nowhere */
	const void *context;          /* for a checker that was made at run time: what it belongs to */
};

/* Whether the only consistency model is `eventual`: a workload that has it then judges only how things end. */
bool check_is_eventual(const struct check_options *);
/* The opposite. */
bool check_judges_all_reads(const struct check_options *);

/* Whether this is one of the consistency models. */
bool check_has_model(const struct check_options *, const char *name);

/* Whether they name monotonic-reads. A stronger model does not count, since the default one is for transactions. */
bool check_wants_monotonic_reads(const struct check_options *);

/* The result is allocated in the arena and may refer to values of the history, which must live as long. */
typedef const struct value *check_fn(struct arena *, const struct history *, const struct check_options *);

/*
 * The checkers of models, and those that several workloads use, with the names of Jepsen's or
 * Maelstrom's functions that define them. Each one's file explains what it looks for and gives an
 * example. A checker that only one workload uses is in that workload's folder.
 */
check_fn check_set_full;         /* jepsen.checker/set-full */
check_fn check_counter;          /* maelstrom.workload.pn-counter/checker, also for g-counter */
check_fn check_linearizable;     /* jepsen.tests.linearizable-register's checker, for each key */
check_fn check_register;         /* knossos.model/cas-register: the same for a single register */
check_fn check_mutex;            /* knossos.model/mutex */
check_fn check_fifo_queue;       /* knossos.model/fifo-queue */
check_fn check_total_queue;      /* jepsen.checker/total-queue */
check_fn check_strings;          /* Porcupine's get, put and append */
check_fn check_multi_register;   /* knossos.model/multi-register */
check_fn check_bank;             /* jepsen.tests.bank/checker */
check_fn check_bounds;           /* jepsen.checker/counter */
check_fn check_final_set;        /* jepsen.checker/set */
check_fn check_long_fork;        /* jepsen.tests.long-fork/checker */
check_fn check_comments;         /* jepsen.cockroach.comments/checker */
check_fn check_sequential;       /* jepsen.cockroach.sequential/checker */
check_fn check_list_append;      /* elle.list-append/check, through jepsen.tests.cycle.append/checker */
check_fn check_rw_register;      /* elle.rw-register/check, through maelstrom.workload.txn-rw-register/checker */
check_fn check_elle_rw_register; /* elle.rw-register/check itself, where a search that was given up counts */
check_fn check_stats;            /* jepsen.checker/stats */
check_fn check_availability;     /* maelstrom.checker/availability-checker */
check_fn check_exceptions;       /* jepsen.checker/unhandled-exceptions */
check_fn check_net;              /* maelstrom.net.checker */

/* Whether check_stats() accepts that operations of this kind never succeed. */
bool stats_may_fail(const char *f);

/* check_set_full() for a history whose operations that add an element have another :f than :add. */
const struct value *check_set_full_of(
    struct arena *, const struct history *, const struct check_options *, const char *add);

/*
 * Runs all checkers and returns their results as results.edn has them. `workload` is the workload's
 * own checker, and the meanings, which may be NULL, explain its names. The :valid? at the top is the
 * worst of all.
 */
const struct value *check_all(
    struct arena *, const struct history *, const struct check_options *, check_fn *workload, const struct meaning *);

/* The same for the workload's checker alone: the result has only :workload and :valid?. */
const struct value *check_one(
    struct arena *, const struct history *, const struct check_options *, check_fn *, const struct meaning *);

/* The verdict in a result's :valid?. Anything but true and false is VERDICT_UNKNOWN. */
enum verdict verdict_of(const struct value *result);
const struct value *verdict_value(enum verdict);
enum verdict verdict_worse(enum verdict, enum verdict);
int verdict_exit_status(enum verdict);  /* Maelstrom's: 0 valid, 2 unknown, 1 invalid */
const char *verdict_name(enum verdict); /* "valid", "unknown", "invalid" */

/* Whether the only fault of a run is that it had too few transactions for any of them to depend on another. */
bool results_lack_transactions(const struct value *results);
/* The same for the result of the workload's checker alone. */
bool result_lacks_transactions(const struct value *);
/* Whether that result is invalid for any other reason. */
bool result_is_failure(const struct value *);

#define CHECK_QUESTION_KEY  "inspection?" /* marks the operations of an inspection in a history */
#define CHECK_SURVIVORS_KEY "survivors?"  /* marks those that check the survivors of a lasting fault */

/* Why the verdict of these results is unknown, in words; NULL if no part of them is. */
const char *results_unknown_reason(const struct value *results);
/* The workload's :eddy/warning: what its verdict does not tell, a line for each warning, the gravest first; or NULL. */
const char *results_warning(const struct value *results);
/* Prints each of these lines between two texts. */
void results_print_warnings(const struct value *results, const char *before, const char *after, FILE *);

/* A result for where Jepsen's checker would throw: {:valid? :unknown, :error text}. */
const struct value *check_failed(struct arena *, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

/* A copy of a result with one more line in its :eddy/warning. */
const struct value *check_warn(struct arena *, const struct value *result, const char *warning);
/* The same for a warning of a kind (ranks.h), which may be NULL. */
const struct value *check_warn_of(struct arena *, const struct value *result, const char *kind, const char *warning);
/* The same for one with a kind that is graver than the others, and comes first. */
const struct value *check_warn_first(struct arena *, const struct value *result, const char *kind, const char *warning);
/*
 * For a wrong answer that Jepsen's checker overlooks: a copy of the result with a warning, or in eddy's way an invalid
 * one that is explained by `what`. ranks.h has the kinds.
 */
const struct value *check_overlooked(
    struct arena *, const struct value *result, const struct check_options *, const char *kind, const char *what);
/* The same, where the caller says whether it is a proof. */
const struct value *check_finding(
    struct arena *, const struct value *result, const char *kind, const char *what, bool is_proof);
/* A copy of a result with a note (ranks.h), which is also a line of its :eddy/warning. */
const struct value *check_note(struct arena *, const struct value *result, const char *kind, const char *what);
/* Only the warning of check_overlooked(). */
const struct value *check_warn_overlooked(
    struct arena *, const struct value *result, const char *kind, const char *what);
/*
 * A copy of a result that says what Jepsen's checker has overlooked, beside the verdict of its result `jepsen`. Nothing
 * is added if that has found a fault itself, or has such a note already.
 */
#define CHECK_OVERLOOKED "eddy/overlooked"
const struct value *check_beside_jepsen(
    struct arena *, const struct value *result, const struct value *jepsen, const char *what);
/* Both verdicts of these results in a clause: "valid for Maelstrom, but ...". NULL: Jepsen has overlooked nothing. */
const char *results_overlooked(struct arena *, const struct value *results);
/* A copy of a result in which this keyword has the value, or is gone if that is NULL. */
const struct value *check_with(struct arena *, const struct value *result, const char *key, const struct value *);

/*
 * For :eddy/explanation, a vector of lines: appends one. Beyond CHECK_LINES_MAX lines, the last one only says that
 * there are more.
 */
#define CHECK_LINES_MAX 20
void check_say(struct arena *, struct value *lines, const char *fmt, ...) __attribute__((format(printf, 3, 4)));
/* A value as text in the arena, without its middle if it is long. */
#define CHECK_TEXT_MAX 100
const char *check_text(struct arena *, const struct value *);

#endif
