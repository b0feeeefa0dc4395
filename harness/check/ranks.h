/*
 * A run may have several findings. Each is of a kind, and one table gives each kind its severity, and so its rank. Only
 * the gravest finding that fails a run is shrunk and explained.
 */
#ifndef RANKS_H
#define RANKS_H

#include "harness/value/value.h"

/* From the gravest on. */
enum severity {
	/* The first rank: the test cannot go on as it should, or its checkers fail it. */
	SEVERITY_CUT_OFF, /* Maelstrom ignores the node, or a message of it, so all else may follow from that */
	SEVERITY_FAILURE,

	/* The second rank: a promise is broken, but Maelstrom overlooks that. */
	SEVERITY_FORGOTTEN,
	SEVERITY_MISSING,
	SEVERITY_WRONG,
	SEVERITY_DIVERGED,
	SEVERITY_ORDER,
	SEVERITY_SLIGHT, /* the other answers still mean what they say, so all rules apply beside it */

	/* The third rank: the task allows it. */
	SEVERITY_NOTE,
};

#define RANKS_KEY       "eddy/findings"      /* in the result of a workload: [{:kind :title :fails?} ...] */
#define RANKS_KINDS_KEY "eddy/warning-kinds" /* there, too: a kind or nil for the lines of :eddy/warning */
#define RANKS_UNWRITTEN "unwritten-read"     /* clients and checkers both find this kind */

/* Warnings that fail no run unless the user names their kind, in order to see them explained. */
#define RANKS_WARNED_KEY "eddy/warned" /* in the result of a workload: [{:kind :title :witnesses} ...] */
#define RANKS_UNANSWERED "unanswered"
#define RANKS_NO_REPLY   "no-reply" /* no warning, but a failure (harness/run/judge/no_reply.h) */
#define RANKS_REFUSED    "refused"
#define RANKS_GIVEN_UP   "given-up"
#define RANKS_UNCHECKED  "unchecked"
#define RANKS_LATE       "late"

/* The kinds that the user has named. Either may be NULL. */
struct rank_choice {
	const char *fail_on;     /* below the first rank, only this one fails a run */
	const char *graver_than; /* only graver ones do */
};

/* Returns the severity of a kind. One that the table lacks is a SEVERITY_FAILURE. */
enum severity ranks_severity(const char *kind);
/* Returns whether a user may name this kind, which may be NULL. */
bool ranks_can_choose(const char *kind);
/* Appends all such kinds from the gravest on, with commas between them. */
void ranks_write_kinds(struct buffer *);

/* ---- the findings in results ---------------------------------------------------------------- */

struct ranked {
	const char *kind;  /* NULL: it is a warning without a name */
	const char *title; /* a clause that begins in lower case; NULL: there is no finding */
	enum severity severity;
	bool fails;        /* it has made the run invalid */
	bool is_violation; /* of the protocol */
	bool is_warning;   /* not even eddy's way fails a run for it */
};

#define RANKED_MAX 16

/* Each kind once, from the gravest on. Zero-initialise it. */
struct ranked_list {
	struct ranked items[RANKED_MAX];
	size_t count;
};

/* Returns a copy of a workload's result with one more finding. It changes neither the verdict nor the warnings. */
const struct value *ranks_record(
    struct arena *, const struct value *result, const char *kind, const char *title, bool fails);
/*
 * Returns a copy of a workload's result in which the warning with this title has a kind, and witnesses in the form of a
 * rule's (rules.h). It changes neither the verdict nor the warnings.
 */
const struct value *ranks_name_warning(
    struct arena *, const struct value *result, const char *kind, const char *title, const struct value *witnesses);
/* Returns such witnesses for one operation, by its index, with a sentence about it that has no full stop. */
const struct value *ranks_witness(struct arena *, int64_t index, const char *seen);
/* Returns the first entry of this kind under RANKS_WARNED_KEY, or NULL. The kind may be NULL. */
const struct value *ranks_warning(const struct value *result, const char *kind);
/* Returns the gravest finding that a workload's result has recorded. Without one, the severity is that of a note. */
struct ranked ranks_gravest(const struct value *result);
/* Returns whether a workload's checker has failed a history by itself, and not for such a finding. */
bool ranks_checker_fails(const struct value *result);
/* Returns the kind of an entry in the results of the protocol. */
const char *ranks_kind_of_violation(const struct value *entry);
/*
 * Adds the findings, violations and warnings in the results of a run, which may be NULL or from a file. A checker's own
 * failure is not among them.
 */
void ranks_collect(struct ranked_list *, struct arena *, const struct value *results);
/* Adds a finding, unless the list has one of the same kind. A full list loses its last one. */
void ranks_insert(struct ranked_list *, struct ranked);
void ranks_insert_all(struct ranked_list *, const struct ranked_list *more);
/* Returns the finding of the same kind in a list, or NULL. */
const struct ranked *ranks_find(const struct ranked_list *, const struct ranked *);
/* Returns whether a list has a finding of this kind. */
bool ranks_has(const struct ranked_list *, const char *kind);

#endif
