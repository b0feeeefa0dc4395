/* Finds the part of a run that failed, and what its explanation needs. */
#include "why.h"

#include <stdlib.h>
#include <string.h>

#include "harness/check/calm.h"
#include "harness/value/bisect.h"
#include "memory.h"
#include "why_internal.h"

#define KILLS_TOLD 3   /* more are only counted */
#define CHAIN_TOLD 4   /* messages */
#define BODY_TOLD  120 /* bytes */

/* ---- evidence ------------------------------------------------------------------------- */

const struct op *
evidence_op(const struct evidence *evidence, const struct value *shown)
{
	const struct history *h = evidence->history;
	size_t i;

	if (shown != NULL && shown->type == VALUE_TAGGED)
		shown = shown->items[0];
	if (shown != NULL && shown->type == VALUE_MAP)
		shown = value_get(shown, "index");
	if (shown == NULL || shown->type != VALUE_INT)
		return NULL;
	BISECT(i, 0, h->count, h->ops[i].index >= shown->integer); /* indices ascend */
	return i < h->count && h->ops[i].index == shown->integer ? &h->ops[i] : NULL;
}

const struct value *
evidence_error(const struct evidence *evidence, const char **name)
{
	const struct value *result = value_get(evidence->results, "workload");
	const struct value *names = value_get(result, "bad-error-types"), *examples;

	if (names == NULL || names->count == 0)
		return NULL;
	*name = names->items[0]->text;
	examples = value_get(value_get(result, *name), "errs");
	return examples != NULL && examples->count > 0 ? examples->items[0] : NULL;
}

const char *
evidence_meaning(const struct evidence *evidence, const char *name)
{
	return meaning_of(evidence->explainer->meanings, name);
}

void
story_title_of_error(struct story *story, const struct evidence *evidence, const char *name)
{
	const char *meaning = evidence_meaning(evidence, name);

	if (meaning != NULL)
		story_printf(story, title, "%.*s", (int)strcspn(meaning, "."), meaning);
	else
		story_printf(story, title, "%s", name);
}

bool
evidence_is_invalid(const struct evidence *evidence, const char *checker)
{
	const struct value *result = value_get(evidence->results, checker);

	return result != NULL && verdict_of(result) == VERDICT_INVALID;
}

bool
evidence_contains(const struct value *body, const struct value *value)
{
	if (value_equal(body, value))
		return true;
	for (size_t i = 0; (body->type == VALUE_MAP || body->type == VALUE_VECTOR) && i < body->count; i++)
		if (evidence_contains(value_at(body, i), value))
			return true;
	return false;
}

bool
evidence_has_failed(const struct op *op)
{
	return op_is_client(op) && (op->type == OP_FAIL || op->type == OP_INFO) && !stats_may_fail(op->f);
}

bool
evidence_timed_out(const struct op *op)
{
	return op->timed_out || op_error_is(op, "net-timeout") ||
	       value_is_keyword(value_get(value_get(op->exception, "data"), "type"), "maelstrom.client/timeout");
}

bool
evidence_is_refusal(const struct evidence *evidence, const struct op *op)
{
	for (const char *const *name = evidence->refusals; name != NULL && *name != NULL; name++)
		if (op->type == OP_FAIL && op_error_is(op, *name))
			return true;
	return false;
}

int64_t
evidence_began(const struct evidence *evidence, const struct op *op)
{
	return (op->type != OP_INVOKE && op->pair >= 0 ? &evidence->history->ops[op->pair] : op)->time;
}

/* A search drops messages without a word in the history. */
static bool
had_fault_by(const struct evidence *evidence, int64_t end)
{
	const struct history *h = evidence->history;
	const struct trace *trace = evidence->trace;

	for (const struct op *op = h->ops; op < h->ops + h->count; op++)
		if (op->time <= end && calm_is_disturbed_by(op))
			return true;
	for (const struct trace_message *m = trace->messages; m < trace->messages + trace->message_count; m++)
		if (m->dropped != NULL && m->ended_ns <= end && trace_is_inside(trace, m))
			return true;
	return false;
}

