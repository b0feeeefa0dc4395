/*
 * The table of test cases. Each line of workloads/<name>/cases says which node
 * runs with which flags, and what must come out of it:
 *
 *	node verdict [--flag value]... [anomaly | figure]... [-- node arguments]
 *
 * node		a program of nodes/, or "broken:NAME" for tests/broken/NAME
 * verdict	valid, invalid, unknown or crash
 * anomaly	a bare word that names what the checker must have found: "lost" for
 *	:lost or :lost-count, "G1a" for :G1a under :anomalies
 * figure	a number from the results and its bound: "servers.msgs-per-op<30"
 *
 * {data} among the node's arguments stands for a directory of that run alone. A
 * word that begins with # starts a comment.
 */
#ifndef CASEFILE_H
#define CASEFILE_H

#include <stddef.h>
#include <sys/queue.h>

#include "harness/check/figure_bound.h"

#define CASE_DATA "{data}"

/* How a run ends. FAILED: with an exit status that neither Maelstrom nor eddy gives to a test. */
enum outcome { OUTCOME_VALID, OUTCOME_INVALID, OUTCOME_UNKNOWN, OUTCOME_CRASH, OUTCOME_FAILED };

const char *outcome_name(enum outcome); /* as in the table: "invalid" */

/* All strings and lists are in the arena that it was read into. */
struct test_case {
	const char *workload, *node;
	enum outcome expected;
	char **flags, **node_args, **anomalies; /* each ends with NULL */
	struct figure *figures;
	size_t figure_count;
	STAILQ_ENTRY(test_case) link;
};
STAILQ_HEAD(case_list, test_case);

/* Appends the cases of a file to the list. Returns false, with one line ("path:line: what") in `error`, on a mistake.
 */
bool casefile_read(struct arena *, const char *path, const char *workload, struct case_list *, struct buffer *error);

/* Returns the case that a NULL-terminated list of words describes, or NULL, with one line in `error`. */
struct test_case *case_parse(struct arena *, const char *workload, char *const *words, struct buffer *error);
/* The same for words that lack the node and the verdict: only flags, anomalies and figures, of a case that is valid. */
struct test_case *case_parse_flags(struct arena *, const char *workload, char *const *words, struct buffer *error);

/* Returns whether the node has a planted bug. */
bool case_is_broken(const struct test_case *);
/* Returns whether the case has this word among its flags, such as "--race-detector". */
bool case_has_flag(const struct test_case *, const char *name);
/* Returns the value of a flag, or NULL if the case lacks it. The last of several equal flags counts. */
const char *case_flag(const struct test_case *, const char *name);
/* Returns the value of a flag as a number, or `otherwise`. */
double case_number(const struct test_case *, const char *flag, double otherwise);

/*
 * Takes from a case the flags and faults that Maelstrom lacks, so that what is run, shown and compared is the same.
 * Returns the first of them on which a failure may depend, or NULL.
 */
const char *case_fit_to_maelstrom(struct arena *, struct test_case *);

#endif
