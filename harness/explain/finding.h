/*
 * A finding: what a checker saw. It has the promise that was broken, the operations that witness it, and the expected
 * and actual values. It is the only part of an explanation that knows the workload. A workload makes it from the
 * history and the results alone, and never says why it happened.
 */
#ifndef FINDING_H
#define FINDING_H

#include "explainer.h"
#include "harness/check/check.h"
#include "unanswered.h"
#include "words.h"

#define FINDING_OPS      8
#define FINDING_MESSAGES 8
#define FINDING_SUBJECTS 4
#define FINDING_MOMENTS  2

struct trace_message;
struct transcript;

/* What a valid run has spent too much of. */
enum finding_miss { MISSES_NO_COST, MISSES_MESSAGES, MISSES_TIME };

/* Set `arena`, which keeps all texts. Only the title is required. */
struct finding {
	struct arena *arena;
	const struct transcript *transcript; /* for finding_cite(); NULL: rows have no numbers */

	const char *title;    /* one line without a full stop. It also stands alone, so it cites no row */
	const char *seen;     /* a sentence or two about the witnesses */
	const char *promised; /* a sentence */
	bool seen_says_all;   /* so a short screen needs neither the title nor the promise */
	const struct value *expected, *actual; /* the part of an answer that is wrong, where that is one value */

	/* The witnesses: completions, or invocations that have none. */
	const struct op *ops[FINDING_OPS];
	size_t op_count;
	const struct op *wrong; /* the witness whose answer is wrong; NULL: they are only wrong together */
	/* The answers that are wrong in the same way, whether or not they are witnesses. It may be empty. */
	const struct op **alike;
	size_t alike_count;
	/* The elements, keys or ids in question. No row elides them, and a slice prefers messages that have them. */
	const struct value *subjects[FINDING_SUBJECTS];
	size_t subject_count;
	struct finding_followed {
		const struct value *value; /* NULL: there is none to follow through the messages (trail.h) */
		const struct op *write;    /* has sent it, and the read lacks it; NULL: none has, but the read has it */
		const struct op *read;
		const char *request; /* the type of the write's request, if it has several; NULL: the usual one */
	} followed;
	int64_t from_ns, to_ns; /* of a failure that lasts, such as a stall; equal: it does not */
	enum finding_miss misses;
	const struct op *failed; /* the witness of finding_of_failed(); NULL: the finding is about more than that */

	/* If the finding is a cycle. Its transactions are called T1, T2 and so on. */
	struct finding_link {
		const struct op *op;     /* NULL: the history lacks it */
		const char *relation;    /* to the next one: "was read by" */
		const struct value *key; /* that relates them; NULL: none */
	} * cycle;
	size_t cycle_length;

	/* If the finding is a request without a reply. */
	struct finding_unanswered {
		enum unanswered_way way;
		const char *node;
		const struct trace_message *request; /* NULL: the trace lacks it */
		const struct trace_message *cited;   /* a request of that node which got no reply either; may be NULL */
		int64_t end_ns;                      /* no later message is known to be about the request */
		const char *consequence;             /* a clause: "no read ever succeeded"; NULL: it has none */
	} unanswered;
	const struct trace_message *silent; /* from this request on, its node answers nothing; NULL: there is none */
	bool is_slow;                       /* as in the evidence */

	/* The rest is for failures that are not in the history, such as a crash or a protocol violation. */
	const struct trace_message *messages[FINDING_MESSAGES]; /* further witnesses */
	size_t message_count;
	bool is_of_traffic; /* they are only examples of very many */
	struct finding_moment {
		int64_t time_ns;
		const char *node, *text; /* "n1", "exited with status 1" */
		const char *claim;       /* what the node has claimed, as "KEY = VALUE"; NULL: nothing */
		const char *detail;      /* a picture adds it, since it lacks the title; NULL: none */
	} moments[FINDING_MOMENTS];      /* in the order of time */
	size_t moment_count;
	const char *stray, *stray_node; /* a line on stdout that `seen` quotes, and who wrote it; NULL: none */
	const char *printed;            /* lines that a node wrote, such as a traceback */
	const char *survived; /* a clause that quotes the error or warning in them, if the node ran on; or NULL */
	const char *rule;     /* the kind (ranks.h) of the protocol violation that it tells; NULL: it tells none */
	const char *fact;     /* its key in the table of advice.c */

	bool has_crashed;                /* a node has ended by itself */
	const char *error, *error_place; /* the text of its error, and "node.c:12"; NULL: unknown */
};

/* What a finding is made from. The history and the results may come from files, so any key may be missing. */
struct evidence {
	const struct explainer *explainer; /* the workload's */
	const struct history *history;
	const struct value *results;
	/* Errors that are right answers in some states, such as "precondition-failed". Ends with NULL; may be NULL. */
	const char *const *refusals;
	/* What the test asked for. A stored run does not tell: then both are zero. */
	const struct check_options *check;
	bool ignores_stats;  /* the verdict does not demand a success of each kind of operation */
	bool is_slow;        /* the test's latency may keep a correct node from meeting a request's deadline */
	bool is_real;        /* the nodes ran in real time, so eddy does not know what data they began with */
	bool lacks_output;   /* some of what the nodes printed is unknown, so they may have broken a rule more often */
	const char *anomaly; /* of several anomalies of transactions, tell the one with this name; NULL: any */
};

/* ---- making a finding ------------------------------------------------------------------ */

/* Sets one of the texts. */
#define finding_printf(finding, member, ...) ((finding)->member = arena_printf((finding)->arena, __VA_ARGS__))

