/*
 * Reads and writes parts. Seeds are strings, since readers of JSON round large numbers. A text that is not UTF-8 is an
 * array of its bytes. A result leaves out the members that are zero or empty.
 */
#include "sweep_part.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

#include "common/toolkit/array.h"
#include "harness/exit.h"
#include "harness/value/decimal.h"
#include "sweep_inputs.h"

#define BEGINNING "{\"part\":"
#define TEXT_MAX  (PART_LINE_MAX / 16) /* bytes at the end of a text that are kept */

struct member {
	const char *name;
	enum { COUNT, REAL, TRUTH } type;
	size_t offset;
};

#define AT(member) offsetof(struct workers_figures, member)

static const struct member members[] = {
    {"messages", COUNT, AT(messages)},
    {"operations", COUNT, AT(tried.operations)},
    {"successes", COUNT, AT(tried.successes)},
    {"overlapping", COUNT, AT(tried.overlapping)},
    {"faults", COUNT, AT(tried.faults)},
    {"other_places", COUNT, AT(tried.places.others)},
    {"seconds", REAL, AT(tried.seconds)},
    {"waited", REAL, AT(tried.waited)},
    {"threaded", TRUTH, AT(tried.threaded)},
    {"raced", TRUTH, AT(tried.raced)},
    {"uses_services", TRUTH, AT(tried.uses_services)},
    {"workload_failed", TRUTH, AT(workload_failed)},
    {"late", TRUTH, AT(late)},
    {"silent", TRUTH, AT(silent)},
    {"in_flight", TRUTH, AT(in_flight)},
    {0},
};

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

static int
append(const char *bytes, size_t length, void *out)
{
	buffer_append(out, bytes, length);
	return 0;
}

static void
put_bytes(struct buffer *out, const char *bytes, size_t length)
{
	json_auto_t *text = json_stringn(bytes, length);

	if (text != NULL) {
		json_dump_callback(text, append, out, JSON_ENCODE_ANY);
		return;
	}
	for (size_t i = 0; i < length; i++)
		buffer_printf(out, "%c%d", i == 0 ? '[' : ',', (unsigned char)bytes[i]);
	buffer_append_char(out, ']');
}

static void
put_string(struct buffer *out, const char *before, const char *text)
{
	buffer_append_string(out, before);
	put_bytes(out, text, strlen(text));
}

static void
put_text(struct buffer *out, const char *name, const struct buffer *text)
{
	const size_t skipped = text->length > TEXT_MAX ? text->length - TEXT_MAX : 0;

	if (text->length == 0)
		return;
	buffer_printf(out, ",\"%s\":", name);
	put_bytes(out, text->bytes + skipped, text->length - skipped);
}

void
part_put_head(struct buffer *out, const struct part_head *head)
{
	buffer_printf(out, BEGINNING "%d", PART_FORMAT);
	for (const struct head_text *text = head_texts; text->name != NULL; text++) {
		buffer_printf(out, ",\"%s\"", text->name);
		put_string(out, ":", *(const char *const *)((const char *)head + text->offset));
	}
	buffer_append_string(out, ",\"kinds\":[");
	for (int i = 0; head->subject.kinds[i] != NULL; i++)
		put_string(out, i > 0 ? "," : "", head->subject.kinds[i]);
	buffer_append_string(out, "]}\n");
}

void
part_put_failures(struct buffer *out, uint64_t failures_max)
{
	buffer_printf(out, "{\"failures\":%" PRIu64 "}\n", failures_max);
}

void
part_put_input(struct buffer *out, const char *name, const char *digest)
{
	put_string(out, "{\"input\":", name);
	buffer_printf(out, ",\"digest\":\"%s\"}\n", digest);
}

static void
put_member(struct buffer *out, const struct member *member, const void *at)
{
	if (member->type == COUNT && *(const uint64_t *)at > 0)
		buffer_printf(out, ",\"%s\":%" PRIu64, member->name, *(const uint64_t *)at);
	else if (member->type == REAL && *(const double *)at > 0)
		buffer_printf(out, ",\"%s\":%.17g", member->name, *(const double *)at);
	else if (member->type == TRUTH && *(const bool *)at)
		buffer_printf(out, ",\"%s\":true", member->name);
}

