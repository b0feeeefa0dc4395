/*
 * Reads the forms that Jepsen writes for people. history.txt is a table with a line for each operation, and a log has
 * the same lines among others, behind the name of a logger:
 *
 *	3	:fail	:cas	[1 2]	:conn-closed
 *	2026-01-05 10:00:00,100{GMT}	INFO	[jepsen worker 3] jepsen.util: 3	:ok	:read	5
 *	INFO [2026-01-05 10:00:00,100] jepsen worker 3 - jepsen.util 3	:ok	:read	5
 *	INFO  jepsen.util - 3	:ok	:read	5
 *
 * The last form is that of Porcupine's logs, and it is read as Porcupine does: see `exact` in struct history.
 */
#include <ctype.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "history_reader.h"

#define STAMP_MAX 40 /* bytes of a date with its time */

/* ---- one line ------------------------------------------------------------------------------ */

static const char *
skip_any(const char *p, const char *end, const char *characters)
{
	while (p < end && *p != '\0' && strchr(characters, *p) != NULL)
		p++;
	return p;
}

static const char *
find(const char *p, const char *end, const char *text)
{
	return memmem(p, (size_t)(end - p), text, strlen(text));
}

static const char *
line_end(const char *line, const char *end)
{
	const char *newline = memchr(line, '\n', (size_t)(end - line));

	return newline != NULL ? newline : end;
}

/* Jepsen prints an error without quotes, so it need not be EDN. Checkers only ask for the keyword in front. */
static const struct value *
read_error(struct arena *arena, const char *text, const char *end)
{
	const char *cursor = text + (*text == '['), *why;
	const struct value *name = edn_read(arena, &cursor, end, &why);

	if (name != NULL && name->type == VALUE_KEYWORD)
		return name;
	return value_string_n(arena, text, (size_t)(end - text));
}

struct value *
history_read_line(struct arena *arena, const char *line, const char *end)
{
	static const char *const keys[] = {"process", "type", "f", "value"};
	struct value *map = value_collection(arena, VALUE_MAP);
	const struct value *type;
	const char *rest;

	for (size_t i = 0; i < sizeof(keys) / sizeof(keys[0]); i++) {
		const char *error;
		const struct value *value = edn_read(arena, &line, end, &error);

		if (value == NULL || (i > 0 && i < 3 && value->type != VALUE_KEYWORD))
			return NULL;
		value_put_keyword(arena, map, keys[i], value);
	}
	rest = skip_any(line, end, " \t\r");
	if (rest == end)
		return map;
	/* Without a failure or a tab, more text would rather be the rest of a value that is no EDN. */
	type = value_get(map, "type");
	if (!value_is_keyword(type, "fail") && !value_is_keyword(type, "info") &&
	    memchr(line, '\t', (size_t)(rest - line)) == NULL)
		return NULL;
	value_put_keyword(arena, map, "error", read_error(arena, rest, end));
	return map;
}

static bool
is_type(const char *p, const char *end)
{
	for (int type = OP_INVOKE; type <= OP_INFO; type++) {
		const char *name = op_type_name((enum op_type)type), *behind = p + strlen(name);

		if ((size_t)(end - p) >= strlen(name) && memcmp(p, name, strlen(name)) == 0)
			return behind == end || isspace((unsigned char)*behind);
	}
	return false;
}

/* Whether the text begins as an operation does, with a process and a type. One of the two may be misspelt. */
static bool
begins_op(const char *p, const char *end)
{
	bool is_process = p < end && (isdigit((unsigned char)*p) || *p == ':' || *p == '"');

	while (p < end && !isspace((unsigned char)*p))
		p++;
	p = skip_any(p, end, " \t");
	if (p < end && *p == ':')
		return is_process || is_type(p + 1, end);
	return is_process && is_type(p, end);
}

