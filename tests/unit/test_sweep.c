/* Sweeps on several processes: their number changes nothing in the output, crashes are found, and no process is left.
 */
#include "harness/exit.h"
#include "runs.h"

#include <errno.h>
#include <poll.h>

#include "harness/os/os.h"
#include "harness/os/stopwatch.h"
#include "harness/os/workers.h"
#include "node.h"

#define PATIENCE_MS 120000 /* for what should come at once */

static void
assert_no_children(void)
{
	os_end_guard();
	assert_int_equal(waitpid(-1, NULL, WNOHANG), -1);
	assert_int_equal(errno, ECHILD);
}

/* ---- a pool ------------------------------------------------------------------------- */

/* A task is one byte. It succeeds, ends its worker in order, aborts or exits, by its value modulo 5. */
static bool
do_task(void *arg, const struct buffer *task, struct buffer *answer)
{
	const int number = task->bytes[0];

	(void)arg;
	buffer_printf(answer, "%d", 10 * number);
	printf("task %d\n", number);
	fflush(stdout);
	if (number % 5 == 2)
		abort();
	if (number % 5 == 3)
		exit(3);
	return number % 5 != 1;
}

static void
check_result(struct worker *worker)
{
	static const char *const ends[] = {
	    NULL, "", "The run was ended by signal 6 (Aborted).\n", "The run ended the process with status 3.\n", NULL};
	const int number = worker->task.bytes[0];
	struct buffer told = {0};
	char expected[80];

	assert_int_equal(worker->has_answered, number % 5 != 2 && number % 5 != 3);
	snprintf(expected, sizeof(expected), "%d", 10 * number);
	if (worker->has_answered)
		assert_string_equal(buffer_string(&worker->answer), expected);
	if (ends[number % 5] == NULL) {
		assert_int_equal(worker->printed.length, 0);
		return;
	}
	snprintf(expected, sizeof(expected), "task %d\n", number);
	worker_tell_end(worker, &told);
	assert_memory_equal(buffer_string(&told), expected, strlen(expected));
	assert_shows(buffer_string(&told), ends[number % 5]);
	buffer_free(&told);
}

static struct worker *
await_worker(struct worker_pool *workers)
{
	const double began = stopwatch_seconds();
	struct worker *worker;

	while ((worker = workers_wait(workers, CHILD_TICK_MS)) == NULL && workers->children.signal == 0)
		assert_true(stopwatch_seconds() - began < PATIENCE_MS / 1000.0);
	return worker;
}

static void
test_every_task_is_done_once(void **state)
{
	struct worker_pool workers = {.run = do_task, .end = exit, .count = 3};
	bool done[40] = {false};
	struct worker *worker;
	char given = 0;

	(void)state;
	workers_open(&workers);
	for (int count = 0; count < 40; count++) {
		for (; given < 40 && (worker = workers_idle(&workers)) != NULL; given++)
			worker_give(worker, &given, 1);
		assert_non_null(worker = await_worker(&workers));
		assert_false(done[(int)worker->task.bytes[0]]);
		done[(int)worker->task.bytes[0]] = true;
		check_result(worker);
	}
	assert_null(workers_wait(&workers, 0));
	assert_true(workers_close(&workers, NULL));
	assert_no_children();
}

/* A task that lasts until it is killed. */
static bool
sleep_on(void *arg, const struct buffer *task, struct buffer *answer)
{
	(void)arg, (void)task, (void)answer;
	while (pause() == -1)
		;
	return true;
}

static void
test_signals_come_to_the_parent(void **state)
{
	static const int signals[] = {SIGINT, SIGTERM, SIGHUP};

	(void)state;
	for (size_t i = 0; i < sizeof(signals) / sizeof(signals[0]); i++) {
		struct worker_pool workers = {.run = sleep_on, .end = exit, .count = 2};

		workers_open(&workers);
		children_take_signals(&workers.children, true);
		worker_give(workers_idle(&workers), "1", 1);
		worker_give(workers_idle(&workers), "2", 1);
		assert_null(workers_idle(&workers));
		kill(getpid(), signals[i]);
		assert_null(await_worker(&workers));
		assert_int_equal(workers.children.signal, signals[i]);
		assert_true(workers_close(&workers, NULL));
		children_take_signals(&workers.children, false);
		assert_no_children();
	}
}

