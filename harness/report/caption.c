/* Shortens a body to a caption. */
#include "caption.h"

#include <string.h>

#include "harness/value/excerpt.h"

#define TYPE_MAX    24 /* bytes */
#define CLIENTS_MAX 24 /* bytes of the members for a client */
#define SEGMENT_MAX 16 /* bytes of its text */

static bool
is_worth_showing(const struct value *name, const struct value *body)
{
	return name->text[0] != '_' && !value_is_string(name, "type") && !value_is_string(name, "msg_id") &&
	       !value_is_string(name, "in_reply_to") &&
	       !(value_is_string(name, "text") && value_get(body, "code") != NULL);
}

/* A single member needs no name, nor does one that is called as the type. Returns false if it has left some out. */
static bool
write_members(struct buffer *text, const struct value *body, const char *type, size_t max)
{
	size_t count = 0;

	for (size_t i = 0; i < body->count; i += 2)
		count += is_worth_showing(body->items[i], body);
	for (size_t i = 0; i < body->count; i += 2) {
		size_t before = text->length;

		if (!is_worth_showing(body->items[i], body))
			continue;
		buffer_append_string(text, before > 0 ? ", " : "");
		if ((count > 1 && !value_is_string(body->items[i], type)) || body->items[i + 1]->type == VALUE_BOOL) {
			buffer_append_string(text, body->items[i]->text);
			buffer_append_char(text, ' ');
		}
		json_write(text, body->items[i + 1]);
		if (before > 0 && text->length > max) {
			text->length = before;
			return false;
		}
	}
	return true;
}

void
caption_write(struct buffer *to, const struct trace *trace, const struct trace_message *m, size_t room)
{
	int client = trace->endpoints[m->src].kind == ENDPOINT_CLIENT ? m->src : m->dest;
	bool of_client = trace->endpoints[client].kind == ENDPOINT_CLIENT;
	size_t max = of_client ? CLIENTS_MAX : room - strnlen(m->type, TYPE_MAX) - 1;
	const struct value *body = m->body;
	const char *at = m->excerpt, *error;
	struct buffer members = {0};
	struct arena arena = {0};
	bool whole = true;

	if (body == NULL)
		body = json_read(&arena, &at, at + strlen(at), &error);
	if (m->is_segment) {
		trace_describe_segment(to, m, body, SEGMENT_MAX);
		arena_free(&arena);
		return;
	}
	if (body != NULL && body->type == VALUE_MAP && strcmp(m->type, "init") != 0)
		whole = write_members(&members, body, m->type, max);
	if (of_client) {
		buffer_append_string(to, client == m->src ? "" : "to ");
		buffer_append_string(to, trace_name(trace, client));
		buffer_append_string(to, ": ");
	}
	excerpt_text(to, m->type, strlen(m->type), TYPE_MAX);
	if (members.length > 0 &&
	    (of_client || ((whole || room > CAPTION_BYTES) && strlen(m->type) + members.length < room))) {
		buffer_append_char(to, ' ');
		excerpt_text(to, members.bytes, members.length, max);
		buffer_append_string(to, whole ? "" : ", ...");
	}
	buffer_free(&members);
	arena_free(&arena);
}
