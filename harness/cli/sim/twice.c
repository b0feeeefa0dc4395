/* Finds out whether a simulation repeats itself, which eddy cannot guarantee for a program that is not linked in. */
#include "wanted.h"

#include <inttypes.h>
#include <stdlib.h>

#include "harness/os/affinity.h"
#include "harness/os/os.h"
#include "harness/os/status_line.h"
#include "harness/run/budget.h"
#include "harness/run/child/in_child.h"
#include "harness/run/run.h"
#include "harness/swarm/swarm.h"
#include "harness/value/excerpt.h"
#include "harness/vtime/vtime.h"

#define SHOWN_MAX 400 /* bytes of a line */
#define SHARE     8   /* each run may take one part in so many of the time budget */

struct trial {
	const struct options *options;
	int job, jobs;         /* see affinity_assign() */
	struct in_child child; /* it has begun if there are messages */
	FILE *messages;
	char *line; /* of the messages: the one that is being compared */
	size_t capacity;
};

static int
run_trial(void *arg)
{
	const struct trial *trial = arg;
	struct test_options test = trial->options->test;
	struct swarm swarm;
	struct run run;

	if (trial->options->swarm && swarm_draw(&swarm, trial->options, test.seed))
		test = swarm.options.test;
	affinity_assign(trial->job, trial->jobs);
	if (trial->job > 0)
		status_mute();
	test.messages = trial->messages;
	test_silence(&test, TEST_NEEDS_VERDICT);
	budget_set_time(budget_time_left() / SHARE);
	run_test(&run, &test);
	return fflush(trial->messages) == EOF || ferror(trial->messages) || run.crashed || run.cut == CUT_TIME;
}

static void
begin(struct trial *trial)
{
	if (budget_time_left() > 0 && (trial->messages = tmpfile()) != NULL)
		in_child_begin(&trial->child, run_trial, trial, true);
}

static bool
has_recorded(struct trial *trial)
{
	return trial->messages != NULL && in_child_await(&trial->child) == 0 &&
	       fseek(trial->messages, 0, SEEK_SET) == 0;
}

/* Returns false if a run could not be recorded to its end. The sweep then has more to say about it. */
static bool
record(struct trial trials[2])
{
	const bool together = trials[0].jobs > 1;
	bool first;

	begin(&trials[0]);
	if (together)
		begin(&trials[1]);
	first = has_recorded(&trials[0]);
	if (first && !together)
		begin(&trials[1]);
	return has_recorded(&trials[1]) && first;
}

/* NOLINTBEGIN(clang-analyzer-unix.Malloc): the trials own their lines, which the analyzer loses in getline(3) */
static const char *
next_line(struct trial *trial)
{
	return getline(&trial->line, &trial->capacity, trial->messages) > 0 ? trial->line : "";
}

static void
show(const char *name, const char *line)
{
	struct buffer text = {0};

	excerpt_text(&text, line, strcspn(line, "\n"), SHOWN_MAX);
	fprintf(stderr, "  %s %s\n", name, text.length > 0 ? buffer_string(&text) : "(no more messages)");
	buffer_free(&text);
}

static void
compare(struct trial trials[2], const struct test_options *test)
{
	const char *first, *second;

	do {
		first = next_line(&trials[0]);
		second = next_line(&trials[1]);
	} while (first[0] != '\0' && strcmp(first, second) == 0);
	if (strcmp(first, second) == 0)
		return;
	fprintf(stderr,
	    "eddy: warning: two runs of seed %" PRIu64 " differ, so a failure may not repeat. The first difference:\n",
	    test->seed);
	show("first run: ", first);
	show("second run:", second);
	fprintf(stderr, "Does %s use %s?\n", test->program_name,
	    test->cluster.node.cooperative
		? "the real clock, threads, files, the order of a hash table, or randomness that is not from EDDY_SEED"
		: "files outside its directory, the times of files, /proc, or the processor's own random numbers");
	if (!test->cluster.node.cooperative && vtime_shows_random())
		fputs("This machine cannot hide the instruction rdrand, which C++'s std::random_device uses.\n"
		      "That requires a processor with the flag cpuid_fault in /proc/cpuinfo.\n",
		    stderr);
}
/* NOLINTEND(clang-analyzer-unix.Malloc) */

void
twice_warn(const struct options *options)
{
	const int jobs = options->jobs == 1 || os_processors() == 1 ? 1 : 2;
	struct trial trials[2] = {
	    {.options = options, .jobs = jobs}, {.options = options, .job = jobs - 1, .jobs = jobs}};
	bool recorded;

	status_set(STATUS_STEP, "checking that a run repeats");
	recorded = record(trials);
	status_clear(STATUS_STEP);
	if (recorded)
		compare(trials, &options->test);
	for (int i = 0; i < 2; i++) {
		if (trials[i].messages != NULL)
			fclose(trials[i].messages);
		free(trials[i].line);
	}
}
