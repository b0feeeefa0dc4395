/* Why a counter is wrong: what the final reads are, and what the wrong one is the sum of. */
#include <inttypes.h>
#include <string.h>

#include "why.h"

#define NODES_SHOWN 64

/* What the clients of each node have added. */
struct sums {
	const char *nodes[NODES_SHOWN];
	int64_t own[NODES_SHOWN];
	size_t count;
	int64_t total;
	int64_t most, least; /* the sum of all positive, and of all negative adds, also of those with unknown outcome */
	const struct op *last; /* the last add that was acknowledged */
	bool certain;          /* the outcome of every add is known */
};

static void
add(struct sums *sums, const struct op *op)
{
	int64_t delta = op->value->integer;
	size_t k = 0;

	if (delta > 0)
		sums->most += delta;
	else
		sums->least += delta;
	if (op->type != OP_OK) {
		sums->certain = false;
		return;
	}
	sums->total += delta;
	sums->last = op;
	if (op->node == NULL)
		return;
	while (k < sums->count && strcmp(sums->nodes[k], op->node) != 0)
		k++;
	if (k == NODES_SHOWN)
		return;
	if (k == sums->count) {
		sums->nodes[sums->count] = op->node;
		sums->own[sums->count++] = 0;
	}
	sums->own[k] += delta;
}

static void
add_all(struct sums *sums, const struct history *history)
{
	*sums = (struct sums){.certain = true};
	for (size_t i = 0; i < history->count; i++) {
		const struct op *op = &history->ops[i];

		if (op->type != OP_INVOKE && op->type != OP_FAIL && strcmp(op->f, "add") == 0 &&
		    op->value->type == VALUE_INT)
			add(sums, op);
	}
}

/* Says what the wrong value is equal to. With fewer than three nodes such a sum would fit by mere chance. */
static void
tell_sum(struct story *story, const struct sums *sums, const char *node, int64_t value)
{
	if (value > sums->most || value < sums->least)
		story_add(
		    story, "%" PRId64 " is %s than any sum of the adds.", value, value > sums->most ? "more" : "less");
	for (size_t i = 0; sums->certain && sums->count >= 3 && node != NULL && i < sums->count; i++)
		if (strcmp(sums->nodes[i], node) == 0 && sums->own[i] == value && value != 0)
			story_add(story, "%" PRId64 " is the sum of what clients added at %s itself.", value, node);
}

/* Says whether the node that answered has missed a message of another node. */
static void
tell_losses(struct story *story, const struct evidence *evidence, const struct op *read)
{
	const struct trace *trace = evidence->trace;
	int node = read->node != NULL ? trace_endpoint(trace, read->node) : -1;
	const struct trace_message *lost = NULL;
	size_t count = 0;

	for (const struct trace_message *m = trace->messages; m < trace->messages + trace->message_count; m++)
		if (m->dest == node && m->dropped != NULL && !m->is_segment &&
		    trace->endpoints[m->src].kind == ENDPOINT_NODE) {
			lost = m;
			count++;
		}
	if (lost == NULL)
		return;
	story_sent(story, lost, "%s sent %s to %s, but the message was %s%s.", trace_name(trace, lost->src), lost->type,
	    read->node, story_lost(story->arena, lost),
	    count > 1 ? arena_printf(story->arena, ". In all, %zu messages to %s were lost", count, read->node) : "");
	for (const struct trace_message *m = lost + 1; m < trace->messages + trace->message_count; m++)
		if (m->src == lost->src && m->dest == node)
			return;
	story_add(story, "%s sent nothing to %s after that.", trace_name(trace, lost->src), read->node);
	if (story->hint == NULL)
		story->hint =
		    "A message can be lost, and this one was never repeated. Nodes must keep sending their counts, "
		    "in a form that does no harm if it arrives twice.";
}

/* Says so if nodes gossip, but one has sent nothing since it acknowledged an add that the read may lack. */
static void
tell_unshared(struct story *story, const struct evidence *evidence, const struct op *read)
{
	const struct trace *trace = evidence->trace;
	int64_t *spoke_ns = arena_zero(story->arena, (trace->endpoint_count + 1) * sizeof(*spoke_ns));

	if (read->node == NULL || !evidence_sends_to(evidence, ENDPOINT_NODE) || trace->message_count >= trace->limit)
		return;
	for (const struct trace_message *m = trace->messages; m < trace->messages + trace->message_count; m++)
		if (trace_is_inside(trace, m))
			spoke_ns[m->src] = m->sent_ns;
	for (const struct op *add = evidence->history->ops; add < read; add++) {
		const int node = add->node != NULL ? trace_endpoint(trace, add->node) : -1;

		if (node < 0 || add->type != OP_OK || strcmp(add->f, "add") != 0 || add->value->integer == 0 ||
		    strcmp(add->node, read->node) == 0 || spoke_ns[node] >= evidence_began(evidence, add))
			continue;
		story_done(story, add,
		    "%s acknowledged an add of %s, and never sent a message to another server again.", add->node,
		    story_value(story->arena, add->value));
		if (story->hint == NULL && evidence_kill(evidence, add->node, add->time, read->time) == NULL)
			story_printf(story, hint,
			    "%s has stopped sending its count. Check that its timer repeats, and that an add leads to "
			    "a message.",
			    add->node);
		return;
	}
}

