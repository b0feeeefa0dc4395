/* Why operations did not succeed: which ones, since when, and what became of their requests. */
#include <string.h>

#include "harness/check/silence.h"
#include "node.h"
#include "why_internal.h"

/* The failed operations of one kind that follow its last success. */
struct stall {
	const struct op *succeeded; /* NULL: none ever did */
	const struct op *first, *last;
	size_t count;
};

static const char *
node_of(const struct op *op)
{
	return op->node != NULL ? op->node : "a node";
}

static const struct value *
exception_data(const struct op *op, const char *key)
{
	return value_get(value_get(op->exception, "data"), key);
}

static bool
is_malformed(const struct op *op)
{
	return value_is_keyword(exception_data(op, "type"), "malformed-rpc-response");
}

/* The name of the error that the node answered, or NULL. */
static const char *
error_of(const struct op *op)
{
	const struct value *name = value_is_sequence(op->error) && op->error->count > 0 ? op->error->items[0] : NULL;

	if (value_is_keyword(exception_data(op, "type"), "rpc-error"))
		name = exception_data(op, "name");
	return name != NULL && name->type == VALUE_KEYWORD ? name->text : NULL;
}

/* The request at which an operation failed. It may be a further one, such as the commit behind a poll. */
static const char *
request_of(const struct evidence *evidence, const struct op *op)
{
	const struct trace_message *request = trace_last_exchange(evidence->trace, evidence->history, op).request;

	return request != NULL ? request->type : op->f;
}

/* Says in a clause how an operation failed: "n0 did not answer a read". */
static const char *
failure_of(struct story *story, const struct evidence *evidence, const struct op *op)
{
	const struct trace_message *request = trace_last_exchange(evidence->trace, evidence->history, op).request;
	const char *what = story_article(story->arena, request_of(evidence, op));

	if (request != NULL && request->copies == 0)
		return arena_printf(story->arena, "%s never reached %s", what, node_of(op));
	if (evidence_timed_out(op))
		return arena_printf(story->arena, "%s did not answer %s", node_of(op), what);
	if (error_of(op) != NULL)
		return arena_printf(story->arena, "%s answered %s with an error (%s)", node_of(op), what, error_of(op));
	return arena_printf(story->arena, "%s answered %s with a reply that the client rejects", node_of(op), what);
}

static void
tell_error(struct story *story, const struct op *op, struct exchange exchange)
{
	const struct value *code = value_get(exchange.reply->body, "code"),
			   *text = value_get(exchange.reply->body, "text");
	int64_t number = code != NULL && code->type == VALUE_INT ? code->integer : -1;

	story_sent(story, exchange.reply, "%s answered the %s with error %s%s%s.", op->node, exchange.request->type,
	    story_value(story->arena, code != NULL ? code : &value_nil), text != NULL ? ": " : "",
	    text != NULL ? story_value(story->arena, text) : "");
	if (number == ERROR_NOT_SUPPORTED)
		story_printf(
		    story, hint, "Error 10 says that the node does not handle %s yet.", exchange.request->type);
	else if (number == ERROR_CRASH)
		story_printf(story, hint, "Error 13 usually means that the handler of %s threw or returned an error.",
		    exchange.request->type);
}

void
story_failed_op(struct story *story, const struct evidence *evidence, const struct op *op, int64_t since)
{
	const struct exchange exchange = trace_last_exchange(evidence->trace, evidence->history, op);
	const struct trace_message *request = exchange.request, *reply = exchange.reply;

	story_op(story, op);
	story_message(story, request);
	story_message(story, reply);
	story->culprit = op->node;
	if (request == NULL) {
		if (op->error != NULL)
			story_at(story, op->time, "the %s ended with %s.", op->f, story_value(story->arena, op->error));
		return;
	}
	if (request->dropped != NULL) {
		story_at(story, request->ended_ns, "the %s was lost on its way to %s (%s).", request->type, op->node,
		    request->dropped);
		return;
	}
	if (request->ended == TRACE_NEVER || request->ended_ns > op->time) {
		story_at(story, op->time, "the client timed out before its %s reached %s.", request->type, op->node);
		return;
	}
	story_ended(
	    story, request, "%s received %s from a client.", op->node, story_article(story->arena, request->type));
	if (reply != NULL && strcmp(reply->type, "error") != 0) {
		story_sent(story, reply, "%s answered with %s, which the client rejected.", op->node, reply->type);
		if (op->error != NULL)
			story_add(story, "The client says: %s", story_value(story->arena, op->error));
		return;
	}
	if (reply != NULL)
		tell_error(story, op, exchange);
	if (!op_error_is(op, "not-supported") && !op_error_is(op, "malformed-request"))
		story_activity(story, evidence, exchange, since, op->time);
	if (reply == NULL)
		story_at(story, op->time, "the client timed out: it had no answer after %s.",
		    story_duration(story->arena, op->time - request->sent_ns));
}

