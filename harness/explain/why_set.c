/* Why an element is missing: which messages carried it, and what became of them. */
#include <stdlib.h>
#include <string.h>

#include "common/toolkit/array.h"
#include "harness/value/value_table.h"
#include "why_set_internal.h"

/* ---- the operations ------------------------------------------------------------------- */

static bool
holds(const struct value *list, const struct value *element)
{
	for (size_t i = 0; (list->type == VALUE_VECTOR || list->type == VALUE_SET) && i < list->count; i++)
		if (value_equal(value_at(list, i), element))
			return true;
	return false;
}

/* Whether a read that began after the element was acknowledged lacks it. */
static bool
lacks(const struct quest *q, const struct op *read)
{
	return q->add != NULL && q->evidence->history->ops[read->pair].time >= q->add->time &&
	       !holds(read->value, q->element);
}

static const struct value *
added_by(const struct quest *q, const struct op *op)
{
	return q->protocol->added != NULL ? q->protocol->added(op->value) : op->value;
}

/* The last answer of each node counts: what an earlier one lacked was only late. */
static void
find_ops(struct quest *q)
{
	const struct history *h = q->evidence->history;
	const char *seen[64];
	size_t count = 0;

	for (size_t i = 0; i < h->count && q->add == NULL; i++)
		if (op_is_client(&h->ops[i]) && h->ops[i].type != OP_INVOKE && strcmp(h->ops[i].f, "read") != 0 &&
		    value_equal(added_by(q, &h->ops[i]), q->element))
			q->add = &h->ops[i];
	for (size_t i = h->count; i-- > 0 && count < sizeof(seen) / sizeof(seen[0]);) {
		const struct op *op = &h->ops[i];
		size_t k = 0;

		if (op->type != OP_OK || strcmp(op->f, "read") != 0 || !op_is_client(op))
			continue;
		while (k < count && op->node != NULL && strcmp(seen[k], op->node) != 0)
			k++;
		if (k < count)
			continue;
		if (op->node != NULL)
			seen[count++] = op->node;
		if (!lacks(q, op))
			continue;
		if (q->read == NULL)
			q->read = op;
		if (op->node != NULL)
			q->without[q->without_count++] = op->node;
	}
}

/* ---- its way ---------------------------------------------------------------------------- */

static void
note_carried(void *arg, const struct trace_message *m)
{
	struct quest *q = arg;

	if (m->sent > q->end)
		return;
	ARRAY_GROW(q->carried, q->carried_count, q->carried_capacity);
	q->carried[q->carried_count++] = m;
}

bool
quest_knew(const struct quest *q, int endpoint)
{
	return carriers_learned(q->carriers, q->element, endpoint) <= q->end;
}

const char *
quest_knowing(const struct quest *q, size_t *count)
{
	const char *names[64];

	*count = 0;
	for (size_t e = 0; e < q->trace->endpoint_count && *count < sizeof(names) / sizeof(names[0]); e++)
		if (q->trace->endpoints[e].kind != ENDPOINT_CLIENT && quest_knew(q, (int)e))
			names[(*count)++] = trace_name(q->trace, (int)e);
	return story_list(q->story->arena, names, *count);
}

const struct trace_message *
quest_tell_received(struct quest *q, int endpoint)
{
	size_t place = carriers_learned(q->carriers, q->element, endpoint);
	const struct trace_message *m;

	if (place > q->end)
		return NULL;
	m = &q->trace->messages[q->trace->events[place].message];
	story_ended(q->story, m, "%s received %s from %s.", trace_name(q->trace, endpoint), q->name,
	    q->trace->endpoints[m->src].kind == ENDPOINT_CLIENT ? "a client" : trace_name(q->trace, m->src));
	return m;
}

bool
quest_was_killed(const struct quest *q, const char *node, int64_t since)
{
	return evidence_kill(q->evidence, node, since, q->answer->sent_ns) != NULL;
}

/*
 * A peer that has got the element from the sender of a lost message, and has answered; or -1. That means something
 * only if minimising has left a third node: then the failure probably needs it.
 */
