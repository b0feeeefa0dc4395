/* What the files of this folder share. */
#ifndef COST_INTERNAL_H
#define COST_INTERNAL_H

#include "cost.h"
#include "harness/explain/trail.h"

/* ---- cost_messages.c ---- */

/* Finds the parts of items. Set the first two members, and free `items` in the end. */
struct counting {
	struct arena *arena;
	const struct transcript *t;
	struct number_map items; /* by a whole and the key of its part: the index of that part */
};

/* Counts a message in the part for its type, and returns that part. Each service has parts of its own. */
struct cost_item *cost_count_type(struct counting *, struct cost_item *whole, const struct trace_message *);
/* Ends the counting for an item: sorts its parts, and removes those that have cost nothing. */
void cost_sort_parts(struct cost_item *);
/* Sets `all`, `types` and `unknown`. */
void cost_count_messages(struct counting *, struct costs *);
/* Counts by their types what a server has sent to servers between two places, but for its replies. */
struct cost_item cost_count_sent(struct arena *, const struct transcript *, int server, size_t after, size_t before);

/* ---- cost_repeats.c ---- */

/* Sets the items of the repeats, and `quiet`. */
void cost_count_repeats(struct counting *, struct costs *);

/* ---- cost_values.c ---- */

/* Sets `values`. They stay zero if no message shows a value, or if nodes and values are too many. */
void cost_count_values(struct arena *, struct costs *, const struct spreadings *);

/* ---- cost_hops.c ---- */

/* Sets the hops from an answered request of a client to its reply. `attempts` are from cost_earlier_attempts(). */
void cost_follow_request(struct arena *, struct cost_path *, const struct transcript *,
    const struct trace_message *const *attempts, const struct trace_message *request);
/*
 * Sets the hops from the arrival of the request with a value to the last node that a message has brought it to. Returns
 * the number of nodes that no message was seen to bring it to.
 */
size_t cost_follow_value(struct arena *, struct cost_path *, const struct trace *, const struct trail_spread *,
    const struct trace_message *request);

/* ---- cost_rows.c ---- */

/* Sets the rows of a path that has its hops. */
void cost_fold(struct arena *, struct cost_path *, const struct transcript *);
/* Returns the end of a sentence "It took ...": "802 ms and 8 hops of 100 ms, and waited nowhere." */
const char *cost_path_words(struct arena *, const struct cost_path *, const struct transcript *);

#endif