/* Explains an operation that failed since its node's reply violated the protocol. */
static bool
why_rejected(struct story *story, const struct evidence *evidence, const struct op *op)
{
	if (op == NULL || op->node == NULL)
		return false;
	if (is_malformed(op))
		return why_rule(story, evidence, "schema", op->node);
	return evidence_timed_out(op) && why_rule(story, evidence, "in-reply-to", op->node);
}

/* ---- stalls ----------------------------------------------------------------------------- */

/* Looks at one node or, with NULL, at all of them. It ignores what ends after the time `until`. */
static struct stall
find_stall(const struct history *h, const char *node, const char *f, int64_t until)
{
	struct stall stall = {0};

	for (const struct op *op = h->ops + h->count; op-- > h->ops && stall.succeeded == NULL;) {
		if (!op_is_client(op) || op->time > until || strcmp(op->f, f) != 0 ||
		    (node != NULL && (op->node == NULL || strcmp(op->node, node) != 0)))
			continue;
		if (op->type == OP_OK) {
			stall.succeeded = op;
		} else if (evidence_has_failed(op)) {
			stall.first = op;
			stall.last = stall.last != NULL ? stall.last : op;
			stall.count++;
		}
	}
	return stall;
}

/* The title is `summary`, and how the last operation failed. */
static void
tell_stall(
    struct story *story, const struct evidence *evidence, struct stall stall, const char *node, const char *summary)
{
	const char *where = node != NULL ? arena_printf(story->arena, " at %s", node) : "", *f = stall.last->f;
	int64_t began = evidence_began(evidence, stall.last);
	const char *hint;

	if (why_rejected(story, evidence, stall.last))
		return;
	story_printf(story, title, "%s: %s", summary, failure_of(story, evidence, stall.last));
	story->from_ns = evidence_began(evidence, stall.first);
	story->to_ns = stall.last->time;
	if (stall.succeeded != NULL)
		story_printf(story, seen, "The last %s that succeeded%s ended at %s. Clients tried %zu more, until %s.",
		    f, where, story_time(story->arena, stall.succeeded->time), stall.count,
		    story_time(story->arena, story->to_ns));
	else
		story_printf(story, seen, "No %s succeeded%s. Clients tried %zu, from %s to %s.", f, where, stall.count,
		    story_time(story->arena, story->from_ns), story_time(story->arena, story->to_ns));
	story_op(story, stall.succeeded);
	story_op(story, stall.first);
	story->culprit = stall.last->node;
	hint = story_retries(story, evidence);
	/* An error may come at once, so what the nodes did before it counts, too. */
	story_failed_op(story, evidence, stall.last, evidence_timed_out(stall.last) ? began : story->from_ns);
	story_origin(story, evidence, began);
	story->hint = story->hint != NULL ? story->hint : hint;
}

/* Whether the failure lies in the program's handler, whatever the network and the state are. */
static bool
is_unsupported(const struct op *op)
{
	const char *error = error_of(op) != NULL ? error_of(op) : "";

	return is_malformed(op) || strcmp(error, "not-supported") == 0 || strcmp(error, "malformed-request") == 0 ||
	       strcmp(error, "crash") == 0;
}

/* Explains the first kind of operation that never succeeded, and whose last failure `counts`. */
static bool
why_never(struct story *story, const struct evidence *evidence, bool (*counts)(const struct op *))
{
	const struct value *by_f = value_get(value_get(evidence->results, "stats"), "by-f");
	struct stall chosen = {0};

	for (size_t i = 0; by_f != NULL && i + 1 < by_f->count; i += 2) {
		struct stall stall;

		if (verdict_of(by_f->items[i + 1]) != VERDICT_INVALID || stats_may_fail(by_f->items[i]->text))
			continue;
		stall = find_stall(evidence->history, NULL, by_f->items[i]->text, INT64_MAX);
		/* Reads are rightly refused for ever if writes do not work. */
		if (stall.count > 0 && counts(stall.last) &&
		    (chosen.count == 0 ||
			(evidence_is_refusal(evidence, chosen.last) && !evidence_is_refusal(evidence, stall.last))))
			chosen = stall;
	}
	if (chosen.count == 0)
		return false;
	story->promised = "At least one operation of each kind succeeds.";
	tell_stall(story, evidence, chosen, NULL, arena_printf(story->arena, "No %s ever succeeded", chosen.last->f));
	if (results_warning(evidence->results) != NULL)
		story_add(story, "The checker warns: %s.", results_warning(evidence->results));
	return true;
}