static int
other_acknowledger(const struct quest *q, const struct trace_message *lost)
{
	size_t nodes = 0;

	for (size_t i = 0; i < q->trace->endpoint_count; i++)
		nodes += q->trace->endpoints[i].kind == ENDPOINT_NODE;
	for (size_t i = 0; q->story->cause != NULL && nodes >= 3 && i < q->carried_count; i++) {
		const struct trace_message *sent = q->carried[i];

		for (const struct trace_message *m = sent; sent->src == lost->src && sent->copies > 0 && m < q->answer;
		     m++)
			if (m->src == sent->dest && m->dest == sent->src && m->sent > sent->ended && m->copies > 0 &&
			    m->src != lost->dest && strcmp(m->type, sent->type) != 0)
				return m->src;
	}
	return -1;
}

/* Returns the last message between two nodes that arrived after a loss and before the read's answer, or NULL. */
static const struct trace_message *
last_after(const struct quest *q, const struct trace_message *lost, int src, int dest)
{
	for (const struct trace_message *m = q->answer; m > lost; m--)
		if (m->src == src && m->dest == dest && m->copies > 0 && m->ended < q->end)
			return m;
	return NULL;
}

/* Returns the question that a lost message has answered, if its sender never asked the like again; otherwise NULL. */
static const struct trace_message *
last_pull(const struct quest *q, const struct trace_message *lost)
{
	const struct trace_message *pull = quest_pull_for(q->trace, lost);

	if (pull == NULL)
		return NULL;
	for (const struct trace_message *m = pull + 1; m < q->answer; m++)
		if (m->src == pull->src && strcmp(m->type, pull->type) == 0)
			return NULL;
	return pull;
}

/* Pulls, acknowledgements and digests are what should have made up for the loss. */
static void
tell_later_contact(struct quest *q, const struct trace_message *lost)
{
	const struct trace_message *back = last_after(q, lost, lost->dest, lost->src), *pull = last_pull(q, lost);

	story_message(q->story, last_after(q, lost, lost->src, lost->dest));
	story_message(q->story, back);
	story_message(q->story, pull);
	if (pull != NULL)
		story_printf(q->story, hint,
		    "%s Or is %s meant to ask again? The lost %s followed its %s, and it never sent another one.",
		    q->story->hint, trace_name(q->trace, pull->src), lost->type, pull->type);
	else if (back != NULL)
		story_printf(q->story, hint,
		    "%s If it has code for that, does %s take the %s of %s for a sign that it has %s?", q->story->hint,
		    trace_name(q->trace, lost->src), back->type, trace_name(q->trace, lost->dest), q->name);
}

/* It was sent to others, but did not arrive. `last` is the last of `count` such messages between the same two nodes. */
static void
tell_lost(struct quest *q, const struct trace_message *last, size_t count)
{
	struct story *story = q->story;
	const char *from = trace_name(q->trace, last->src), *to = trace_name(q->trace, last->dest);
	const int other = other_acknowledger(q, last);

	story->culprit = from;
	quest_tell_received(q, last->src);
	story_sent(story, last, "%s sent %s to %s, in %s%s.", from, q->name, to, story_body(story->arena, last, NULL),
	    count == 1 ? "" : arena_printf(story->arena, ", the last of %zu times", count));
	if (last->dropped == NULL || last->ended > q->end) {
		q->fate = arena_printf(story->arena, "had not reached %s by its last read", q->read->node);
		story_add(story, "That message was still under way when %s answered.", q->read->node);
		return;
	}
	story_ended(story, last, "the message to %s was %s.", to, story_lost(story->arena, last));
	story_add(story, "No later message of %s carried %s to %s.", from, q->name, to);
	if (quest_was_killed(q, from, last->sent_ns))
		story_printf(
		    story, hint, "%s was killed, and probably forgot that %s still lacked %s.", from, to, q->name);
	else if (other >= 0)
		story_printf(story, hint,
		    "%s gave up on %s, but had an answer from %s. One acknowledgement probably ends the "
		    "retries for all peers. Keep track of each value for each peer, in a set that the peers do not "
		    "share.",
		    from, to, trace_name(q->trace, other));
	else if (count == 1)
		story_printf(story, hint,
		    "%s sent %s to %s once and never retried. Any message can be lost: send it again until the "
		    "receiver acknowledges it.%s",
		    from, q->name, to,
		    value_get(last->body, "msg_id") != NULL
			? " If there is a loop of retries, check that only this peer's acknowledgement ends it, and "
			  "that each attempt has a time-out of its own."
			: "");
	else
		story_printf(story, hint,
		    "%s stopped after %zu attempts. A fault can outlast any number of retries: go on until the "
		    "receiver acknowledges the value.",
		    from, count);
	if (!quest_was_killed(q, from, last->sent_ns) && other < 0)
		tell_later_contact(q, last);
}

