/*
 * The steps of shrinking. shrink.c puts them in order, step_record.c turns a run into a fair scenario,
 * step_leave_out.c leaves things out of it, step_chance.c looks for other runs that fail in the same way, and
 * step_single_faults.c finds the single messages that a random fault must hit. step_large_cuts.c and
 * step_witnesses.c are short cuts for costly runs.
 */
#ifndef SHRINK_STEPS_H
#define SHRINK_STEPS_H

#include <sys/queue.h>

#include "attempts.h"

#define CUT_STEPS 6 /* halvings of the time at which a run is cut off */

/* A scenario that fails. */
struct failing {
	struct parts parts;
	uint64_t hash;              /* of its run */
	char failure[FAILURE_MAX];  /* the signature of that run */
	double work;                /* what that run costs */
	bool is_confirmed;          /* these lists have failed, and not only the run that they were recorded from */
	bool minimal;               /* shrinker_shrink() has found nothing more to leave out */
	uint64_t plans_seed;        /* of the adversary that has made its faults (struct nemesis_plan) */
	struct witnesses witnesses; /* of the run that was recorded */
};

/* A recorded run, into which parts point. */
struct recording {
	struct scenario scenario;
	SLIST_ENTRY(recording) entry;
};

struct shrinker {
	struct attempts attempts;
	struct failing now; /* what the steps work on */
	SLIST_HEAD(, recording)
	recordings;
	uint64_t draws; /* how many random numbers of attempts have been used up */
	bool is_costly; /* the budget has room for few runs as long as the first one */
};

/* ---- step_leave_out.c ------------------------------------------------------------- */

/* Continues with the first of some scenarios that still fails. Returns its number, or `count` if none does. */
size_t shrinker_take_first(struct shrinker *, size_t count, attempt_fn *, void *arg);
/* The same for one scenario, which it frees. Returns whether it still fails. */
bool shrinker_take(struct shrinker *, struct parts);
/* Returns a copy of `now`. Either go back to it with shrinker_restore(), or free its parts. */
struct failing shrinker_save(const struct shrinker *);
void shrinker_restore(struct shrinker *, struct failing);

/* Returns whether all operations must stay: even a correct node may miss the required fraction of fewer. */
bool shrinker_keeps_ops(const struct shrinker *);
/* Returns whether a node can be removed without making the scenario unfair. */
bool shrinker_can_remove(const struct parts *, int node);

/* Tries the run without any fault, under some seeds. */
void shrinker_without_faults(struct shrinker *);
/* Cuts off what follows the damage. That leaves all before it as it was, and makes all later attempts shorter. It
 * halves the time so often. */
void shrinker_cut(struct shrinker *, int steps);
/* Cuts off the faults that follow the damage, by halving. Returns whether the last one that is left is needed. */
bool shrinker_cut_faults(struct shrinker *);
/* Takes away whole kinds of trouble: faults, races, power failures, old values of services. */
void shrinker_simplify(struct shrinker *);
/* Leaves out large parts of the faults and operations. That costs few attempts, and shows how well a run shrinks. */
void shrinker_shrink_roughly(struct shrinker *);
/* Removes nodes, one at a time. Returns whether any could go. */
bool shrinker_shrink_nodes(struct shrinker *);
/* Shortens each list in turn until nothing more can be left out. Returns false if a limit has ended that. */
bool shrinker_shrink(struct shrinker *);

/* ---- step_record.c ------------------------------------------------------------- */

/*
 * Runs a test, and sets `now` to its scenario, without freeing the old one. The choices may be NULL. Returns false,
 * with one line in `error`, if it could not be recorded.
 */
bool shrinker_record(struct shrinker *, const struct options *, const struct choice_list *, struct buffer *error);
/* The same for a run that has been recorded already. */
bool shrinker_adopt(struct shrinker *, const struct options *, const struct recorded_run *, struct buffer *error);
/*
 * Changes what follows the main phase, so that a correct node passes the scenario (shrink.h). It also shortens the
 * pause before an audit, which makes each attempt cheaper. Returns false if there was nothing to change, or no change
 * still fails.
 */
bool shrinker_make_fair(struct shrinker *);
/* Returns the options of `now` as that function would like to leave them, without trying them. */
struct options shrinker_fair_options(const struct shrinker *);
/* The same for all of its parts. Free them with parts_free(). */
struct parts shrinker_fair_parts(const struct shrinker *);
/*
 * Returns whether the scenario fails, and runs it unless that is known. If the recording of a failure passes, this adds
 * what the lists leave open: the exact order within an instant, or the end of a run that broke off. If it returns
 * false, `attempts.rerun` says whether there was no time.
 */
bool shrinker_confirm(struct shrinker *);
/* Gives a correct node the time to recover again, if the failing one never gets so far. */
void shrinker_unhurry(struct shrinker *);

/* ---- step_chance.c ------------------------------------------------------------- */

/*
 * Draws up to `count` short runs with the flags of `model`, and records the first one that fails in the same way.
 * Returns whether there is one. Then `now` is that run, and the caller must free the old one.
 */
bool shrinker_redraw(struct shrinker *, const struct options *model, size_t count);
/* Tries up to `count` random changes that make `now` smaller. Returns whether one of them still fails. */
bool shrinker_shake(struct shrinker *, size_t count);

/* ---- step_single_faults.c ------------------------------------------------------------- */

/*
 * Replaces the faults that lose or duplicate messages at random by faults for each message that they have hit. Returns
 * whether there are such faults, and the run still fails. The caller should then shrink it.
 */
bool shrinker_single_out(struct shrinker *);

/* ---- step_large_cuts.c --------------------------------------------------------- */

/*
 * Tries only the last operations before the failure of a recorded run, and only those with its key. Returns whether one
 * of these runs fails. It must be no run that keeps its operations, and have no choices.
 */
bool shrinker_cut_large(struct shrinker *);

/* ---- step_witnesses.c ---------------------------------------------------------- */

/* Tries only the witnesses of a recorded run, then also ever more operations near them. Returns whether that fails. */
bool shrinker_focus(struct shrinker *);
/* Its last attempt, which a costly run leaves for later: all stays that comes before them, and so does a race. */
bool shrinker_cut_after_witnesses(struct shrinker *);

#endif