static void
test_a_late_worker_is_killed(void **state)
{
	struct worker_pool workers = {.run = sleep_on, .end = exit, .count = 1, .deadline = stopwatch_seconds()};

	(void)state;
	workers_open(&workers);
	worker_give(workers.all, "1", 1);
	assert_ptr_equal(await_worker(&workers), workers.all);
	assert_false(workers.all->has_answered);
	assert_true(workers.all->child.is_late);
	assert_true(workers_close(&workers, NULL));
	assert_no_children();
}

/* Runs as a worker exits, like a sanitizer that finds a leak. */
static void
end_badly(void)
{
	printf("leaked\n");
	fflush(stdout);
	_exit(23);
}

static bool
exit_badly_later(void *arg, const struct buffer *task, struct buffer *answer)
{
	(void)arg, (void)task, (void)answer;
	return atexit(end_badly) == 0;
}

static void
test_failing_exits_are_shown(void **state)
{
	struct worker_pool workers = {.run = exit_badly_later, .end = exit, .count = 1};
	struct buffer output = {0};

	(void)state;
	workers_open(&workers);
	worker_give(workers.all, "1", 1);
	assert_true(await_worker(&workers)->has_answered);
	assert_false(workers_close(&workers, &output));
	assert_shows(buffer_string(&output), "leaked\nThe run ended the process with status 23.\n");
	buffer_free(&output);
	assert_no_children();
}

/* ---- sweeps ---------------------------------------------------------------------------- */

static int
sweep_alone(const char *text, const struct program *program, char *output, size_t size)
{
	int status = sweep(text, program, output, size);

	assert_no_children();
	return status;
}

/* Overwrites the time in a summary, which differs between runs. */
static void
blank_time(char *output)
{
	char *time = strstr(output, " a run), ");

	assert_non_null(time);
	time += strlen(" a run), ");
	memmove(time, strchr(time, ')'), strlen(strchr(time, ')')) + 1);
}

#define FAILING                                                                                               \
	"-w g-set --node broken:g-set-once --time-limit 5 --rate 5 --nemesis partition --nemesis-interval 2 " \
	"--message-budget 1000 -q --minimise-budget 0 --seeds 1..200 --failures 3 --jobs "

static void
test_workers_change_nothing(void **state)
{
	static const char *const lines[] = {FAILING "1", FAILING "2", FAILING "7"};
	char first[16384], other[16384];

	(void)state;
	assert_int_equal(sweep_alone(lines[0], NULL, first, sizeof(first)), 1);
	assert_shows(first, "first failing seed ");
	assert_shows(first, "\nfailing seed ");
	assert_shows(first, ": 3 not valid\n");
	blank_time(first);
	for (size_t i = 1; i < sizeof(lines) / sizeof(lines[0]); i++) {
		assert_int_equal(sweep_alone(lines[i], NULL, other, sizeof(other)), 1);
		blank_time(other);
		assert_string_equal(first, other);
	}
}

/* --summary writes the totals for programs. If it cannot, the sweep fails. */
static void
test_summary(void **state)
{
	char output[16384], line[512], path[128], text[256] = "";
	FILE *file;

	(void)state;
	snprintf(path, sizeof(path), "%s/summary", directory);
	snprintf(line, sizeof(line), "-w echo --node echo --time-limit 1 --rate 1 --seeds 4..6 --summary %s", path);
	assert_int_equal(sweep_alone(line, NULL, output, sizeof(output)), 0);
	file = fopen(path, "r");
	assert_non_null(file);
	assert_non_null(fgets(text, sizeof(text), file));
	fclose(file);
	assert_shows(text, "{\"first_seed\": 4, \"runs\": 3, \"messages\": ");
	assert_shows(text, ", \"failures\": 0}\n");
	unlink(path);
	snprintf(line, sizeof(line), FAILING "1 --failures 1 --summary %s", path);
	assert_int_equal(sweep_alone(line, NULL, output, sizeof(output)), 1);
	file = fopen(path, "r");
	assert_non_null(file);
	assert_non_null(fgets(text, sizeof(text), file));
	fclose(file);
	unlink(path);
	assert_shows(text, ", \"failures\": 1, \"first_failing_seed\": ");
	assert_int_equal(strtoull(strstr(text, "_failing_seed\": ") + 16, NULL, 10),
	    strtoull(strstr(output, "first failing seed ") + 19, NULL, 10));
	assert_int_equal(sweep_alone("-w echo --node echo --time-limit 1 --rate 1 --seeds 4..6 --summary /", NULL,
			     output, sizeof(output)),
	    EXIT_CRASH);
}

