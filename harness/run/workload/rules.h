/*
 * Three rules that hold for every workload, whatever Jepsen's checker for it overlooks:
 *
 * - answers: Every answer is judged. Each field of each reply fits what clients have asked so far.
 * - end: In the end every node is asked for everything. It shows all that was acknowledged, and all nodes agree.
 * - evidence: The final state is evidence. What the nodes agree on is the last version of its key.
 *
 * A rule reads a history, and writes a review: the promises that are broken, and the questions that nodes have yet to
 * answer. It keeps no state. The inspection (inspection.h) asks these questions, and applies the rule again to the
 * longer history. So a node that is merely slow ends with a clean review.
 */
#ifndef RULES_H
#define RULES_H

#include "harness/check/check.h"
#include "harness/value/value_table.h"

struct review;

typedef void rule_fn(struct review *);

/* A workload sets one of the two members. tests/unit/test_rules.c sees to that. */
struct rule {
	rule_fn *apply;
	const char *otherwise; /* how its own checker and final phase keep the rule, or why there is nothing to keep */
};

/* A field of a reply that may have any value. tests/unit/more_reply_fields.c falsifies all the others. */
struct free_field {
	const char *reply, *field, *reason;
};

struct workload_rules {
	struct rule answers, end, evidence;
	const struct free_field *free_fields; /* ends with a NULL reply; NULL: there is none */
	/* Returns whether the checker alone would even pass nodes that store nothing. NULL: it never would. */
	bool (*checker_is_blind)(const struct check_options *);
};

/* ---- writing a rule ---------------------------------------------------------------------- */

/* harness/check/ranks.c has the severity of each. */
struct error_kind {
	const char *name;    /* scenario files record it, so it must never change */
	const char *promise; /* a sentence */
};

/* An operation that the inspection is to do. */
struct question {
	size_t node;
	const char *f;
	const struct value *value, *extra; /* either may be NULL */
	bool needs_new_process;            /* it does not continue what its worker did before */
};

#define REVIEW_KINDS_MAX 8

struct review {
	struct arena arena; /* for all that a rule allocates */
	const struct history *history;
	const struct check_options *options;
	size_t from;       /* the place in the history from which answers show the final state */
	bool can_ask;      /* false: the history is from a file, so it may have any form, and questions are in vain */
	bool only_missing; /* the rule `end` only looks for acknowledged values that a node lacks */
	bool has_evidence; /* the rule `evidence` has been applied, which may cover a part of `answers` */
	struct value_table nodes; /* see review_node() */

	int64_t written;  /* a rule may set when clients last wrote what it asks for, if that was after the recovery */
	uint64_t lacking; /* a rule may add how much the nodes lack, if the number of its errors does not tell */
	struct question *questions;
	size_t question_count, question_capacity;
	struct value **batches; /* by node: the value of its last question of review_ask_batched() */
	struct review_error {
		const struct error_kind *kind;
		size_t count;
		struct value *example, *witnesses; /* of the first one */
	} errors[REVIEW_KINDS_MAX];
	size_t error_count;
};

/*
 * Returns the number of the node that a client's operation has asked, which is below `nodes.count`. Maelstrom's
 * histories name no nodes. There each process counts as one, since it always asks the same node.
 */
size_t review_node(const struct review *, const struct op *);
/* Returns its name for a sentence: "n1", or "the node of process 7". */
const char *review_name(struct review *, const struct op *);
/* Returns a value as it stands in a sentence. */
const char *review_text(struct review *, const struct value *);
/* Returns `count` zeroed items of this size. */
void *review_array(struct review *, size_t count, size_t size);
/* Returns whether this is the successful completion of a client's operation `f`. */
bool review_is_ok(const struct op *, const char *f);
/* Returns for each node the last such operation that shows the final state, or NULL. */
const struct op **review_last_answers(struct review *, const char *f);

/* Adds a question. A rule asks what no node has answered yet, and asks again whatever is part of an error. */
void review_ask(struct review *, struct question);
/* The same for an operation whose value is a vector. So many items for one node share a question. */
void review_ask_batched(struct review *, size_t node, const char *f, const struct value *item, size_t most);
/* Returns whether an operation is such a question. */
bool review_is_question(const struct op *);

/*
 * Counts an error. Returns true if it is the first of its kind: then describe it with the functions below. It is about
 * a key and a value, and either may be NULL.
 */
bool review_error(struct review *, const struct error_kind *, const struct value *key, const struct value *);
/* Says what is wrong, in a clause that begins with a word in lower case and has no full stop. */
void review_title(struct review *, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
/* Adds an operation that shows the error, with a sentence about it that has no full stop. */
void review_witness(struct review *, const struct op *, const char *fmt, ...) __attribute__((format(printf, 3, 4)));
/* Says that the first witness has accepted what the second one lacks, in its request of this type. */
void review_accepted_in(struct review *, const char *request);

/* ---- applying the rules ------------------------------------------------------------------ */

/* Begins a review. `options->nodes` is NULL for a history from a file. Call review_free() in the end. */
void review_begin(struct review *, const struct history *, const struct check_options *, size_t from);
void review_free(struct review *);
/* Applies `end`, and also `evidence` if that leaves no question open. */
void review_final_state(struct review *, const struct workload_rules *);
/* Returns the gravest error, or NULL. */
const struct review_error *review_gravest(const struct review *);

/* Adds the errors of a review to the facts, from the gravest on. They may all yield (facts.h). */
void review_add_facts(const struct review *, struct facts *, bool yield);
/* Returns whether a workload's checker has found something so grave that the rules could only repeat it. */
bool rules_are_moot(const struct value *result);

/* Does all this for a history from a file, as far as it has the answers. */
void rules_check_file(
    struct facts *, const struct history *, const struct workload_rules *, const struct check_options *);

#endif
