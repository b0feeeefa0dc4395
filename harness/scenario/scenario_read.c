/* Reads scenarios line by line. Since people write them, too, everything is checked. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "harness/options/flags.h"
#include "harness/os/file_read.h"
#include "harness/run/judge/failure.h"
#include "harness/run/workload/workload.h"
#include "harness/shell/pasted.h"
#include "harness/shell/shell_words.h"
#include "harness/value/text/text_encoding.h"
#include "memory.h"
#include "scenario_internal.h"

/* ---- run --------------------------------------------------------------------------- */

static bool
parse_words(struct scenario_reader *r, int count)
{
	struct scenario *scenario = r->scenario;
	struct buffer text = {0};
	enum parse result = options_parse(&scenario->options, COMMAND_SIM, count, scenario->words, &text);

	if (result == PARSE_HELP)
		line_bad(r, "--help is not allowed in a scenario");
	else if (result == PARSE_BAD)
		line_bad(r, "%s", buffer_string(&text));
	buffer_free(&text);
	if (result != PARSE_OK)
		return false;
	if (scenario->options.replay != NULL || scenario->options.test.seed != scenario->options.last_seed)
		return line_bad(r, "a scenario is one run: --seeds and --replay are not allowed");
	if (scenario->options.record != NULL)
		return line_bad(r, "a scenario is already a recorded run: leave out --record");
	return true;
}

/* Returns the index of the "--" before the node's arguments, or `count` if there is none. */
static int
find_arguments(char *const *words, int count)
{
	int i = 0;

	while (i < count && strcmp(words[i], "--") != 0)
		i++;
	return i;
}

/*
 * Adds the flags of the command line behind those of the scenario, since the last of two equal flags counts. Arguments
 * of the node replace those of the scenario.
 */
static bool
add_extra(struct scenario_reader *r, int *count)
{
	struct scenario *scenario = r->scenario;
	int added = 0, flag_count = find_arguments(scenario->words, *count);
	char **place = scenario->words + flag_count;

	while (r->extra != NULL && r->extra[added] != NULL)
		added++;
	if (find_arguments(r->extra, added) < added)
		*count = flag_count;
	if (*count + added > SHELL_WORDS_MAX)
		return line_bad(r, "more than %d words", SHELL_WORDS_MAX);
	memmove(place + added, place, (size_t)(*count - flag_count) * sizeof(*place));
	for (int i = 0; i < added; i++)
		place[i] = arena_copy(&scenario->arena, r->extra[i], strlen(r->extra[i]));
	*count += added;
	scenario->words[*count] = NULL;
	return true;
}

static bool
read_run(struct scenario_reader *r)
{
	struct scenario *scenario = r->scenario;
	bool names_bin;
	int count;

	scenario->words = memory_zero((SHELL_WORDS_MAX + 1) * sizeof(*scenario->words));
	count = shell_words_split(
	    &scenario->arena, r->cursor, (size_t)(r->end - r->cursor), scenario->words, SHELL_WORDS_MAX);
	if (count < 0)
		return line_bad(r, "an unclosed quote, or more than %d words", SHELL_WORDS_MAX);
	r->cursor = r->end;
	scenario->had_other_disk =
	    !scenario_upgrade_words(&scenario->arena, scenario->words, &count) && r->format < SCENARIO_FORMAT;
	names_bin = flag_is_among("bin", (const char *const *)scenario->words, IN_SIM);
	if (!add_extra(r, &count) || !parse_words(r, count))
		return false;
	scenario->format = (int)r->format;
	if (scenario->format < SCENARIO_FORMAT)
		scenario_upgrade(scenario,
		    !names_bin && r->extra != NULL && flag_is_among("bin", (const char *const *)r->extra, IN_SIM));
	return true;
}

/* ---- operations -------------------------------------------------------------------- */

static void
note_refusal(struct scenario_reader *r, const char *refusal)
{
	struct arena *arena = &r->scenario->arena;

	if (r->refusals == NULL)
		r->scenario->operations.refusals = r->refusals = value_collection(arena, VALUE_VECTOR);
	value_push(arena, r->refusals, value_printf(arena, "line %d: %s", r->line, refusal));
}

/* Stored scenarios have operations that are not valid. These are still sent if the workload's client can do that. */
static bool
add_op(struct scenario_reader *r, const struct listed_op *op)
{
	const struct typed_op typed =
	    typed_ops_add(&r->typed, &r->scenario->arena, r->scenario->options.test.workload, op->f, op->value);

	if (!typed.is_known)
		return line_bad(r, "%s", typed.refusal);
	if (op->extra != NULL && op->extra->type != VALUE_MAP)
		return line_bad(r, "the further keys of an operation must be a map");
	if (typed.refusal != NULL)
		note_refusal(r, typed.refusal);
	return !typed.can_be_sent || op_list_add(&r->scenario->operations, op) ||
	       line_bad(r, "more than %d operations", OP_LIST_MAX);
}

