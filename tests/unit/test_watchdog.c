/* Simulated nodes that take eddy with them: what is said, and how soon. Each runs in a child of this process. */
#include "runs.h"

#include "harness/cluster/watchdog.h"
#include "memory.h"

/* Runs fn in a process whose stderr goes into `output`. Returns its exit status, or 128 and a signal's number. */
static int
run_apart(void (*fn)(const void *), const void *arg, char *output, size_t size)
{
	int ends[2], status;
	size_t length = 0;
	ssize_t got;
	pid_t child;

	assert_int_equal(pipe(ends), 0);
	child = fork();
	if (child == 0) {
		for (int i = 1; i < NSIG; i++) /* cmocka's handlers */
			signal(i, SIG_DFL);
		dup2(ends[1], STDERR_FILENO);
		fn(arg);
		_exit(0);
	}
	close(ends[1]);
	while (length < size - 1 && (got = read(ends[0], output + length, size - 1 - length)) > 0)
		length += (size_t)got;
	output[length] = '\0';
	close(ends[0]);
	assert_int_equal(waitpid(child, &status, 0), child);
	return WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
}

/* ---- time that stands still ----------------------------------------------------------- */

static void
again_at_once(void *arg)
{
	watchdog_enter("n1", "a timer", NULL, 0);
	watchdog_leave();
	loop_after(arg, 0, again_at_once, arg);
}

static void
never_return(void *arg)
{
	volatile int forever = 1;

	(void)arg;
	watchdog_enter("n2", "a timer", "{\"x\":1}", 7);
	while (forever)
		;
}

static void
later(void *arg)
{
	if (loop_now(arg) < 3000000)
		loop_after(arg, 1, later, arg);
}

static void
run_watched(const void *arg)
{
	struct loop *loop = loop_new(CLOCK_VIRTUAL);

	watchdog_begin(loop, 100, &(struct watchdog_advice){"again\n", "sanitized\n"});
	loop_after(loop, 1234567890, *(loop_fn *const *)arg, loop);
	loop_run(loop);
	watchdog_end();
}

static void
test_time_that_stands_still(void **state)
{
	static loop_fn *const still = again_at_once, *const stuck = never_return, *const well = later;
	char output[4096];

	(void)state;
	assert_int_equal(run_apart(run_watched, &still, output, sizeof(output)), 255);
	assert_shows(output, "answer each other without end: time stands still at 1.234567 s of virtual time");
	assert_int_equal(run_apart(run_watched, &stuck, output, sizeof(output)), 255);
	assert_string_equal(output,
	    "eddy: node n2 never returns: it has computed for seconds at 1.234567 s of virtual time; it was handling "
	    "{\"x\":1}\nagain\n");
	assert_int_equal(run_apart(run_watched, &well, output, sizeof(output)), 0);
	assert_string_equal(output, "");
}

/* ---- crashes -------------------------------------------------------------------------------- */

static void
run_sim(const void *text)
{
	struct line line;

	parse(&line, COMMAND_SIM, text);
	_exit(run_wanted(&line.options, NULL));
}

static void
test_nodes_that_crash(void **state)
{
	static const struct {
		const char *mistake, *cause;
		int status;
	} mistakes[] = {
	    {"null", "crashed (signal 11) at ", 128 + SIGSEGV},
	    {"recursion", "crashed (signal 11) at ", 128 + SIGSEGV},
	    {"free", "crashed (signal 6) at ", 128 + SIGABRT},
	    {"exit", "has called exit() at ", 255},
	};
	char line[256], output[16384];

	(void)state;
	for (size_t i = 0; i < sizeof(mistakes) / sizeof(mistakes[0]); i++) {
		if (MEMORY_WATCHED && mistakes[i].status != 255)
			continue; /* the sanitizer says it */
		snprintf(line, sizeof(line), "-w echo --node broken:echo-crashes --node-count 2 -- --mistake %s",
		    mistakes[i].mistake);
		assert_int_equal(run_apart(run_sim, line, output, sizeof(output)), mistakes[i].status);
		assert_shows(output, "eddy: node n");
		assert_shows(output, mistakes[i].cause);
		assert_shows(output, " s of virtual time; it was handling {\"id\":");
		assert_shows(output, "sim echo broken:echo-crashes --seed 1 --node-count 2 -- --mistake ");
		if (mistakes[i].status != 255)
			assert_shows(output, "\nusual causes of this signal: ");
	}
}

static void
trap(const void *number)
{
	watchdog_begin(loop_new(CLOCK_VIRTUAL), 600000, &(struct watchdog_advice){"again\n", "sanitized\n"});
	watchdog_enter("n1", "a timer", NULL, 0);
	raise(*(const int *)number);
}

/* __builtin_trap() raises the first on x86-64, and the second on arm64. Each is reported, and ends the process. */
static void
test_traps(void **state)
{
	static const int signals[] = {SIGILL, SIGTRAP};
	char output[4096];

	(void)state;
	if (MEMORY_WATCHED)
		skip();
	for (size_t i = 0; i < sizeof(signals) / sizeof(signals[0]); i++) {
		assert_int_equal(run_apart(trap, &signals[i], output, sizeof(output)), 128 + signals[i]);
		assert_shows(output, "eddy: node n1 crashed (signal ");
	}
}

static void
contradict(const void *unused)
{
	(void)unused;
	watchdog_begin(loop_new(CLOCK_VIRTUAL), 600000, &(struct watchdog_advice){"again\n", "sanitized\n"});
	watchdog_enter("n1", "a timer", NULL, 0);
	watchdog_note_contradiction();
	abort();
}

/* A broken invariant is not blamed on memory. */
static void
test_broken_invariant(void **state)
{
	char output[4096];

	(void)state;
	if (MEMORY_WATCHED)
		skip();
	assert_int_equal(run_apart(contradict, NULL, output, sizeof(output)), 128 + SIGABRT);
	assert_string_equal(output,
	    "eddy: node n1 broke the invariant above at 0.000000 s of virtual time; it was at a timer\nagain\n");
}

/* In a sweep the worker's last words are the failing seed's report. */
static void
test_a_sweep_shows_the_crash(void **state)
{
	char output[16384];

	(void)state;
	if (MEMORY_WATCHED)
		skip();
	assert_int_equal(sweep("-w echo --node broken:echo-crashes --node-count 2 --seeds 1..9 --minimise-budget 0 -- "
			       "--mistake free",
			     NULL, output, sizeof(output)),
	    255);
	assert_shows(output, "crashed (signal 6) at ");
	assert_shows(output, "it was handling {\"id\":");
	assert_shows(output, "first failing seed 1; again with: ");
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_time_that_stands_still),
	    cmocka_unit_test(test_nodes_that_crash),
	    cmocka_unit_test(test_traps),
	    cmocka_unit_test(test_broken_invariant),
	    cmocka_unit_test(test_a_sweep_shows_the_crash),
	};

	return cmocka_run_group_tests(tests, make_directory, remove_directory);
}
