/* Parses lines into messages, and answers the lines that cannot become one. */
#include <stdlib.h>
#include <string.h>

#include "core.h"

/* ---- what a message says --------------------------------------------------- */

bool
error_is_definite(int code)
{
	switch (code) {
	case ERROR_NODE_NOT_FOUND:
	case ERROR_NOT_SUPPORTED:
	case ERROR_TEMPORARILY_UNAVAILABLE:
	case ERROR_MALFORMED_REQUEST:
	case ERROR_ABORT:
	case ERROR_KEY_DOES_NOT_EXIST:
	case ERROR_KEY_ALREADY_EXISTS:
	case ERROR_PRECONDITION_FAILED:
	case ERROR_TXN_CONFLICT:
	case ERROR_NOT_A_MEMBER:
		return true;
	default:
		return false;
	}
}

bool
is_client(const char *id)
{
	return id[0] == 'c';
}

/* An error without a sensible code counts as ERROR_CRASH, which is indefinite. */
int
message_error(const struct message *reply)
{
	const json_t *code;

	if (reply == NULL)
		return ERROR_TIMEOUT;
	if (strcmp(reply->type, "error") != 0)
		return -1;
	code = json_object_get(reply->body, "code");
	if (!json_is_integer(code) || json_integer_value(code) < 0 || json_integer_value(code) > INT32_MAX)
		return ERROR_CRASH;
	return (int)json_integer_value(code);
}

/* ---- parsing --------------------------------------------------------------- */

const char *
string_text(const json_t *string)
{
	if (!json_is_string(string) || strlen(json_string_value(string)) != json_string_length(string))
		return NULL;
	return json_string_value(string);
}

/* Reads an id into *number, or -1 if it is absent or null. Returns false if it is anything else. */
static bool
id(const json_t *integer, int64_t *number)
{
	*number = -1;
	if (integer == NULL || json_is_null(integer))
		return true;
	if (!json_is_integer(integer) || json_integer_value(integer) < 0)
		return false;
	*number = json_integer_value(integer);
	return true;
}

/* Returns what is wrong with the message, or NULL. */
static const char *
read_message(struct message *message, const struct decoded *decoded)
{
	if ((message->src = decoded->src) == NULL)
		return "no src";
	if ((message->dest = decoded->dest) == NULL)
		return "no dest";
	if ((message->body = decoded->body) == NULL && !decoded->is_listed)
		return "no body";
	if ((message->type = string_text(decoded->type)) == NULL)
		return "no type";
	if (!id(decoded->msg_id, &message->msg_id))
		return "msg_id is no id";
	if (!id(decoded->in_reply_to, &message->in_reply_to))
		return "in_reply_to is no id";
	message->session = decoded->session;
	return NULL;
}

/* ---- lines that jansson cannot hold ---------------------------------------- */

/*
 * Answers a line that is legal JSON, but that jansson or the node cannot hold: because of large numbers, a NUL in a
 * key, or deep nesting. Without an answer its sender would wait in vain.
 */
static void
answer_malformed(struct node *node, const struct decoded *decoded, const char *why)
{
	struct message message = {
	    .src = decoded->src, .dest = decoded->dest, .type = string_text(decoded->type), .in_reply_to = -1};
	bool is_reply = decoded->in_reply_to != NULL && !json_is_null(decoded->in_reply_to);

	id(decoded->msg_id, &message.msg_id);
	if (message.src == NULL || message.dest == NULL || is_reply)
		return;
	if (node->phase == PHASE_NEW) {
		reply_before_init(node, &message, ERROR_MALFORMED_REQUEST, why);
		return;
	}
	if (message.type == NULL || strcmp(message.type, "init") != 0)
		startup_queue_heard(node, message.src);
	backlog_line(node, &message);
	if (request_is_late(node, &message))
		return;
	node_error(node, &message, ERROR_MALFORMED_REQUEST, "%s", why);
}

static void
log_skipped(struct node *node, const char *line, size_t length, const char *why)
{
	node_log(node, LOG_LEVEL_WARN, "skipped a line (%s): %.*s", why, length < 200 ? (int)length : 200, line);
}

/* Logs and, if possible, answers a line that decode_line() refuses. jansson parses it again, to say what is wrong. */
static void
refuse(struct node *node, const char *line, size_t length)
{
	json_error_t error;
	json_t *root = json_loadb(line, length, JSON_ALLOW_NUL, &error);
	const char *why = root != NULL ? "not an object" : error.text;

	log_skipped(node, line, length, why);
	if (root == NULL && decode_line_partly(&node->decoded, line, length))
		answer_malformed(node, &node->decoded, why);
	json_decref(root);
}

bool
message_parse(struct node *node, const char *line, size_t length, struct message *message)
{
	const char *why;

	if (!decode_line_lazily(&node->decoded, line, length))
		refuse(node, line, length);
	else if ((why = read_message(message, &node->decoded)) != NULL)
		log_skipped(node, line, length, why);
	else if (is_client(message->src) && node->decoded.depth > NODE_DEPTH_MAX) /* could not be passed on to a peer */
		answer_malformed(node, &node->decoded, "nested too deeply");
	else if (message->session == -1)
		answer_malformed(node, &node->decoded, "session must be an integer above 0");
	else
		return true;
	decoded_clear(&node->decoded);
	return false;
}
