/*
 * Looks for one linearization, where register_search.h keeps all that are possible (Wing and Gong 1993, with the
 * memoisation of Lowe 2017). It goes through the same configurations: an open operation takes effect only when a
 * completion needs it. But it follows one choice as far as it leads, and only then tries another. A valid history
 * mostly has so many linearizations that this takes a few steps for each operation.
 *
 * These rules leave fewer choices, and lose no linearization:
 * - An operation that does not change the state takes effect as soon as it can.
 * - Of operations that do the same, the one that completes first takes effect first.
 * - A register's write that was open while another write took effect is covered: it may have come just before that
 *   one, unseen. So a write, or a crashed operation, goes ahead of a completion only if an open operation wants its
 *   value.
 * - Where the search is stuck, an operation needs some value. A path that can no longer get this value is dropped.
 *
 * A crashed operation can fix nearly any wrong choice, but it may then be missing much later, when the search can no
 * longer find its way back. So before it uses one up, the search tries the other choices of the last few events.
 */
#ifndef DEPTH_FIRST_H
#define DEPTH_FIRST_H

#include "agenda.h"
#include "chronology.h"
#include "linearization.h"
#include "visits.h"

/* The part of a history to search, and how much to ask of it. Only the whole history, not relaxed, can prove it valid.
 */
struct depth_first_scope {
	/*
	 * Events. If `begin` is not 0, the object may be in any state there, and the operations that are open there may
	 * have taken effect already. That needs a register, or a model that begins unknown.
	 */
	size_t begin, end;
	bool is_relaxed; /* a crashed operation may take effect any number of times, */
	uint32_t scarce; /* unless it writes this value to a register; REGISTER_ANY: none is */
};

struct depth_first {
	struct chronology *line; /* borrowed; searches may share it */
	struct depth_first_scope scope;
	struct visits visits;
	struct agenda agenda;
	uint32_t furthest;       /* the first visit with the highest event */
	size_t first_mandatory;  /* operations with a lower number were invoked before the scope begins */
	struct visit *from, *to; /* of the move that is being tried */
	uint32_t *wanted;        /* values of a register that open operations wait for */
	size_t wanted_count, wanted_capacity;
	bool *is_wanted;             /* by value */
	struct linearization *trace; /* while a path is retraced: gets the operations that take effect */
	uint64_t work;
};

void depth_first_init(struct depth_first *, struct chronology *, const struct depth_first_scope *);
void depth_first_free(struct depth_first *);

/*
 * Searches on. Valid: it has reached the end of its scope. Invalid: it has tried everything. Unknown: it has taken
 * `steps` more steps, its visits need more than `bytes_max`, or the model is full.
 */
enum verdict depth_first_run(struct depth_first *, uint64_t steps, size_t bytes_max);
/* The steps taken so far. They do not depend on the machine. */
uint64_t depth_first_work(const struct depth_first *);
/* The first event that the search has not got past: a completion, or the end of its scope. */
size_t depth_first_reach(const struct depth_first *);
/* Fills an empty linearization with an order that explains all events before that one. Not for a relaxed search. */
void depth_first_order(struct depth_first *, struct linearization *);

#endif