bool
evidence_has_faults(const struct evidence *evidence)
{
	return had_fault_by(evidence, INT64_MAX);
}

bool
evidence_has_only(const struct evidence *evidence, const char *fault)
{
	for (size_t i = 0; i < evidence->history->count; i++)
		if (calm_is_disturbed_by(&evidence->history->ops[i]) &&
		    strstr(evidence->history->ops[i].f, fault) == NULL)
			return false;
	return true;
}

const struct op *
evidence_kill(const struct evidence *evidence, const char *node, int64_t from_ns, int64_t to_ns)
{
	const struct history *h = evidence->history;

	for (const struct op *op = h->ops + h->count; op-- > h->ops;)
		if (op->process == PROCESS_NEMESIS && strcmp(op->f, "kill") == 0 && from_ns <= op->time &&
		    op->time <= to_ns && (node == NULL || value_is_keyword(value_get(op->value, node), "killed")))
			return op;
	return NULL;
}

bool
evidence_sends_to(const struct evidence *evidence, enum endpoint_kind kind)
{
	const struct trace *trace = evidence->trace;

	for (const struct trace_message *m = trace->messages; m < trace->messages + trace->message_count; m++)
		if (trace->endpoints[m->src].kind == ENDPOINT_NODE && trace->endpoints[m->dest].kind == kind)
			return true;
	return false;
}

static const char *
body_of(struct arena *arena, const struct trace_message *m)
{
	struct buffer text = {0};
	const char *copy;

	trace_excerpt(&text, m, BODY_TOLD);
	copy = arena_copy(arena, text.bytes, text.length);
	buffer_free(&text);
	return copy;
}

void
story_exchange(struct story *story, const struct evidence *evidence, struct exchange exchange)
{
	const struct trace_message *request = exchange.request, *reply = exchange.reply;

	story_message(story, request);
	if (request != NULL && request->copies > 0)
		story_ended(story, request, "%s received %s", trace_name(evidence->trace, request->dest),
		    body_of(story->arena, request));
	if (reply != NULL)
		story_sent(story, reply, "%s answered %s", trace_name(evidence->trace, reply->src),
		    body_of(story->arena, reply));
}

/* ---- who could know --------------------------------------------------------------------- */

/* Whether a chain of messages leads from one endpoint at a place to another one before `end`. */
static bool
leads(const struct trace *trace, int from, size_t place, int to, size_t end)
{
	size_t *reached = memory_alloc(trace->endpoint_count * sizeof(*reached));
	bool found;

	trace_reach(trace, from, place, end, reached);
	found = reached[to] != TRACE_NEVER;
	free(reached);
	return found;
}

void
story_contact(struct story *story, const struct evidence *evidence, const struct op *earlier, const struct op *later)
{
	const struct trace *trace = evidence->trace;
	const struct trace_message *asked = trace_exchange(trace, evidence->history, earlier).request;
	const struct trace_message *answer = trace_exchange(trace, evidence->history, later).reply, *heard;

	if (asked == NULL || answer == NULL || asked->ended > answer->sent ||
	    leads(trace, asked->dest, asked->ended, answer->src, answer->sent))
		return;
	story->culprit = later->node;
	story_ended(
	    story, asked, "%s received %s from a client.", earlier->node, story_article(story->arena, asked->type));
	story_sent(story, answer,
	    "%s answered %s, but no chain of messages had led from %s to %s since %s received its %s.", later->node,
	    story_article(story->arena, later->f), earlier->node, later->node, earlier->node, asked->type);
	if ((heard = trace_last_heard(trace, answer->src, answer->sent)) == NULL)
		story_add(story, "%s had no message from any other node.", later->node);
	story_message(story, heard);
	if (!evidence_sends_to(evidence, ENDPOINT_NODE) && !evidence_sends_to(evidence, ENDPOINT_SERVICE))
		story->hint = "No node sent a message to another node or to a service, so each has a state of its own. "
			      "The nodes must replicate it, or keep it in one place.";
}