/* Whether the line is one of Maelstrom's own loggers, which show whatever nodes write. */
static bool
quotes_a_node(const char *line, const char *end)
{
	return find(line, end, " maelstrom.process") != NULL || find(line, end, " maelstrom.net") != NULL;
}

/* Where the operation begins in a line of a log; NULL: the line has none. */
static const char *
logged_op(const char *line, const char *end)
{
	static const char *const loggers[] = {"jepsen.util", "jepsen.print"};

	for (size_t i = 0; i < sizeof(loggers) / sizeof(loggers[0]); i++) {
		const char *at = find(line, end, loggers[i]);

		if (at == NULL || quotes_a_node(line, at))
			continue;
		at += strlen(loggers[i]);
		at = skip_any(at + (at < end && (*at == ':' || *at == ']')), end, " \t-");
		if (begins_op(at, end))
			return at;
	}
	return NULL;
}

int64_t
history_logged_time(const char *p, const char *end)
{
	char stamp[STAMP_MAX] = "";
	struct tm tm = {0};
	const char *rest;
	int64_t seconds, ns = 0;

	while (p < end && !isdigit((unsigned char)*p))
		p++;
	memcpy(stamp, p, end - p < STAMP_MAX ? (size_t)(end - p) : STAMP_MAX - 1);
	if ((rest = strptime(stamp, "%Y-%m-%d", &tm)) == NULL || *rest == '\0' ||
	    (rest = strptime(rest + 1, "%H:%M:%S", &tm)) == NULL)
		return -1;
	seconds = timegm(&tm);
	if (seconds < 0 || seconds >= INT64_MAX / SECOND_NS)
		return -1;
	if (*rest == ',' || *rest == '.')
		for (int64_t unit = SECOND_NS / 10; isdigit((unsigned char)*++rest); unit /= 10)
			ns += unit * (*rest - '0');
	return seconds * SECOND_NS + ns;
}

/* ---- a last line without its end ------------------------------------------------------------- */

/* Whether the value has a number or a word in it that begins with this text, and is longer. */
static bool
has_longer(const struct value *value, const struct buffer *start)
{
	struct buffer text = {0};
	bool found = false;

	for (size_t i = 0; value_is_sequence(value) && i < value->count; i++)
		if (has_longer(value->items[i], start))
			return true;
	if (value_is_sequence(value))
		return false;
	edn_write(&text, value);
	found = text.length > start->length && memcmp(text.bytes, start->bytes, start->length) == 0;
	buffer_free(&text);
	return found;
}

/*
 * Nothing in the text tells a whole 12 from the beginning of 125. It may be a beginning if such a longer value occurs
 * in the history, or may be a sum of its adds. Otherwise no longer value could be right where this one is wrong.
 */
static bool
may_be_cut(const struct history *history, const struct value *value)
{
	struct buffer start = {0};
	bool may = value->type == VALUE_SYMBOL; /* a part of nil, true or false */
	double added = 0;

	edn_write(&start, value);
	for (const struct op *op = history->ops; op < history->ops + history->count && !may; op++) {
		may = has_longer(op->value, &start);
		if (op->type == OP_INVOKE && op->value->type == VALUE_INT && strcmp(op->f, "add") == 0)
			added += fabs((double)op->value->integer);
	}
	buffer_free(&start);
	return may || (value->type == VALUE_INT && value->integer != 0 && added >= 10 * fabs((double)value->integer));
}

/* Returns whether the operation, which may be NULL, counts. A closing bracket or quote shows that it is whole. */
static bool
accept_last(struct history_reader *reader, const struct value *op)
{
	const struct value *value = value_get(op, "value");

	if (op != NULL && (strchr("])}\" \t", reader->end[-1]) != NULL || value->type == VALUE_NIL))
		return true;
	if (op == NULL || may_be_cut(reader->history, value)) {
		history_warn(reader, "the file ends without a newline, so this line may be cut off, and was left out");
		return false;
	}
	history_warn(reader, "the file ends without a newline; eddy assumed that this line is complete");
	return true;
}

