/*
 * The answers of a workload's program (docs/reference/own-workload.md), each one line of JSON. People write these
 * programs, so everything is checked, and a key that eddy does not know is a mistake.
 *
 * Each function reads the answer to one kind of question into a struct, all of which then lives in the arena. It
 * returns NULL, or a phrase that says what is wrong.
 */
#ifndef ANSWERS_H
#define ANSWERS_H

#include "harness/run/workload/workload.h"

#define ANSWER_NAME_MAX    40   /* bytes in the name of an operation, a model or a kind of failure */
#define ANSWER_TEXT_MAX    2000 /* bytes of a sentence; a longer one loses its middle */
#define ANSWER_ERRORS_MAX  8    /* error codes that one operation interprets itself */
#define ANSWER_FIGURES_MAX 16   /* that a judge measures for budgets */
#define ANSWER_BLAMED_MAX  8    /* operations at fault; further ones are checked, but not kept */

/* Parses a line, without its newline. Returns NULL, with the phrase in *wrong, unless it is exactly one JSON value. */
const struct value *answer_parse(struct arena *, const char *line, size_t length, const char **wrong);

/* ---- describe ---------------------------------------------------------------- */

struct described_op {
	const char *f;
	bool read_only;
	struct field reply[RPC_FIELDS_MAX]; /* as in struct rpc */
	int64_t errors[ANSWER_ERRORS_MAX];  /* the codes of errors that the program wants to see */
	size_t error_count;
};

struct description {
	struct described_op ops[WORKLOAD_KINDS_MAX];
	size_t op_count;
	const char *model; /* NULL: the program judges */
	bool wants_messages;
	struct workload_figure figures[ANSWER_FIGURES_MAX + 1]; /* that the judge measures; ends with a NULL name */
};

const char *answer_description(struct arena *, const struct value *, struct description *);
/* Returns the operation of that name, or NULL. */
const struct described_op *description_find(const struct description *, const char *f);

/* ---- generate, final ----------------------------------------------------------- */

struct proposed_op {
	const struct described_op *kind; /* points into the description */
	const struct value *value;       /* never NULL */
	const struct value *extra;       /* {:key ...}; NULL: it names no key */
};

const char *answer_operation(struct arena *, const struct value *, const struct description *, struct proposed_op *);

/* ---- request ------------------------------------------------------------------- */

struct proposed_request {
	const char *type;
	const struct value *fields; /* a map of all other keys of the body */
};

const char *answer_request(struct arena *, const struct value *, struct proposed_request *);

/* ---- reply --------------------------------------------------------------------- */

struct reply_meaning {
	enum reply_outcome { REPLY_OK, REPLY_FAIL, REPLY_INFO, REPLY_MALFORMED } outcome;
	const struct value *value; /* REPLY_OK: the operation's result; NULL: it keeps its value */
	const char *why;           /* REPLY_FAIL, where it may be NULL, and REPLY_MALFORMED */
};

const char *answer_meaning(struct arena *, const struct value *, struct reply_meaning *);

/* ---- judge --------------------------------------------------------------------- */

struct judgement {
	enum verdict verdict;
	const char *why;             /* unless it is valid */
	const char *kind;            /* if it is invalid */
	const char *promise;         /* may be NULL */
	const struct value *figures; /* if it is valid: a map from keywords to numbers; NULL: none are described */
	/* The operations at fault, in the history: completions, or invocations that have none. */
	const struct op *blamed[ANSWER_BLAMED_MAX];
	size_t blamed_count;
};

const char *answer_judgement(
    struct arena *, const struct value *, const struct description *, const struct history *, struct judgement *);

#endif
