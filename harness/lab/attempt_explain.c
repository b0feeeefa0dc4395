/* Explains a failed run to a student, with the hints that hold only in a lab. */
#include <stdio.h>

#include "attempt.h"
#include "harness/report/report.h"

#define SANITIZE "In C, `CFLAGS=-fsanitize=address eddy lab` shows the line of a crash."

const char *
attempt_explain(const struct submission *s, const struct stage *stage, const struct options *options, struct run *run,
    const struct trace *trace, struct screen *findings)
{
	struct story story = {.arena = s->arena};

	if (report_explain(&story, run, &options->test, trace))
		story_print(&story, trace, stdout);
	else
		fputs(buffer_string(&run->report), stdout);
	if (stage->task != TASK_BREAK && run->mishap.ending.kind == ENDING_SIGNALLED) {
		screen_add(findings, SCREEN_HINT, SANITIZE);
		story_print(&(struct story){.hint = SANITIZE}, NULL, stdout);
	}
	if (run->results != NULL || run->mishap.node != NULL)
		report_story(run, &options->test, NULL);
	return arena_printf(s->arena, "%s", story.title != NULL ? story.title : report_verdict(s->arena, run));
}
