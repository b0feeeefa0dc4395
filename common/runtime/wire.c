/* The encoder and the decoder behind wire.h. Members are copied with memcpy(), since their types differ. */
#include "wire.h"

#include <string.h>

#include "memory.h"
#include "wire_internal.h"

/* ---- members of a struct ---------------------------------------------------------- */

static void
set_number(const struct wire_member *member, char *at, int64_t wide)
{
	const int narrow = (int)wide;

	if (member->size == sizeof(wide))
		memcpy(at, &wide, sizeof(wide));
	else
		memcpy(at, &narrow, sizeof(narrow));
}

static void *
get_pointer(const char *at)
{
	void *pointer;

	memcpy(&pointer, at, sizeof(pointer));
	return pointer;
}

static void
set_pointer(char *at, const void *pointer)
{
	memcpy(at, &pointer, sizeof(pointer));
}

static bool
is_none(const struct wire_member *member, const char *from)
{
	const char *at = from + member->offset;

	switch (member->kind) {
	case WIRE_KIND_NUMBER:
	case WIRE_KIND_NODE:
	case WIRE_KIND_NAME:
		return wire_number(member, at) == -1;
	case WIRE_KIND_FLAG:
		return !*(const bool *)at;
	case WIRE_KIND_STRUCT:
	case WIRE_KIND_TUPLE:
	case WIRE_KIND_INLINE:
		return is_none(member->members, at);
	case WIRE_KIND_CUSTOM:
	case WIRE_KIND_EXACTLY:
		return false;
	default:
		return get_pointer(at) == NULL;
	}
}

static void
set_none(const struct wire_member *member, char *to)
{
	char *at = to + member->offset;

	switch (member->kind) {
	case WIRE_KIND_NUMBER:
	case WIRE_KIND_NODE:
	case WIRE_KIND_NAME:
		set_number(member, at, -1);
		break;
	case WIRE_KIND_FLAG:
		*(bool *)at = false;
		break;
	case WIRE_KIND_STRUCT:
	case WIRE_KIND_TUPLE:
	case WIRE_KIND_INLINE:
		for (const struct wire_member *part = member->members; part->kind != WIRE_KIND_END; part++)
			set_none(part, at);
		break;
	case WIRE_KIND_CUSTOM:
	case WIRE_KIND_EXACTLY:
		break;
	default:
		set_pointer(at, NULL);
	}
}

/* ---- encoding ---------------------------------------------------------------------- */

static json_t *
encode_tuple(const struct node *n, const struct wire_member *members, const char *from)
{
	json_t *tuple = json_array();

	for (const struct wire_member *member = members; member->kind != WIRE_KIND_END; member++) {
		json_t *value = wire_encode_member(n, member, from);

		if (value == NULL)
			break;
		json_array_append_new(tuple, value);
	}
	return tuple;
}

json_t *
wire_encode_member(const struct node *n, const struct wire_member *member, const char *from)
{
	const char *at = from + member->offset;

	if (member->optional && is_none(member, from))
		return NULL;
	switch (member->kind) {
	case WIRE_KIND_NUMBER:
		return json_integer(wire_number(member, at));
	case WIRE_KIND_FLAG:
		return json_boolean(*(const bool *)at);
	case WIRE_KIND_TEXT:
		return get_pointer(at) != NULL ? memory_made(json_string(get_pointer(at))) : NULL;
	case WIRE_KIND_NODE:
		return is_none(member, from) ? json_null() : json_string(node_peer(n, (int)wire_number(member, at)));
	case WIRE_KIND_NAME:
		return is_none(member, from) ? json_null() : json_string(member->names[wire_number(member, at)]);
	case WIRE_KIND_JSON:
	case WIRE_KIND_ARRAY:
	case WIRE_KIND_OBJECT:
		return json_incref(get_pointer(at));
	case WIRE_KIND_STRUCT:
		if (member->members->kind == WIRE_KIND_WHOLE && !is_none(member, from))
			return json_incref(get_pointer(at + member->members->offset));
		return wire_encode(n, member->members, at);
	case WIRE_KIND_TUPLE:
		return encode_tuple(n, member->members, at);
	case WIRE_KIND_CUSTOM:
		return member->codec->encode(n, at);
	default:
		return NULL;
	}
}

json_t *
wire_add(const struct node *n, json_t *object, const struct wire_member *members, const void *from)
{
	for (const struct wire_member *member = members; member != NULL && member->kind != WIRE_KIND_END; member++) {
		json_t *value;

		if (member->kind == WIRE_KIND_INLINE)
			wire_add(n, object, member->members, (const char *)from + member->offset);
		else if ((value = wire_encode_member(n, member, from)) != NULL)
			json_object_set_new_nocheck(object, wire_name(member), value);
	}
	return object;
}

json_t *
wire_encode(const struct node *n, const struct wire_member *members, const void *from)
{
	return wire_add(n, json_object(), members, from);
}

json_t *
wire_message(const struct node *n, const struct wire_type *type, const void *from)
{
	json_t *body = json_object();

	json_object_set_new_nocheck(body, "type", json_string(type->name));
	return wire_add(n, body, type->members, from);
}