/* ---- all lines ---------------------------------------------------------------------------------- */

/* Marks the last operation if it is a read. One that began before the pause for recovery is no final read. */
static void
mark_final(struct history *history)
{
	struct op *op = &history->ops[history->count - 1];

	if (op_is_client(op) && strcmp(op->f, "read") == 0)
		op->final = op->pair < 0 || history->ops[op->pair].final;
}

/* What the nemesis did is often no EDN, and no checker needs it. */
static bool
take_line(struct history_reader *reader, const char *at, const char *end, int64_t time)
{
	struct arena *arena = &reader->scratch;
	struct value *op = history_read_line(arena, at, end);

	if (end == reader->end && !accept_last(reader, op))
		return true;
	if (op == NULL && find(at, end, ":nemesis") == at)
		return true;
	if (op == NULL || logged_op(at, end) != NULL)
		return history_refuse(reader, "an operation must be a process, a type, a function and a value in EDN",
		    value_string_n(arena, at, (size_t)(end - at)));
	if (time >= 0)
		value_put_int(arena, op, "time", time);
	if (!history_take(reader, op))
		return false;
	if (reader->recovered)
		mark_final(reader->history);
	return true;
}

/* Returns what follows if the logger has said these words first in this line, and otherwise NULL. */
static const char *
said_by(const char *line, const char *end, const char *logger, const char *words)
{
	const char *at = find(line, end, logger);

	if (at == NULL)
		return NULL;
	at = skip_any(at + strlen(logger), end, ": ");
	return (size_t)(end - at) >= strlen(words) && memcmp(at, words, strlen(words)) == 0 ? at + strlen(words) : NULL;
}

/* If a client throws an exception, the log has "Process 7 crashed" in place of the completion. */
static void
take_exception(struct history_reader *reader, const char *process, const char *end, int64_t time)
{
	struct history *history = reader->history;
	const uint64_t number = strtoull(arena_copy(&reader->scratch, process, (size_t)(end - process)), NULL, 10);
	const int64_t open = *number_map_add(&history->open, number, -1);
	struct op op;

	if (open < 0 || process == end || !isdigit((unsigned char)*process))
		return;
	op = history->ops[open];
	op.type = OP_INFO;
	op.time = time;
	history_append(history, &op);
}

/* The command is in the line after its label. In JSON, both lines are in one entry. */
static void
take_command(struct history_reader *reader, const char *line, const char *end)
{
	const char *at = reader->log.awaits_command ? line : said_by(line, end, "jepsen.core", "Command line:");

	if (at == NULL || reader->log.command != NULL)
		return;
	at = skip_any(at, end, "\n");
	reader->log.awaits_command = at == end;
	if (at < end)
		reader->log.command = arena_copy(&reader->history->arena, at, (size_t)(end - at));
}

static void
take_progress(struct history_reader *reader, const char *line, const char *end, int64_t time)
{
	const char *process = said_by(line, end, "jepsen.generator.interpreter", "Process ");
	const char *recovery = find(line, end, "Waiting for recovery...");
	struct history_log_state *log = &reader->log;

	if (recovery != NULL && (recovery == line || recovery[-1] != '"')) /* the printed test quotes it */
		reader->recovered = true;
	if (process != NULL && log->is_maelstrom)
		take_exception(reader, process, end, time);
	log->is_complete |= said_by(line, end, "jepsen.core", "Run complete") != NULL;
	log->is_analysed |= said_by(line, end, "jepsen.core", "Analysis complete") != NULL;
	log->has_crashed |= said_by(line, end, "jepsen.core", "Test crashed") != NULL;
}

