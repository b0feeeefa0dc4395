/* One table says which members of a record a line has. A new member needs a row, or workers and parts lose it. */
#include "record_json.h"

#include <inttypes.h>
#include <sys/param.h>

#include "harness/exit.h"
#include "harness/value/decimal.h"

#define AT(member) offsetof(struct record, member)

static const struct member {
	const char *name;
	enum { COUNT, REAL, TRUTH, TEXT, BYTES } type;
	size_t offset;
} members[] = {
    {"messages", COUNT, AT(messages)},
    {"flood_cost", COUNT, AT(flood_cost)},
    {"operations", COUNT, AT(tried.operations)},
    {"successes", COUNT, AT(tried.successes)},
    {"refusals", COUNT, AT(tried.refusals)},
    {"unjudged", COUNT, AT(tried.unjudged)},
    {"overlapping", COUNT, AT(tried.overlapping)},
    {"faults", COUNT, AT(tried.faults)},
    {"begun", COUNT, AT(tried.begun)},
    {"other_places", COUNT, AT(tried.places.others)},
    {"seconds", REAL, AT(tried.seconds)},
    {"waited", REAL, AT(tried.waited)},
    {"links", TRUTH, AT(tried.has_links)},
    {"threaded", TRUTH, AT(tried.threaded)},
    {"raced", TRUTH, AT(tried.raced)},
    {"uses_services", TRUTH, AT(tried.uses_services)},
    {"workload_failed", TRUTH, AT(workload_failed)},
    {"late", TRUTH, AT(late)},
    {"silent", TRUTH, AT(silent)},
    {"unchecked", TRUTH, AT(is_unchecked)},
    {"plain", TRUTH, AT(is_plain)},
    {"warning", TEXT, AT(reason)},
    {"signature", TEXT, AT(signature)},
    {"stored", TEXT, AT(stored)},
    {"report", BYTES, AT(report)},
    {"explanation", BYTES, AT(explanation)},
    {0},
};

/* ---- writing ------------------------------------------------------------------------ */

static int
append(const char *bytes, size_t length, void *out)
{
	buffer_append(out, bytes, length);
	return 0;
}

void
record_json_write_new(struct buffer *out, json_t *line)
{
	json_dump_callback(line, append, out, JSON_COMPACT);
	buffer_append_char(out, '\n');
	json_decref(line);
}

json_t *
record_json_seed(uint64_t seed)
{
	return json_sprintf("%" PRIu64, seed);
}

json_t *
record_json_bytes(const char *bytes, size_t length)
{
	const size_t skipped = length - MIN(length, RECORD_TEXT_MAX);
	json_t *text = json_stringn(bytes + skipped, length - skipped);

	if (text != NULL)
		return text;
	text = json_array();
	for (size_t i = skipped; i < length; i++)
		json_array_append_new(text, json_integer((unsigned char)bytes[i]));
	return text;
}

json_t *
record_json_text(const char *text)
{
	return record_json_bytes(text, strlen(text));
}

/* Returns NULL for a member that is left out. */
static json_t *
member_json(const struct member *member, const void *at)
{
	const struct buffer *bytes = at;

	switch (member->type) {
	case COUNT:
		return *(const uint64_t *)at > 0 ? json_integer((json_int_t) * (const uint64_t *)at) : NULL;
	case REAL:
		return *(const double *)at > 0 ? json_real(*(const double *)at) : NULL;
	case TRUTH:
		return *(const bool *)at ? json_true() : NULL;
	case TEXT:
		return *(const char *const *)at != NULL ? record_json_text(*(const char *const *)at) : NULL;
	default:
		return bytes->length > 0 ? record_json_bytes(bytes->bytes, bytes->length) : NULL;
	}
}

static void
add_item_new(json_t *line, const char *list, json_t *item)
{
	if (json_object_get(line, list) == NULL)
		json_object_set_new(line, list, json_array());
	json_array_append_new(json_object_get(line, list), item);
}

static void
put_lists(json_t *line, const struct record *record)
{
	const struct tried *tried = &record->tried;
	size_t kinds = TRIED_KINDS_MAX;

	while (kinds > 0 && tried->kinds[kinds - 1].operations == 0)
		kinds--;
	for (const struct tried_kind *kind = tried->kinds; kind < tried->kinds + kinds; kind++)
		add_item_new(line, "kinds",
		    json_pack(
			"[I,I,I]", (json_int_t)kind->operations, (json_int_t)kind->successes, (json_int_t)kind->blame));
	for (const struct place *p = tried->places.items; p < tried->places.items + tried->places.count; p++)
		add_item_new(line, "places",
		    json_pack("[o,I,I]", record_json_text(p->name), (json_int_t)p->times, (json_int_t)p->runs));
	for (const struct ranked *f = record->findings.items; f < record->findings.items + record->findings.count; f++)
		if (record_warns_of(f))
			add_item_new(line, "warnings", json_pack("[o,s*]", record_json_text(f->title), f->kind));
}