static void
put_lists(struct buffer *out, const struct tried *tried)
{
	size_t kinds = TRIED_KINDS_MAX;

	while (kinds > 0 && tried->kinds[kinds - 1].operations == 0)
		kinds--;
	for (size_t i = 0; i < kinds; i++)
		buffer_printf(out, "%s[%" PRIu64 ",%" PRIu64 "]%s", i == 0 ? ",\"kinds\":[" : "",
		    tried->kinds[i].operations, tried->kinds[i].successes, i + 1 < kinds ? "," : "]");
	for (size_t i = 0; i < tried->places.count; i++) {
		const struct place *place = &tried->places.items[i];

		put_string(out, i == 0 ? ",\"places\":[[" : "[", place->name);
		buffer_printf(out, ",%" PRIu64 ",%" PRIu64 "]%s", place->times, place->runs,
		    i + 1 < tried->places.count ? "," : "]");
	}
}

void
part_put_result(struct buffer *out, const struct seed_result *result)
{
	const struct workers_figures *figures = &result->figures;

	buffer_printf(out, "{\"seed\":\"%" PRIu64 "\",\"status\":%d", result->seed, result->status);
	if (figures->cut != CUT_NONE)
		buffer_printf(out, ",\"cut\":%d", (int)figures->cut);
	for (const struct member *member = members; member->name != NULL; member++)
		put_member(out, member, (const char *)figures + member->offset);
	put_lists(out, &figures->tried);
	if (figures->warning[0] != '\0')
		put_string(out, ",\"warning\":", figures->warning);
	put_text(out, "report", &result->report);
	put_text(out, "explanation", &result->explanation);
	buffer_append_string(out, "}\n");
}

void
part_put_screen(struct buffer *out, uint64_t seed, const struct buffer *screen)
{
	buffer_printf(out, "{\"shown\":\"%" PRIu64 "\"", seed);
	put_text(out, "screen", screen);
	buffer_append_string(out, "}\n");
}

/* ---- reading values ----------------------------------------------------------------- */

static bool
is_between(const json_t *json, json_int_t least, json_int_t most)
{
	return json_is_integer(json) && json_integer_value(json) >= least && json_integer_value(json) <= most;
}

static bool
get_count(const json_t *json, uint64_t *count)
{
	*count = (uint64_t)json_integer_value(json);
	return is_between(json, 0, INT64_MAX);
}

static bool
get_seed(const json_t *json, uint64_t *seed)
{
	const char *text = json_string_value(json);

	return text != NULL && decimal_unsigned(text, text + json_string_length(json), seed);
}

static bool
get_text(const json_t *json, struct buffer *text)
{
	buffer_append(text, json_string_value(json), json_string_length(json));
	for (size_t i = 0; i < json_array_size(json); i++)
		buffer_append_char(text, (char)json_integer_value(json_array_get(json, i)));
	return json == NULL || json_is_string(json) || json_is_array(json);
}

static bool
get_short_text(const json_t *json, char *to, size_t size)
{
	struct buffer text = {0};
	const bool fits = get_text(json, &text) && strlcpy(to, buffer_string(&text), size) < size;

	buffer_free(&text);
	return fits;
}

static bool
get_string(struct arena *arena, const json_t *json, const char **string)
{
	struct buffer text = {0};
	const bool is_text = get_text(json, &text) && json != NULL;

	*string = arena_copy(arena, text.bytes, text.length);
	buffer_free(&text);
	return is_text;
}

static bool
get_member(const json_t *json, const struct member *member, void *at)
{
	if (json == NULL)
		return true;
	if (member->type == COUNT)
		return get_count(json, at);
	if (member->type == REAL) {
		*(double *)at = json_number_value(json);
		return json_is_number(json);
	}
	*(bool *)at = true;
	return json_is_true(json);
}

static bool
get_lists(const json_t *line, struct tried *tried)
{
	const json_t *kinds = json_object_get(line, "kinds"), *places = json_object_get(line, "places"), *item;
	size_t i;

	if (json_array_size(kinds) > TRIED_KINDS_MAX || json_array_size(places) > PLACES_MAX)
		return false;
	json_array_foreach (kinds, i, item)
		if (!get_count(json_array_get(item, 0), &tried->kinds[i].operations) ||
		    !get_count(json_array_get(item, 1), &tried->kinds[i].successes))
			return false;
	json_array_foreach (places, i, item) {
		struct place *place = &tried->places.items[tried->places.count++];

		if (!get_short_text(json_array_get(item, 0), place->name, sizeof(place->name)) ||
		    !get_count(json_array_get(item, 1), &place->times) ||
		    !get_count(json_array_get(item, 2), &place->runs))
			return false;
	}
	return true;
}

