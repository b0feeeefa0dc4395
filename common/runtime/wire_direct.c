/* Walks the tables of wire.h over the output and over a list of members. wire.c knows what each row means. */
#include "wire_direct.h"

#include "core.h"
#include "encode.h"
#include "wire_internal.h"

/* ---- sending ----------------------------------------------------------------- */

/* Appends a comma, a key and a colon. */
static void
write_key(struct buffer *line, const char *name)
{
	size_t length = strlen(name);
	char *to = buffer_reserve(line, length + 4);

	memcpy(to, ",\"", 2);
	memcpy(to + 2, name, length);
	memcpy(to + 2 + length, "\":", 2);
	line->length += length + 4;
}

static void
write_members(struct node *node, const struct wire_member *members, const char *from)
{
	for (const struct wire_member *m = members; m != NULL && m->kind != WIRE_KIND_END; m++) {
		json_t *value;

		if (m->kind == WIRE_KIND_INLINE) {
			write_members(node, m->members, from + m->offset);
		} else if (m->kind == WIRE_KIND_NUMBER && (!m->optional || wire_number(m, from + m->offset) != -1)) {
			write_key(&node->output, wire_name(m));
			encode_integer(&node->output, wire_number(m, from + m->offset));
		} else if ((value = wire_encode_member(node, m, from)) != NULL) {
			write_key(&node->output, wire_name(m));
			encode_value(&node->output, value);
			json_decref(value);
		}
	}
}

void
wire_direct_send(struct node *node, const char *dest, const struct wire_type *type, const void *from,
    const struct wire_member *more, const void *more_from)
{
	size_t start = node->output.length;

	if (node->phase == PHASE_ENDING)
		return;
	send_write_head(node, &node->output, NULL, dest);
	buffer_append_string(&node->output, "\"type\":");
	encode_string(&node->output, type->name, strlen(type->name));
	write_members(node, type->members, from);
	write_members(node, more, more_from);
	send_write_tail(&node->output);
	send_line(node, dest, start);
}

/* ---- receiving --------------------------------------------------------------- */

void
wire_direct_handler(struct node *node, handler_fn *handler)
{
	node->direct = handler;
}

json_t *
wire_direct_get(const struct node *node, const struct message *message, const char *name)
{
	return message->body != NULL ? json_object_get(message->body, name) : decoded_get(&node->decoded, name);
}

bool
wire_direct_decode(const struct node *node, const struct wire_member *members, struct decoded *from, void *to)
{
	bool fits = from->is_listed || json_is_object(from->body);

	for (const struct wire_member *m = members; fits && m != NULL && m->kind != WIRE_KIND_END; m++) {
		if (m->kind == WIRE_KIND_INLINE)
			fits = wire_direct_decode(node, m->members, from, (char *)to + m->offset);
		else if (m->kind == WIRE_KIND_WHOLE || m->kind == WIRE_KIND_EXACTLY)
			fits = wire_decode(node, (const struct wire_member[]){*m, {}}, decoded_body(from), to);
		else
			fits = wire_decode_member(node, m, decoded_get(from, wire_name(m)), to);
	}
	return fits;
}

const void *
wire_direct_read(
    struct node *node, const void *rows, size_t count, size_t row_size, const struct message *message, void *to)
{
	const struct wire_type *type;

	if (message->body != NULL)
		return wire_read(node, rows, count, row_size, message->body, to);
	type = wire_find_type(rows, count, row_size, node->decoded.type);
	return type != NULL && wire_direct_decode(node, type->members, &node->decoded, to) ? type : NULL;
}
