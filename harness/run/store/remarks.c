/* Compares each state with the node's last one, and keeps the difference. */
#include "remarks.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "array.h"
#include "harness/value/excerpt.h"
#include "harness/value/text/json_read.h"
#include "harness/value/value_table.h"

/* Now and then a member is kept whole, so that a page can begin at any moment without all that came before. */
#define WHOLE_MAX  100 /* bytes of a member that is always kept whole */
#define PIECES_MAX 256 /* changes in a row that are kept as pieces, unless those outweigh the whole earlier */

struct member {
	const char *name;
	struct buffer json;         /* empty: the state does not have it now */
	size_t last;                /* the index of its last change, or REMARK_NONE */
	size_t pieces, piece_bytes; /* since it was kept whole */
};

struct remarks_node {
	const char *name;
	struct member members[REMARK_MEMBERS];
};

static struct remarks_node *
node_named(struct remarks *r, const char *name)
{
	for (size_t i = 0; i < r->node_count; i++)
		if (strcmp(r->nodes[i].name, name) == 0)
			return &r->nodes[i];
	ARRAY_GROW(r->nodes, r->node_count, r->node_capacity);
	r->nodes[r->node_count] = (struct remarks_node){.name = arena_copy(&r->arena, name, strlen(name))};
	return &r->nodes[r->node_count++];
}

static void
keep(struct remarks *r, struct remark remark, const char *text, size_t length)
{
	remark.text = arena_copy(&r->arena, text, length);
	remark.next = REMARK_NONE;
	ARRAY_GROW(r->items, r->count, r->capacity);
	r->items[r->count++] = remark;
	r->bytes += sizeof(remark) + length;
}

/* ---- states -------------------------------------------------------------- */

static bool
is_same_ascii(char a, char b)
{
	return a == b && (unsigned char)a < 0x80;
}

static void
change_member(struct remarks *r, struct remark_origin at, struct member *m, const char *json, size_t length)
{
	const char *old = buffer_string(&m->json);
	size_t old_length = m->json.length, shorter = length < old_length ? length : old_length;
	struct remark change = {.kind = REMARK_STATE, .at = at, .member = m->name};

	if (length == old_length && memcmp(old, json, length) == 0)
		return;
	m->pieces = length > WHOLE_MAX && m->pieces < PIECES_MAX && m->piece_bytes < length ? m->pieces + 1 : 0;
	while (m->pieces > 0 && change.head < shorter && is_same_ascii(old[change.head], json[change.head]))
		change.head++;
	while (m->pieces > 0 && change.head + change.tail < shorter &&
	       is_same_ascii(old[old_length - 1 - change.tail], json[length - 1 - change.tail]))
		change.tail++;
	m->piece_bytes = m->pieces > 0 ? m->piece_bytes + length - change.head - change.tail : 0;
	if (m->last != REMARK_NONE)
		r->items[m->last].next = r->count;
	m->last = r->count;
	keep(r, change, json + change.head, length - change.head - change.tail);
	m->json.length = 0;
	buffer_append(&m->json, json, length);
}

/* Returns the member of that name, or else a free one, which gets the name. */
static struct member *
member_named(struct remarks *r, struct remarks_node *node, const char *name)
{
	struct member *m = node->members;

	for (int i = 0; i < REMARK_MEMBERS; i++)
		if (m[i].json.length > 0 && strcmp(m[i].name, name) == 0)
			return &m[i];
	while (m->json.length > 0)
		m++;
	m->name = arena_copy(&r->arena, name, strlen(name));
	m->last = REMARK_NONE;
	r->bytes += strlen(name);
	return m;
}

/* Whether the value is an object whose members can be told apart by names that are C strings. */
static bool
has_few_members(const struct value *state)
{
	if (state->type != VALUE_MAP || state->count / 2 > REMARK_MEMBERS)
		return false;
	for (size_t i = 0; i < state->count; i += 2)
		if (strlen(state->items[i]->text) != state->items[i]->length)
			return false;
	return true;
}