bool
evidence_took_part(const struct evidence *evidence, const char *node, const struct op *op)
{
	const struct trace *trace = evidence->trace;
	const struct exchange e = trace_exchange(trace, evidence->history, op);
	const int endpoint = trace_endpoint(trace, node);
	size_t *reached;
	bool took_part;

	if (endpoint < 0 || e.reply == NULL || e.request->ended > e.reply->sent)
		return false;
	reached = memory_zero(trace->endpoint_count * sizeof(*reached));
	trace_reach(trace, e.request->dest, e.request->ended, e.reply->sent, reached);
	took_part =
	    reached[endpoint] != TRACE_NEVER && leads(trace, endpoint, reached[endpoint], e.reply->src, e.reply->sent);
	free(reached);
	return took_part;
}

/* An endpoint has taken part in an answer if a chain of messages leads from the request over it to the reply. */
size_t
story_involved(struct story *story, const struct evidence *evidence, const struct op *op)
{
	const struct trace *trace = evidence->trace;
	const struct exchange e = trace_exchange(trace, evidence->history, op);
	const char **names = arena_zero(story->arena, (trace->endpoint_count + 1) * sizeof(*names));
	size_t *reached = arena_zero(story->arena, (trace->endpoint_count + 1) * sizeof(*reached)), count = 0,
	       nodes = 0;

	if (e.reply == NULL || e.request->ended > e.reply->sent || e.reply->src != e.request->dest)
		return 0;
	trace_reach(trace, e.request->dest, e.request->ended, e.reply->sent, reached);
	for (int i = 0; i < (int)trace->endpoint_count; i++) {
		nodes += trace->endpoints[i].kind == ENDPOINT_NODE;
		if (trace->endpoints[i].kind == ENDPOINT_CLIENT || reached[i] == TRACE_NEVER ||
		    !leads(trace, i, reached[i], e.reply->src, e.reply->sent))
			continue;
		if (trace->endpoints[i].kind == ENDPOINT_SERVICE)
			return 0;
		names[count++] = trace_name(trace, i);
	}
	if (2 * count > nodes)
		return 0;
	story_sent(story, e.reply, "%s answered the %s%s.", op->node, op->f,
	    count == 1 ? " without a round trip to any other node"
		       : arena_printf(story->arena, ", in which only %s of %zu nodes had taken part",
			     story_list(story->arena, names, count), nodes));
	return count;
}

/* ---- what all explanations get ---------------------------------------------------------- */

/* The nodes that an operation of the nemesis has killed, or NULL. */
static const char *
killed_by(struct arena *arena, const struct op *op)
{
	const char **names;
	size_t count = 0;

	if (op->process != PROCESS_NEMESIS || strcmp(op->f, "kill") != 0 || op->value->type != VALUE_MAP)
		return NULL;
	names = arena_zero(arena, (op->value->count + 1) * sizeof(*names));
	for (size_t i = 0; i + 1 < op->value->count; i += 2)
		if (op->value->items[i]->type == VALUE_STRING && value_is_keyword(op->value->items[i + 1], "killed"))
			names[count++] = op->value->items[i]->text;
	return count > 0 ? arena_printf(arena, "%s %s", story_list(arena, names, count), count > 1 ? "were" : "was")
			 : NULL;
}