/* ---- decoding ---------------------------------------------------------------------- */

/* Whether a value is this string. The length counts, too: a JSON string may go on after a NUL. */
static bool
is_string(const json_t *value, const char *text)
{
	return json_is_string(value) && strcmp(json_string_value(value), text) == 0 &&
	       json_string_length(value) == strlen(text);
}

static bool
decode_number(const struct wire_member *member, const json_t *value, char *at)
{
	const int64_t number = json_integer_value(value), max = member->max != 0 ? member->max : ORDINAL_MAX;

	set_number(member, at, number);
	return json_is_integer(value) && number >= member->min && number <= max && wire_number(member, at) == number;
}

static bool
decode_name(const struct wire_member *member, const json_t *value, char *at)
{
	for (int i = 0; member->names[i] != NULL; i++)
		if (is_string(value, member->names[i])) {
			set_number(member, at, i);
			return true;
		}
	return false;
}

static bool
decode_tuple(const struct node *n, const struct wire_member *members, json_t *tuple, char *to)
{
	size_t count = 0;

	for (; members[count].kind != WIRE_KIND_END; count++)
		if (!wire_decode_member(n, &members[count], json_array_get(tuple, count), to))
			return false;
	return json_is_array(tuple) && json_array_size(tuple) <= count;
}

static bool
decode_value(const struct node *n, const struct wire_member *member, json_t *value, char *at)
{
	switch (member->kind) {
	case WIRE_KIND_NUMBER:
		return decode_number(member, value, at);
	case WIRE_KIND_FLAG:
		*(bool *)at = json_is_true(value);
		return json_is_boolean(value);
	case WIRE_KIND_TEXT:
		set_pointer(at, json_string_value(value));
		return json_is_string(value);
	case WIRE_KIND_NODE:
		set_number(member, at, json_is_string(value) ? node_find(n, json_string_value(value)) : -1);
		return wire_number(member, at) != -1;
	case WIRE_KIND_NAME:
		return decode_name(member, value, at);
	case WIRE_KIND_STRUCT:
		return wire_decode(n, member->members, value, at);
	case WIRE_KIND_TUPLE:
		return decode_tuple(n, member->members, value, at);
	case WIRE_KIND_CUSTOM:
		return member->codec->decode(n, value, at);
	default:
		set_pointer(at, value);
		return member->kind == WIRE_KIND_JSON ||
		       (member->kind == WIRE_KIND_ARRAY ? json_is_array(value) : json_is_object(value));
	}
}

bool
wire_decode_member(const struct node *n, const struct wire_member *member, json_t *value, char *to)
{
	if (value != NULL && decode_value(n, member, value, to + member->offset) &&
	    (member->check == NULL || member->check(value)))
		return true;
	set_none(member, to);
	return member->lenient || (member->optional && value == NULL);
}

/* Returns the first row that an object does not fit, or NULL. */
static const struct wire_member *
decode_object(const struct node *n, const struct wire_member *members, json_t *object, char *to)
{
	const struct wire_member *misfit = NULL;

	for (const struct wire_member *m = members; misfit == NULL && m != NULL && m->kind != WIRE_KIND_END; m++) {
		if (m->kind == WIRE_KIND_INLINE)
			misfit = decode_object(n, m->members, object, to + m->offset);
		else if (m->kind == WIRE_KIND_WHOLE)
			set_pointer(to + m->offset, object);
		else if (m->kind == WIRE_KIND_EXACTLY)
			misfit = json_object_size(object) != (size_t)m->max ? m : NULL;
		else if (!wire_decode_member(n, m, json_object_get(object, wire_name(m)), to))
			misfit = m;
	}
	return misfit;
}

bool
wire_decode(const struct node *n, const struct wire_member *members, json_t *object, void *to)
{
	return json_is_object(object) && decode_object(n, members, object, to) == NULL;
}

bool
wire_unpack(struct node *n, const struct message *m, const struct wire_member *members, void *to)
{
	const struct wire_member *misfit = decode_object(n, members, m->body, to);

	if (misfit == NULL)
		return true;
	if (misfit->kind == WIRE_KIND_EXACTLY)
		node_error(n, m, ERROR_MALFORMED_REQUEST, "%s must have %d members", m->type, (int)misfit->max);
	else
		node_error(n, m, ERROR_MALFORMED_REQUEST, "the member \"%s\" of %s is %s", wire_name(misfit), m->type,
		    json_object_get(m->body, wire_name(misfit)) == NULL ? "missing"
									: "of the wrong type, or out of range");
	return false;
}

const struct wire_type *
wire_find_type(const void *rows, size_t count, size_t row_size, const json_t *name)
{
	for (size_t i = 0; i < count; i++) {
		const struct wire_type *type = (const void *)((const char *)rows + i * row_size);

		if (is_string(name, type->name))
			return type;
	}
	return NULL;
}

const void *
wire_read(const struct node *n, const void *rows, size_t count, size_t row_size, json_t *body, void *to)
{
	const struct wire_type *type = wire_find_type(rows, count, row_size, json_object_get(body, "type"));

	return type != NULL && wire_decode(n, type->members, body, to) ? type : NULL;
}
