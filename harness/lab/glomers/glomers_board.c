/* Marks all programs of a repository, and prints one scoreboard. All that goes to stdout is Markdown. */
#include <err.h>
#include <stdio.h>
#include <sys/param.h>

#include "glomers.h"
#include "harness/cluster/compile/unbuilt.h"
#include "harness/exit.h"
#include "harness/explain/words.h"
#include "harness/lab/folder.h"
#include "launcher.h"

#define TEXT_COLUMNS 3 /* the figures follow them */
#define COLUMNS      (TEXT_COLUMNS + GLOMERS_COSTS)

static const char *const headings[COLUMNS] = {
    "challenge", "program", "result", "messages/op", "median latency, ms", "maximum latency, ms"};

struct program_row {
	struct entrant entrant; /* as the user would name it */
	const char *name;
	struct glomers_scores scores;
};

struct board {
	struct arena *arena;
	const struct glomers *glomers;
	struct program_row *programs;
	size_t program_count;
	const char *(*cells)[COLUMNS];
	size_t row_count;
	struct buffer failures, others, warnings, idle; /* the lists below the table */
	struct junit junit;
	int tried, passed, unbuilt;
};

/* ---- Markdown ------------------------------------------------------------------------- */

/* Returns a name as code in a table. Its fence is longer than any row of backticks in it. */
static const char *
code_cell(struct arena *arena, const char *name)
{
	const char *fence = "`", *blank = strchr(name, '`') != NULL ? " " : "";
	struct buffer cell = {0};

	while (strstr(name, fence) != NULL)
		fence = arena_printf(arena, "%s`", fence);
	for (const char *c = name; *c != '\0'; c++)
		buffer_printf(&cell, "%s%c", *c == '|' ? "\\" : "", *c == '\n' ? ' ' : *c);
	return arena_printf(arena, "%s%s%s%s%s", fence, blank, words_take(arena, &cell), blank, fence);
}

/* The lists are blocks of code, so what nodes have written stays text, and a command can be copied as it is. */
static void
add_line(struct buffer *list, const char *text)
{
	buffer_append_string(list, "    ");
	for (; *text != '\0'; text++)
		buffer_append_char(list, *text == '\n' ? ' ' : *text);
	buffer_append_char(list, '\n');
}

static void
print_list(const char *heading, struct buffer *list)
{
	if (list->length > 0)
		printf("\n%s\n\n%s", heading, buffer_string(list));
	buffer_free(list);
}

static void
print_cells(const char *const cells[], const int widths[], int columns)
{
	for (int i = 0; i < columns; i++)
		printf(i < TEXT_COLUMNS ? "| %-*s " : "| %*s ", widths[i], cells[i] != NULL ? cells[i] : "");
	puts("|");
}

/* It leaves out the last columns if they are empty. */
static void
print_table(const struct board *b)
{
	int widths[COLUMNS], columns = TEXT_COLUMNS;

	for (int i = 0; i < COLUMNS; i++) {
		widths[i] = (int)strlen(headings[i]);
		for (size_t row = 0; row < b->row_count; row++) {
			if (b->cells[row][i] == NULL)
				continue;
			widths[i] = MAX(widths[i], (int)strlen(b->cells[row][i]));
			columns = MAX(columns, i + 1);
		}
	}
	print_cells(headings, widths, columns);
	for (int i = 0; i < columns; i++) {
		putchar('|');
		for (int dash = 0; dash <= widths[i]; dash++)
			putchar('-');
		putchar(i < TEXT_COLUMNS ? '-' : ':');
	}
	puts("|");
	for (size_t row = 0; row < b->row_count; row++)
		print_cells(b->cells[row], widths, columns);
}

/* ---- the rows --------------------------------------------------------------------------- */

static const char **
add_row(struct board *b, const char *title, const char *program, const char *result)
{
	const char **cells = b->cells[b->row_count++];

	cells[0] = title;
	cells[1] = program;
	cells[2] = result;
	return cells;
}

static void
add_finding(struct board *b, struct buffer *list, const struct program_row *p, const struct challenge *challenge,
    const char *finding)
{
	add_line(list, arena_printf(b->arena, "%s, %s: %s", challenge->name, p->name, finding));
	add_line(list, arena_printf(b->arena, "  %s", glomers_command_for(&p->entrant, challenge)));
}

/* Returns the best outcome that any program has on a challenge. */
static enum junit_outcome
outcome_of(const struct board *b, int challenge)
{
	enum junit_outcome best = JUNIT_SKIPPED;

	for (size_t i = 0; i < b->program_count; i++)
		if (b->programs[i].scores.of[challenge].result != NULL)
			best = MIN(best, b->programs[i].scores.of[challenge].outcome);
	return best;
}

