/* Explains a protocol violation: what the node printed, and the request that it was answering. */
#include <ctype.h>
#include <string.h>

#include "why_internal.h"

static const char *
text_of(const struct value *entry, const char *key)
{
	const struct value *value = value_get(entry, key);

	return value != NULL && (value->type == VALUE_STRING || value->type == VALUE_KEYWORD) ? value->text : "";
}

static bool
has_rule(const struct value *entry, const char *rule)
{
	return strcmp(text_of(entry, "rule"), rule) == 0;
}

/* Returns "errors" or "warnings" of the results. The list may be empty. */
static const struct value *
entries(const struct evidence *evidence, const char *list)
{
	static const struct value none = {.type = VALUE_VECTOR};
	const struct value *all = value_get(value_get(evidence->results, "protocol"), list);

	return value_is_sequence(all) ? all : &none;
}

/* Finds the reply that a client has reported. The entry has the beginning of its body. */
static struct exchange
find_exchange(const struct trace *trace, const struct value *entry)
{
	const char *line = text_of(entry, "line");
	int node = trace_endpoint(trace, text_of(entry, "node"));
	struct exchange found = {0};
	struct buffer text = {0};

	for (size_t i = 0; line[0] != '\0' && i < trace->message_count && found.reply == NULL; i++) {
		const struct trace_message *m = &trace->messages[i];

		if (m->src != node || trace->endpoints[m->dest].kind != ENDPOINT_CLIENT || m->body == NULL)
			continue;
		text.length = 0;
		json_write(&text, m->body);
		if (strncmp(buffer_string(&text), line, strlen(line)) == 0)
			found = (struct exchange){trace_request(trace, m), m};
	}
	buffer_free(&text);
	return found;
}

/* ---- replies that do not fit their schema ------------------------------------------------ */

/* Returns the first string of digits among the values in a value, at any depth, or NULL. Keys are always strings. */
static const struct value *
quoted_number(const struct value *value)
{
	const size_t step = value->type == VALUE_MAP ? 2 : 1;
	const struct value *found = NULL;

	if (value->type == VALUE_STRING)
		return value->length > 0 && strspn(value->text, "0123456789") == value->length ? value : NULL;
	if (value->type == VALUE_MAP || value_is_sequence(value))
		for (size_t i = step - 1; found == NULL && i < value->count; i += step)
			found = quoted_number(value->items[i]);
	return found;
}

/* `cause` names the key that is wrong, in quotes. */
static void
hint_at_schema(struct story *story, struct exchange exchange, const char *cause)
{
	const struct value *reply = exchange.reply->body;
	const char *asked = exchange.request->type;
	const char *wanted =
	    strcmp(exchange.reply->type, "error") == 0 ? "error" : arena_printf(story->arena, "%s_ok", asked);

	if (strcmp(exchange.reply->type, wanted) != 0) {
		story_printf(story, hint, "The reply to %s must have the type %s, but this one has \"%s\".", asked,
		    wanted, exchange.reply->type);
		return;
	}
	for (size_t i = 0; i + 1 < reply->count; i += 2) {
		const char *key = reply->items[i]->text;

		if (trace_is_envelope(key) || strstr(cause, arena_printf(story->arena, "\"%s\"", key)) == NULL)
			continue;
		if (isupper((unsigned char)key[0]))
			story->hint = "Keys are case-sensitive. In Go, a field of a struct needs a json tag.";
		else if (value_get(exchange.request->body, key) != NULL &&
			 value_equal(value_get(exchange.request->body, key), reply->items[i + 1]))
			story_printf(story, hint,
			    "The node probably sends the request's body back. A reply may have only the keys of %s.",
			    wanted);
		else if (reply->items[i + 1]->type == VALUE_STRING)
			story_printf(story, hint, "\"%s\" is a JSON string here. Check the type of this key.", key);
		else if (quoted_number(reply->items[i + 1]) != NULL && strstr(cause, "not allowed") == NULL)
			story_printf(story, hint,
			    "%s is a JSON string here, and no number. Was it the key of an object before?",
			    story_value(story->arena, quoted_number(reply->items[i + 1])));
		else if (reply->items[i + 1]->type == VALUE_NIL)
			story_printf(story, hint,
			    "\"%s\" is null here. A nil map or pointer becomes null in Go, None does in Python, and "
			    "NaN does in JavaScript, which arithmetic on a missing entry gives.",
			    key);
	}
}

/* ---- the explanation ---------------------------------------------------------------------- */