bool
why_unsupported(struct story *story, const struct evidence *evidence)
{
	return !evidence->ignores_stats && why_never(story, evidence, is_unsupported);
}

static const char *
names_of(struct arena *arena, const struct value *nodes)
{
	const char **names = arena_zero(arena, (nodes->count + 1) * sizeof(*names));

	for (size_t i = 0; i < nodes->count; i++)
		names[i] = nodes->items[i]->type == VALUE_STRING ? nodes->items[i]->text : "?";
	return story_list(arena, names, nodes->count);
}

/* Says why the node should have served although faults lasted. `core` is the one that it was in. */
static void
tell_core(struct story *story, const char *node, const struct value *core)
{
	if (core->count == 1) {
		story_add(story, "Meanwhile %s was running, which is all that --core one assumes.", node);
		return;
	}
	story_add(story, "Meanwhile %s were running, and could all talk to each other.", names_of(story->arena, core));
	story->hint =
	    "These nodes must get by without the others. Look for an outside node that they wait for, such as a "
	    "leader that only some of them reach, or for one that keeps disturbing them.";
}

static void
tell_promise(struct story *story, const struct evidence *evidence)
{
	const struct value *size = value_get(value_get(evidence->results, "liveness"), "core");

	if (size != NULL && size->type == VALUE_KEYWORD) {
		story->title = "A healthy node is stuck while faults last elsewhere";
		story_printf(story, promised,
		    "While faults last, every node of a healthy core completes every kind of operation (--core %s).",
		    size->text);
	} else if (evidence_has_faults(evidence)) {
		story->title = "A node did not recover";
		story->promised = "Once faults have stopped, every node completes every kind of operation.";
	} else {
		story->title = "A node is stuck without any fault";
		story->promised = "Every node completes every kind of operation.";
	}
}

/* A failure makes a node prove all kinds of operation anew, so only some of the unproven ones may have failed last. */
static bool
why_liveness(struct story *story, const struct evidence *evidence)
{
	const struct value *unproven = value_get(value_get(evidence->results, "liveness"), "unproven");
	const struct value *until = value_get(value_get(evidence->results, "liveness"), "until"), *core = NULL;
	struct stall chosen = {0};

	if (!evidence_is_invalid(evidence, "liveness"))
		return false;
	tell_promise(story, evidence);
	for (size_t i = 0; value_is_sequence(unproven) && i < unproven->count; i++) {
		const struct value *node = value_get(unproven->items[i], "node"),
				   *f = value_get(unproven->items[i], "f");
		struct stall stall = {0};

		if (node != NULL && node->type == VALUE_STRING && f != NULL && f->type == VALUE_KEYWORD)
			stall = find_stall(evidence->history, node->text, f->text,
			    until != NULL && until->type == VALUE_INT ? until->integer : INT64_MAX);
		if (stall.count > 0 && (chosen.count == 0 || evidence_is_refusal(evidence, chosen.last))) {
			chosen = stall;
			core = value_get(unproven->items[i], "core");
		}
	}
	if (chosen.count == 0)
		return true;
	tell_stall(story, evidence, chosen, chosen.last->node, story->title);
	if (value_is_sequence(core))
		tell_core(story, chosen.last->node, core);
	return true;
}

/* The first failed operation, or NULL. Right refusals, and requests whose node was killed meanwhile, come last. */
static const struct op *
telling_failure(const struct evidence *evidence)
{
	const struct history *h = evidence->history;
	const struct op *first = NULL;

	for (const struct op *op = h->ops; op < h->ops + h->count; op++) {
		if (!evidence_has_failed(op))
			continue;
		if (!evidence_is_refusal(evidence, op) &&
		    evidence_kill(evidence, op->node, evidence_began(evidence, op), op->time) == NULL)
			return op;
		first = first != NULL ? first : op;
	}
	return first;
}

