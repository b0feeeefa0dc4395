/* Compares each state with the node's last one, and keeps the difference. */
#include "remarks.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "array.h"
#include "common/json/plain.h"
#include "harness/value/excerpt.h"

/* Now and then a member is kept whole, so that a page can begin at any moment without all that came before. */
#define WHOLE_MAX  100 /* bytes of a member that is always kept whole */
#define PIECES_MAX 256 /* changes in a row that are kept as pieces, unless those outweigh the whole earlier */

struct member {
	const char *name;
	size_t name_length;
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

/* Returns whether eight bytes are the same, and ASCII. */
static bool
is_same_word(const char *a, const char *b)
{
	uint64_t one, other;

	memcpy(&one, a, sizeof(one));
	memcpy(&other, b, sizeof(other));
	return one == other && (one & PLAIN_EACH(0x80)) == 0;
}

/* Returns how many bytes of ASCII two texts begin with, up to `max`. */
static size_t
same_head(const char *a, const char *b, size_t max)
{
	size_t n = 0;

	while (n + sizeof(uint64_t) <= max && is_same_word(a + n, b + n))
		n += sizeof(uint64_t);
	while (n < max && a[n] == b[n] && (unsigned char)a[n] < 0x80)
		n++;
	return n;
}

/* The same for the bytes before the ends of two texts. */
static size_t
same_tail(const char *a, const char *b, size_t max)
{
	size_t n = 0;

	while (n + sizeof(uint64_t) <= max && is_same_word(a - n - sizeof(uint64_t), b - n - sizeof(uint64_t)))
		n += sizeof(uint64_t);
	while (n < max && *(a - n - 1) == *(b - n - 1) && (unsigned char)*(a - n - 1) < 0x80)
		n++;
	return n;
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
	if (m->pieces > 0) {
		change.head = same_head(old, json, shorter);
		change.tail = same_tail(old + old_length, json + length, shorter - change.head);
	}
	m->piece_bytes = m->pieces > 0 ? m->piece_bytes + length - change.head - change.tail : 0;
	if (m->last != REMARK_NONE)
		r->items[m->last].next = r->count;
	m->last = r->count;
	keep(r, change, json + change.head, length - change.head - change.tail);
	m->json.length = 0;
	buffer_append(&m->json, json, length);
}

static bool
is_named(struct json_span name, const char *text, size_t length)
{
	return name.length == length && memcmp(name.start, text, length) == 0;
}

/* Returns the member of that name, or else a free one, which gets the name. */
static struct member *
member_named(struct remarks *r, struct remarks_node *node, struct json_span name)
{
	struct member *m = node->members;

	for (int i = 0; i < REMARK_MEMBERS; i++)
		if (m[i].json.length > 0 && is_named(name, m[i].name, m[i].name_length))
			return &m[i];
	while (m->json.length > 0)
		m++;
	m->name = arena_copy(&r->arena, name.start, name.length);
	m->name_length = name.length;
	m->last = REMARK_NONE;
	r->bytes += name.length;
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

/* Finds the members of any state, and prints them in the arena. */
static void
split_any(struct arena *arena, struct state_text *s)
{
	const struct value *state = as_members(arena, remarks_read_state(arena, s->text, s->length));
	struct buffer json = {0};

	s->count = state->count / 2;
	for (size_t i = 0; i < s->count; i++) {
		json.length = 0;
		json_write(&json, state->items[2 * i + 1]);
		s->names[i] = (struct json_span){state->items[2 * i]->text, state->items[2 * i]->length};
		s->values[i] = (struct json_span){arena_copy(arena, json.bytes, json.length), json.length};
	}
	buffer_free(&json);
}

static void
note_member(void *arg, struct json_span name, struct json_span json)
{
	struct state_text *s = arg;

	if (s->count < REMARK_MEMBERS) {
		s->names[s->count] = (struct json_span){name.start + 1, name.length - 2};
		s->values[s->count] = json;
	}
	s->count++;
}

void
remarks_scan_state(struct state_text *s, const char *text, size_t length)
{
	struct json_reader reader = {.end = text + length, .member = note_member, .arg = s};

	s->text = text;
	s->length = length;
	s->count = 0;
	s->is_usual = json_skip(&reader, text) == reader.end && !reader.is_unusual;
}

/* Returns the JSON of the last member with this name, or NULL. */
static const struct json_span *
value_named(const struct state_text *s, const char *name, size_t length)
{
	for (size_t i = s->count; i-- > 0;)
		if (is_named(s->names[i], name, length))
			return &s->values[i];
	return NULL;
}

static void
add_members(struct remarks *r, struct remarks_node *node, struct remark_origin at, const struct state_text *s)
{
	for (struct member *m = node->members; m < node->members + REMARK_MEMBERS; m++)
		if (m->json.length > 0 && value_named(s, m->name, m->name_length) == NULL)
			change_member(r, at, m, "", 0);
	for (size_t i = 0; i < s->count; i++) {
		const struct json_span *json = value_named(s, s->names[i].start, s->names[i].length);

		change_member(r, at, member_named(r, node, s->names[i]), json->start, json->length);
	}
}

/* ---- all remarks --------------------------------------------------------- */

/* Returns the node that makes a remark, and keeps its name in `at`. Returns NULL if there is no room for more. */
static struct remarks_node *
admit(struct remarks *r, struct remark_origin *at)
{
	struct remarks_node *node;

	r->full = r->bytes >= REMARKS_BYTES_MAX;
	if (r->full)
		return NULL;
	node = node_named(r, at->node);
	at->node = node->name;
	return node;
}

void
remarks_add_state(struct remarks *r, struct remark_origin at, const struct state_text *state)
{
	struct remarks_node *node = admit(r, &at);
	struct buffer line = {};
	struct state_text other;

	if (node == NULL)
		return;
	if (state->length > REMARK_STATE_MAX) {
		excerpt_text(&line, state->text, state->length, REMARK_LINE_MAX);
		remarks_scan_state(&other, line.bytes, line.length);
		state = &other;
	}
	if (!state->is_usual || state->count == 0 || state->count > REMARK_MEMBERS) {
		other = (struct state_text){.text = state->text, .length = state->length};
		split_any(&r->scratch, &other);
		state = &other;
	}
	add_members(r, node, at, state);
	arena_clear(&r->scratch);
	buffer_free(&line);
}

void
remarks_add(struct remarks *r, enum remark_kind kind, struct remark_origin at, const char *text, size_t length)
{
	struct buffer line = {};
	struct state_text state;

	if (kind == REMARK_STATE) {
		remarks_scan_state(&state, text, length);
		remarks_add_state(r, at, &state);
	} else if (admit(r, &at) != NULL) {
		excerpt_text(&line, text, length, REMARK_LINE_MAX);
		keep(r, (struct remark){.kind = kind, .at = at}, line.bytes, line.length);
		buffer_free(&line);
	}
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