/* Each program that passes gets a row. The others only get one if none passes: most are for another challenge. */
static void
add_challenge(struct board *b, const struct challenge *challenge, bool is_named)
{
	const int index = (int)(challenge - b->glomers->challenges);
	const char *title = arena_printf(b->arena, "%s %s", challenge->name, challenge->title);
	struct junit_case test = {.group = GLOMERS_NAME, .name = title, .outcome = outcome_of(b, index)};

	for (const struct program_row *p = b->programs; p < b->programs + b->program_count; p++) {
		const struct glomers_score *score = &p->scores.of[index];
		const bool passes = score->outcome == JUNIT_PASSED, is_other = !passes && test.outcome == JUNIT_PASSED;
		const char *line;

		if (score->result == NULL)
			continue;
		if (score->finding != NULL)
			add_finding(b,
			    passes     ? &b->warnings
			    : is_other ? &b->others
				       : &b->failures,
			    p, challenge, score->finding);
		if (is_other)
			continue;
		memcpy(add_row(b, title, code_cell(b->arena, p->name), score->result) + TEXT_COLUMNS, score->costs,
		    sizeof(score->costs));
		if (score->finding == NULL)
			continue;
		line = arena_printf(b->arena, "%s: %s", p->name, score->finding);
		test.message = passes ? NULL : words_join(b->arena, test.message, "; ", line);
		test.details = words_join(b->arena, test.details, "\n",
		    arena_printf(b->arena, "%s\n%s", line, glomers_command_for(&p->entrant, challenge)));
	}
	if (test.outcome == JUNIT_SKIPPED) {
		add_row(b, title, NULL, test.message = "no program");
		test.outcome = is_named ? JUNIT_FAILED : JUNIT_SKIPPED;
	}
	b->tried += test.outcome != JUNIT_SKIPPED;
	b->passed += test.outcome == JUNIT_PASSED;
	junit_add(&b->junit, &test);
}

/* ---- the programs ------------------------------------------------------------------------- */

/* Each program gets a folder in `out`. One that does not build fails the command: it may be for any challenge. */
static void
try_program(struct board *b, struct program_row *p, const char *stage, const char *out)
{
	const char *folder = arena_printf(b->arena, "%s/program-%td", out, p - b->programs + 1);
	struct entrant prepared = p->entrant;

	warnx("testing %s (%td of %zu)", p->name, p - b->programs + 1, b->program_count);
	launcher_prepare(&prepared, stage);
	mkdir(folder, 0777);
	p->scores = glomers_score(&prepared, b->glomers, stage, folder);
	if (p->scores.is_unbuilt) {
		const char *command = glomers_command_for(&p->entrant, NULL);

		add_line(&b->failures, arena_printf(b->arena, "%s: %s", p->name, p->scores.no_result));
		add_line(&b->failures, arena_printf(b->arena, "  %s", command));
		junit_add(&b->junit, &(struct junit_case){.group = GLOMERS_NAME,
					 .name = p->name,
					 .outcome = JUNIT_ERROR,
					 .message = p->scores.no_result,
					 .details = command});
		b->unbuilt++;
	} else if (p->scores.no_result != NULL && (stage == NULL || p->scores.has_crashed)) {
		add_line(&b->idle, arena_printf(b->arena, "%s: %s", p->name, p->scores.no_result));
	}
}

static void
add_untried(struct board *b, const struct repository *r)
{
	for (size_t i = 0; i < r->projects.count; i++) {
		struct buffer advice = {0};

		unbuilt_advise(r->projects.items[i], &advice);
		add_line(
		    &b->idle, arena_printf(b->arena, "%s: %s", r->projects.items[i], words_take(b->arena, &advice)));
	}
	if (r->scripts.count > 0)
		add_line(&b->idle, arena_printf(b->arena, "%s: eddy starts a shell script only if you name it",
				       words_list(b->arena, r->scripts.items, r->scripts.count)));
}

int
glomers_board(const struct entrant *e, const struct repository *r, const char *stage)
{
	struct arena *arena = e->submission->arena;
	struct board b = {.arena = arena,
	    .glomers = glomers_load(arena, e->topology),
	    .programs = arena_zero(arena, r->programs.count * sizeof(*b.programs)),
	    .program_count = r->programs.count,
	    .cells = arena_zero(arena, (r->programs.count * GLOMERS_CHALLENGES_MAX) * sizeof(*b.cells))};
	const struct challenge *chosen[GLOMERS_CHALLENGES_MAX + 1] = {0};
	const char *out;

	glomers_choose(e, b.glomers, stage, chosen);
	out = glomers_create_out(e->submission);
	for (size_t i = 0; i < b.program_count; i++) {
		const char *word = r->programs.items[i];

		b.programs[i] = (struct program_row){
		    .entrant = *e, .name = word + (strncmp(word, "./", 2) == 0 && word[2] != '\0' ? 2 : 0)};
		b.programs[i].entrant.bin = word;
		try_program(&b, &b.programs[i], stage, out);
	}
	for (int i = 0; chosen[i] != NULL; i++)
		add_challenge(&b, chosen[i], stage != NULL);
	add_untried(&b, r);
	if (b.tried == 0)
		junit_add(&b.junit,
		    &(struct junit_case){.group = GLOMERS_NAME, .name = "any challenge", .outcome = JUNIT_FAILED});

	print_table(&b);
	print_list("Not tested:", &b.idle);
	print_list("These fail a challenge that another program passes:", &b.others);
	print_list("These pass, but:", &b.warnings);
	print_list("Failures:", &b.failures);
	printf("\n%d of %s passed.", b.passed, words_count(arena, (size_t)b.tried, "challenge"));
	if (b.unbuilt > 0)
		printf(" %s did not build.", words_count(arena, (size_t)b.unbuilt, "program"));
	putchar('\n');
	if (!junit_save(&b.junit, "eddy lab", e->submission->junit))
		return EXIT_CRASH;
	return b.tried > 0 && b.passed == b.tried && b.unbuilt == 0 ? 0 : 1;
}