/* These add a witness or a subject. They ignore NULL, and what is beyond the limits. */
void finding_op(struct finding *, const struct op *);
void finding_message(struct finding *, const struct trace_message *);
void finding_subject(struct finding *, const struct value *);
void finding_moment(struct finding *, int64_t time_ns, const char *node, const char *text);
/* Returns the row that shows a witness, or 0. */
size_t finding_row(const struct finding *, const struct transcript *, const struct op *);
/* Calls finding_op(), and returns " (row 5)" for a sentence, or "" if the operation has no row. */
const char *finding_cite(struct finding *, const struct op *);
/* The same for the one operation whose answer is wrong. */
const char *finding_cite_wrong(struct finding *, const struct op *);
/* Adds a completion of this history to `alike`. It ignores NULL. */
void finding_alike(struct finding *, const struct history *, const struct op *);
/* Returns whether a witness is the wrong answer, or one of several that do not fit together. */
bool finding_objects_to(const struct finding *, const struct op *witness);
/* Sets the title to the first sentence of an error's meaning, or to its name if it has none. */
void finding_title_of_error(struct finding *, const struct evidence *, const char *name);
/* Returns when the last witness or cited request ends, or INT64_MAX if there is none. */
int64_t finding_end(const struct finding *);
/* If all acknowledged values have reached all nodes after the test, it adds that to `seen`, and returns true. */
finding_fn finding_is_late;
/* Makes the whole finding for a final read that has failed. `result` says what the checker made of that. */
void finding_final_failure(struct finding *, const struct evidence *, const struct op *, const char *result);

/* ---- findings that several workloads use ------------------------------------------------ */

measures_fn measures_of_set; /* for check_set_full() */
spreads_fn spreads_of_set;   /* likewise */
pictures_fn pictures_of_txn; /* for Elle's checkers */

finding_fn finding_of_counter;  /* for check_counter() */
finding_fn finding_of_register; /* for check_linearizable() */
finding_fn finding_of_txn;      /* for Elle's checkers */
finding_fn finding_of_pair;     /* for named errors whose :ops are two operations that contradict each other */
finding_fn finding_of_review;   /* for the errors of the rules (harness/run/workload/rules.h) */
finding_fn finding_of_set;      /* for check_set_full() */
/* Makes the finding for an example of such an error of the rules. Returns false if it is none. */
bool finding_of_example(struct finding *, const struct evidence *, const struct value *example);
/* Sets `seen` and the witnesses from one of Elle's cycles: {:cycle [...], :steps [...]}. */
void finding_cycle(struct finding *, const struct evidence *, const struct value *anomaly);

/* ---- reading the evidence --------------------------------------------------------------- */

/* The operation with that index in the history, or NULL. `shown` is the index, or an operation in a result. */
const struct op *evidence_op(const struct evidence *, const struct value *shown);
/* The first example of the first error that the workload's result names, and that name; NULL: there is none. */
const struct value *evidence_error(const struct evidence *, const char **name);
/* Returns the example of an error whose operations have ended first, or else the first one. nil: the list is empty. */
const struct value *evidence_earliest(const struct value *examples);
/* What a name in the workload's result means, or NULL. */
const char *evidence_meaning(const struct evidence *, const char *name);
/* The promise that an error breaks, or NULL. */
const char *evidence_promise(const struct evidence *, const char *name);
/* Whether the result of this checker ("stats") is there, and invalid. */
bool evidence_is_invalid(const struct evidence *, const char *checker);
/* The integer under a key of a map, or else 0. */
int64_t evidence_number(const struct value *map, const char *key);
/* The text of a string or a keyword, or else "". */
const char *evidence_name(const struct value *);
/* The same for what is under a key of a map. */
const char *evidence_text(const struct value *map, const char *key);
/* Whether `part` is the whole value, or anywhere in it. */
bool evidence_contains(const struct value *whole, const struct value *part);
/* The node that an operation asked, or "a node" if the history does not say. */
const char *evidence_node(const struct op *);
/* Whether a client's operation has ended without success. False for kinds that never succeed by design. */
bool evidence_has_failed(const struct op *);
/* Whether its client gave up waiting. It also works for a history that was read from a file. */
bool evidence_timed_out(const struct op *);
/* Whether it has ended with one of the evidence's `refusals`. */
bool evidence_is_refusal(const struct evidence *, const struct op *);
/* When it was invoked. */
int64_t evidence_began(const struct evidence *, const struct op *);
/* The last kill of a node (NULL: of any node) that was in progress at any moment between two times, or NULL. */
const struct op *evidence_kill(const struct evidence *, const char *node, int64_t from_ns, int64_t to_ns);

/* The value under a key of a map, or else nil. */
static inline const struct value *
evidence_field(const struct value *map, const char *key)
{
	const struct value *value = value_get(map, key);

	return value != NULL ? value : &value_nil;
}

/* The length of a list, vector or set, or else 0. */
static inline size_t
evidence_length(const struct value *list)
{
	return list != NULL && (value_is_sequence(list) || list->type == VALUE_SET) ? list->count : 0;
}

/* One of its items, or else nil. */
static inline const struct value *
evidence_item(const struct value *list, size_t i)
{
	return i < evidence_length(list) ? value_at(list, i) : &value_nil;
}

/* How often it has this item. */
static inline size_t
evidence_occurrences(const struct value *list, const struct value *item)
{
	size_t count = 0;

	for (size_t i = 0; i < evidence_length(list); i++)
		count += value_equal(value_at(list, i), item);
	return count;
}

/* Whether it is the success of a client's operation of this kind. */
static inline bool
evidence_is_ok(const struct op *op, const char *f)
{
	return op_is_client(op) && op->type == OP_OK && strcmp(op->f, f) == 0;
}

#endif