static void
handle_well(struct node *n, const struct message *m)
{
	node_reply(n, m, json_pack("{s:s, s:O}", "type", "echo_ok", "echo", json_object_get(m->body, "echo")));
}

/* An echo node that sometimes aborts, which ends eddy's process. */
static void
handle_echo(struct node *n, const struct message *m)
{
	if (node_random(n, 60) == 0)
		abort();
	handle_well(n, m);
}

static const struct route routes[] = {{"echo", handle_echo}, {NULL, NULL}};
static const struct program aborting = {.name = "aborting", .routes = routes};

static void
test_a_crash_is_a_failing_seed(void **state)
{
	char one[8192], three[8192];

	(void)state;
	assert_int_equal(
	    sweep_alone("-w echo --node echo --time-limit 2 -q --minimise-budget 0 --seeds 1..500 --jobs 1", &aborting,
		one, sizeof(one)),
	    EXIT_CRASH);
	assert_shows(one, "The run was ended by signal 6 (Aborted).\nfirst failing seed ");
	assert_shows(one, "sim echo --seed ");
	assert_shows(one, ": not valid\n");
	assert_int_equal(
	    sweep_alone("-w echo --node echo --time-limit 2 -q --minimise-budget 0 --seeds 1..500 --jobs 3", &aborting,
		three, sizeof(three)),
	    EXIT_CRASH);
	assert_null(strstr(one, "drawn: "));
	/* The messages of the crashed run are not counted, since nobody knows their number. */
	blank_time(one);
	blank_time(three);
	assert_string_equal(one, three);
}

static void
test_a_crash_tells_what_was_drawn(void **state)
{
	char output[8192];

	(void)state;
	assert_int_equal(sweep_alone("-w echo --node echo --swarm -q --minimise-budget 0 --seeds 1..500", &aborting,
			     output, sizeof(output)),
	    EXIT_CRASH);
	assert_shows(output, "The run was ended by signal 6 (Aborted).\ndrawn: ");
	assert_shows(output, " --swarm --seed ");
}

/* ---- its end ------------------------------------------------------------------------------ */

#define ENDLESS "-w echo --node echo --time-limit 100000 -q --seeds 1..1000000 --jobs 2"

static int begun = -1; /* a pipe, to which a worker writes when its first node starts */

static void
tell(struct node *n)
{
	(void)n;
	if (begun != -1 && write(begun, "", 1) != 1)
		abort();
	begun = -1;
}

static const struct route good_routes[] = {{"echo", handle_well}, {NULL, NULL}};
static const struct program telling = {.name = "telling", .start = tell, .routes = good_routes};

/* Starts a child that sweeps. Only it and its workers can write to the pipe `alive`. */
static pid_t
sweep_in_child(int *alive)
{
	int ends[2];
	pid_t child;

	assert_int_equal(pipe(ends), 0);
	fflush(NULL);
	child = fork();
	if (child == 0) {
		struct line line;

		close(ends[0]);
		if (freopen("/dev/null", "w", stdout) == NULL)
			_exit(1);
		parse(&line, COMMAND_SIM, ENDLESS);
		line.options.test.cluster.node.program = &telling;
		begun = ends[1];
		_exit(run_sweep(&line.options));
	}
	close(ends[1]);
	*alive = ends[0];
	return child;
}