static bool
why_availability(struct story *story, const struct evidence *evidence)
{
	const struct value *stats = value_get(evidence->results, "stats");
	const struct value *ok = value_get(stats, "ok-count"), *all = value_get(stats, "count");
	const struct op *failed;

	if (!evidence_is_invalid(evidence, "availability"))
		return false;
	failed = telling_failure(evidence);
	if (why_rejected(story, evidence, failed))
		return true;
	story->title = "Too few operations succeeded";
	if (evidence->check != NULL && evidence->check->availability == AVAILABILITY_TOTAL)
		story->promised = "Every request succeeds, even during faults (--availability total).";
	else
		story->promised = "As many requests succeed as --availability demands.";
	if (ok != NULL && all != NULL)
		story_printf(story, seen, "%s of %s operations succeeded.", story_value(story->arena, ok),
		    story_value(story->arena, all));
	if (failed == NULL)
		return true;
	story_printf(story, title, "%s: %s", story->title, failure_of(story, evidence, failed));
	story_failed_op(story, evidence, failed, evidence_began(evidence, failed));
	return true;
}

bool
why_silence(struct story *story, const struct evidence *evidence)
{
	const struct op *op = evidence_op(evidence, value_get(value_get(evidence->results, "workload"), SILENCE_KEY));

	if (op == NULL)
		return false;
	story_printf(story, title, "The first time-out without a fault: %s", failure_of(story, evidence, op));
	story_failed_op(story, evidence, op, evidence_began(evidence, op));
	return true;
}

static bool
has_crash_reply(const struct evidence *evidence, const struct op *op)
{
	const struct trace_message *reply = trace_last_exchange(evidence->trace, evidence->history, op).reply;
	const struct value *code = reply != NULL ? value_get(reply->body, "code") : NULL;

	return code != NULL && code->type == VALUE_INT && code->integer == ERROR_CRASH;
}

bool
why_many_failed(struct story *story, const struct evidence *evidence)
{
	const struct history *h = evidence->history;

	for (const struct op *op = h->ops; op < h->ops + h->count; op++)
		if (evidence_has_failed(op) && !evidence_is_refusal(evidence, op)) {
			story_printf(
			    story, title, "Many operations failed. The first: %s", failure_of(story, evidence, op));
			story_failed_op(story, evidence, op, evidence_began(evidence, op));
			return true;
		}
	return false;
}

bool
why_handler_failed(struct story *story, const struct evidence *evidence)
{
	const struct history *h = evidence->history;

	for (const struct op *op = h->ops; op < h->ops + h->count; op++)
		if (op_is_client(op) && op->type == OP_INFO && !op->timed_out && has_crash_reply(evidence, op)) {
			story_printf(story, title, "The first error 13: %s", failure_of(story, evidence, op));
			story_failed_op(story, evidence, op, evidence_began(evidence, op));
			return true;
		}
	return false;
}

/* ---- final reads -------------------------------------------------------------------------- */

void
story_final_failure(struct story *story, const struct evidence *evidence, const struct op *op, const char *result)
{
	const char *asked = request_of(evidence, op), *hint;
	int64_t began = evidence_began(evidence, op);

	if (why_rejected(story, evidence, op))
		return;
	if (evidence_timed_out(op) && strcmp(asked, op->f) == 0)
		story_printf(story, title, "The final %s at %s timed out after %s", op->f, node_of(op),
		    story_duration(story->arena, op->time - began));
	else
		story_printf(story, title, "The final %s failed: %s", op->f, failure_of(story, evidence, op));
	story_printf(story, promised, "At the end of the test, every node answers a final %s in time.", op->f);
	story->seen = result;
	story->from_ns = began;
	story->to_ns = op->time;
	story->culprit = op->node;
	hint = story_retries(story, evidence);
	story_failed_op(story, evidence, op, began);
	story->hint = story->hint != NULL ? story->hint : hint;
}

/* A checker that has no final read to judge cannot decide. */
static bool
why_unjudged(struct story *story, const struct evidence *evidence)
{
	const struct value *result = value_get(evidence->results, "workload");
	const struct history *h = evidence->history;

	for (const struct op *op = h->ops + h->count;
	     result != NULL && verdict_of(result) == VERDICT_UNKNOWN && op-- > h->ops;) {
		if (!op->final || !evidence_has_failed(op) || find_stall(h, op->node, op->f, INT64_MAX).count == 0)
			continue;
		story_final_failure(story, evidence, op,
		    arena_printf(story->arena, "The checker cannot judge the run without the final %ss.", op->f));
		return true;
	}
	return false;
}

bool
why_stalled(struct story *story, const struct evidence *evidence)
{
	return why_liveness(story, evidence) ||
	       (!evidence->ignores_stats && why_never(story, evidence, evidence_has_failed)) ||
	       why_availability(story, evidence) || why_unjudged(story, evidence);
}