/* Nobody has given it to the node that answered. */
static void
tell_missed(struct quest *q)
{
	const struct trace_message *last = NULL;
	size_t count = 0;

	q->fate = arena_printf(q->story->arena, "never reached %s", q->read->node);
	for (size_t i = 0; i < q->carried_count; i++)
		if (q->carried[i]->dest == q->reader)
			last = q->carried[i];
	for (size_t i = 0; i < q->carried_count && last == NULL; i++)
		if (!quest_knew(q, q->carried[i]->dest))
			last = q->carried[i];
	if (last == NULL) {
		quest_tell_unsent(q);
		return;
	}
	for (size_t i = 0; i < q->carried_count; i++)
		if (q->carried[i]->src == last->src && q->carried[i]->dest == last->dest) {
			count++;
			story_message(q->story, q->carried[i]);
		}
	tell_lost(q, last, count);
}

/* An earlier message with the same type and msg_id that the receiver has got from somebody else, or NULL. */
static const struct trace_message *
namesake(const struct trace *trace, const struct trace_message *m)
{
	const struct value *id = value_get(m->body, "msg_id");

	for (const struct trace_message *other = trace->messages; id != NULL && other < m; other++)
		if (other->dest == m->dest && other->src != m->src && other->ended < m->ended && other->copies > 0 &&
		    strcmp(other->type, m->type) == 0 && value_get(other->body, "msg_id") != NULL &&
		    value_equal(value_get(other->body, "msg_id"), id))
			return other;
	return NULL;
}

bool
quest_tell_dropped(struct quest *q, int node)
{
	const struct trace_message *with = NULL, *without = NULL;
	const char *name = trace_name(q->trace, node);

	for (const struct trace_message *m = q->told; m <= q->answer; m++) {
		const struct value *list = value_get(m->body, q->protocol->elements);

		if (m->src != node || !trace_is_client(q->trace, m->dest) || !value_is_sequence(list))
			continue;
		if (evidence_contains(list, q->element)) {
			with = m;
			without = NULL;
		} else if (without == NULL) {
			without = m;
		}
	}
	if (with == NULL || without == NULL)
		return false;
	story_sent(q->story, with, "%s answered a read with %s.", name, q->name);
	if (without != q->answer)
		story_sent(q->story, without, "%s answered its next read without %s.", name, q->name);
	story_printf(q->story, hint,
	    "%s had %s, and then dropped it. Check whether it has replaced the set instead of merging into it, or "
	    "limits its size.",
	    name, q->name);
	return true;
}

/* Other types of message may have the same number with another meaning, so this speaks of one type only. */
static void
tell_last_copy(struct quest *q, const struct trace_message *first)
{
	const struct trace_message *last = NULL;
	size_t place = first->ended;

	for (size_t i = 0; i < q->carried_count; i++) {
		const struct trace_message *m = q->carried[i];
		size_t arrival;

		if (m->dest != q->reader || m->copies == 0 || m->ended >= q->end)
			continue;
		if ((arrival = trace_last_arrival(q->trace, m, q->end)) > place) {
			last = m;
			place = arrival;
		}
	}
	if (last != NULL)
		story_arrived(q->story, q->trace, place, "%s received its last %s with %s, from %s.",
		    trace_name(q->trace, q->reader), last->type, q->name, trace_name(q->trace, last->src));
}