static bool
read_op(struct scenario_reader *r, bool final_phase)
{
	const struct options *options = &r->scenario->options;
	struct listed_op op = {
	    .final_phase = final_phase, .flagged = final_phase && options->test.workload->generator.final.flagged};
	int64_t worker;
	bool malformed;

	if (!line_later_time(r, &r->op_time, &op.time) ||
	    !line_integer(r, "a worker", options->test.concurrency - 1, &worker))
		return false;
	op.worker = (int)worker;
	op.f = line_word(r);
	if (op.f == NULL)
		return line_bad(r, "the operation's name is missing");
	op.value = line_value(r, &malformed);
	if (op.value == NULL)
		return malformed ? false : line_bad(r, "the operation's value is missing");
	op.extra = line_value(r, &malformed);
	return !malformed && add_op(r, &op);
}

/* ---- choices ----------------------------------------------------------------------- */

static bool
read_choice(struct scenario_reader *r)
{
	struct scenario *scenario = r->scenario;
	struct choice choice;
	char *words[CHOICE_WORDS_MAX];
	int count =
	    shell_words_split(&scenario->arena, r->cursor, (size_t)(r->end - r->cursor), words, CHOICE_WORDS_MAX);

	if (count < 0)
		return line_bad(r, "an unclosed quote, or too many words");
	r->cursor = r->end;
	if (scenario->choices.count == SCENARIO_EVENTS_MAX)
		return line_bad(r, "more than %d choices", SCENARIO_EVENTS_MAX);
	if (!choice_read(&choice, &scenario->arena, words, count, r->error))
		return false;
	choice_list_add(&scenario->choices, &choice);
	return true;
}

/* ---- lines ------------------------------------------------------------------------- */

/* The `run` line allocates the words. If it is malformed, reading ends there. */
static bool
has_run(const struct scenario_reader *r)
{
	return r->scenario->words != NULL;
}

static bool
read_format(struct scenario_reader *r)
{
	if (has_run(r) || r->format > 0)
		return line_bad(r, "'format' must come before 'run', and only once");
	return line_integer(r, "a format", SCENARIO_FORMAT, &r->format) && line_is_at_end(r);
}

/* Takes the next word if it is this one, and returns whether it has. */
static bool
take_word(struct scenario_reader *r, const char *wanted)
{
	const char *rest = r->cursor, *word = line_word(r);

	if (word != NULL && strcmp(word, wanted) == 0)
		return true;
	r->cursor = rest;
	return false;
}

static bool
read_end(struct scenario_reader *r)
{
	if (!line_time(r, &r->scenario->operations.end))
		return false;
	r->scenario->operations.is_exact |= take_word(r, "exactly");
	return line_is_at_end(r);
}

/* Without a word, it is from a release that inspected only where the checker is blind. */
static bool
read_inspect(struct scenario_reader *r)
{
	const bool inspects =
	    take_word(r, "all") || (!take_word(r, "none") && test_checker_is_blind(&r->scenario->options.test));

	r->scenario->inspects = inspects ? INSPECTS_ALL : INSPECTS_NOTHING;
	return line_is_at_end(r);
}

static bool
read_line(struct scenario_reader *r)
{
	const char *word;

	line_skip_blanks(r);
	if (r->cursor == r->end || *r->cursor == '#')
		return true;
	word = line_word(r);
	if (strcmp(word, "format") == 0)
		return read_format(r);
	if ((strcmp(word, "run") == 0) == has_run(r))
		return has_run(r) ? line_bad(r, "a second 'run' line")
				  : line_bad(r, "expected 'run', and the flags of eddy sim");
	if (strcmp(word, "run") == 0)
		return read_run(r);
	if (strcmp(word, "op") == 0 || strcmp(word, "final") == 0)
		return read_op(r, word[0] == 'f') && line_is_at_end(r);
	if (strcmp(word, "end") == 0)
		return read_end(r);
	if (strcmp(word, "conclude") == 0)
		return (r->scenario->operations.continues = true) && line_is_at_end(r);
	if (strcmp(word, "inspect") == 0)
		return read_inspect(r);
	if (strcmp(word, "demand") == 0)
		return (r->scenario->demands_successes = take_word(r, "successes"))
			   ? line_is_at_end(r)
			   : line_bad(r, "expected 'demand successes'");
	if (strcmp(word, "fault") == 0)
		return scenario_read_fault(r) && line_is_at_end(r);
	if (strcmp(word, "choice") == 0)
		return read_choice(r);
	return line_bad(
	    r, "'%s' is not one of format, run, end, op, final, conclude, inspect, demand, fault, choice", word);
}

