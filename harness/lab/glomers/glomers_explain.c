/* Explains what is wrong with a run that is valid: a bound that it misses, clients that got no answer, or a handler
 * that failed. */
#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "glomers.h"
#include "harness/explain/finding_run.h"
#include "harness/explain/silence.h"
#include "harness/lab/folder.h"
#include "harness/report/last_failure.h"
#include "harness/report/stored_run.h"
#include "harness/run/machine_stalls.h"
#include "harness/run/store/output_file.h"
#include "harness/scenario/stored_test.h"
#include "harness/source/source.h"
#include "harness/value/sentence.h"

#define FEW_OK 0.75 /* of the operations */

static bool
fails_often_in(const struct value *results)
{
	double share;

	return results_number(results, "ok-fraction", &share) && share < FEW_OK;
}

/* The first bound that is missed gets the explanation. */
static void
find(struct finding *finding, const struct evidence *evidence, const struct figure *missed, bool fails_often)
{
	if (missed != NULL)
		finding->misses = strcmp(missed->name, GLOMERS_MESSAGES) == 0 ? MISSES_MESSAGES : MISSES_TIME;
	else if (finding_of_violation(finding, evidence) || finding_of_silence(finding, evidence))
		return;
	else if (fails_often)
		finding_of_failed(finding, evidence, evidence_first_failure(evidence, evidence_has_failed),
		    SENTENCE("many-failed", "Many operations failed, such as this one"));
	else
		finding_of_failed(
		    finding, evidence, evidence_first_failure(evidence, evidence_is_unhandled), "A handler failed");
}

/* The run's folder is NULL if it is not going to be kept. */
static void
add_source(struct screen *screen, struct explanation *e, const struct stored_run *stored, const char *folder)
{
	struct scenario test = {0};
	struct buffer error = {0};

	if (stored_test_read(&test, stored->replay, &error))
		screen_observe(screen, e, &test.options.test, folder);
	if (folder != NULL && !output_json(folder, SOURCE_FILE, e->source, &error))
		puts(buffer_string(&error));
	scenario_free(&test);
	buffer_free(&error);
}

/* Lets `eddy why` print it again, and shortens it. */
static void
keep_screen(struct screen *screen, struct explanation *e, const char *folder)
{
	struct buffer json = {0}, error = {0};

	explanation_write(&json, e);
	if (output_text(folder, EXPLANATION_FILE, words_take(&e->arena, &json), &error) &&
	    screen_save(screen, folder, &error))
		last_failure_shorten(screen, folder);
	else
		puts(buffer_string(&error));
	buffer_free(&error);
}

bool
glomers_explain(struct arena *arena, const struct glomers_run *run, struct screen *screen)
{
	const struct ranked_list *list = &run->record.findings;
	const struct figure *missed = case_first_missed(run->test, run->record.results);
	const bool is_silent = run->record.silent || (list->count > 0 && list->items[0].severity == SEVERITY_CUT_OFF);
	const bool fails_often = fails_often_in(run->record.results);
	const char *latest = folder_path(arena, run->folder, "latest");
	struct stored_run stored = {0};
	struct buffer error = {0};
	struct explanation e;
	bool is_read, told;

	if (missed == NULL && !is_silent && !fails_often && !glomers_has_violations(run->record.results))
		return false;
	is_read = stored_run_read(&stored, latest, NULL, &error);
	explanation_begin(&e, &stored.history, &stored.trace);
	if (missed != NULL) {
		const char *words = glomers_missed(arena, run->test, run->record.results);

		finding_printf(&e.finding, title, "The run is valid, but it misses a bound. %c%s.",
		    toupper((unsigned char)*words), words + 1);
		screen_add(screen, SCREEN_SENTENCE,
		    arena_printf(arena, SENTENCE("misses-bound bound", "The run misses a bound: %s"), words));
	}
	if (is_read) {
		const struct evidence evidence = stored_run_evidence(&stored);

		find(&e.finding, &evidence, missed, fails_often);
		explanation_add_costs(&e, &evidence);
	}
	if ((told = e.finding.title != NULL)) {
		if (missed != NULL || is_silent || fails_often)
			e.caveat = machine_stalls_words(arena, machine_stalls_read(latest));
		explanation_finish(&e);
		add_source(screen, &e, &stored, missed != NULL || is_silent ? latest : NULL);
		screen_add_explanation(screen, &e, stored.workload);
		if (missed != NULL || is_silent)
			keep_screen(screen, &e, latest);
	}
	explanation_free(&e);
	stored_run_free(&stored);
	buffer_free(&error);
	return told && (missed != NULL || is_silent);
}
