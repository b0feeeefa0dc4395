/* The finding for a protocol violation: the rule, and the reply or the line that broke it. */
#include "finding_run.h"
#include "transcript.h"

static bool
has_rule(const struct value *entry, const char *rule)
{
	return strcmp(evidence_text(entry, "rule"), rule) == 0;
}

/* Returns "errors" or "warnings" of the results. The list may be empty. */
static const struct value *
entries(const struct evidence *evidence, const char *list)
{
	static const struct value none = {.type = VALUE_VECTOR};
	const struct value *all = value_get(value_get(evidence->results, "protocol"), list);

	return value_is_sequence(all) ? all : &none;
}

/* Returns the reply that a client has reported, or NULL. The entry has the beginning of its body. */
static const struct trace_message *
find_reply(const struct trace *trace, const struct value *entry)
{
	const char *line = evidence_text(entry, "line");
	const int node = trace_endpoint(trace, evidence_text(entry, "node"));
	const struct trace_message *found = NULL;
	struct buffer text = {0};

	for (size_t i = 0; line[0] != '\0' && i < trace->message_count; i++) {
		const struct trace_message *m = &trace->messages[i];

		if (found != NULL && m->sent_ns > evidence_number(entry, "time"))
			break;
		if (m->src != node || !trace_is_client(trace, m->dest))
			continue;
		text.length = 0;
		json_write(&text, m->body);
		if (strncmp(buffer_string(&text), line, strlen(line)) == 0)
			found = m;
	}
	buffer_free(&text);
	return found;
}

static const char *
promise_of(const struct evidence *evidence, const struct value *entry)
{
	if (has_rule(entry, "reply") && evidence_promise(evidence, "reply") != NULL)
		return evidence_promise(evidence, "reply");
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
tell_entry(struct finding *finding, const struct evidence *evidence, const struct value *entry)
{
	const char *node = evidence_text(entry, "node"), *line = evidence_text(entry, "line");
	const struct trace_message *reply = find_reply(finding->transcript->trace, entry);

	finding_printf(finding, title, "%s %s", node, evidence_text(entry, "cause"));
	finding->promised = promise_of(evidence, entry);
	if (evidence_number(entry, "count") > 1)
		finding_printf(
		    finding, seen, "%s broke this rule %lld times.", node, (long long)evidence_number(entry, "count"));
	else
		finding_printf(finding, seen, "%s broke this rule once.", node);
	finding->printed = line;
	finding_message(finding, reply);
	if (reply == NULL && value_get(entry, "time") != NULL)
		finding_moment(finding, evidence_number(entry, "time"), node, "breaks the rule");
	if (has_rule(entry, "late-reply"))
		finding_op(finding, first_time_out(evidence->history, node));
}

/*
 * Where only the checkers decide, as in Maelstrom, all violations are warnings. Some of them still make the checkers
 * fail: those after which the node is cut off, and wrong replies that enter the history.
 */
static bool
has_consequences(const struct transcript *t, const struct evidence *evidence, const struct value *warning)
{
	static const char *const cutting_off[] = {"json", "stdout", "src", "dest", "late-reply"};
	const struct trace_message *request, *reply;

	for (size_t i = 0; i < sizeof(cutting_off) / sizeof(cutting_off[0]); i++)
		if (has_rule(warning, cutting_off[i]))
			return true;
	if (!has_rule(warning, "reply"))
		return false;
	reply = find_reply(t->trace, warning);
	request = reply != NULL ? transcript_entry(t, reply)->request : NULL;
	return request == NULL || history_has_success(evidence->history, request->type);
}

static const struct value *
leading_entry(const struct transcript *t, const struct evidence *evidence)
{
	const struct value *errors = entries(evidence, "errors"), *warnings = entries(evidence, "warnings");

	/* A late reply is the result of a stall, which has an explanation of its own. */
	for (size_t i = 0; i < errors->count; i++)
		if (!has_rule(errors->items[i], "late-reply"))
			return errors->items[i];
	for (size_t i = 0; i < warnings->count; i++)
		if (has_consequences(t, evidence, warnings->items[i]))
			return warnings->items[i];
	return NULL;
}

bool
finding_of_violation(struct finding *finding, const struct evidence *evidence)
{
	const struct value *entry = leading_entry(finding->transcript, evidence);

	if (entry == NULL)
		return false;
	tell_entry(finding, evidence, entry);
	return true;
}

bool
finding_of_rule(struct finding *finding, const struct evidence *evidence, const char *rule, const char *node)
{
	const struct value *lists[] = {entries(evidence, "errors"), entries(evidence, "warnings")};

	for (size_t k = 0; k < sizeof(lists) / sizeof(lists[0]); k++)
		for (size_t i = 0; i < lists[k]->count; i++) {
			const struct value *entry = lists[k]->items[i];

			if (has_rule(entry, rule) &&
			    (node == NULL || strcmp(evidence_text(entry, "node"), node) == 0)) {
				tell_entry(finding, evidence, entry);
				return true;
			}
		}
	return false;
}