static bool
get_result(const json_t *line, struct seed_result *result)
{
	const json_t *status = json_object_get(line, "status"), *cut = json_object_get(line, "cut");
	struct workers_figures *figures = &result->figures;

	*result = (struct seed_result){0};
	if (!is_between(status, WORKERS_CRASHED, EXIT_CRASH) ||
	    (cut != NULL && !is_between(cut, CUT_MESSAGES, CUT_WORK)))
		return false;
	result->status = (int)json_integer_value(status);
	figures->cut = (enum run_cut)json_integer_value(cut);
	for (const struct member *member = members; member->name != NULL; member++)
		if (!get_member(json_object_get(line, member->name), member, (char *)figures + member->offset))
			return false;
	return get_seed(json_object_get(line, "seed"), &result->seed) && get_lists(line, &figures->tried) &&
	       get_short_text(json_object_get(line, "warning"), figures->warning, sizeof(figures->warning)) &&
	       get_text(json_object_get(line, "report"), &result->report) &&
	       get_text(json_object_get(line, "explanation"), &result->explanation);
}

/* ---- reading lines ------------------------------------------------------------------ */

/* Returns false at the end of the file, where the line may be torn. One that is too long ends early. */
static bool
read_line(FILE *file, struct buffer *line)
{
	int c = 0;

	line->length = 0;
	while (c != '\n' && line->length < PART_LINE_MAX && (c = getc_unlocked(file)) != EOF)
		buffer_append_char(line, (char)c);
	return c != EOF;
}

static json_t *
parse_line(const struct buffer *line)
{
	return json_loadb(line->bytes, line->length, JSON_ALLOW_NUL | JSON_REJECT_DUPLICATES, NULL);
}

static bool
take_head(struct part *part, const json_t *line)
{
	const json_t *kinds = json_object_get(line, "kinds"), *kind;
	size_t i;

	for (const struct head_text *text = head_texts; text->name != NULL; text++)
		if (!get_string(&part->arena, json_object_get(line, text->name),
			(const char **)((char *)&part->head + text->offset)))
			return false;
	json_array_foreach (kinds, i, kind)
		if (i == WORKLOAD_KINDS_MAX || !get_string(&part->arena, kind, &part->head.subject.kinds[i]))
			return false;
	return json_is_array(kinds) && json_integer_value(json_object_get(line, "part")) == PART_FORMAT;
}

static bool
take_input(struct part *part, const json_t *line)
{
	const char *name, *digest = json_string_value(json_object_get(line, "digest"));

	if (digest == NULL || !get_string(&part->arena, json_object_get(line, "input"), &name))
		return false;
	inputs_set(part->inputs, name, digest);
	return true;
}

static bool
take_entry(struct part_index *index, const json_t *seed, struct part_entry entry)
{
	ARRAY_GROW(index->entries, index->count, index->capacity);
	index->entries[index->count] = entry;
	return get_seed(seed, &index->entries[index->count++].seed);
}

static bool
take_line(struct part *part, const struct buffer *text)
{
	const struct part_entry entry = {.at = part->length, .length = text->length};
	json_auto_t *line = parse_line(text);
	struct seed_result result;
	bool is_result;

	if (part->length == 0)
		return take_head(part, line);
	if (json_object_get(line, "failures") != NULL)
		return get_count(json_object_get(line, "failures"), &part->failures_max) && part->failures_max > 0;
	if (json_object_get(line, "input") != NULL)
		return take_input(part, line);
	if (json_object_get(line, "shown") != NULL)
		return take_entry(&part->screens, json_object_get(line, "shown"), entry);
	is_result = get_result(line, &result);
	seed_result_free(&result);
	return is_result && take_entry(&part->results, json_object_get(line, "seed"), entry);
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
	line = parse_line(&text);
	buffer_free(&text);
	return line;
}

bool
part_get_result(int fd, const struct part_entry *entry, struct seed_result *result)
{
	json_auto_t *line = line_of(fd, entry);

	return get_result(line, result) && result->seed == entry->seed;
}

bool
part_get_screen(int fd, const struct part_entry *entry, struct buffer *screen)
{
	json_auto_t *line = line_of(fd, entry);

	return line != NULL && get_text(json_object_get(line, "screen"), screen);
}