void
history_end_log(struct history_reader *reader)
{
	const struct history_log_state *log = &reader->log;

	if (!log->is_maelstrom)
		return;
	reader->history->command = log->command;
	if (log->is_analysed)
		return;
	if (log->has_crashed)
		history_break_off(reader->history, HISTORY_UNFINISHED "the test crashed");
	else if (!log->is_complete)
		history_break_off(reader->history, HISTORY_UNFINISHED "its log ends in the middle of the test");
	else
		reader->history->unfinished = HISTORY_UNFINISHED "its log ends before the results";
}

/* Takes note of a line of a log that is no operation. */
static bool
take_message(struct history_reader *reader, const char *line, const char *end, int64_t time)
{
	reader->log.is_maelstrom |= said_by(line, end, "maelstrom.net", "Starting Maelstrom network") != NULL ||
				    said_by(line, end, "maelstrom.db", "Setting up") != NULL;
	if (quotes_a_node(line, end))
		return true;
	take_command(reader, line, end);
	take_progress(reader, line, end, time);
	if (reader->history->count > 0 && find(line, end, "jepsen.core") != NULL &&
	    find(line, end, "Running test") != NULL)
		return history_refuse(reader, "a second test begins here: put each test in its own file", NULL);
	return true;
}

bool
history_read_log(struct history_reader *reader)
{
	reader->history->lacks_fields = true;
	while (reader->cursor < reader->end) {
		const char *line = reader->cursor, *end = line_end(line, reader->end), *at = logged_op(line, end);
		const int64_t time = history_logged_time(line, at != NULL ? at : end);

		if (at != NULL && reader->history->count == 0)
			reader->history->exact = find(line, at, "jepsen.util -") != NULL;
		if (at == NULL && end == reader->end)
			history_warn(reader, "the file ends without a newline, in a line that has no operation");
		if (at != NULL ? !take_line(reader, at, end, time) : !take_message(reader, line, end, time))
			return false;
		reader->cursor = end + (end < reader->end);
	}
	return true;
}

bool
history_take_log_entry(struct history_reader *reader, const struct value *entry)
{
	const struct value *logger = value_get(entry, "logger_name"), *message = value_get(entry, "message");
	const struct value *stamp = value_get(entry, "@timestamp"), *line;
	const char *at;
	int64_t time = -1;

	reader->history->lacks_fields = true;
	if (logger->type != VALUE_STRING || message == NULL || message->type != VALUE_STRING)
		return history_refuse(reader, "an entry of a log must have strings as logger_name and message", entry);
	if (stamp != NULL && stamp->type == VALUE_STRING)
		time = history_logged_time(stamp->text, stamp->text + stamp->length);
	line = value_printf(&reader->scratch, " %s %s", logger->text, message->text);
	if ((at = logged_op(line->text, line->text + line->length)) == NULL)
		return take_message(reader, line->text, line->text + line->length, time);
	return take_line(reader, at, line_end(at, line->text + line->length), time);
}

/* An error can go on over several lines. */
bool
history_read_table(struct history_reader *reader)
{
	struct history *history = reader->history;

	history->lacks_fields = history->lacks_finals = true;
	while (reader->cursor < reader->end) {
		const char *end = line_end(reader->cursor, reader->end), *at = skip_any(reader->cursor, end, " \t\r");
		bool in_error = history->count > 0 && history->ops[history->count - 1].error != NULL;

		if (at < end && (begins_op(at, end) || !in_error) && !take_line(reader, at, end, -1))
			return false;
		reader->cursor = end + (end < reader->end);
	}
	return true;
}

bool
history_is_table(const struct history_reader *reader)
{
	return begins_op(reader->cursor, line_end(reader->cursor, reader->end));
}

/* The log of a test that failed to start has no operations, but other lines of Jepsen. */
bool
history_is_log(const struct history_reader *reader)
{
	for (const char *line = reader->cursor, *end; line < reader->end; line = end + (end < reader->end)) {
		end = line_end(line, reader->end);
		if (logged_op(line, end) != NULL ||
		    (find(line, end, "INFO") != NULL && find(line, end, " jepsen.") != NULL))
			return true;
	}
	return false;
}
