/*
 * Reads what TLC prints. A search counts only if TLC has ended without an error, and Steps.tla has printed its report.
 */
#include "tlc_output.h"

#include <ctype.h>
#include <stdlib.h>

#include "harness/explain/words.h"
#include "harness/lab/folder.h"
#include "harness/os/file_read.h"
#include "harness/value/excerpt.h"

#define LOG_MAX       ((size_t)64 << 20) /* bytes that are read of a log, and of a module */
#define TROUBLE_LINES 14
#define TROUBLE_WIDTH 200 /* bytes of a line */
#define PLACES_MAX    4   /* of a rule */

static const char *
read_text(struct arena *arena, const char *path)
{
	struct buffer bytes = {0};
	const char *text;

	file_read(&bytes, path, LOG_MAX);
	text = arena_printf(arena, "%s", buffer_string(&bytes));
	buffer_free(&bytes);
	return text;
}

static size_t
line_length(const char *line)
{
	return strcspn(line, "\n");
}

/* Returns the line behind this one, which is empty at the end of the text. */
static const char *
next_line(const char *line)
{
	line += line_length(line);
	return *line == '\n' ? line + 1 : line;
}

static bool
begins(const char *line, const char *start)
{
	return strncmp(line, start, strlen(start)) == 0;
}

/* Returns the first line from `text` on that begins so, or NULL. */
static const char *
find_line(const char *text, const char *start)
{
	for (const char *line = text; *line != '\0'; line = next_line(line))
		if (begins(line, start))
			return line;
	return NULL;
}

/* ---- the report ------------------------------------------------------------- */

static const struct value *
read_json(struct arena *arena, const char *text, size_t length)
{
	const char *ignored;

	return json_read(arena, &text, text + length, &ignored);
}

/* TLC prints the report as a string with JSON in it. */
static const struct value *
find_report(struct arena *arena, const char *log)
{
	for (const char *line = log; (line = find_line(line, "\"{")) != NULL; line = next_line(line)) {
		const struct value *text = read_json(arena, line, line_length(line));
		const struct value *report = text != NULL ? read_json(arena, text->text, text->length) : NULL;

		if (value_get(report, "eddy") != NULL)
			return report;
	}
	return NULL;
}

static bool
take_count(const struct value *value, size_t *count)
{
	if (value == NULL || value->type != VALUE_INT || value->integer < 0)
		return false;
	*count = (size_t)value->integer;
	return true;
}

static bool
take_report(struct tlc_search *search, const struct value *report)
{
	const struct value *furthest = value_get(report, "eddy");

	if (!take_count(value_get(furthest, "line"), &search->line) || search->line == 0 ||
	    !take_count(value_get(furthest, "sent"), &search->sent))
		return false;
	search->outcome = search->line > search->lines ? TLC_ACCEPTED : TLC_REJECTED;
	search->of_program = value_get(furthest, "program");
	search->of_specification = value_get(furthest, "specification");
	search->rules = value_get(report, "rules");
	search->notes = value_get(report, "notes");
	return true;
}

/* ---- trouble ---------------------------------------------------------------- */

/* After an error TLC prints the behaviour that has led to it, and Steps.tla shows each state as its line. */
static size_t
last_place(const char *log)
{
	size_t place = 0;

	for (const char *line = log; (line = find_line(line, "line = ")) != NULL; line = next_line(line))
		place = strtoul(line + strlen("line = "), NULL, 10);
	return place;
}

static void
append_line(struct buffer *text, const char *line)
{
	excerpt_text(text, line, line_length(line), TROUBLE_WIDTH);
	buffer_append_char(text, '\n');
}

/* TLC lists the nested expressions that it was evaluating, by number. The last one has failed. */
static const char *
innermost_expression(const char *log)
{
	const char *line = find_line(log, "Error: The error occurred when TLC was evaluating"), *last = NULL;

	for (; line != NULL && *line != '\0'; line = next_line(line))
		if (isdigit((unsigned char)*line) && begins(line + strspn(line, "0123456789"), ". Line "))
			last = strstr(line, "Line ");
	return last;
}

static const char *
first_error(const char *log)
{
	static const char *const starts[] = {
	    "***Parse Error***", "Lexical error", "Semantic errors:", "Fatal errors while", "Error: "};

	for (size_t i = 0; i < sizeof(starts) / sizeof(starts[0]); i++)
		if (find_line(log, starts[i]) != NULL)
			return find_line(log, starts[i]);
	return log;
}

static bool
is_noise(const char *line)
{
	static const char *const starts[] = {"\n", "Error: TLC threw an unexpected exception",
	    "This was probably caused", "See the User Output", "The exception was a", "Parsing file ",
	    "Semantic processing", "*** Errors:"};

	for (size_t i = 0; i < sizeof(starts) / sizeof(starts[0]); i++)
		if (begins(line, starts[i]))
			return true;
	return false;
}

