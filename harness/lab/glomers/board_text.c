/* Sums up the scores of all programs. A program that may be meant for a challenge never leaves the board green. */
#include <stdlib.h>
#include <sys/param.h>

#include "board.h"
#include "harness/explain/words.h"
#include "markdown.h"
#include "memory.h"

constexpr size_t NAMES_MAX = 8; /* in one line */

static const struct markdown_row headings = {
    {"challenge", "program", "result", "messages/op", "median latency, ms", "maximum latency, ms"}};

struct summary {
	const struct board *b;
	struct arena *arena;
	struct junit *junit;
	struct markdown_row *rows;
	size_t row_count;
	struct buffer failures, others, warnings, skipped, idle; /* the lists below the table */
	int tried, passed, unreached, unbuilt, broken;
};

static bool
is_whole(const struct board *b)
{
	return b->finished == b->repository->count;
}

/* ---- the rows --------------------------------------------------------------------------- */

static const char **
add_row(struct summary *s, const char *title, const char *program, const char *result)
{
	s->rows[s->row_count] = (struct markdown_row){{title, program, result}};
	return s->rows[s->row_count++].cells;
}

/* The command is NULL if there is none. */
static void
add_entry(struct summary *s, struct buffer *list, const char *subject, const char *finding, const char *command)
{
	markdown_line(list, arena_printf(s->arena, "%s: %s", subject, finding));
	if (command != NULL)
		markdown_line(list, arena_printf(s->arena, "  %s", command));
}

static bool
has_program(const struct board *b, const struct challenge *challenge)
{
	for (size_t i = 0; i < b->repository->count; i++)
		if (b->programs[i].scores.of[challenge - b->glomers->challenges].result != NULL)
			return true;
	return false;
}

/* Returns the best outcome that any program has on a challenge. */
static enum junit_outcome
outcome_of(const struct board *b, const struct challenge *challenge)
{
	enum junit_outcome best = JUNIT_SKIPPED;

	for (size_t i = 0; i < b->repository->count; i++) {
		const struct glomers_score *score = &b->programs[i].scores.of[challenge - b->glomers->challenges];

		if (score->result != NULL)
			best = MIN(best, score->outcome);
	}
	return best;
}

/* Each program that passes gets a row. The others only get one if none passes: most are for another challenge. */
static void
add_score(struct summary *s, const struct board_program *p, const struct challenge *challenge, struct junit_case *test)
{
	const struct glomers_score *score = &p->scores.of[challenge - s->b->glomers->challenges];
	const bool passes = score->outcome == JUNIT_PASSED, is_other = !passes && test->outcome == JUNIT_PASSED;
	const bool is_skipped = score->outcome == JUNIT_SKIPPED;
	const char *command, *line;

	if (score->result == NULL)
		return;
	if (!is_other)
		memcpy(add_row(s, test->name, markdown_code(s->arena, p->name), score->result) + MARKDOWN_TEXT_COLUMNS,
		    score->costs, sizeof(score->costs));
	if (score->finding == NULL)
		return;
	command = glomers_command_for(&p->entrant, challenge);
	add_entry(s,
	    passes       ? &s->warnings
	    : is_skipped ? &s->skipped
	    : is_other   ? &s->others
			 : &s->failures,
	    arena_printf(s->arena, "%s, %s", challenge->name, p->name), score->finding, command);
	if (is_other)
		return;
	line = arena_printf(
	    s->arena, "%s: %s%s", p->name, is_skipped ? GLOMERS_NOT_REACHED ", since " : "", score->finding);
	test->message = passes ? NULL : words_join(s->arena, test->message, "; ", line);
	test->details = words_join(s->arena, test->details, "\n", arena_printf(s->arena, "%s\n%s", line, command));
}

static void
add_challenge(struct summary *s, const struct challenge *challenge)
{
	const struct board *b = s->b;
	struct junit_case test = {.group = GLOMERS_NAME,
	    .name = arena_printf(s->arena, "%s %s", challenge->name, challenge->title),
	    .outcome = outcome_of(b, challenge)};

	for (size_t i = 0; i < b->repository->count; i++)
		add_score(s, &b->programs[i], challenge, &test);
	if (!has_program(b, challenge)) {
		add_row(s, test.name, NULL, test.message = is_whole(b) ? "no program" : "not run");
		test.outcome = b->stage != NULL && is_whole(b) ? JUNIT_FAILED : JUNIT_SKIPPED;
	} else if (test.outcome == JUNIT_SKIPPED) {
		if (s->passed == s->tried) /* other programs pass the easier ones, so the report has no failure yet */
			test.outcome = JUNIT_FAILED;
		s->unreached++;
	}
	s->tried += test.outcome != JUNIT_SKIPPED || has_program(b, challenge);
	s->passed += test.outcome == JUNIT_PASSED;
	junit_add(s->junit, &test);
}

/* ---- what has no row ---------------------------------------------------------------------- */

/* Returns whether any challenge has no program. Unless `probe` is NULL, only those of its workload count. */
static bool
lacks_program(const struct board *b, const struct test_case *probe)
{
	for (const struct challenge *const *c = b->chosen; is_whole(b) && *c != NULL; c++)
		if ((probe == NULL || (*c)->probe == probe) && !has_program(b, *c))
			return true;
	return false;
}

static void
add_error(struct summary *s, const char *name, const char *finding, const char *command)
{
	add_entry(s, &s->failures, name, finding, command);
	junit_add(s->junit,
	    &(struct junit_case){
		.group = GLOMERS_NAME, .name = name, .outcome = JUNIT_ERROR, .message = finding, .details = command});
}

