/* Explains what is wrong with a run that is valid: a bound that it misses, clients that got no answer, or a handler
 * that failed. */
#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "folder.h"
#include "harness/cases/case_judge.h"
#include "harness/check/silence.h"
#include "harness/explain/why.h"
#include "harness/report/screen.h"
#include "harness/report/stored_run.h"
#include "track.h"

#define FEW_OK 0.75 /* of the operations */

/* The first bound that is missed gets the explanation. */
static void
tell_bound(struct story *story, const struct evidence *evidence, const struct figure *figure)
{
	if (strcmp(figure->name, TRACK_MESSAGES) == 0)
		story_traffic(story, evidence);
	else if (evidence->explainer->slow != NULL)
		evidence->explainer->slow(story, evidence, NULL);
}

static bool
fails_often_in(const struct value *results)
{
	double share;

	return results_number(results, "ok-fraction", &share) && share < FEW_OK;
}

static void
print_story(const struct story *story, const struct stored_run *run)
{
	struct screen screen = {0};

	screen_add_run(&screen, &(struct recording){.history = &run->history, .trace = &run->trace, .story = story});
	putchar('\n');
	screen_print(&screen, stdout);
	screen_free(&screen);
}

bool
track_explain(struct arena *arena, const struct test_case *c, const struct track_run *run)
{
	const struct figure *missed = track_first_missed(c, run->results);
	const bool is_silent = value_get(value_get(run->results, "workload"), SILENCE_KEY) != NULL;
	const bool fails_often = fails_often_in(run->results);
	struct story story = {.arena = arena};
	struct stored_run stored = {0};
	struct buffer error = {0};

	if (missed == NULL && !is_silent && !fails_often && !track_has_breaches(run->results))
		return false;
	if (missed != NULL) {
		const char *words = track_missed(arena, c, run->results);

		story_printf(&story, title, "The run is valid, but it misses a bound. %c%s.",
		    toupper((unsigned char)*words), words + 1);
	}
	if (stored_run_read(&stored, folder_path(arena, run->folder, "latest"), NULL, &error)) {
		const struct evidence evidence = stored_run_evidence(&stored);

		if (missed != NULL)
			tell_bound(&story, &evidence, missed);
		else if (is_silent)
			why_silence(&story, &evidence);
		else if (fails_often)
			why_many_failed(&story, &evidence);
		else
			why_handler_failed(&story, &evidence);
	}
	if (story.title != NULL)
		print_story(&story, &stored);
	stored_run_free(&stored);
	buffer_free(&error);
	return story.title != NULL && (missed != NULL || is_silent);
}
