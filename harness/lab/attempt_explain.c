/* Explains a failed run to a student, with the hints that hold only in a lab. */
#include <stdio.h>
#include <string.h>

#include "attempt.h"
#include "common/runtime/host.h"
#include "harness/report/report.h"

static void
add_hint(struct screen *findings, const char *hint)
{
	screen_add(findings, SCREEN_HINT, hint);
	story_print(&(struct story){.hint = hint}, NULL, stdout);
}

/* The library for C drops a message that has no route, and only logs that. */
static void
hint_at_unhandled(struct arena *arena, const struct run *run, struct screen *findings)
{
	for (size_t i = 0; i < run->remarks.count; i++) {
		const struct remark *remark = &run->remarks.items[i];
		const char *line = remark->kind == REMARK_PRINT ? strstr(remark->text, NODE_DROPPED) : NULL;

		if (line != NULL && strstr(line, NODE_UNKNOWN_TYPE) != NULL) {
			add_hint(findings,
			    arena_printf(arena, "%s %s. It needs a handler in `routes`.", remark->at.node, line));
			return;
		}
	}
}

const char *
attempt_explain(const struct submission *s, const struct stage *stage, const struct options *options, struct run *run,
    const struct trace *trace, struct screen *findings)
{
	struct story story = {.arena = s->arena};

	if (report_explain(&story, run, &options->test, trace))
		story_print(&story, trace, stdout);
	else
		fputs(buffer_string(&run->report), stdout);
	if (stage->task != TASK_BREAK && run->mishap.ending.kind == ENDING_SIGNALLED)
		add_hint(findings, "In C, `CFLAGS=-fsanitize=address eddy lab` shows the line of a crash.");
	if (stage->task != TASK_BREAK)
		hint_at_unhandled(s->arena, run, findings);
	if (run->results != NULL || run->mishap.node != NULL)
		report_story(run, &options->test, NULL);
	return arena_printf(s->arena, "%s", story.title != NULL ? story.title : report_verdict(s->arena, run));
}
