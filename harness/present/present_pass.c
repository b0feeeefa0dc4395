/* Fills in the summary of a pass, and chooses the next command. */
#include "present_internal.h"

#include "harness/explain/words.h"
#include "harness/report/summary.h"
#include "harness/vtime/vtime.h"

static const char *
swarm_command(struct arena *arena, const struct options *given)
{
	struct buffer text = {0};
	const bool can_simulate = given->command == COMMAND_SIM || vtime_can_trace(&text);

	buffer_free(&text);
	if (!can_simulate)
		return NULL;
	options_swarm_command(given, &text);
	return words_take(arena, &text);
}

/* No seed changes what a scenario lists, so all that is left is to read its rows. */
static const char *
next_command(struct arena *arena, const struct shown_run *shown, bool has_doubts)
{
	struct buffer text = {0};

	if (shown->origin == SHOWN_REPLAY)
		return shown->options->test.transcript ? NULL : shown->replay;
	if (!has_doubts)
		return swarm_command(arena, shown->given);
	options_strict_command(shown->given, NULL, &text);
	return words_take(arena, &text);
}

/* The next command judges in eddy's way, which explains a broken promise. Notes and other warnings must be named. */
static const char *
explain_commands(struct arena *arena, const struct shown_run *shown)
{
	struct ranked_list list = {0};
	const char *lines = NULL;

	if (shown->origin == SHOWN_REPLAY)
		return NULL;
	ranks_collect(&list, arena, shown->run.results);
	for (const struct ranked *f = list.items; f < list.items + list.count; f++) {
		struct buffer line = {0};

		if (!ranks_can_choose(f->kind) || f->is_violation || !(f->is_warning || f->severity == SEVERITY_NOTE))
			continue;
		options_strict_command(shown->given, f->kind, &line);
		lines = words_join(arena, lines, "\n", arena_printf(arena, "Explain it: %s", words_take(arena, &line)));
	}
	return lines;
}

void
present_passed_run(const struct shown_run *shown)
{
	struct summary summary = summary_of_run(&shown->run, &shown->options->test);
	struct arena arena = {0};

	summary.subject = summary_subject(&arena, &shown->options->test);
	summary.next = next_command(&arena, shown, summary.has_doubts);
	summary.explain = explain_commands(&arena, shown);
	if (shown_run_is_drawn(shown))
		swarm_print(&shown->swarm);
	summary_print(&summary);
	arena_free(&arena);
}

/* A swarm takes the checker's flags from the record of a linked node, according to the faults of each run. */
void
present_passed_sweep(const struct options *o, const struct tried *tried, bool has_warnings)
{
	struct arena arena = {0};
	const struct summary summary = {
	    .subject = summary_subject(&arena, &o->test),
	    .next = o->swarm ? NULL : swarm_command(&arena, o),
	    .workload = o->test.workload,
	    .check = o->swarm && o->node != NULL ? NULL : &o->test.check,
	    .has_doubts = has_warnings,
	    .tried = *tried,
	    .test = &o->test,
	};

	summary_print(&summary);
	putchar('\n');
	arena_free(&arena);
}