const struct value *
remarks_read_state(struct arena *arena, const char *text, size_t length)
{
	const char *at = text, *end = text + length, *error;
	const struct value *state = json_read(arena, &at, end, &error);

	while (state != NULL && at < end && isspace((unsigned char)*at))
		at++;
	return state == NULL || at < end ? value_string_n(arena, text, length) : state;
}

/* Returns an object with at most REMARK_MEMBERS members. */
static const struct value *
as_members(struct arena *arena, const struct value *state)
{
	struct value *whole;

	if (has_few_members(state))
		return state;
	whole = value_collection(arena, VALUE_MAP);
	value_put(arena, whole, value_string(arena, "state"), state);
	return whole;
}

/* Returns a map from the names of a state's members to strings with their JSON. */
static const struct value *
split_any(struct arena *arena, const char *text, size_t length)
{
	const struct value *state = as_members(arena, remarks_read_state(arena, text, length));
	struct value *members = value_collection(arena, VALUE_MAP);
	struct buffer json = {0};

	for (size_t i = 0; i < state->count; i += 2) {
		json.length = 0;
		json_write(&json, state->items[i + 1]);
		value_put(arena, members, state->items[i], value_string_n(arena, json.bytes, json.length));
	}
	buffer_free(&json);
	return members;
}

struct splitting {
	struct arena *arena;
	struct value *members;
	size_t count;
};

static void
split_member(void *arg, struct json_span name, struct json_span json)
{
	struct splitting *s = arg;

	if (++s->count <= REMARK_MEMBERS)
		value_put(s->arena, s->members, value_string_n(s->arena, name.start + 1, name.length - 2),
		    value_string_n(s->arena, json.start, json.length));
}

/* The same, but much faster. Returns NULL unless the state is an object in the usual JSON, with few members. */
static const struct value *
split_usual(struct arena *arena, const char *at, const char *end)
{
	struct splitting s = {.arena = arena, .members = value_collection(arena, VALUE_MAP)};
	struct json_reader reader = {.end = end, .member = split_member, .arg = &s};

	if (json_skip(&reader, at) != end || reader.is_unusual || s.count == 0 || s.count > REMARK_MEMBERS)
		return NULL;
	value_dedupe(s.members);
	return s.members;
}

static void
add_state(struct remarks *r, struct remarks_node *node, struct remark_origin at, const char *text, size_t length)
{
	const struct value *members = split_usual(&r->scratch, text, text + length);

	if (members == NULL)
		members = split_any(&r->scratch, text, length);
	for (struct member *m = node->members; m < node->members + REMARK_MEMBERS; m++)
		if (m->json.length > 0 && value_get(members, m->name) == NULL)
			change_member(r, at, m, "", 0);
	for (size_t i = 0; i < members->count; i += 2) {
		const struct value *name = members->items[i], *json = members->items[i + 1];

		change_member(r, at, member_named(r, node, name->text), json->text, json->length);
	}
	arena_clear(&r->scratch);
}

/* ---- all remarks --------------------------------------------------------- */

void
remarks_add(struct remarks *r, enum remark_kind kind, struct remark_origin at, const char *text, size_t length)
{
	struct remarks_node *node;
	struct buffer line = {0};

	r->full = r->bytes >= REMARKS_BYTES_MAX;
	if (r->full)
		return;
	node = node_named(r, at.node);
	at.node = node->name;
	excerpt_text(
	    &line, text, length, kind == REMARK_STATE && length <= REMARK_STATE_MAX ? length : REMARK_LINE_MAX);
	if (kind == REMARK_STATE)
		add_state(r, node, at, buffer_string(&line), line.length);
	else
		keep(r, (struct remark){.kind = kind, .at = at}, buffer_string(&line), line.length);
	buffer_free(&line);
}

void
remarks_free(struct remarks *r)
{
	for (size_t i = 0; i < r->node_count; i++)
		for (int k = 0; k < REMARK_MEMBERS; k++)
			buffer_free(&r->nodes[i].members[k].json);
	free(r->nodes);
	free(r->items);
	arena_free(&r->arena);
	arena_free(&r->scratch);
	*r = (struct remarks){0};
}