/* Adds to the error if its line has a character that looks like another one. */
static void
name_pasted(struct scenario_reader *r, const char *line)
{
	const char *name = pasted_character(arena_copy(&r->scenario->arena, line, (size_t)(r->end - line)));

	if (name != NULL && strstr(buffer_string(r->error), name) == NULL)
		line_bad(r, " (the line has %s in it, as web pages do)", name);
}

static bool
read_lines(struct scenario_reader *r, const char *text, size_t length)
{
	const char *end = text + length;
	struct buffer error = {0};

	for (r->line = 1; text < end; r->line++) {
		const char *start = text;

		r->cursor = text;
		r->end = memchr(text, '\n', (size_t)(end - text));
		if (r->end == NULL)
			r->end = end;
		text = r->end + (r->end < end);
		if (read_line(r))
			continue;
		buffer_append(&error, r->error->bytes, r->error->length);
		r->error->length = 0;
		line_bad(r, "line %d: %s", r->line, buffer_string(&error));
		name_pasted(r, start);
		buffer_free(&error);
		return false;
	}
	return has_run(r) || line_bad(r, "the 'run' line is missing");
}

/* ---- the whole --------------------------------------------------------------------- */

static bool
has_final(const struct scenario *scenario)
{
	for (size_t i = 0; i < scenario->operations.count; i++)
		if (scenario->operations.ops[i].final_phase)
			return true;
	return false;
}

/* Makes the options refer to what was read. As in a sweep, the verdict usually ignores :stats. */
static void
finish(struct scenario *scenario)
{
	struct options *options = &scenario->options;

	/*
	 * A search does the workload's own final operations, unless some are listed, or they depend on the operations
	 * before them (`generator.final.due`).
	 */
	scenario->operations.lists_finals =
	    has_final(scenario) ||
	    (!scenario->operations.continues &&
		(!options->explore.wanted || options->test.workload->generator.final.due != NULL));
	options->test.schedule.operations = &scenario->operations;
	options->test.nemesis.list = &scenario->faults;
	options->test.schedule.inspects = scenario->inspects;
	options->test.is_short = !scenario->demands_successes;
	if (scenario->choices.count == 0)
		return;
	scenario->scheduler = (struct controlled_scheduler){choices_follow, &scenario->choices};
	options->test.scheduler = &scenario->scheduler;
}

bool
scenario_parse(struct scenario *scenario, const char *text, size_t length, char *const *extra, struct buffer *error)
{
	struct scenario_reader r = {.scenario = scenario, .error = error, .extra = extra};
	bool is_read;

	scenario->operations.end = -1;
	is_read = read_lines(&r, text, length);
	typed_ops_free(&r.typed);
	if (!is_read)
		return false;
	if (length > 2 && memcmp(text, "# ", 2) == 0) {
		char *comment =
		    arena_copy(&scenario->arena, text + 2, length - 2 < FAILURE_MAX ? length - 2 : FAILURE_MAX);

		comment[strcspn(comment, "\r\n")] = '\0';
		scenario->comment = comment;
	}
	finish(scenario);
	return true;
}

/* People edit scenarios, and copy them from web pages. */
static bool
parse_tidied(struct scenario *scenario, struct buffer *text, char *const *extra, struct buffer *error)
{
	text_tidy(text, "\"'");
	return scenario_parse(scenario, text->bytes, text->length, extra, error);
}

bool
scenario_read(struct scenario *scenario, const char *path, char *const *extra, struct buffer *error)
{
	struct buffer text = {0}, why = {0};
	bool read = false;

	if (!file_read(&text, path, SCENARIO_SIZE_MAX + 1))
		buffer_printf(&why, "%s", strerror(errno));
	else if (text.length > SCENARIO_SIZE_MAX)
		buffer_printf(&why, "longer than %zu bytes", SCENARIO_SIZE_MAX);
	else
		read = parse_tidied(scenario, &text, extra, &why);
	if (!read)
		buffer_printf(error, "%s: %s", path, buffer_string(&why));
	buffer_free(&text);
	buffer_free(&why);
	return read;
}

void
scenario_free(struct scenario *scenario)
{
	options_free(&scenario->options);
	op_list_free(&scenario->operations);
	free(scenario->faults.events);
	free(scenario->choices.items);
	free(scenario->words);
	arena_free(&scenario->arena);
	*scenario = (struct scenario){0};
}
