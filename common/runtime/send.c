/* Writes the lines that a node sends: one-way messages, and replies that a handler gives at once. */
#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "core.h"
#include "encode.h"

/* ---- bodies ---------------------------------------------------------------- */

json_t *
type_body(const char *type)
{
	json_t *body = json_object();

	json_object_set_new_nocheck(body, "type", memory_made(json_string(type)));
	return body;
}

/* An error's text may hold bytes that are not UTF-8, and a single one would make the whole line invalid. */
static void
make_ascii(struct buffer *text)
{
	for (size_t i = 0; i < text->length; i++)
		if ((unsigned char)text->bytes[i] >= 0x80)
			text->bytes[i] = '?';
}

json_t *
error_body_v(int code, const char *fmt, va_list ap)
{
	struct buffer text = {};
	json_t *body = type_body("error"), *string;

	buffer_vprintf(&text, fmt, ap);
	string = json_stringn(buffer_string(&text), text.length);
	if (string == NULL) {
		make_ascii(&text);
		string = json_stringn(buffer_string(&text), text.length);
	}
	buffer_free(&text);
	json_object_set_new_nocheck(body, "code", json_integer(code));
	json_object_set_new_nocheck(body, "text", string);
	return body;
}

json_t *
node_error_body(enum error code, const char *fmt, ...)
{
	json_t *body;
	va_list ap;

	va_start(ap, fmt);
	body = error_body_v(code, fmt, ap);
	va_end(ap);
	return body;
}

/* ---- lines ----------------------------------------------------------------- */

void
send_write_head(struct node *node, struct buffer *line, const char *src, const char *dest)
{
	if (src == NULL)
		src = node->id;
	buffer_append(line, "{\"src\":", 7);
	encode_string(line, src, strlen(src));
	buffer_append(line, ",\"dest\":", 8);
	encode_string(line, dest, strlen(dest));
	buffer_append(line, ",\"body\":{", 9);
}

void
send_write_tail(struct buffer *line)
{
	buffer_append(line, "}}\n", 3);
}

void
send_write(struct node *node, struct buffer *line, const char *src, const char *dest, json_t *body, const char *key,
    int64_t id)
{
	assert(json_is_object(body) && "the arguments of json_pack(3) were wrong if the body is NULL");
	send_write_head(node, line, src, dest);
	encode_members(line, body, key);
	if (key != NULL) {
		if (line->bytes[line->length - 1] != '{')
			buffer_append_char(line, ',');
		encode_string(line, key, strlen(key));
		buffer_append_char(line, ':');
		encode_integer(line, id);
	}
	send_write_tail(line);
}

__attribute__((noinline)) void
send_observed(const char *line, size_t length)
{
	__asm__ volatile("" : : "r"(line), "r"(length) : "memory");
}

__attribute__((noinline)) void
send_line(struct node *node, const char *dest, size_t start)
{
	struct buffer *output = &node->output;
	size_t length = output->length - start - 1;

	if (length > node->limits.line) {
		output->length = start;
		node_log(node, LOG_LEVEL_ERROR, "dropped a message to %s: %zu bytes are too long", dest, length);
		return;
	}
	if (node->log_level >= LOG_LEVEL_TRACE)
		node_log(node, LOG_LEVEL_TRACE, "send %.*s", length < 2000 ? (int)length : 2000, output->bytes + start);
	send_observed(output->bytes + start, length + 1);
	if (startup_queue_wants(node, dest))
		startup_queue_take(node, dest, start);
}

void
send_message(struct node *node, const char *src, const char *dest, json_t *body, const char *key, int64_t id)
{
	size_t start = node->output.length;

	if (node->phase == PHASE_ENDING)
		return;
	send_write(node, &node->output, src, dest, body, key, id);
	send_line(node, dest, start);
}

/* The request may have had its effect, so the error in place of a reply that is too long is indefinite. */
void
send_answer(struct node *node, const char *src, const char *dest, json_t *body, int64_t msg_id)
{
	size_t start = node->output.length, length;

	if (node->phase == PHASE_ENDING)
		return;
	send_write(node, &node->output, src, dest, body, "in_reply_to", msg_id);
	length = node->output.length - start - 1;
	if (length > node->limits.line) {
		json_auto_t *error = node_error_body(ERROR_CRASH, "a reply of %zu bytes is too long", length);

		node_log(node, LOG_LEVEL_ERROR, "a reply to %s became an error: %zu bytes are too long", dest, length);
		node->output.length = start;
		send_write(node, &node->output, src, dest, error, "in_reply_to", msg_id);
	}
	send_line(node, dest, start);
}

/* Replies to the message that came last. */
static void
send_reply(struct node *node, const char *src, const struct message *message, json_t *body)
{
	if (is_client(message->src))
		backlog_answered(node, backlog_sent_ms(node));
	send_answer(node, src, message->src, body, message->msg_id);
}

void
reply_before_init(struct node *node, const struct message *message, enum error code, const char *text)
{
	json_t *body;

	if (message->msg_id == -1 || request_is_late(node, message))
		return;
	body = node_error_body(code, "%s", text);
	send_reply(node, message->dest, message, body);
	json_decref(body);
}

/* ---- sending --------------------------------------------------------------- */

void
node_send(struct node *node, const char *dest, json_t *body)
{
	send_message(node, NULL, dest, body, NULL, -1);
	json_decref(body);
}

bool
send_mark_answered(struct node *node, const struct message *message)
{
	const struct message *current = node->current;

	if (current == NULL || message->src != current->src || message->msg_id != current->msg_id)
		return true;
	if (node->answered) {
		node_log(node, LOG_LEVEL_ERROR, "dropped a second answer to %s from %s", message->type, message->src);
		return false;
	}
	node->answered = true;
	return true;
}

void
node_reply(struct node *node, const struct message *message, json_t *body)
{
	message_gone_check(node, message);
	if (message->msg_id != -1 && send_mark_answered(node, message))
		send_reply(node, NULL, message, body);
	json_decref(body);
}

void
node_reply_type(struct node *node, const struct message *message, const char *type)
{
	node_reply(node, message, type_body(type));
}

void
node_error(struct node *node, const struct message *message, enum error code, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	node_reply(node, message, error_body_v(code, fmt, ap));
	va_end(ap);
}

bool
node_unpack(struct node *node, const struct message *message, const char *fmt, ...)
{
	json_error_t error;
	va_list ap;
	int result;

	va_start(ap, fmt);
	result = json_vunpack_ex(message->body, &error, 0, fmt, ap);
	va_end(ap);
	if (result == 0)
		return true;
	send_refuse_malformed(node, message, error.text);
	return false;
}