static bool
ends_error(const char *line)
{
	return *line == '\0' || begins(line, "Error: The behavior up to") || begins(line, "Residual stack trace") ||
	       begins(line, "Starting...") || begins(line, "Finished in ") ||
	       begins(line, "Error: Parsing or semantic");
}

static void
quote_error(struct buffer *text, const char *log)
{
	const char *expression = innermost_expression(log);
	int count = 0;

	for (const char *line = first_error(log); !ends_error(line) && count < TROUBLE_LINES; line = next_line(line)) {
		if (is_noise(line))
			continue;
		append_line(text, begins(line, ": ") ? line + strlen(": ") : line);
		count++;
	}
	if (expression != NULL)
		append_line(text, expression);
	if (strstr(buffer_string(text), "index 0 of tuple") != NULL)
		buffer_append_string(text, "In TLA+, the first item of a list has the index 1.\n");
}

/* Returns the text that a module has given to Assert, or NULL if no assertion has failed. */
static const char *
find_assertion(struct arena *arena, const char *log)
{
	const char *line = strstr(log, "The first argument of Assert evaluated to FALSE");
	const struct value *text;

	if (line == NULL)
		return NULL;
	line = next_line(line);
	text = read_json(arena, line, line_length(line));
	return text != NULL && text->type == VALUE_STRING ? text->text : NULL;
}

static const char *
find_trouble(struct arena *arena, const struct job *job, const char *log)
{
	struct buffer text = {0};
	const char *assertion = find_assertion(arena, log), *trouble;

	if (job->timed_out)
		buffer_printf(&text, "TLC did not finish within %d s. Validate a shorter run.\n", TLC_LIMIT_S);
	else if (strstr(log, "-noGenerateSpecTE") != NULL ||
		 strstr(log, "Cannot find source file for module Json") != NULL)
		buffer_append_string(&text,
		    "This TLC is too old. The stable release 1.7.4 and earlier ones cannot read JSON.\n" TLC_ADVICE
		    ".\n");
	else if (strstr(log, "Could not find or load main class") != NULL)
		buffer_append_string(
		    &text, "The file that " TLC_VARIABLE " names does not contain TLC.\n" TLC_ADVICE ".\n");
	else if (assertion != NULL)
		append_line(&text, assertion);
	else if (job->status == 0)
		buffer_append_string(&text, "TLC printed no report. Define TraceReport as Report(Rules).\n");
	else
		quote_error(&text, log);
	if (text.length == 0)
		buffer_printf(&text, "Java exited with status %d.\n", job->status);
	trouble = arena_copy(arena, text.bytes, text.length);
	buffer_free(&text);
	return trouble;
}

void
tlc_output_read(struct arena *arena, struct tlc_search *search)
{
	const char *log = read_text(arena, search->log);

	if (search->job.status == 0 && take_report(search, find_report(arena, log)))
		return;
	search->outcome = find_line(log, "Error: Invariant ") != NULL ? TLC_VIOLATED : TLC_FAILED;
	search->line = last_place(log);
	search->trouble = find_trouble(arena, &search->job, log);
}

/* ---- rules ------------------------------------------------------------------ */

struct rule_places {
	const char *items[PLACES_MAX];
	size_t count;
};

/* A definition begins at the left margin, with its name. */
static void
find_in_module(struct arena *arena, const char *path, const char *call, struct rule_places *places)
{
	const char *definition = "";
	size_t number = 1;

	for (const char *line = read_text(arena, path); *line != '\0'; line = next_line(line), number++) {
		if (isalpha((unsigned char)*line))
			definition = line;
		if (places->count < PLACES_MAX && memmem(line, line_length(line), call, strlen(call)) != NULL)
			places->items[places->count++] = arena_printf(arena, "%.*s (%s:%zu)",
			    (int)strcspn(definition, "( =\n"), definition, folder_base(path), number);
	}
}

const char *
tlc_output_find_rule(struct arena *arena, const struct tlc_search *search, const char *name)
{
	static const char parsing[] = "Parsing file ";
	const char *call = arena_printf(arena, "Rule(\"%s\"", name);
	struct rule_places places = {0};

	for (const char *line = read_text(arena, search->log); (line = find_line(line, parsing)) != NULL;
	     line = next_line(line)) {
		const char *path = line + strlen(parsing);

		find_in_module(arena, arena_copy(arena, path, line_length(path)), call, &places);
	}
	return places.count > 0 ? words_list(arena, places.items, places.count) : NULL;
}