/* The node that answered had got it. */
static void
tell_forgotten(struct quest *q)
{
	const char *node = trace_name(q->trace, q->reader);
	const struct trace_message *first = quest_tell_received(q, q->reader), *other;

	q->story->culprit = node;
	q->fate = arena_printf(
	    q->story->arena, quest_was_killed(q, node, first->ended_ns) ? "%s lost it" : "%s does not return it", node);
	tell_last_copy(q, first);
	if (quest_was_killed(q, node, first->ended_ns))
		story_printf(q->story, hint,
		    "%s was killed after it had received %s, and probably kept it only in memory. A node must store a "
		    "value before it acknowledges it, or get it back from the others.",
		    node, q->name);
	else if (quest_tell_dropped(q, q->reader))
		return;
	else
		story_printf(q->story, hint,
		    "%s has received %s. It probably never added it to its set, or still holds it back, or has "
		    "replaced the set instead of merging into it.",
		    node, q->name);
	if (!quest_was_killed(q, node, first->ended_ns) && (other = namesake(q->trace, first)) != NULL)
		story_printf(q->story, hint,
		    "%s Or it took the message for a copy: one from %s had the same msg_id, %s.", q->story->hint,
		    trace_name(q->trace, other->src), story_value(q->story->arena, value_get(other->body, "msg_id")));
}

/* ---- the story ---------------------------------------------------------------------------- */

static void
follow(struct quest *q)
{
	const struct exchange added = trace_exchange(q->trace, q->evidence->history, q->add);
	const struct exchange read =
	    q->read != NULL ? trace_exchange(q->trace, q->evidence->history, q->read) : (struct exchange){0};

	q->told = added.request;
	q->answer = read.reply;
	if (q->told == NULL || q->told->copies == 0 || (q->read != NULL && q->answer == NULL))
		return;
	q->end = q->answer != NULL ? q->answer->sent : q->trace->event_count;
	q->reader = q->answer != NULL ? q->answer->src : q->told->dest;
	story_message(q->story, q->told);
	story_message(q->story, q->answer);
	carriers_each(q->carriers, q->element, note_carried, q);
	if (q->answer == NULL)
		return;
	if (carriers_complete(q->carriers)) {
		quest_tell_received(q, q->told->dest);
		(quest_knew(q, q->reader) ? tell_forgotten : tell_missed)(q);
	} else {
		story_contact(q->story, q->evidence, q->add, q->read);
	}
	story_sent(q->story, q->answer, "%s answered a read without %s%s.", q->read->node, q->name,
	    carriers_complete(q->carriers) && quest_knew(q, q->reader) ? ", although it had received it" : "");
}

/* How an element travelled that is where it should be. */
static void
tell_way(struct quest *q)
{
	size_t count;
	const char *names = quest_knowing(q, &count);

	story_printf(q->story, title, "How %s travelled", q->name);
	if (q->told == NULL) {
		story_add(q->story, "The messages do not show which node received %s.", q->name);
		return;
	}
	for (size_t e = 0; e < q->trace->endpoint_count; e++) {
		size_t learned = carriers_learned(q->carriers, q->element, (int)e);

		if (learned != TRACE_NEVER)
			story_message(q->story, &q->trace->messages[q->trace->events[learned].message]);
	}
	story_ended(q->story, q->told, "%s received %s from a client.", trace_name(q->trace, q->told->dest), q->name);
	if (carriers_complete(q->carriers))
		story_add(q->story, "By the end %s knew it; messages carried it %zu times.", names, q->carried_count);
	else
		story_add(q->story, "Nodes pass elements on in a form that cannot be read here.");
}