/* A program that does not build always fails the command. Any other fails it if it may be the one that is missing. */
static void
add_doubt(struct summary *s, const struct board_program *p)
{
	const struct glomers_doubt *doubt = &p->scores.doubt;
	const bool may_be_missing = lacks_program(s->b, doubt->kind == DOUBT_WORKLOAD ? doubt->challenge->probe : NULL);
	const char *command = glomers_command_for(&p->entrant, doubt->challenge);

	if (doubt->kind == DOUBT_NO_BUILD || may_be_missing)
		add_error(s, p->name, doubt->finding, command);
	else if (!p->scores.has_any)
		add_entry(s, &s->idle, p->name, doubt->finding, NULL);
	s->unbuilt += doubt->kind == DOUBT_NO_BUILD;
	s->broken += doubt->kind != DOUBT_NO_BUILD && may_be_missing;
}

/* Adds one line about several files. */
static void
add_files(struct summary *s, const struct c_list *files, const char *reason)
{
	const char *names = files->count > 0 ? words_list(s->arena, files->items, MIN(files->count, NAMES_MAX)) : NULL;

	if (files->count > NAMES_MAX)
		names = arena_printf(s->arena, "%zu files, such as %s", files->count, names);
	if (names != NULL)
		add_entry(s, &s->idle, names, reason, NULL);
}

const char *
board_project_advice(const struct board *b, const struct project *p)
{
	const char *state = p->is_stale ? arena_printf(b->arena, "whose build is older than %s", p->newest_source)
					: "that is not built";

	if (p->has_program && !p->is_stale)
		return NULL;
	return arena_printf(b->arena, "a %s project %s. Run `%s`, and then repeat this command", p->tool->name, state,
	    unbuilt_command(b->arena, p->tool, p->folder));
}

static void
add_untested(struct summary *s)
{
	const struct repository *r = s->b->repository;
	struct c_list no_nodes = {}, other_nodes = {};

	for (const struct board_program *p = s->b->programs; p < s->b->programs + s->b->finished; p++) {
		if (p->scores.doubt.kind == DOUBT_NO_NODE)
			c_list_add(s->arena, &no_nodes, p->name);
		else if (p->scores.doubt.kind != DOUBT_NONE)
			add_doubt(s, p);
		else if (!p->scores.has_any && s->b->stage == NULL)
			c_list_add(s->arena, &other_nodes, p->name);
	}
	for (const struct project *p = r->projects; p != NULL; p = p->next) {
		const char *advice = board_project_advice(s->b, p);
		const bool fails = advice != NULL && (p->is_stale || lacks_program(s->b, NULL));

		if (fails)
			add_error(s, p->folder, advice, NULL);
		else if (advice != NULL)
			add_entry(s, &s->idle, p->folder, advice, NULL);
		s->broken += fails;
	}
	add_files(s, &other_nodes, "init is answered, but not the requests of any challenge");
	add_files(s, &no_nodes, "not a node; such a file exits without answering init");
	add_files(s, &r->old_builds, "eddy tests the source instead of a binary. Name a binary to test it");
	add_files(s, &r->scripts, "eddy starts a shell script only if you name it");
}

/* ---- the whole ------------------------------------------------------------------------------ */

static void
put_total(const struct summary *s, struct buffer *text)
{
	buffer_printf(text, "\n%d of %s passed", s->passed, words_count(s->arena, (size_t)s->tried, "challenge"));
	if (!is_whole(s->b))
		buffer_printf(text, " before the interruption, with %zu of %s finished", s->b->finished,
		    words_count(s->arena, s->b->repository->count, "program"));
	if (s->unreached > 0)
		buffer_printf(text, ". %d %s " GLOMERS_NOT_REACHED, s->unreached, s->unreached == 1 ? "was" : "were");
	if (s->unbuilt > 0)
		buffer_printf(text, ". %s did not build", words_count(s->arena, (size_t)s->unbuilt, "program"));
	if (s->broken > 0)
		buffer_printf(text, ". %s could not be tested", words_count(s->arena, (size_t)s->broken, "program"));
	buffer_append_string(text, ".\n");
}

bool
board_write(const struct board *b, struct buffer *text, struct junit *junit)
{
	struct summary s = {.b = b, .arena = b->arena, .junit = junit, .row_count = 1};

	s.rows = memory_alloc(((b->repository->count + 1) * GLOMERS_CHALLENGES_MAX + 1) * sizeof(*s.rows));
	s.rows[0] = headings;
	for (const struct challenge *const *c = b->chosen; *c != NULL; c++)
		add_challenge(&s, *c);
	add_untested(&s);
	if (s.tried == 0)
		junit_add(junit,
		    &(struct junit_case){.group = GLOMERS_NAME, .name = "any challenge", .outcome = JUNIT_FAILED});

	markdown_table(text, s.rows, s.row_count);
	markdown_list(text, "Not tested:", &s.idle);
	markdown_list(text, "Not reached:", &s.skipped);
	markdown_list(text, "These fail a challenge that another program passes:", &s.others);
	markdown_list(text, "These pass, but:", &s.warnings);
	markdown_list(text, "Failures:", &s.failures);
	put_total(&s, text);
	free(s.rows);
	return s.tried > 0 && s.passed == s.tried && s.unbuilt == 0 && s.broken == 0;
}
