/*
 * The budgets that cut a simulation short. The one for real time belongs to the process and its children, so it covers
 * every run that a command makes: trials before a sweep, its seeds, and repetitions for an explanation.
 */
#ifndef BUDGET_H
#define BUDGET_H

#include <stdbool.h>
#include <stdint.h>

#include "generator.h"

/* Without --message-limit, a whole run may deliver so many times its --message-budget, and at least the minimum. */
#define BUDGET_MESSAGES_FACTOR 100
#define BUDGET_MESSAGES_MIN    100000

/* Gives all runs from now on so many seconds together. 0 ends the limit. */
void budget_set_time(double seconds);
/* Returns the seconds that are left, which are negative once the time is up; HUGE_VAL if there is no limit. */
double budget_time_left(void);

/* Returns the most messages that a run may deliver in all its phases; UINT64_MAX if there is no limit. */
uint64_t budget_message_limit(const struct schedule *);

#endif
