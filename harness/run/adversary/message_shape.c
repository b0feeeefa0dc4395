/* Computes the shape of a message. One pass over the text. The network has checked it already. */
#include "message_shape.h"

#include <string.h>

#include "harness/value/digest.h"
#include "harness/value/text/json_read.h"

#define DEPTH_MAX 2

/* Keys with digits are names of nodes or keys of a store. Those that begin with _ belong to a runtime. */
static bool
is_field(const char *key, size_t length)
{
	for (size_t i = 0; i < length; i++)
		if (key[i] >= '0' && key[i] <= '9')
			return false;
	return key[0] != '_';
}

/* Returns 't', 'f' or 'n' for true, false and null, 'e' for an empty array or object, and 0 for any other value. */
static char
value_class(struct json_span value, const char *at, const char *end)
{
	struct json_span next;

	if (*value.start == 't' || *value.start == 'f' || *value.start == 'n')
		return *value.start;
	if (*value.start != '[' && *value.start != '{')
		return 0;
	next = json_token(&at, end);
	return next.length > 0 && (*next.start == ']' || *next.start == '}') ? 'e' : 0;
}

/* `at` is behind the member's colon. Members are added up, so that their order does not matter. */
static void
add_member(struct message_shape *shape, const char *key, size_t length, const char *at, const char *end, int depth)
{
	const struct json_span value = json_token(&at, end);
	uint64_t member;

	if (value.length == 0)
		return;
	member = digest_number(digest_bytes(0, key, length), (uint64_t)value_class(value, at, end));
	if (length == strlen("type") && memcmp(key, "type", length) == 0 && *value.start == '"') {
		member = digest_bytes(member, value.start, value.length - 1);
		if (depth == 1)
			shape->type = member;
	}
	shape->form += member;
}

struct message_shape
message_shape(const char *body, size_t length, bool by_form)
{
	const char *at = body, *end = body + length;
	struct message_shape shape = {0};
	struct json_span token, key = {0};
	int depth = 0;

	for (; (by_form || shape.type == 0) && (token = json_token(&at, end)).length > 0; key = token)
		if (*token.start == '{' || *token.start == '[')
			depth++;
		else if (*token.start == '}' || *token.start == ']')
			depth--;
		else if (*token.start == ':' && depth <= DEPTH_MAX && key.length > 2 &&
			 is_field(key.start + 1, key.length - 2))
			add_member(&shape, key.start + 1, key.length - 2, at, end, depth);
	if (!by_form)
		shape.form = shape.type;
	return shape;
}
