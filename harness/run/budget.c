/* Keeps the deadline, and derives the limit on messages. */
#include "budget.h"

#include <sys/param.h>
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

double
budget_kill_time(void)
{
	return isinf(deadline) ? 0 : deadline + BUDGET_GRACE_S;
}

/* ---- the guard --------------------------------------------------------------------- */

static void
on_overrun(int)
{
	static const char text[] = "Unknown: --time-budget cut the run short " BUDGET_COMPUTING ".\n";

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

/* The default limit. Among n nodes it counts n * n links. */
#define AT_START           20000
#define PER_OPERATION      100
#define PER_OPERATION_LINK 4    /* twice a flood with acknowledgements */
#define PER_OPERATION_PEER 8    /* for each client: twice a read and a cas that are repeated because of it */
#define PER_SECOND_LINK    200  /* a request and its reply every 10 ms */
#define PER_SECOND_LEAST   5000 /* a token that circles without a pause, at the default --transit */
#define SCENARIO_FACTOR    50   /* a scenario may have lost the operations that gave its run room */

/* The limits of a flood. */
constexpr uint64_t WAIT_LEAST_MS = 100; /* a message usually waits for at most this time and some latencies */
constexpr uint64_t WAIT_LATENCIES = 2;
constexpr uint64_t REPEATS_PER_LINK = 40;
constexpr uint64_t GROWTH_BYTES = 8 << 20;
constexpr uint64_t GROWTH_BEYOND_REQUESTS = 16;
constexpr uint64_t WARY_FACTOR = 64;
constexpr uint64_t BYTES_PER_MESSAGE = 64; /* of a usual size */

/* A flood is stored. With these weights, a series of linked nodes ends before it has stored about 40 MB. */
constexpr uint64_t FLOOD_COST_PER_MESSAGE = 6;
constexpr uint64_t FLOOD_BYTES_PER_COST = 20;

static uint64_t
links_of(const struct test_options *test)
{
	return (uint64_t)test->cluster.node_count * (uint64_t)test->cluster.node_count;
}

static uint64_t
per_operation(const struct test_options *test)
{
	return PER_OPERATION + PER_OPERATION_LINK * links_of(test) + PER_OPERATION_PEER * (uint64_t)test->concurrency;
}

static uint64_t
per_second(const struct test_options *test)
{
	return MAX(PER_SECOND_LINK * links_of(test), PER_SECOND_LEAST);
}

static uint64_t
default_limit(const struct test_options *test, uint64_t operations, int64_t time_ns)
{
	return AT_START + per_operation(test) * operations + per_second(test) * ((uint64_t)(time_ns / S_NS) + 1);
}

uint64_t
budget_message_limit(const struct test_options *test, uint64_t operations, int64_t time_ns)
{
	const struct schedule *schedule = &test->schedule;
	const uint64_t limit = default_limit(test, operations, time_ns);
	uint64_t of_budget;

	if (schedule->message_limit > 0)
		return schedule->message_limit;
	if (schedule->operations != NULL)
		return SCENARIO_FACTOR * limit;
	if (schedule->message_budget == 0 ||
	    __builtin_mul_overflow(schedule->message_budget, BUDGET_MESSAGES_FACTOR, &of_budget))
		return limit;
	return MIN(limit, MAX(of_budget, BUDGET_MESSAGES_MIN));
}

/* Partitions only drop messages. Other faults and scenarios may hold up all messages of a run. */
static uint64_t
waiting_limit(const struct test_options *test, uint64_t operations, int64_t time_ns)
{
	const uint64_t wait_ms = WAIT_LEAST_MS + WAIT_LATENCIES * (uint64_t)test->latency.mean_ms;

	if (test->schedule.operations != NULL)
		return SCENARIO_FACTOR * default_limit(test, operations, time_ns);
	if (test->nemesis.list != NULL || (test->nemesis.faults & ~FAULT_BIT(FAULT_PARTITION)) != 0)
		return default_limit(test, operations, time_ns);
	return AT_START + per_operation(test) / 2 * operations + per_second(test) * wait_ms / 1000;
}

struct flood_limits
budget_flood_limits(const struct test_options *test, uint64_t operations, int64_t time_ns)
{
	const uint64_t given = test->schedule.message_limit, waiting = waiting_limit(test, operations, time_ns);
	const uint64_t bytes = MAX(GROWTH_BYTES, MIN(given, UINT64_MAX / BYTES_PER_MESSAGE) * BYTES_PER_MESSAGE);

	return (struct flood_limits){.waiting = MAX(waiting, given),
	    .repeats = MAX(AT_START + REPEATS_PER_LINK * links_of(test), given),
	    .bytes = test->is_wary_of_growth ? bytes / WARY_FACTOR : bytes,
	    .beyond_requests = test->is_wary_of_growth ? 1 : GROWTH_BEYOND_REQUESTS};
}

uint64_t
budget_repeat_limit(const struct test_options *test, uint64_t usual, uint64_t operations, int64_t time_ns)
{
	const uint64_t of_run = default_limit(test, operations, time_ns);

	return test->schedule.message_limit > of_run ? test->schedule.message_limit : MIN(usual, of_run);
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

uint64_t
budget_flood_cost(const struct net_stats *net)
{
	return FLOOD_COST_PER_MESSAGE * net->all.sent + (net->server_bytes + net->client_bytes) / FLOOD_BYTES_PER_COST;
}

uint64_t
budget_messages_for(const struct test_options *test, double work)
{
	return (uint64_t)(work / (budget_work(test, 1, 0) - budget_work(test, 0, 0)));
}