/* Messages do not show a kill. Adds those from the beginning of the story's first operation to the end of its last. */
static void
tell_kills(struct story *story, const struct history *h)
{
	const struct op *from = h->ops + h->count, *to = h->ops, *kills[KILLS_TOLD];
	size_t count = 0;

	for (size_t i = 0; i < story->op_count; i++) {
		const struct op *op = story->ops[i],
				*began = op->type != OP_INVOKE && op->pair >= 0 ? &h->ops[op->pair] : op;

		from = began < from ? began : from;
		to = op > to ? op : to;
	}
	for (const struct op *op = from; op < to; op++)
		if (killed_by(story->arena, op) != NULL && count++ < KILLS_TOLD)
			kills[count - 1] = op;
	for (size_t i = 0; count <= KILLS_TOLD && i < count; i++)
		story_at(story, kills[i]->time, "%s killed.", killed_by(story->arena, kills[i]));
	if (count > KILLS_TOLD)
		story_add(story, "%s there were %zu kills.",
		    story->op_count > 1 ? "Between these operations" : "Meanwhile", count);
}

/* ---- the explanation ------------------------------------------------------------------------ */

/* Adds the last message that a node got before its answer, and the chain that led to it from the request. */
static void
add_last_chain(struct story *story, const struct trace *trace, struct exchange exchange)
{
	const struct trace_message *m = exchange.reply;

	for (int count = 0; m != NULL && m->sent > exchange.request->sent && count < CHAIN_TOLD; count++) {
		m = trace_last_heard(trace, m->src, m->sent);
		story_message(story, m != NULL && (count == 0 || m->sent > exchange.request->sent) ? m : NULL);
	}
}

static bool
is_asked_once(const struct trace *trace, const struct trace_message *request, const struct value *value)
{
	for (const struct trace_message *m = trace->messages; m < trace->messages + trace->message_count; m++)
		if (m != request && trace_is_client(trace, m->src) && evidence_contains(m->body, value))
			return false;
	return true;
}

/* If a request has a text that no other one has, such as a record, adds the first message that took it to a node. */
static void
add_carrier(struct story *story, const struct trace *trace, const struct trace_message *request, int node)
{
	for (size_t i = 0; request != NULL && request->body->type == VALUE_MAP && i + 1 < request->body->count;
	     i += 2) {
		const struct value *text = request->body->items[i + 1];

		if (text->type != VALUE_STRING || trace_is_envelope(request->body->items[i]->text) ||
		    !is_asked_once(trace, request, text))
			continue;
		for (const struct trace_message *m = request; m < trace->messages + trace->message_count; m++)
			if (m->dest == node && trace_is_inside(trace, m) && evidence_contains(m->body, text)) {
				story_message(story, m);
				return;
			}
	}
}

/* An operation may take several exchanges, such as a sync and a read. Adds the one before that which its row shows. */
static void
add_earlier_exchange(struct story *story, const struct evidence *evidence, const struct op *op)
{
	const struct trace *trace = evidence->trace;
	const struct trace_message *request = trace_exchange(trace, evidence->history, op).request;

	for (const struct trace_message *m = request;
	     m != NULL && m-- > trace->messages && m->sent_ns >= evidence_began(evidence, op);)
		if (m->src == request->src && m->sent_ns < request->sent_ns) {
			story_message(story, m);
			story_message(story, trace_reply(trace, m));
			return;
		}
}

/* Joins two sentences, of which any may be NULL. */
static const char *
joined(struct arena *arena, const char *first, const char *second)
{
	if (first == NULL || second == NULL)
		return first != NULL ? first : second;
	return arena_printf(arena, "%s %s", first, second);
}

/* A fault that comes after the story's last operation explains nothing. */
static const char *
usual_hint(const struct story *story, const struct evidence *evidence, const struct advice *row)
{
	const int64_t end = story->op_count > 0 ? story->ops[story->op_count - 1]->time : INT64_MAX;

	return joined(story->arena, evidence_kill(evidence, NULL, 0, end) != NULL ? row->after_kill : NULL,
	    joined(story->arena, row->hint, had_fault_by(evidence, end) ? row->after_fault : NULL));
}