/* The lost element that got least far: its story is the shortest. */
static const struct value *
choose(const struct evidence *evidence, const struct carriers *carriers, const struct value *lost)
{
	const struct value *best = lost->items[0];
	size_t fewest = SIZE_MAX;

	for (size_t i = 0; i < lost->count && carriers_complete(carriers); i++) {
		size_t count = 0;

		for (size_t e = 0; e < evidence->trace->endpoint_count; e++)
			count += carriers_learned(carriers, lost->items[i], (int)e) != TRACE_NEVER;
		if (count < fewest) {
			fewest = count;
			best = lost->items[i];
		}
	}
	return best;
}

/* If the last read of every node has failed, returns the one at the node of q->read; otherwise NULL. */
static const struct op *
failed_final_read(const struct quest *q)
{
	const struct history *h = q->evidence->history;
	const struct op *failed = NULL;
	struct value_table nodes = {0};
	bool answered = false;

	for (const struct op *op = h->ops + h->count; !answered && op-- > h->ops;) {
		size_t known = nodes.count;

		if (!op_is_client(op) || op->type == OP_INVOKE || op->node == NULL || strcmp(op->f, "read") != 0 ||
		    value_table_add(&nodes, value_string(q->story->arena, op->node)) < known)
			continue;
		answered = op->type == OP_OK;
		if (q->read->node != NULL && strcmp(op->node, q->read->node) == 0)
			failed = op;
	}
	value_table_free(&nodes);
	return answered ? NULL : failed;
}

static bool
tell(struct quest *q, const struct value *lost)
{
	struct story *story = q->story;
	const struct op *unanswered;

	q->name = story_value(story->arena, q->element);
	find_ops(q);
	if (q->add == NULL) {
		story_add(story, "No client ever added %s.", q->name);
		return false;
	}
	if (lost != NULL && q->read != NULL && (unanswered = failed_final_read(q)) != NULL) {
		story_final_failure(story, q->evidence, unanswered,
		    arena_printf(story->arena,
			"No final read succeeded, so the checker counts %zu value%s as lost that earlier reads lacked. "
			"That does not show that the nodes lost %s.",
			lost->count, lost->count == 1 ? "" : "s", lost->count == 1 ? "it" : "them"));
		return true;
	}
	story_op(story, q->add);
	story_op(story, q->read);
	follow(q);
	if (q->read == NULL) {
		tell_way(q);
		return true;
	}
	story_printf(story, title, "Value %s was %s, but %s", q->name,
	    q->add->type == OP_OK ? "acknowledged" : "read once", q->fate != NULL ? q->fate : "a later read lacks it");
	story->promised = "Every value that was acknowledged is in every node's reads in the end.";
	if (q->without_count > 0) /* Maelstrom's histories do not say which node was asked */
		story_printf(story, seen, "The last read%s of %s lack%s %s.", q->without_count > 1 ? "s" : "",
		    story_list(story->arena, q->without, q->without_count), q->without_count > 1 ? "" : "s", q->name);
	else
		story_printf(story, seen, "The read at %s lacks %s.", story_time(story->arena, q->read->time), q->name);
	if (lost != NULL && lost->count > 1)
		story_printf(story, seen, "%s The checker counts %zu more as %s.", story->seen, lost->count - 1,
		    lost == value_get(value_get(q->evidence->results, "workload"), "lost") ? "lost" : "left behind");
	return true;
}

bool
why_set(struct story *story, const struct evidence *evidence, const struct value *subject,
    const struct element_protocol *protocol)
{
	const struct value *result = value_get(evidence->results, "workload");
	const struct value *behind = value_get(result, "eddy/left-behind");
	const struct value *lost = behind != NULL ? behind : value_get(result, "lost");
	struct quest q = {
	    .evidence = evidence, .trace = evidence->trace, .story = story, .protocol = protocol, .element = subject};
	bool told;

	if (subject == NULL && (lost == NULL || lost->type != VALUE_LIST || lost->count == 0))
		return false;
	q.carriers = carriers_find(q.trace, protocol);
	if (subject == NULL)
		q.element = choose(evidence, q.carriers, lost);
	told = tell(&q, subject == NULL ? lost : NULL);
	free(q.carried);
	carriers_free(q.carriers);
	return told;
}