void
record_json_put(struct buffer *out, const struct record *record)
{
	json_t *line = json_pack("{s:o, s:i}", "seed", record_json_seed(record->seed), "status", record->status), *json;

	if (record->cut != CUT_NONE)
		json_object_set_new(line, "cut", json_integer(record->cut));
	for (const struct member *member = members; member->name != NULL; member++)
		if ((json = member_json(member, (const char *)record + member->offset)) != NULL)
			json_object_set_new(line, member->name, json);
	put_lists(line, record);
	record_json_write_new(out, line);
}

/* ---- reading ------------------------------------------------------------------------ */

json_t *
record_json_parse(const struct buffer *line)
{
	return json_loadb(line->bytes, line->length, JSON_ALLOW_NUL | JSON_REJECT_DUPLICATES, NULL);
}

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

bool
record_json_get_seed(const json_t *json, uint64_t *seed)
{
	const char *text = json_string_value(json);

	return text != NULL && decimal_unsigned(text, text + json_string_length(json), seed);
}

bool
record_json_get_bytes(const json_t *json, struct buffer *text)
{
	buffer_append(text, json_string_value(json), json_string_length(json));
	for (size_t i = 0; i < json_array_size(json); i++)
		buffer_append_char(text, (char)json_integer_value(json_array_get(json, i)));
	return json == NULL || json_is_string(json) || json_is_array(json);
}

bool
record_json_get_text(const json_t *json, struct arena *arena, const char **text)
{
	struct buffer bytes = {0};
	const bool is_text = record_json_get_bytes(json, &bytes) && json != NULL;

	*text = arena_copy(arena, bytes.bytes, bytes.length);
	buffer_free(&bytes);
	return is_text;
}

static bool
get_member(const json_t *json, const struct member *member, struct record *record)
{
	void *at = (char *)record + member->offset;

	if (json == NULL)
		return true;
	switch (member->type) {
	case COUNT:
		return get_count(json, at);
	case REAL:
		*(double *)at = json_number_value(json);
		return json_is_number(json);
	case TRUTH:
		return *(bool *)at = json_is_true(json);
	case TEXT:
		return record_json_get_text(json, &record->arena, at);
	default:
		return record_json_get_bytes(json, at);
	}
}

static bool
get_tried(const json_t *line, struct arena *arena, struct tried *tried)
{
	const json_t *kinds = json_object_get(line, "kinds"), *places = json_object_get(line, "places"), *item;
	const char *name;
	size_t i;

	if (json_array_size(kinds) > TRIED_KINDS_MAX || json_array_size(places) > PLACES_MAX)
		return false;
	json_array_foreach (kinds, i, item)
		if (!get_count(json_array_get(item, 0), &tried->kinds[i].operations) ||
		    !get_count(json_array_get(item, 1), &tried->kinds[i].successes) ||
		    (json_array_size(item) > 2 && !get_count(json_array_get(item, 2), &tried->kinds[i].blame)))
			return false;
	json_array_foreach (places, i, item) {
		struct place *place = &tried->places.items[tried->places.count++];

		if (!record_json_get_text(json_array_get(item, 0), arena, &name) ||
		    strlcpy(place->name, name, sizeof(place->name)) >= sizeof(place->name) ||
		    !get_count(json_array_get(item, 1), &place->times) ||
		    !get_count(json_array_get(item, 2), &place->runs))
			return false;
	}
	return true;
}

/* Earlier releases wrote only the first warning of a valid run, in the place of the reason. */
static bool
get_warnings(const json_t *line, struct record *record)
{
	const json_t *item;
	size_t i;

	if (record->status == 0 && record->cut == CUT_NONE && record->reason != NULL)
		ranks_insert(&record->findings, (struct ranked){.title = record->reason});
	json_array_foreach (json_object_get(line, "warnings"), i, item) {
		struct ranked warning = {0};

		if (!record_json_get_text(json_array_get(item, 0), &record->arena, &warning.title) ||
		    (json_array_size(item) > 1 &&
			!record_json_get_text(json_array_get(item, 1), &record->arena, &warning.kind)))
			return false;
		ranks_insert(&record->findings, warning);
	}
	return true;
}

bool
record_json_get(const json_t *line, struct record *record)
{
	const json_t *status = json_object_get(line, "status"), *cut = json_object_get(line, "cut");
	bool fits = is_between(status, RECORD_DIED, EXIT_CRASH) && (cut == NULL || is_between(cut, CUT_TIME, CUT_WORK));

	*record =
	    (struct record){.status = (int)json_integer_value(status), .cut = (enum run_cut)json_integer_value(cut)};
	for (const struct member *member = members; fits && member->name != NULL; member++)
		fits = get_member(json_object_get(line, member->name), member, record);
	if (fits && record_json_get_seed(json_object_get(line, "seed"), &record->seed) &&
	    get_tried(line, &record->arena, &record->tried) && get_warnings(line, record))
		return true;
	record_free(record);
	return false;
}