/* Adds the ways of the first operation's text to the node of the last operation, and of that one's answer. */
static void
add_ways(struct story *story, const struct evidence *evidence)
{
	const struct trace *trace = evidence->trace;
	const struct op *first = story->ops[0], *last = story->ops[story->op_count - 1];

	if (first != last && last->node != NULL)
		add_carrier(story, trace, trace_exchange(trace, evidence->history, first).request,
		    trace_endpoint(trace, last->node));
	add_last_chain(story, trace, trace_exchange(trace, evidence->history, last));
}

/* After a fault, the rare messages that story_context() adds say more than the way of one operation. */
static void
advise(struct story *story, const struct evidence *evidence, const char *name)
{
	for (const struct advice *row = evidence->explainer->advice; row != NULL && row->error != NULL; row++) {
		if (strcmp(row->error, name) != 0)
			continue;
		story->promised = row->promised;
		story->usual = usual_hint(story, evidence, row);
		if (row->is_ignorance && story->op_count == 2)
			story_contact(story, evidence, story->ops[0], story->ops[1]);
		if (story->op_count > 0 && !evidence_has_faults(evidence))
			add_ways(story, evidence);
	}
}

/* An error that its checker has put into words (named_error_tell()). */
static bool
why_told(struct story *story, const struct evidence *evidence)
{
	const char *name = "";
	const struct value *error = evidence_error(evidence, &name);
	const struct value *seen = value_get(error, "seen"), *ops = value_get(error, "ops");

	if (seen == NULL || seen->type != VALUE_STRING || !value_is_sequence(ops) ||
	    evidence_meaning(evidence, name) == NULL)
		return false;
	story_title_of_error(story, evidence, name);
	story_printf(story, seen, "%s", seen->text);
	for (size_t i = 0; i < ops->count; i++) {
		const struct op *op = evidence_op(evidence, ops->items[i]);

		story_op(story, op);
		if (op == NULL)
			continue;
		story_message(story, trace_exchange(evidence->trace, evidence->history, op).reply);
		if (i + 1 == ops->count)
			add_earlier_exchange(story, evidence, op);
		if (i + 1 == ops->count && evidence_has_failed(op) && !evidence_is_refusal(evidence, op))
			story_failed_op(story, evidence, op, evidence_began(evidence, op));
	}
	advise(story, evidence, name);
	return true;
}

/* What the workload's checker has found. */
static bool
why_workload(struct story *story, const struct evidence *evidence)
{
	why_fn *why = evidence->explainer->why;

	if (!why_told(story, evidence) &&
	    (why == NULL || !evidence_is_invalid(evidence, "workload") || !why(story, evidence, NULL)))
		return false;
	why_services(story, evidence);
	return true;
}

/* A checker that finds no dependency between transactions has found no anomaly either. */
static bool
why_failed(struct story *story, const struct evidence *evidence)
{
	bool has_anomaly = evidence_is_invalid(evidence, "workload") && !results_lack_transactions(evidence->results);

	if (why_storm(story, evidence) || why_message_limit(story, evidence))
		return true;
	/* Other failures follow from these, so they come first. */
	if (why_violation(story, evidence) || why_unsupported(story, evidence) || why_too_short(story, evidence))
		return true;
	if (has_anomaly)
		return why_workload(story, evidence) || why_verdict(story, evidence);
	return why_stalled(story, evidence) || why_rule(story, evidence, "late-reply", NULL) ||
	       why_workload(story, evidence) || why_verdict(story, evidence);
}

bool
why_explain(struct story *story, const struct evidence *evidence, const struct value *subject)
{
	why_fn *why = evidence->explainer->why;

	if (subject != NULL)
		return why != NULL && why(story, evidence, subject);
	if (verdict_of(evidence->results) == VERDICT_VALID || !why_failed(story, evidence))
		return false;
	if (story->cause == NULL)
		tell_kills(story, evidence->history);
	story_context(story, evidence);
	story_order_ops(story);
	if (story->hint == NULL)
		story->hint = story->usual;
	return true;
}
