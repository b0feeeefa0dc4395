/* Keeps the deadline, and derives the limit on messages. */
#include "budget.h"

#include <sys/wait.h>

#include <errno.h>
#include <math.h>
#include <unistd.h>

#include "harness/check/check.h"
#include "harness/cluster/server.h"
#include "harness/exit.h"
#include "harness/os/os.h"
#include "harness/os/status_line.h"
#include "harness/os/stopwatch.h"
#include "harness/os/trouble.h"
#include "test.h"

#define GUARD_TICK_MS 100

static double deadline = HUGE_VAL;
static pid_t guard; /* 0: there is none */

void
budget_set_time(double seconds)
{
	deadline = seconds > 0 ? stopwatch_seconds() + seconds : HUGE_VAL;
}

double
budget_time_left(void)
{
	return isinf(deadline) ? HUGE_VAL : deadline - stopwatch_seconds();
}

void
budget_set_deadline(double time)
{
	deadline = time;
}

double
budget_deadline(void)
{
	return deadline;
}

/* ---- the guard --------------------------------------------------------------------- */

static void
on_overrun(int number)
{
	static const char text[] = "Unknown: --time-budget cut the run short " BUDGET_COMPUTING ".\n";

	(void)number;
	server_kill_all();
	status_erase();
	_exit(write(STDOUT_FILENO, text, sizeof(text) - 1) > 0 ? verdict_exit_status(VERDICT_UNKNOWN) : EXIT_CRASH);
}

/* The guard is a child that sends a signal, since the tracer uses this process's only timer for real time. */
void
budget_guard_begin(void)
{
	const pid_t guarded = getpid();

	if (isinf(deadline))
		return;
	sigaction(SIGUSR1, &(struct sigaction){.sa_handler = on_overrun}, NULL);
	if ((guard = os_fork(SIGKILL)) == -1)
		trouble_err("fork");
	if (guard != 0)
		return;
	signal(SIGINT, SIG_IGN);
	while (budget_time_left() > -BUDGET_GRACE_S)
		poll(NULL, 0, GUARD_TICK_MS);
	kill(guarded, SIGUSR1);
	_exit(0);
}

void
budget_guard_end(void)
{
	if (guard == 0)
		return;
	signal(SIGUSR1, SIG_IGN);
	kill(guard, SIGKILL);
	while (waitpid(guard, NULL, 0) == -1 && errno == EINTR)
		continue;
	signal(SIGUSR1, SIG_DFL);
	guard = 0;
}

/* ---- messages ---------------------------------------------------------------------- */

/* A scenario lists its operations, and is replayed to its end. */
uint64_t
budget_message_limit(const struct schedule *schedule)
{
	uint64_t limit;

	if (schedule->message_limit > 0)
		return schedule->message_limit;
	if (schedule->message_budget == 0 || schedule->operations != NULL ||
	    __builtin_mul_overflow(schedule->message_budget, BUDGET_MESSAGES_FACTOR, &limit))
		return UINT64_MAX;
	return limit > BUDGET_MESSAGES_MIN ? limit : BUDGET_MESSAGES_MIN;
}

double
budget_work(const struct test_options *test, uint64_t events, size_t starts)
{
	static const struct weights {
		double run, start, event; /* microseconds */
	} linked = {1000, 100, 4}, cooperative = {4000, 10000, 55}, traced = {5000, 30000, 100};
	const struct node_options *node = &test->cluster.node;
	const struct weights *us = node->simulator == NULL ? &linked : node->cooperative ? &cooperative : &traced;

	return (us->run + us->start * (double)starts + us->event * (double)events) / 1e6;
}
