/* Parses the stages of a lab. Teachers write them, so everything is checked. */
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "harness/shell/shell_words.h"
#include "lab.h"

#define BLANKS " \t\r"

const char *const lab_tasks[TASKS] = {"build", "break", "judge", "repair"};

struct reader {
	struct lab *lab;
	struct arena *arena;
	struct buffer *error;
	char *rest; /* of the line */
	int line;
	const char *flags;              /* what the last `flags` line said, ... */
	const struct test_case *shared; /* ... and the same parsed */
	int shared_line;
};

static bool
mistake(struct reader *r, const char *what)
{
	buffer_printf(r->error, "%d: %s", r->line, what);
	return false;
}

/* Cuts off the next word, which is empty at the end of the line. */
static const char *
next_word(struct reader *r)
{
	char *word = r->rest + strspn(r->rest, BLANKS), *end = word + strcspn(word, BLANKS);

	r->rest = end + strspn(end, BLANKS);
	*end = '\0';
	return word;
}

static bool
read_number(struct reader *r, int most, int *number)
{
	*number = (int)strtonum(next_word(r), 1, most, NULL);
	return *number > 0 || mistake(r, arena_printf(r->arena, "expected a number from 1 to %d", most));
}

/* Takes the rest of the line. */
static bool
read_text(struct reader *r, const char **text)
{
	*text = r->rest;
	r->rest += strlen(r->rest);
	return **text != '\0' || mistake(r, "the line ends too early");
}

/* Flags, anomalies and figures are written as in a table of cases. */
static bool
read_case(struct reader *r, const char *flags, const struct test_case **test)
{
	char *words[LAB_WORDS_MAX + 1] = {0};
	struct buffer error = {0};
	const char *text;

	if (*test != NULL)
		return mistake(r, "the stage has such a line already");
	if (!read_text(r, &text))
		return false;
	text = arena_printf(r->arena, "%s %s", flags, text);
	if (shell_words_split(r->arena, text, strlen(text), words, LAB_WORDS_MAX) < 0)
		return mistake(r, arena_printf(r->arena, "an unclosed quote, or more than %d words", LAB_WORDS_MAX));
	if ((*test = case_parse_flags(r->arena, NULL, words, &error)) == NULL)
		mistake(r, buffer_string(&error));
	buffer_free(&error);
	return *test != NULL;
}

/* Reads the flags and budgets of eddy sim. */
static bool
read_flags(struct reader *r, const char *before, const struct test_case **test)
{
	return read_case(r, before, test) &&
	       ((*test)->anomalies[0] == NULL ||
		   mistake(r, arena_printf(r->arena,
				  "'%s' is neither a flag nor a budget such as peers<=3, written without spaces",
				  (*test)->anomalies[0])));
}

static bool
read_shared(struct reader *r)
{
	r->flags = r->rest;
	r->shared = NULL;
	r->shared_line = r->line;
	return read_flags(r, "", &r->shared);
}

/* Every built-in lab of release 0.4 names gossip.h, and so do the copies that teachers have handed out. */
static void
drop_removed_library(char **words)
{
	char **kept = words;

	for (; *words != NULL; words++)
		if (strcmp(*words, "gossip.h") != 0)
			*kept++ = *words;
	*kept = NULL;
}

static bool
read_without(struct reader *r)
{
	const char *text;

	if (r->lab->without_line != 0 || r->lab->stage_count > 0)
		return mistake(r, "a lab has one 'without' line, before its first stage");
	r->lab->without_line = r->line;
	if (!read_text(r, &text))
		return false;
	if (shell_words_split(r->arena, text, strlen(text), r->lab->without, LAB_WORDS_MAX) < 0)
		return mistake(r, arena_printf(r->arena, "an unclosed quote, or more than %d words", LAB_WORDS_MAX));
	drop_removed_library(r->lab->without);
	return true;
}

static bool
read_run(struct reader *r, struct stage *stage)
{
	int most = stage->task == TASK_BREAK ? 1 : LAB_SERIES_MAX;
	struct run_line *series;

	if (stage->line_count == most)
		return mistake(r, arena_printf(r->arena, "too many 'run' lines: a %s stage may have %d",
				      lab_tasks[stage->task], most));
	series = &stage->lines[stage->line_count++];
	series->seeds = MAX(series->seeds, 1);
	series->line = r->line;
	series->shared = r->shared;
	series->shared_line = r->shared_line;
	return read_flags(r, r->flags, &series->run);
}

