/* Reads and writes the lines of a part beside its records, and keeps an index of those. */
#include "sweep_part.h"

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include "array.h"
#include "sweep_inputs.h"

#define BEGINNING "{\"part\":"

static const struct head_text {
	const char *name;
	size_t offset;
} head_texts[] = {
    {"version", offsetof(struct part_head, version)},
    {"flags", offsetof(struct part_head, flags)},
    {"date", offsetof(struct part_head, date)},
    {"place", offsetof(struct part_head, place)},
    {"program", offsetof(struct part_head, subject.program)},
    {"workload", offsetof(struct part_head, subject.workload)},
    {"before_seed", offsetof(struct part_head, subject.before_seed)},
    {"after_seed", offsetof(struct part_head, subject.after_seed)},
    {0},
};

/* ---- writing ------------------------------------------------------------------------ */

void
part_put_head(struct buffer *out, const struct part_head *head)
{
	json_t *line = json_pack("{s:i}", "part", PART_FORMAT), *kinds = json_array();

	for (const struct head_text *text = head_texts; text->name != NULL; text++)
		json_object_set_new(
		    line, text->name, record_json_text(*(const char *const *)((const char *)head + text->offset)));
	for (int i = 0; head->subject.kinds[i] != NULL; i++)
		json_array_append_new(kinds, record_json_text(head->subject.kinds[i]));
	json_object_set_new(line, "kinds", kinds);
	json_object_set_new(line, "faults", json_integer(head->subject.faults));
	record_json_write_new(out, line);
}

void
part_put_failures(struct buffer *out, uint64_t failures_max)
{
	record_json_write_new(out, json_pack("{s:I}", "failures", (json_int_t)failures_max));
}

void
part_put_input(struct buffer *out, const char *name, const char *digest)
{
	record_json_write_new(out, json_pack("{s:o, s:s}", "input", record_json_text(name), "digest", digest));
}

void
part_put_screen(struct buffer *out, uint64_t seed, const struct buffer *screen)
{
	record_json_write_new(out, json_pack("{s:o, s:o}", "shown", record_json_seed(seed), "screen",
				       record_json_bytes(screen->bytes, screen->length)));
}

/* ---- reading lines ------------------------------------------------------------------ */

/* Returns false at the end of the file, where the line may be torn. One that is too long ends early. */
static bool
read_line(FILE *file, struct buffer *line)
{
	int c = 0;

	line->length = 0;
	while (c != '\n' && line->length < RECORD_JSON_MAX && (c = getc_unlocked(file)) != EOF)
		buffer_append_char(line, (char)c);
	return c != EOF;
}

static bool
take_head(struct part *part, const json_t *line)
{
	const json_t *kinds = json_object_get(line, "kinds"), *kind;
	size_t i;

	for (const struct head_text *text = head_texts; text->name != NULL; text++)
		if (!record_json_get_text(json_object_get(line, text->name), &part->arena,
			(const char **)((char *)&part->head + text->offset)))
			return false;
	json_array_foreach (kinds, i, kind)
		if (i == WORKLOAD_KINDS_MAX || !record_json_get_text(kind, &part->arena, &part->head.subject.kinds[i]))
			return false;
	part->head.subject.faults = (unsigned)json_integer_value(json_object_get(line, "faults"));
	return json_is_array(kinds) && json_integer_value(json_object_get(line, "part")) == PART_FORMAT;
}

static bool
take_input(struct part *part, const json_t *line)
{
	const char *name, *digest = json_string_value(json_object_get(line, "digest"));

	if (digest == NULL || !record_json_get_text(json_object_get(line, "input"), &part->arena, &name))
		return false;
	inputs_set(part->inputs, name, digest);
	return true;
}

static bool
take_entry(struct part_index *index, const json_t *seed, struct part_entry entry)
{
	ARRAY_GROW(index->entries, index->count, index->capacity);
	index->entries[index->count] = entry;
	return record_json_get_seed(seed, &index->entries[index->count++].seed);
}

