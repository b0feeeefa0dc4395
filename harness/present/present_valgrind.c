/* Gives Valgrind the first messages that one node of a failed run received. */
#include "present_internal.h"

#include <err.h>
#include <string.h>

#include "harness/cluster/compile/c_valgrind.h"
#include "harness/cluster/interrupt.h"
#include "harness/explain/trace.h"
#include "harness/options/checked_options.h"
#include "harness/os/trouble.h"
#include "harness/run/budget.h"
#include "harness/run/child/in_child.h"
#include "harness/shell/shell_words.h"

#define RUN_MESSAGES  5000 /* that are read of the run */
#define NODE_MESSAGES 200  /* that the node gets */

static int
simulate(void *arg)
{
	struct test_options *test = arg;
	struct run run;

	run_test(&run, test);
	return fflush(test->messages) == 0 ? 0 : 1;
}

/* Returns the log of a run's messages, or NULL. Without a store, the beginning of a simulation is repeated. */
static FILE *
open_messages(struct shown_run *shown)
{
	struct test_options test = shown->options->test;
	const double deadline = budget_deadline();

	if (shown->run.store_path.length > 0 && !test.results_only)
		return fopen(
		    arena_printf(&shown->arena, "%s/messages.jsonl", buffer_string(&shown->run.store_path)), "re");
	if (!server_is_simulated(&test.cluster.node))
		return NULL;
	test_silence(&test, TEST_NEEDS_VERDICT);
	test.messages = trouble_tmpfile();
	test.schedule.message_limit = RUN_MESSAGES;
	budget_set_time(0); /* the explanation may have used up its own deadline */
	in_child_run(simulate, &test, true);
	budget_set_deadline(deadline);
	rewind(test.messages);
	return test.messages;
}

/* Returns the lines that a node received in its first incarnation. */
static const char *
input_of(struct arena *arena, const struct trace *trace, int node)
{
	struct buffer lines = {0};

	for (size_t i = 0, count = 0, inits = 0; i < trace->event_count && count < NODE_MESSAGES; i++) {
		const struct trace_message *m = &trace->messages[trace->events[i].message];

		if (trace->events[i].what != TRACE_RECEIVE || m->dest != node || m->is_segment || m->body == NULL)
			continue;
		if (strcmp(m->type, "init") == 0 && inits++ > 0)
			break;
		buffer_append_string(&lines, "{\"src\":");
		json_write(&lines, value_string(arena, trace_name(trace, m->src)));
		buffer_append_string(&lines, ",\"dest\":");
		json_write(&lines, value_string(arena, trace_name(trace, node)));
		buffer_append_string(&lines, ",\"body\":");
		json_write(&lines, m->body);
		buffer_append_string(&lines, "}\n");
		count++;
	}
	return words_take(arena, &lines);
}

/* Returns the input of the node that crashed, or else the longest one. */
static const char *
choose_input(struct shown_run *shown)
{
	const char *blamed = shown->run.mishap.node, *longest = "";
	struct trace trace = {.limit = RUN_MESSAGES};
	struct buffer ignored = {0};
	FILE *log = open_messages(shown);

	if (log == NULL)
		return longest;
	trace_read(&trace, log, &ignored);
	fclose(log);
	for (int i = 0; i < (int)trace.endpoint_count; i++) {
		const char *input;

		if (trace.endpoints[i].kind != ENDPOINT_NODE ||
		    (blamed != NULL && strcmp(blamed, trace_name(&trace, i)) != 0))
			continue;
		if ((input = input_of(&shown->arena, &trace, i)) != NULL && strlen(input) > strlen(longest))
			longest = input;
	}
	trace_free(&trace);
	buffer_free(&ignored);
	return longest;
}

/* A lab's node may be a student's, which must not run outside its sandbox. */
static bool
is_wanted(const struct shown_run *shown)
{
	const struct options *o = shown->options;

	return shown->origin != SHOWN_FOUND && !o->test.quiet && o->time_budget_s == 0 && interrupt_signal() == 0 &&
	       (!shown->has_run || shown->run.crashed || shown->run.verdict == VERDICT_INVALID) &&
	       !ending_is_endless_turn(shown->run.mishap.ending.kind) && checked_options_program(o) != NULL &&
	       c_valgrind_is_there();
}

/* Under Valgrind the disk is real, so the node must get no path out of its temporary folder. */
void
present_ask_valgrind(struct shown_run *shown)
{
	char *const *args = shown->options->test.cluster.node.args;
	struct buffer words = {0};
	const char *input, *finding;

	if (!is_wanted(shown))
		return;
	if (args != NULL)
		shell_words_quote_all(&words, (const char *const *)args);
	if (strchr(buffer_string(&words), '/') == NULL && *(input = choose_input(shown)) != '\0' &&
	    (finding = c_valgrind_find(&shown->arena, shown->options->in_c, buffer_string(&words), input)) != NULL)
		warnx("warning: %s", finding);
	buffer_free(&words);
}