static const char *
promise_of(const struct value *entry)
{
	if (has_rule(entry, "schema"))
		return "A reply has exactly the type, the keys and the kinds of values that the workload's protocol "
		       "names.";
	if (has_rule(entry, "reply"))
		return "A reply is about what its request asked for, and returns only values that clients wrote.";
	if (has_rule(entry, "in-reply-to"))
		return "A node answers each request once, with the request's msg_id as in_reply_to.";
	if (has_rule(entry, "late-reply"))
		return "A node answers before the client times out, or not at all.";
	return "A node prints one JSON message a line on stdout, from itself to a node, a service or a client.";
}

/* The first operation at a node that timed out, or NULL. */
static const struct op *
first_time_out(const struct history *h, const char *node)
{
	for (const struct op *op = h->ops; op < h->ops + h->count; op++)
		if (evidence_timed_out(op) && op->node != NULL && strcmp(op->node, node) == 0)
			return op;
	return NULL;
}

static void
tell_entry(struct story *story, const struct evidence *evidence, const struct value *entry)
{
	const char *node = text_of(entry, "node"), *cause = text_of(entry, "cause"), *line = text_of(entry, "line");
	const char *end = strstr(cause, ". "); /* of its first sentence */
	const struct exchange exchange = find_exchange(evidence->trace, entry);
	const struct value *count = value_get(entry, "count");
	const struct op *late = has_rule(entry, "late-reply") ? first_time_out(evidence->history, node) : NULL;

	story_printf(story, title, "%s %.*s", node, (int)(end != NULL ? (size_t)(end - cause) : strlen(cause)), cause);
	story->promised = promise_of(entry);
	story->culprit = node;
	if (count != NULL && count->type == VALUE_INT && count->integer > 1)
		story_printf(story, seen, "%s broke this rule %lld times.", node, (long long)count->integer);
	else
		story_printf(story, seen, "%s broke this rule once.", node);
	if (end != NULL)
		story_printf(story, seen, "%s%s.", story->seen, end + 1);
	if (late != NULL) {
		story_failed_op(story, evidence, late, evidence_began(evidence, late));
		return;
	}
	if (exchange.request == NULL) {
		story->printed = line[0] != '\0' ? line : NULL;
		return;
	}
	story_exchange(story, evidence, exchange);
	if (has_rule(entry, "schema"))
		hint_at_schema(story, exchange, cause);
}

/*
 * Where only the checkers decide, as in Maelstrom, all violations are warnings. Some of them still make the checkers
 * fail: those after which the node is cut off, and wrong replies that enter the history.
 */
static bool
has_consequences(const struct evidence *evidence, const struct value *warning)
{
	static const char *const cutting_off[] = {"json", "stdout", "src", "dest", "late-reply"};
	const struct trace_message *request;

	for (size_t i = 0; i < sizeof(cutting_off) / sizeof(cutting_off[0]); i++)
		if (has_rule(warning, cutting_off[i]))
			return true;
	if (!has_rule(warning, "reply"))
		return false;
	request = find_exchange(evidence->trace, warning).request;
	return request == NULL || history_has_success(evidence->history, request->type);
}

static const struct value *
leading_entry(const struct evidence *evidence)
{
	const struct value *errors = entries(evidence, "errors"), *warnings = entries(evidence, "warnings");

	/* A late reply is the result of a stall, which has an explanation of its own. */
	for (size_t i = 0; i < errors->count; i++)
		if (!has_rule(errors->items[i], "late-reply"))
			return errors->items[i];
	for (size_t i = 0; i < warnings->count; i++)
		if (has_consequences(evidence, warnings->items[i]))
			return warnings->items[i];
	return NULL;
}

bool
why_violation(struct story *story, const struct evidence *evidence)
{
	const struct value *entry = leading_entry(evidence);
	why_fn *wrong_reply = evidence->explainer->wrong_reply;

	if (entry == NULL)
		return false;
	if (!has_rule(entry, "reply") || wrong_reply == NULL || !wrong_reply(story, evidence, NULL))
		tell_entry(story, evidence, entry);
	return true;
}

bool
why_rule(struct story *story, const struct evidence *evidence, const char *rule, const char *node)
{
	const struct value *lists[] = {entries(evidence, "errors"), entries(evidence, "warnings")};

	for (size_t k = 0; k < sizeof(lists) / sizeof(lists[0]); k++)
		for (size_t i = 0; i < lists[k]->count; i++) {
			const struct value *entry = lists[k]->items[i];

			if (has_rule(entry, rule) && (node == NULL || strcmp(text_of(entry, "node"), node) == 0)) {
				tell_entry(story, evidence, entry);
				return true;
			}
		}
	return false;
}