static bool
take_line(struct part *part, const struct buffer *text)
{
	const struct part_entry entry = {.at = part->length, .length = text->length};
	json_auto_t *line = record_json_parse(text);
	const json_t *failures = json_object_get(line, "failures");
	struct record record;

	if (part->length == 0)
		return take_head(part, line);
	if (failures != NULL) {
		part->failures_max = (uint64_t)json_integer_value(failures);
		return json_integer_value(failures) > 0;
	}
	if (json_object_get(line, "input") != NULL)
		return take_input(part, line);
	if (json_object_get(line, "shown") != NULL)
		return take_entry(&part->screens, json_object_get(line, "shown"), entry);
	if (!record_json_get(line, &record))
		return false;
	record_free(&record);
	return take_entry(&part->results, json_object_get(line, "seed"), entry);
}

/* ---- a whole file ------------------------------------------------------------------- */

static int
by_seed(const void *a, const void *b)
{
	const struct part_entry *x = a, *y = b;

	return (x->seed > y->seed) - (x->seed < y->seed);
}

static void
sort_index(struct part_index *index)
{
	struct part_entry *entries = index->entries;
	size_t last = 0;

	if (index->count == 0)
		return;
	qsort(entries, index->count, sizeof(*entries), by_seed);
	for (size_t i = 1; i < index->count; i++) {
		if (entries[i].seed != entries[last].seed)
			entries[++last] = entries[i];
		else if (entries[i].at > entries[last].at)
			entries[last] = entries[i];
	}
	index->count = last + 1;
}

static bool
is_torn_head(struct buffer *line)
{
	const size_t length = line->length < strlen(BEGINNING) ? line->length : strlen(BEGINNING);

	return strncmp(buffer_string(line), BEGINNING, length) == 0;
}

const char *
part_read(struct part *part, FILE *file)
{
	struct buffer line = {0};
	const char *why = NULL;
	size_t number = 1;

	*part = (struct part){.failures_max = UINT64_MAX, .inputs = json_object()};
	for (; read_line(file, &line) && take_line(part, &line); number++)
		part->length += (off_t)line.length;
	if (ferror(file))
		why = arena_printf(&part->arena, "cannot be read: %s", strerror(errno));
	else if (number == 1 && !(feof(file) && is_torn_head(&line)))
		why = "is not a file that this version of eddy writes with --part";
	else if (!feof(file))
		why = arena_printf(&part->arena, "is damaged in line %zu: remove it, and run its seeds again", number);
	sort_index(&part->results);
	sort_index(&part->screens);
	buffer_free(&line);
	return why;
}

void
part_free(struct part *part)
{
	arena_free(&part->arena);
	json_decref(part->inputs);
	free(part->results.entries);
	free(part->screens.entries);
	*part = (struct part){0};
}

const struct part_entry *
part_find(const struct part_index *index, uint64_t seed)
{
	const struct part_entry key = {.seed = seed};

	return index->count > 0 ? bsearch(&key, index->entries, index->count, sizeof(key), by_seed) : NULL;
}

static json_t *
line_of(int fd, const struct part_entry *entry)
{
	struct buffer text = {0};
	json_t *line;

	if (pread(fd, buffer_reserve(&text, entry->length), entry->length, entry->at) == (ssize_t)entry->length)
		text.length = entry->length;
	line = record_json_parse(&text);
	buffer_free(&text);
	return line;
}

bool
part_get_result(int fd, const struct part_entry *entry, struct record *record)
{
	json_auto_t *line = line_of(fd, entry);

	return record_json_get(line, record) && record->seed == entry->seed;
}

bool
part_get_screen(int fd, const struct part_entry *entry, struct buffer *screen)
{
	json_auto_t *line = line_of(fd, entry);

	return line != NULL && record_json_get_bytes(json_object_get(line, "screen"), screen);
}
