/* Tests all programs of a repository. The user has named none of them, so they run only if they can be confined. */
#include <err.h>
#include <stdio.h>

#include "board.h"
#include "harness/cluster/interrupt.h"
#include "harness/exit.h"
#include "harness/explain/words.h"
#include "harness/lab/folder.h"
#include "harness/os/confine.h"
#include "harness/os/status_line.h"
#include "harness/vtime/vtime.h"
#include "launcher.h"

/* Keeps the scoreboard ready that an interruption prints. A score that one has cut short is never a part of it. */
static void
remember(void *arg)
{
	const struct board *b = arg;
	struct buffer text = {};
	struct junit unused = {};

	if (interrupt_signal() != 0) {
		status_interrupted();
		exit(128 + interrupt_signal());
	}
	board_write(b, &text, &unused);
	junit_save(&unused, "", NULL);
	status_set_remains(words_take(b->arena, &text));
}

/* Each program gets a folder in `out`. */
static void
try_next(struct board *b, const char *out)
{
	const char *folder = arena_printf(b->arena, "%s/program-%zu", out, b->finished + 1);
	const struct candidate *candidate = &b->repository->programs[b->finished];
	struct board_program *p = &b->programs[b->finished];
	struct entrant prepared = p->entrant;

	remember(b);
	warnx("testing %s (%zu of %zu)", p->name, b->finished + 1, b->repository->count);
	launcher_prepare(&prepared, b->stage);
	mkdir(folder, 0777);
	glomers_score(&p->scores, &prepared, b->glomers, b->stage, folder);
	if (p->scores.doubt.kind == DOUBT_NO_START && repository_is_module(b->repository, candidate))
		p->scores.doubt.kind = DOUBT_NO_NODE;
	b->finished++;
}

/* Says what to do in place of a scoreboard, and returns the exit status. */
static int
refuse(const struct board *b)
{
	const struct repository *r = b->repository;

	for (const struct project *p = r->projects; p != NULL; p = p->next)
		if (board_project_advice(b, p) != NULL)
			warnx("%s is %s.", strcmp(p->folder, ".") == 0 ? "this folder" : p->folder,
			    board_project_advice(b, p));
	if (r->count > 0)
		warnx("some of these files may not be nodes, and eddy cannot confine them here. That "
		      "requires " CONFINE_NEEDS ". Name each program that you want to test:");
	for (size_t i = 0; i < r->count; i++)
		fprintf(stderr, "  %s\n",
		    glomers_command_for(&b->programs[i].entrant, b->chosen[1] == NULL ? b->chosen[0] : NULL));
	return EXIT_ARGUMENTS;
}

int
glomers_board(const struct entrant *e, const struct repository *r, const char *stage)
{
	struct arena *arena = e->submission->arena;
	struct board b = {.arena = arena,
	    .repository = r,
	    .glomers = glomers_load(arena, e->topology),
	    .stage = stage,
	    .programs = arena_zero(arena, (r->count + 1) * sizeof(*b.programs))};
	struct buffer text = {};
	struct junit junit = {};
	const char *out;
	bool passed;

	glomers_choose(e, b.glomers, stage, b.chosen);
	for (size_t i = 0; i < r->count; i++) {
		b.programs[i] = (struct board_program){
		    .entrant = *e, .name = r->programs[i].name, .scores = {.changed = remember, .arg = &b}};
		b.programs[i].entrant.bin = r->programs[i].word;
	}
	if (r->count == 0 || !vtime_can_confine())
		return refuse(&b);
	confine_set_mode(CONFINE_CANDIDATES);
	out = glomers_create_out(e->submission);
	while (b.finished < r->count)
		try_next(&b, out);
	status_set_remains(NULL);

	passed = board_write(&b, &text, &junit);
	fputs(words_take(arena, &text), stdout);
	if (!junit_save(&junit, "eddy lab", e->submission->junit))
		return EXIT_CRASH;
	return passed ? 0 : 1;
}
