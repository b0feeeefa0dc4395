/* Tests one program for the scoreboard. */
#include <stdlib.h>
#include <unistd.h>

#include "harness/cluster/compile/bin_source.h"
#include "harness/cluster/compile/node_source.h"
#include "harness/exit.h"
#include "harness/explain/finding.h"
#include "harness/explain/words.h"
#include "marking.h"

/* Only a simulated node gets stand-ins for its files, so the confinement may be all that has stopped a real one. */
static bool
may_be_hindered(const struct glomers_run *run)
{
	return run->not_simulated != NULL && run->record.crash != NULL &&
	       evidence_number(run->record.crash, "operations") == 0;
}

static struct glomers_score
score_of(const struct marking *m, const struct mark *mark)
{
	const bool lacks_verdict = mark->lacks_verdict || may_be_hindered(mark->last);
	struct glomers_score score = {.result = "passed", .outcome = JUNIT_PASSED};

	if (mark->why != NULL) {
		score.result = words_join(m->arena, lacks_verdict ? "NO VERDICT" : "FAILED", " ",
		    mark->challenge->marks[mark->count - 1].title);
		score.outcome = lacks_verdict ? JUNIT_ERROR : JUNIT_FAILED;
		score.finding = mark->valid ? mark->why : marking_finding(m, mark->last, mark->why);
	} else if (mark->error_in_c != NULL || mark_objection(mark) != NULL) {
		score.result = "passed with a warning";
		score.finding = mark->error_in_c != NULL
				    ? submission_screen_title(m->entrant->submission, mark->error_in_c)
				    : mark_objection(mark)->title;
	}
	if (mark->last->not_simulated != NULL)
		score.result = arena_printf(m->arena, "%s in real time", score.result);
	if (mark->challenge->shows_costs && mark->runs[0].record.results != NULL && mark->runs[0].record.status == 0)
		glomers_costs_of(m->arena, mark->runs[0].record.results, score.costs);
	return score;
}

/* Returns false, and sets the doubt, if there is no program to run. */
static bool
build(struct marking *m, struct glomers_doubt *doubt)
{
	const int status = bin_source_build(m->entrant->bin, BIN_PLAIN, false);

	if (status == EXIT_CRASH)
		*doubt = (struct glomers_doubt){.kind = DOUBT_NO_BUILD, .finding = "it does not build"};
	else if (status != 0)
		*doubt = (struct glomers_doubt){.kind = DOUBT_NO_NODE};
	else if ((doubt->finding = marking_check_program(m)) != NULL)
		doubt->kind = DOUBT_NO_START;
	return doubt->kind == DOUBT_NONE;
}

/* `*failed` is the last challenge with a run that was not valid, or NULL. A missed bound does not count. */
static struct glomers_score
try_challenge(struct marking *m, const struct challenge *challenge, const struct challenge **failed)
{
	const struct mark *mark;

	if (*failed != NULL && (*failed)->probe == challenge->probe && marking_denies_entry(m, challenge))
		return (struct glomers_score){.result = GLOMERS_NOT_REACHED,
		    .outcome = JUNIT_SKIPPED,
		    .finding = arena_printf(
			m->arena, "it passes neither %s nor a short version of %s", (*failed)->name, challenge->name)};
	mark = marking_run(m, challenge, false);
	if (!mark->valid)
		*failed = challenge;
	return score_of(m, mark);
}

void
glomers_score(
    struct glomers_scores *scores, struct entrant *e, const struct glomers *glomers, const char *stage, const char *out)
{
	struct marking m = {.entrant = e, .arena = e->submission->arena, .glomers = glomers, .out = out};
	const struct challenge *chosen[GLOMERS_CHALLENGES_MAX + 1] = {};
	const struct challenge *failed = NULL;
	const bool is_checked = node_source_is_checked();

	if (!build(&m, &scores->doubt))
		return;
	e->is_brief = true;
	glomers_choose(e, glomers, stage, chosen);
	e->is_checked = marking_build_checked(e);
	scores->doubt = marking_probe(&m, chosen, false);
	for (const struct challenge **c = chosen; *c != NULL; c++) {
		scores->of[*c - glomers->challenges] = try_challenge(&m, *c, &failed);
		scores->has_any = true;
		scores->changed(scores->arg);
	}

	glomers_trim(m.arena, out, "", NULL);
	for (int i = 0; i < glomers->count; i++)
		if (m.locks[i] > 0)
			close(m.locks[i]);
	junit_save(&m.junit, "", NULL);
	if (is_checked) /* for the next program */
		unsetenv(NODE_SOURCE_CHECKED_VARIABLE);
}