/* Says so if the nodes keep their counts in a service, but no read of that came back while the client waited. */
static void
tell_unread(struct story *story, const struct evidence *evidence, const struct op *read)
{
	const struct trace *trace = evidence->trace;
	const struct exchange e = trace_exchange(trace, evidence->history, read);

	if (e.reply == NULL || evidence_sends_to(evidence, ENDPOINT_NODE) ||
	    !evidence_sends_to(evidence, ENDPOINT_SERVICE))
		return;
	for (const struct trace_message *m = e.request; m < e.reply; m++)
		if (m->dest == e.reply->src && trace->endpoints[m->src].kind == ENDPOINT_SERVICE &&
		    m->ended < e.reply->sent && strcmp(m->type, "write_ok") != 0)
			return;
	if (story->hint == NULL)
		story_printf(story, hint,
		    "%s answered before any read of the service had returned. It probably does not wait for its reads, "
		    "or answers from a copy of its own.",
		    read->node);
}

/* Says so if the values that a service returned while the client waited add up to the right answer. */
static void
tell_miscounted(struct story *story, const struct evidence *evidence, const struct op *read, int64_t total)
{
	const struct trace *trace = evidence->trace;
	const struct exchange e = trace_exchange(trace, evidence->history, read);
	uint64_t sum = 0; /* a node can store any numbers, and they may overflow */
	size_t count = 0;

	for (const struct trace_message *m = e.request; e.reply != NULL && m < e.reply; m++) {
		const struct value *value = value_get(m->body, "value");

		if (m->dest != e.reply->src || trace->endpoints[m->src].kind != ENDPOINT_SERVICE ||
		    m->ended > e.reply->sent || value == NULL || value->type != VALUE_INT)
			continue;
		sum += (uint64_t)value->integer;
		count++;
	}
	if (story->hint == NULL && count > 0 && sum == (uint64_t)total)
		story_printf(story, hint,
		    "The values that %s had just read from the service add up to %" PRId64
		    ", so its read handler probably sums them wrongly. Can one result replace another, as when "
		    "concurrent callbacks update one variable, or does a missing key end the sum?",
		    read->node, total);
}

/* ---- the story ------------------------------------------------------------------------------- */

static const char *
all_reads(struct story *story, const struct evidence *evidence)
{
	const char *names[NODES_SHOWN];
	size_t count = 0;

	for (size_t i = 0; i < evidence->history->count && count < NODES_SHOWN; i++) {
		const struct op *op = &evidence->history->ops[i];

		if (op->final && op->type == OP_OK)
			names[count++] = arena_printf(story->arena, "%s%s%s", story_value(story->arena, op->value),
			    op->node != NULL ? " at " : "", op->node != NULL ? op->node : "");
	}
	return story_list(story->arena, names, count);
}

bool
why_counter(struct story *story, const struct evidence *evidence, const struct value *subject)
{
	const struct value *errors = value_get(value_get(evidence->results, "workload"), "errors");
	const struct op *wrong;
	struct sums sums;

	if (subject != NULL) {
		story_add(story, "A counter has no elements that could be followed.");
		return false;
	}
	wrong = errors != NULL && errors->type == VALUE_LIST ? evidence_op(evidence, errors->items[0]) : NULL;
	if (wrong == NULL || wrong->value->type != VALUE_INT)
		return false;
	add_all(&sums, evidence->history);
	story_printf(story, title, "The counter is wrong: the final read%s%s returned %" PRId64 "%s",
	    wrong->node != NULL ? " at " : "", wrong->node != NULL ? wrong->node : "", wrong->value->integer,
	    sums.certain ? arena_printf(story->arena, " instead of %" PRId64, sums.total)
			 : ", which the adds cannot explain");
	story_printf(story, promised, "After the last add, every node eventually returns the sum of all adds.");
	story_printf(story, seen, "The acknowledged adds sum to %" PRId64 "%s. The final reads: %s.", sums.total,
	    sums.certain ? "" : ", and some adds have an unknown outcome", all_reads(story, evidence));
	story_op(story, wrong);
	story_message(story, trace_exchange(evidence->trace, evidence->history, wrong).reply);
	story->culprit = wrong->node;
	tell_sum(story, &sums, wrong->node, wrong->value->integer);
	if (sums.last != NULL)
		story_contact(story, evidence, sums.last, wrong);
	if (wrong->value->integer > sums.most || (wrong->value->integer < sums.least && sums.least < 0))
		story->hint =
		    "An add was probably counted twice: a message that is repeated or duplicated is applied "
		    "again, counts are merged by adding them up, or a node sends the total in place of its own count.";
	else
		story_ignored_cas(story, evidence, "add_ok");
	if (wrong->value->integer <= sums.most) /* no loss can explain more than all adds */
		tell_losses(story, evidence, wrong);
	tell_unshared(story, evidence, wrong);
	tell_unread(story, evidence, wrong);
	if (sums.certain)
		tell_miscounted(story, evidence, wrong, sums.total);
	if (story->hint == NULL && !evidence_has_faults(evidence) && evidence_sends_to(evidence, ENDPOINT_NODE) &&
	    !evidence_sends_to(evidence, ENDPOINT_SERVICE))
		story->hint = "No message was lost, so check what a node sends, and how it merges what it gets. Keep a "
			      "count for each node, and never let an older count replace a newer one.";
	return true;
}
