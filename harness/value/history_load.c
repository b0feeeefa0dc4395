/* Finds the file of a history, and completes what old versions of Maelstrom left out of it. */
#include <errno.h>
#include <libgen.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "harness/os/file_read.h"
#include "history_reader.h"

#define MAPPED_MIN (1 << 20) /* bytes */
#define SAMPLED    4096      /* bytes at the beginning that show the encoding */

/* ---- answers of polls ------------------------------------------------------------------ */

/* Whether an operation is a poll that succeeded, but whose answer is missing: [[:poll]]. */
bool
op_lacks_answer(const struct op *op)
{
	const struct value *mop;

	if (strcmp(op->f, "poll") != 0 || op->type != OP_OK || !value_is_sequence(op->value) || op->value->count != 1)
		return false;
	mop = op->value->items[0];
	return value_is_sequence(mop) && mop->count == 1 && value_is_keyword(mop->items[0], "poll");
}

static bool
lacks_answers(const struct history *history)
{
	for (size_t i = 0; i < history->count; i++)
		if (op_lacks_answer(&history->ops[i]))
			return true;
	return false;
}

/* Whether a line of history.txt is about this operation. */
static bool
is_about(const struct value *line, const struct op *op)
{
	const struct value *process = value_get(line, "process");

	return value_is_keyword(value_get(line, "type"), op_type_name(op->type)) &&
	       value_is_keyword(value_get(line, "f"), op->f) &&
	       (!op_is_client(op) || (process->type == VALUE_INT && process->integer == op->process));
}

/*
 * Takes all values from the text of a history.txt, which has a line for each operation. Does nothing if a line does not
 * fit its operation.
 */
static void
take_values(struct history *history, const struct buffer *text)
{
	const char *line = text->bytes, *end = line + text->length;
	const struct value **values = arena_zero(&history->arena, history->count * sizeof(*values));

	for (size_t i = 0; i < history->count; i++) {
		const char *newline = line < end ? memchr(line, '\n', (size_t)(end - line)) : NULL;
		const struct value *op = newline != NULL ? history_read_line(&history->arena, line, newline) : NULL;

		if (op == NULL || !is_about(op, &history->ops[i]))
			return;
		values[i] = value_get(op, "value");
		line = newline + 1;
	}
	for (size_t i = 0; i < history->count; i++)
		history->ops[i].value = values[i];
}

static void
find_answers(struct history *history, const char *path)
{
	const char *slash = strrchr(path, '/');
	struct buffer name = {0}, text = {0}, error = {0};
	FILE *file;

	buffer_printf(&name, "%.*shistory.txt", slash != NULL ? (int)(slash + 1 - path) : 0, path);
	if ((file = fopen(buffer_string(&name), "r")) != NULL) {
		if (lacks_answers(history) && history_read_text(&text, file, &error) && text.length > 0)
			take_values(history, &text);
		fclose(file);
	}
	buffer_free(&name);
	buffer_free(&text);
	buffer_free(&error);
}

/* ---- files ------------------------------------------------------------------------------- */

/* The best form that a run's folder has. Other programs write history.json. */
static void
find_file(struct buffer *name, const char *path)
{
	static const char *const files[] = {"history.json", "history.edn", "history.json.gz", "history.edn.gz",
	    "jepsen.log", "history.txt", "history.edn" /* for the error */};

	if (!file_is_folder(path)) {
		buffer_append_string(name, path);
		return;
	}
	for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++) {
		name->length = 0;
		buffer_printf(name, "%s%s%s", path, path[strlen(path) - 1] == '/' ? "" : "/", files[i]);
		if (access(buffer_string(name), F_OK) == 0)
			return;
	}
}

/* Whether a long text is ASCII with line ends of Unix, as far as its two ends tell. Then it needs no text_tidy(). */
static bool
is_plain(const char *text, size_t length)
{
	for (size_t i = 0; i < SAMPLED; i++)
		if (text[i] == '\0' || text[i] == '\r' || text[i] == '\033' || (text[i] & 0x80) != 0)
			return false;
	return text[length - 1] != '\0';
}

/* The size of a regular file that has not been read from; otherwise 0. */
static size_t
size_of(FILE *file)
{
	struct stat status;

	if (ftello(file) != 0 || fstat(fileno(file), &status) == -1 || !S_ISREG(status.st_mode))
		return 0;
	return (size_t)status.st_size;
}

/*
 * Maps the file into memory, which costs less than to read it. Returns NULL if that does not work, or does not pay: for
 * a pipe, a small file, and another encoding.
 */
static char *
map(FILE *file, size_t length)
{
	char *text = length >= MAPPED_MIN ? mmap(NULL, length, PROT_READ, MAP_PRIVATE, fileno(file), 0) : MAP_FAILED;

	if (text == MAP_FAILED)
		return NULL;
	if (is_plain(text, length))
		return text;
	munmap(text, length);
	return NULL;
}

bool
history_read_growing(struct history *history, FILE *file, struct number_map *pieces, struct buffer *error)
{
	const size_t length = size_of(file);
	char *mapped = length <= HISTORY_SIZE_MAX ? map(file, length) : NULL;
	struct history_reader reader;
	bool good;

	if (mapped == NULL)
		return history_read(history, file, error);
	history_reader_start(&reader, history, mapped, length, error);
	reader.owned = reader.shares_reads = true;
	good = history_read_edn(&reader);
	*pieces = reader.pool.pieces;
	reader.pool.pieces = (struct number_map){0};
	good = history_reader_end(&reader, good);
	munmap(mapped, length);
	return good;
}

static bool
load(struct history *history, FILE *file, struct buffer *error)
{
	struct buffer text = {0};
	size_t length = size_of(file);
	char *mapped;
	bool good;

	if (length > HISTORY_SIZE_MAX)
		return history_refuse_size(error);
	mapped = map(file, length);
	if (mapped != NULL) {
		good = history_import_text(history, mapped, length, error);
		munmap(mapped, length);
		return good;
	}
	good = history_read_text(&text, file, error) && history_import(history, &text, error);
	buffer_free(&text);
	return good;
}

static void
name_history_beside(struct buffer *error, const char *path)
{
	struct arena arena = {0};
	struct buffer name = {0};

	find_file(&name, dirname(arena_printf(&arena, "%s", path)));
	if (access(buffer_string(&name), F_OK) == 0)
		buffer_printf(error, ". That is in %s", buffer_string(&name));
	arena_free(&arena);
	buffer_free(&name);
}

bool
history_load(struct history *history, const char *path, struct buffer *error)
{
	struct buffer name = {0}, reason = {0};
	bool standard = strcmp(path, "-") == 0, good = false;
	FILE *file = stdin;

	find_file(&name, path);
	if (!standard && (file = fopen(buffer_string(&name), "r")) == NULL)
		buffer_append_string(&reason, strerror(errno));
	else
		good = load(history, file, &reason);
	if (file != NULL && !standard)
		fclose(file);
	if (!good)
		buffer_printf(
		    error, "%s: %s", standard ? "standard input" : buffer_string(&name), buffer_string(&reason));
	else if (!standard)
		find_answers(history, buffer_string(&name));
	if (!standard && strcmp(buffer_string(&reason), HISTORY_IS_RESULT) == 0)
		name_history_beside(error, buffer_string(&name));
	buffer_free(&name);
	buffer_free(&reason);
	return good;
}
