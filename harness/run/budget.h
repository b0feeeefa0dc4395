/*
 * The budgets that cut a simulation short. The one for real time belongs to the process and its children, so it covers
 * every run that a command makes: trials before a sweep, its seeds, and repetitions for an explanation.
 */
#ifndef BUDGET_H
#define BUDGET_H

#include <stdint.h>

#include "harness/network/flood.h"
#include "harness/run/generator/generator.h"

/* Without --message-limit, a run delivers at most so many times its --message-budget, or else the minimum. */
#define BUDGET_MESSAGES_FACTOR 100
#define BUDGET_MESSAGES_MIN    100000

/* After the deadline, for runs that cannot stop at once: they are in a checker, or in one long turn of a node. */
#define BUDGET_GRACE_S   2
#define BUDGET_COMPUTING "while a node or a checker was computing"

/* Gives all runs from now on so many seconds together. 0 ends the limit. */
void budget_set_time(double seconds);
/* Returns the seconds that are left, which are negative once the time is up; HUGE_VAL if there is no limit. */
double budget_time_left(void);
/* Set and return the deadline itself, on the clock of stopwatch_seconds(). HUGE_VAL stands for no limit. */
void budget_set_deadline(double);
double budget_deadline(void);
/* Returns the end of the grace period on that clock, as the deadline of a child (child.h); 0 if there is no limit. */
double budget_kill_time(void);

/*
 * Guards a run in this process: if that outlasts the deadline and the grace, eddy says that the verdict is unknown, and
 * exits. It does nothing without a deadline.
 */
void budget_guard_begin(void);
void budget_guard_end(void);

/*
 * Returns how many messages a simulation may have delivered when it has begun so many operations, and has run for so
 * long. Without --message-limit this grows with both, so that a storm does not use up the share of the whole run.
 */
uint64_t budget_message_limit(const struct test_options *, uint64_t operations, int64_t time_ns);

/* Returns the limits of a flood at such a moment, also for a run in real time. --message-limit can only raise them. */
struct flood_limits budget_flood_limits(const struct test_options *, uint64_t operations, int64_t time_ns);

/*
 * Returns how often a single turn may repeat its messages: the usual number, unless --message-limit has raised the
 * limit of the run. A replay with a lower limit of its own, or of a scenario, gets the same number as its run.
 */
uint64_t budget_repeat_limit(const struct test_options *, uint64_t usual, uint64_t operations, int64_t time_ns);

/*
 * Returns the work of a simulation with so many events and starts of nodes: the seconds of processor time that it
 * takes with a usual node of its kind on a modest machine. It is an estimate, but always the same.
 */
double budget_work(const struct test_options *, uint64_t events, size_t starts);
/* Returns how many usual messages cost about as much as a run whose traffic was a flood (flood.h). */
uint64_t budget_flood_cost(const struct net_stats *);
/* Returns how many messages cost about so much of that work. */
uint64_t budget_messages_for(const struct test_options *, double work);

#endif
