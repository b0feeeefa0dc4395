/*
 * Decides whether the operations on one register are linearizable (Herlihy and Wing 1990): whether
 * they can be put in an order in which each takes effect at some moment between its invocation and
 * its completion.
 *
 * The algorithm is just-in-time linearization (Wing and Gong 1993; Lowe, "Testing for
 * linearizability", 2017), which knossos.linear uses too. It goes through invocations and
 * completions in order, and keeps the set of all configurations that are possible so far
 * (configs.h). An open operation takes effect only when a completion needs it. If a completion
 * leaves no configuration, the history is not linearizable.
 *
 * An example: two writes overlap, A of 1 and B of 2. Two reads follow. These are the possible
 * configurations after each completion:
 *
 *	A                value 1, B is open; or value 1, B took effect before A
 *	B                value 2; or value 1
 *	a read of 2      value 2
 *	a read of 1      none, so the second read is wrong
 *
 * Three things keep the set small:
 * - An operation that does not change the value takes effect as soon as it can, since that prevents
 *   nothing.
 * - Crashed operations are told apart only by what they do.
 * - Configurations that another one dominates are dropped.
 */
#ifndef REGISTER_SEARCH_H
#define REGISTER_SEARCH_H

#include "chronology.h"
#include "configs.h"
#include "linearization.h"

#define REGISTER_BYTES_MAX ((size_t)128 << 20) /* for each of the three sets, unless the caller says otherwise */

struct register_search {
	struct chronology line;
	struct configs now;        /* the current set */
	struct configs seen, then; /* a step goes through `seen`, and collects the next set in `then` */
	enum config_kind *kind_list;
	uint32_t *scratch; /* one row */
	size_t at;         /* the operation at whose completion the search stopped; REGISTER_NEVER: at the end */
	bool is_partial;   /* `now` lacks configurations: see register_search_adopt() */
	uint64_t work, work_max;
};

/*
 * Searches until there is a verdict, or until `work_max` is used up. `ops` is borrowed until
 * register_search_free(), which must be called in any case.
 * - Valid: `now` has the configurations at the end.
 * - Invalid: ops[at] cannot have completed as it did, and `now` has the configurations just before.
 * - Unknown: the work was used up at ops[at]; `now` is as for invalid.
 */
enum verdict register_search(struct register_search *, struct register_op *, size_t count, uint64_t work_max);
/* The same for another object, or for a register if the model is NULL. */
enum verdict register_search_model(
    struct register_search *, struct register_model *, struct register_op *, size_t count, uint64_t work_max);
/* The same, with another limit of memory than REGISTER_BYTES_MAX. */
enum verdict register_search_within(
    struct register_search *, const struct register_ops *, uint64_t work_max, size_t bytes_max);
/*
 * Does not search, but takes over what another algorithm has found, so that it can be reported in the same way. `now`
 * gets the one configuration that a verified order leads to, just before the completion of ops[at], or at the end. If
 * the order is NULL, it gets none.
 */
void register_search_adopt(
    struct register_search *, const struct register_ops *, size_t at, const struct linearization *);
/* The work done, in configurations and comparisons. It does not depend on the machine's speed. */
uint64_t register_search_work(const struct register_search *);
void register_search_free(struct register_search *);

/* The register's value in configuration i of `now`. */
uint32_t register_state(const struct register_search *, size_t i);
/* The operation that took effect last in configuration i; REGISTER_NEVER: none. */
size_t register_last(const struct register_search *, size_t i);
/* Whether an invoked operation can still take effect in configuration i. */
bool register_is_open(const struct register_search *, size_t i, size_t op);

#endif