static bool
read_detail(struct reader *r, struct stage *stage, const char *word)
{
	if (strcmp(word, "hint") == 0)
		return stage->hint_count < LAB_HINTS ? read_text(r, &stage->hints[stage->hint_count++])
						     : mistake(r, "a stage has at most three hints");
	if (strcmp(word, "run") == 0 && stage->task != TASK_JUDGE)
		return read_run(r, stage);
	/* It belongs to the `run` before it, or else to the first one. */
	if (strcmp(word, "seeds") == 0 && (stage->task == TASK_BUILD || stage->task == TASK_REPAIR))
		return read_number(r, LAB_SEEDS_MAX, &stage->lines[MAX(stage->line_count - 1, 0)].seeds);
	if (strcmp(word, "most") == 0 && stage->task != TASK_BUILD)
		return read_number(r, LAB_NUMBER_MAX, &stage->most);
	if (strcmp(word, "allows") == 0 && stage->task == TASK_JUDGE) {
		stage->allows_line = r->line;
		return read_case(r, "", &stage->allows);
	}
	if (strcmp(word, "forbids") == 0 && stage->task == TASK_JUDGE) {
		stage->forbids_line = r->line;
		return read_case(r, "", &stage->forbids);
	}
	if (strcmp(word, "programs") == 0 && stage->task == TASK_BREAK) {
		stage->programs_line = r->line;
		stage->wrong = next_word(r);
		stage->right = next_word(r);
		return *stage->right != '\0' || mistake(r, "expected the program that fails, and the one that passes");
	}
	return mistake(r, arena_printf(r->arena, "a %s stage cannot have a line '%s'", lab_tasks[stage->task], word));
}

static bool
read_stage(struct reader *r, enum task task)
{
	struct stage *stage;

	if (r->lab->stage_count == LAB_STAGES_MAX)
		return mistake(r, arena_printf(r->arena, "more than %d stages", LAB_STAGES_MAX));
	stage = &r->lab->stages[r->lab->stage_count++];
	*stage = (struct stage){.task = task, .number = r->lab->stage_count, .line = r->line};
	return read_number(r, LAB_NUMBER_MAX, &stage->points) && read_text(r, &stage->title);
}

static bool
read_line(struct reader *r)
{
	const char *word = next_word(r);

	if (*word == '\0' || *word == '#')
		return true;
	if (strcmp(word, "week") == 0)
		return read_number(r, LAB_NUMBER_MAX, &r->lab->week) && read_text(r, &r->lab->title);
	if (strcmp(word, "flags") == 0)
		return read_shared(r);
	if (strcmp(word, "without") == 0)
		return read_without(r);
	for (int task = 0; task < TASKS; task++)
		if (strcmp(word, lab_tasks[task]) == 0)
			return read_stage(r, (enum task)task);
	if (r->lab->stage_count == 0)
		return mistake(r, "expected week, flags, without, build, break, judge or repair");
	return read_detail(r, &r->lab->stages[r->lab->stage_count - 1], word) &&
	       (*r->rest == '\0' || mistake(r, "too many words"));
}

/* Returns what a stage lacks, or NULL. */
static const char *
lacks(const struct stage *stage)
{
	if (stage->task == TASK_JUDGE && (stage->allows == NULL || stage->forbids == NULL))
		return "the lines 'allows' and 'forbids'";
	if (stage->task != TASK_JUDGE && stage->line_count == 0)
		return "a line 'run'";
	return stage->task != TASK_BUILD && stage->most == 0 ? "a line 'most'" : NULL;
}

bool
lab_parse(struct lab *lab, struct arena *arena, const char *text, struct buffer *error)
{
	struct reader r = {.lab = lab, .arena = arena, .error = error, .flags = ""};
	char *lines = arena_copy(arena, text, strlen(text));

	*lab = (struct lab){0};
	for (r.line = 1; (r.rest = strsep(&lines, "\n")) != NULL; r.line++) {
		r.rest[strcspn(r.rest, "\r")] = '\0';
		if (!read_line(&r))
			return false;
	}
	for (int i = 0; i < lab->stage_count; i++) {
		r.line = lab->stages[i].line;
		if (lacks(&lab->stages[i]) != NULL)
			return mistake(&r, arena_printf(arena, "stage %d needs %s", i + 1, lacks(&lab->stages[i])));
	}
	r.line = 1;
	return (lab->title != NULL && lab->stage_count > 0) || mistake(&r, "a lab needs a 'week' line, and a stage");
}
