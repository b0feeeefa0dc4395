/*
 * Finds nodes that have stopped doing a kind of operation, although there was no fault. A workload may allow an error
 * such as "conflict" for any single request, but not for all of them from some point on.
 */
#ifndef REFUSING_H
#define REFUSING_H

#include "harness/check/check.h"

struct workload;

constexpr int REFUSING_MIN = 5; /* refusals in a row that make a series */

/* The refusals that follow the last answer to a kind or a subkind of operation (workload.h). */
struct refusal_series {
	const char *kind;
	const char *node;   /* NULL: no node has answered since the first of them */
	size_t first, last; /* places in the history */
	size_t count;       /* 0 ends a list */
	bool is_shed;       /* it is just one request, from refusals_find_shed() */
	int64_t retried_ns; /* for how long rechecks (rechecks.h) have been refused, too */
};

/*
 * Returns the list of all series, in the arena. It is empty if a fault had an effect. `final_from` is as for
 * refusals_check_finals(), which judges the final operations.
 */
struct refusal_series *refusing_find(
    struct arena *, const struct history *, const struct workload *, const struct check_options *, size_t final_from);
/* Returns whether error 11 may mean that others hold what was asked for, even while no other request is in flight. */
bool refusing_shares_resource(const struct workload *);
/* Returns whether an error of this name, which came after this long, is a refusal. */
bool refusing_counts(const struct workload *, const struct check_options *, const char *error, int64_t waited_ns);
/* Returns the first series of a list that is long enough to need no rechecks, or NULL. */
const struct refusal_series *refusing_lasting(
    const struct refusal_series *, const struct history *, const struct check_options *);

/* Adds the fact that a series proves, unless the series is NULL. */
void refusing_add_fact(struct facts *, const struct history *, const struct refusal_series *);

#endif
