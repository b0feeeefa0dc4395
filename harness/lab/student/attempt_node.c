/* Build and repair: a node must pass all runs of the stage. */
#include <stdio.h>

#include "attempt.h"
#include "harness/lab/folder.h"
#include "harness/options/checked_options.h"
#include "harness/present/checked_run.h"
#include "harness/run/outside/outside.h"

/* Adds the flags of eddy sim that name the program, as attempt_program() does. */
static const char *
choose_program(const struct submission *s, const struct stage *stage, struct shell_words *program)
{
	if (s->node == NULL)
		return attempt_program(s, stage, program);
	shell_words_add_flag(program, "--node", s->node);
	shell_words_add(program, "--");
	shell_words_add_flag(program, "--small-limits", "0"); /* a swarm draws none for a student's program either */
	if (s->bug != NULL)
		shell_words_add_flag(program, "--bug", s->bug);
	return NULL;
}

/* Returns whether the line `run` with this index is to be done. */
static bool
is_wanted(const struct submission *s, int line)
{
	return s->series == 0 || s->series == line + 1;
}

const char *
attempt_build(const struct submission *s, const struct stage *stage)
{
	struct shell_words program = {.arena = s->arena};
	const char *why = choose_program(s, stage, &program);

	for (int i = 0; why == NULL && i < stage->line_count; i++)
		if (is_wanted(s, i))
			why = attempt_series(s, stage, &stage->lines[i], &program);
	return why;
}

/* The student has two programs, so the reason for a repair names the one that has failed. */
static const char *
with_program(const struct submission *s, const struct stage *stage, const char *why)
{
	return why != NULL && stage->task == TASK_REPAIR ? arena_printf(s->arena, "in the program repair: %s", why)
							 : why;
}

/* The changes are counted last, so that a student can add lines that print while searching. */
const char *
attempt_repair(const struct submission *s, const struct stage *stage)
{
	const char *why = attempt_build(s, stage);

	return why != NULL ? with_program(s, stage, why) : attempt_changes(s, stage);
}

const char *
attempt_cause(const struct submission *s, const struct stage *stage)
{
	struct shell_words program = {.arena = s->arena};

	if (choose_program(s, stage, &program) != NULL)
		return NULL;
	attempt_prepare_replay(s, stage);
	attempt_minimise(s, &program);
	return with_program(s, stage, submission_screen_title(s, folder_path(s->arena, s->out, ATTEMPT_RUNS)));
}

const char *
attempt_review(const struct submission *s, const struct stage *stage)
{
	struct shell_words program = {.arena = s->arena};
	enum checked_outcome outcome = attempt_checked_program(s, stage, &program) ? CHECKED_PASSES : CHECKED_CANNOT;
	const char *title;
	bool has_failed;

	checked_run_begin(NULL);
	for (int i = 0; i < stage->line_count && outcome == CHECKED_PASSES; i++)
		if (is_wanted(s, i))
			outcome = attempt_review_series(s, stage, &stage->lines[i], &program);
	has_failed = outcome == CHECKED_FAILS || s->shared->failed.stage == stage;
	if (!has_failed && outcome == CHECKED_PASSES)
		printf("Of stage %d, %s", stage->number, checked_run_count_words(s->arena));
	fputs(checked_run_warnings(s->arena, "Warning: ", attempt_trusted_program(s, stage), has_failed), stdout);
	if (outcome != CHECKED_FAILS)
		return outcome == CHECKED_CANNOT ? CHECKED_OPTIONS_CANNOT : NULL;
	title = submission_screen_title(s, folder_path(s->arena, s->out, ATTEMPT_CHECKED));
	return with_program(
	    s, stage, title != NULL ? title : "the checked build found a misuse of memory or the runtime");
}

bool
submission_rates(const struct submission *s)
{
	const struct stage *stage = &s->lab->stages[s->only - 1];
	struct shell_words program = {.arena = s->arena};
	const char *why;

	folder_create(s->out, 0777);
	folder_create(folder_path(s->arena, s->out, ATTEMPT_BUILDS), 0700);
	outside_look_in(s->lab->folder);
	if ((why = choose_program(s, stage, &program)) != NULL) {
		puts(why);
		return false;
	}
	for (int i = 0; i < stage->line_count; i++)
		if (is_wanted(s, i))
			attempt_rate(s, stage, &stage->lines[i], &program);
	return true;
}