/* Sends a signal to a running sweep, waits until all its workers have ended, and returns its wait status. */
static int
end_sweep(int number)
{
	struct pollfd fd = {.events = POLLIN};
	pid_t child = sweep_in_child(&fd.fd);
	char byte;
	int status;

	assert_int_equal(read(fd.fd, &byte, 1), 1);
	kill(child, number);
	assert_int_equal(waitpid(child, &status, 0), child);
	do
		assert_int_equal(poll(&fd, 1, PATIENCE_MS), 1);
	while (read(fd.fd, &byte, 1) == 1);
	close(fd.fd);
	return status;
}

static void
test_a_sweep_can_be_ended(void **state)
{
	static const int signals[] = {SIGINT, SIGTERM, SIGHUP};

	(void)state;
	for (size_t i = 0; i < sizeof(signals) / sizeof(signals[0]); i++) {
		int status = end_sweep(signals[i]);

		assert_true(WIFEXITED(status));
		assert_int_equal(WEXITSTATUS(status), 128 + signals[i]);
	}
}

static void
test_workers_do_not_outlive_it(void **state)
{
	int status = end_sweep(SIGKILL);

	(void)state;
	assert_true(WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL);
}

/* ---- what cannot run ---------------------------------------------------------------- */

/* Runs the command, and asserts its exit status, that it prints `why` on `stream`, and that it writes no scenario. */
static void
assert_ends(const char *flags, int status, FILE *stream, const char *why)
{
	char words[512], output[4096], path[128];
	struct line line;
	int saved;

	snprintf(path, sizeof(path), "%s/refused", directory);
	snprintf(words, sizeof(words),
	    "-w lin-kv --node lin-kv --node-count 3 --concurrency 5 --time-limit 1 --scenario %s %s", path, flags);
	parse(&line, COMMAND_SIM, words);
	saved = keep(stream);
	assert_int_equal(run_wanted(&line.options, NULL), status);
	kept(stream, saved, output, sizeof(output));
	options_free(&line.options);
	assert_shows(output, why);
	assert_int_equal(access(path, R_OK), -1);
}

/* If the workload refuses the options, no run starts. */
static void
test_refused_options(void **state)
{
	static const char why[] = "lin-kv cannot run a key with 6 workers";

	(void)state;
	assert_ends("", EXIT_ARGUMENTS, stderr, why);
	assert_ends("--minimise", EXIT_ARGUMENTS, stderr, why);
	assert_ends("--seeds 1..3", EXIT_ARGUMENTS, stderr, why);
	assert_ends("--explore", EXIT_ARGUMENTS, stderr, why);
	assert_ends("--swarm --seeds 1..3", EXIT_ARGUMENTS, stderr, why);
}

/* A swarm keeps the names of nodes that were given. A run with too little to judge does not fail a sweep. */
static void
test_given_names_and_unknown_verdicts(void **state)
{
	char output[8192];

	(void)state;
	assert_int_equal(
	    sweep("-w echo --node echo --swarm --nodes a,b,c --seeds 1..3", NULL, output, sizeof(output)), 0);
	assert_int_equal(
	    sweep(
		"-w broadcast --node broken:broadcast-forgetful --swarm --nodes a,b,c --minimise-budget 0 --seeds 1..9",
		NULL, output, sizeof(output)),
	    1);
	assert_shows(output, " --nodes a,b,c ");
	assert_int_equal(
	    sweep("-w kafka --node kafka --rate 0.3 --time-limit 5 --seeds 1..20", NULL, output, sizeof(output)), 0);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_every_task_is_done_once),
	    cmocka_unit_test(test_signals_come_to_the_parent),
	    cmocka_unit_test(test_a_late_worker_is_killed),
	    cmocka_unit_test(test_failing_exits_are_shown),
	    cmocka_unit_test(test_workers_change_nothing),
	    cmocka_unit_test(test_summary),
	    cmocka_unit_test(test_a_crash_is_a_failing_seed),
	    cmocka_unit_test(test_a_crash_tells_what_was_drawn),
	    cmocka_unit_test(test_a_sweep_can_be_ended),
	    cmocka_unit_test(test_workers_do_not_outlive_it),
	    cmocka_unit_test(test_refused_options),
	    cmocka_unit_test(test_given_names_and_unknown_verdicts),
	};

	return cmocka_run_group_tests(tests, make_directory, remove_directory);
}
