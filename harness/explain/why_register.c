/* Why a register is not linearizable: the answer that does not fit, and what its node could know. */
#include <sys/param.h>

#include <string.h>

#include "replies.h"
#include "why_register.h"

#define OLD_WRITES_MAX 8  /* the last writes of a stale value that are looked at */
#define READS_MAX      16 /* the last reads before the misfit that are looked at */

#define DEFINITE                                                                                            \
	"A definite error promises that the operation never takes effect. If the %s may still be applied, " \
	"answer with error 0 or 13, or not at all."

static const struct value *
item(const struct value *vector, size_t i)
{
	return vector != NULL && (vector->type == VALUE_VECTOR || vector->type == VALUE_LIST) && i < vector->count
		   ? vector->items[i]
		   : &value_nil;
}

static bool
is_read(const struct op *op)
{
	return strcmp(op->f, "read") == 0;
}

/* What the operation leaves in the register, or NULL. */
static const struct value *
written(const struct op *op)
{
	if (strcmp(op->f, "write") == 0)
		return item(op->value, 1);
	return strcmp(op->f, "cas") == 0 ? item(item(op->value, 1), 1) : NULL;
}

static bool
find_misfit(const struct evidence *evidence, struct misfit *misfit)
{
	const struct value *workload = value_get(evidence->results, "workload");
	const struct value *key = item(value_get(workload, "failures"), 0);
	const struct value *results = value_get(workload, "results");
	const struct value *result =
	    results != NULL && results->type == VALUE_MAP ? value_get(value_find(results, key), "linearizable") : NULL;
	const struct value *path = item(value_get(result, "final-paths"), 0), *before;

	misfit->key = key;
	misfit->op = evidence_op(evidence, value_get(result, "op"));
	if (misfit->op == NULL)
		return false;
	misfit->wanted = item(misfit->op->value, 1);
	if (strcmp(misfit->op->f, "cas") == 0)
		misfit->wanted = item(misfit->wanted, 0);
	before = path->count > 1 && path->type == VALUE_VECTOR ? path->items[path->count - 2] : NULL;
	misfit->last = evidence_op(evidence, value_get(before, "op"));
	misfit->held = value_get(before, "model");
	if (misfit->held != NULL && misfit->held->type == VALUE_TAGGED)
		misfit->held = value_get(misfit->held->items[0], "value");
	return true;
}

/* The last change that a client knew to be complete before the operation began: news of it should have arrived. */
static const struct op *
last_change(const struct evidence *evidence, const struct misfit *misfit)
{
	const struct history *h = evidence->history;
	const struct op *last = NULL;

	for (size_t i = 0; i < h->count; i++) {
		const struct op *op = &h->ops[i];

		if (op != misfit->op && op->type == OP_OK && op_is_client(op) &&
		    value_equal(item(op->value, 0), misfit->key) && written(op) != NULL &&
		    (misfit->op->type == OP_FAIL || !value_equal(written(op), misfit->wanted)) &&
		    op->time <= h->ops[misfit->op->pair].time)
			last = op;
	}
	return last;
}

/* Returns when a client first knew that the key had got a value that only one operation writes; else INT64_MAX. */
static int64_t
first_known(const struct history *h, const struct value *key, const struct value *value)
{
	int64_t time = INT64_MAX;
	size_t writers = 0;

	for (const struct op *op = h->ops; op < h->ops + h->count; op++) {
		const struct value *shown = is_read(op) ? item(op->value, 1) : written(op);

		if (!op_is_client(op) || shown == NULL || !value_equal(item(op->value, 0), key) ||
		    !value_equal(shown, value))
			continue;
		writers += op->type == OP_INVOKE && !is_read(op);
		if (op->type == OP_OK)
			time = MIN(time, op->time);
	}
	return writers == 1 ? time : INT64_MAX;
}

/*
 * Writes that overlap may take effect in any order, and only a read tells which came last. Returns a read that proves
 * the misfit's value to be replaced before the misfit began; or NULL if there is none, or if `change` proves that.
 */
static const struct op *
find_witness(const struct evidence *evidence, const struct misfit *misfit, const struct op *change)
{
	const struct history *h = evidence->history;
	const int64_t known = first_known(h, misfit->key, misfit->wanted), began = evidence_began(evidence, misfit->op);
	const struct op *overlapping = NULL; /* it takes one more step to see that such a read is a proof */
	size_t tried = 0;

	if (misfit->op->type != OP_OK || known == INT64_MAX ||
	    (change != NULL && evidence_began(evidence, change) > known))
		return NULL;
	for (const struct op *op = misfit->op; op-- > h->ops && tried < READS_MAX;) {
		const struct value *value = item(op->value, 1);

		if (!op_is_client(op) || op->type != OP_OK || !is_read(op) ||
		    !value_equal(item(op->value, 0), misfit->key))
			continue;
		tried++;
		if (value->type == VALUE_NIL || value_equal(value, misfit->wanted) ||
		    evidence_began(evidence, op) <= known)
			continue;
		if (op->time < began)
			return op;
		if (overlapping == NULL && first_known(h, misfit->key, value) < began)
			overlapping = op;
	}
	return overlapping;
}

/* These errors say what the key held. */
static bool
is_from_state(const struct op *failed)
{
	return op_error_is(failed, "precondition-failed") || op_error_is(failed, "key-does-not-exist");
}

/* Counts the requests with its new value that servers have received while the client of a write or cas waited. */
static int
count_handovers(const struct evidence *evidence, const struct op *op)
{
	const struct exchange e = trace_exchange(evidence->trace, evidence->history, op);
	int count = 0;

	for (const struct trace_message *m = e.request; e.reply != NULL && m < e.reply; m++)
		if (trace_is_inside(evidence->trace, m) && value_get(m->body, "in_reply_to") == NULL &&
		    evidence_contains(m->body, written(op)))
			count += m->copies;
	return count;
}

/*
 * If all operations that could have written the value have failed, returns the one that servers got most often; else
 * NULL. A cas may also succeed without comparing, and many others fail on the state, so for a cas these do not count.
 */
static const struct op *
denied(const struct evidence *evidence, const struct misfit *misfit)
{
	const struct history *h = evidence->history;
	const struct op *last = NULL;

	for (size_t i = 0; i < h->count; i++) {
		const struct op *op = &h->ops[i];

		if (op == misfit->op || !op_is_client(op) || op->type == OP_INVOKE ||
		    !value_equal(item(op->value, 0), misfit->key) || written(op) == NULL ||
		    !value_equal(written(op), misfit->wanted) ||
		    (op->pair >= 0 && h->ops[op->pair].time > misfit->op->time))
			continue;
		if (op->type != OP_FAIL)
			return NULL;
		if (last == NULL || count_handovers(evidence, op) >= count_handovers(evidence, last))
			last = op;
	}
	return last != NULL && !is_read(misfit->op) && is_from_state(last) ? NULL : last;
}

/* No client was told that a write succeeded, but an earlier read has shown its value. */
static void
explain_unacknowledged(struct story *story, const struct evidence *evidence, const struct misfit *misfit)
{
	const struct history *h = evidence->history;
	const struct op *read = misfit->last, *source = NULL;

	if (read == NULL || read->type != OP_OK || !is_read(read) || read->time > evidence_began(evidence, misfit->op))
		return;
	for (const struct op *op = h->ops; op < h->ops + h->count; op++)
		if (op_is_client(op) && op->type == OP_INFO && value_equal(item(op->value, 0), misfit->key) &&
		    written(op) != NULL && value_equal(written(op), item(read->value, 1)) &&
		    evidence_began(evidence, op) <= read->time)
			source = op;
	if (source == NULL)
		return;
	story_op(story, source);
	story_printf(story, hint,
	    "The %s was never acknowledged, so it may or may not take effect. But once a read has returned its value, "
	    "every later read must see it. Can a node answer, or take over, that lacks what another has shown?",
	    source->f);
}

/* Two cas from the same value have both succeeded, at the same time. */
static void
hint_at_twins(struct story *story, const struct evidence *evidence, const struct misfit *misfit)
{
	const struct op *op = misfit->op, *other = misfit->last;

	if (story->hint == NULL && other != NULL && op->type == OP_OK && other->type == OP_OK &&
	    strcmp(op->f, "cas") == 0 && strcmp(other->f, "cas") == 0 &&
	    value_equal(item(item(other->value, 1), 0), misfit->wanted) && evidence_began(evidence, op) <= other->time)
		story_printf(story, hint,
		    "Two cas from %s overlapped, and both succeeded. Comparing and writing must be one step: check "
		    "`from` when the write takes effect, not when the request arrives.",
		    story_value(story->arena, misfit->wanted));
}

/* A key that holds 0 was said not to exist, without any fault. */
static void
hint_at_zero(struct story *story, const struct evidence *evidence, const struct misfit *misfit, const struct op *change)
{
	const struct value *value = written(change);

	if (value->type != VALUE_INT || value->integer != 0 || !op_error_is(misfit->op, "key-does-not-exist") ||
	    evidence_has_faults(evidence))
		return;
	story_printf(story, hint,
	    "%s%sThe key held 0: does the test for a missing key take 0 for false, or for no value?",
	    story->hint != NULL ? story->hint : "", story->hint != NULL ? " " : "");
}

/* A value has appeared although all its writers were refused. */
static void
explain_refused(
    struct story *story, const struct evidence *evidence, const struct misfit *misfit, const struct op *failed)
{
	const struct trace_message *refusal = trace_exchange(evidence->trace, evidence->history, failed).reply;
	const struct value *code = refusal != NULL ? value_get(refusal->body, "code") : NULL;

	story_printf(story, title, "A %s of key %s %s %s, which only a refused %s could have written", misfit->op->f,
	    story_value(story->arena, misfit->key), is_read(misfit->op) ? "returned" : "found",
	    story_value(story->arena, misfit->wanted), failed->f);
	story_op(story, failed);
	story_message(story, refusal);
	story_done(story, failed,
	    "%s refused%s a %s that would have written %s, and only a refused operation could have.",
	    failed->node != NULL ? failed->node : "a node",
	    code != NULL ? arena_printf(story->arena, " (error %s)", story_value(story->arena, code)) : "", failed->f,
	    story_value(story->arena, misfit->wanted));
	if (!is_from_state(failed)) {
		story_printf(story, hint, DEFINITE, failed->f);
		return;
	}
	if (refusal != NULL && count_handovers(evidence, failed) <= 1) {
		story_printf(story, hint,
		    "The %s was refused, but has probably taken effect all the same. Does the handler go on after the "
		    "error? If the %s is also applied to another copy, can that one decide otherwise?",
		    failed->f, failed->f);
		return;
	}
	story_printf(story, hint,
	    "The %s was probably carried out twice, with different outcomes: by a retry, or on two copies that differ.",
	    failed->f);
}

/* Older operations have written the value, too. But a later one was refused after it had reached another server. */
static void
hint_at_refusal(
    struct story *story, const struct evidence *evidence, const struct misfit *misfit, const struct op *change)
{
	const struct history *h = evidence->history;

	for (const struct op *op = op_partner(h, change); op != NULL && op < h->ops + h->count && story->hint == NULL;
	     op++) {
		if (!op_is_client(op) || op->type != OP_FAIL || is_from_state(op) || written(op) == NULL ||
		    !value_equal(item(op->value, 0), misfit->key) || !value_equal(written(op), misfit->wanted) ||
		    evidence_began(evidence, op) > misfit->op->time || count_handovers(evidence, op) == 0)
			continue;
		story_op(story, op);
		story_printf(story, hint, "The refused %s would have written %s. Has it taken effect? " DEFINITE, op->f,
		    story_value(story->arena, misfit->wanted), op->f);
	}
}

/* The first message that brought a write's key and value from its node to another one, or NULL. */
static const struct trace_message *
first_carrier(const struct evidence *evidence, const struct op *write, int dest)
{
	const struct trace *trace = evidence->trace;
	const struct trace_message *request = trace_exchange(trace, evidence->history, write).request;

	for (const struct trace_message *m = request;
	     request != NULL && m < trace->messages + trace->message_count && m->sent_ns <= write->time; m++)
		if (m->src == request->dest && m->dest == dest && m->copies > 0 &&
		    evidence_contains(m->body, written(write)) && evidence_contains(m->body, item(write->value, 0)))
			return m;
	return NULL;
}

/* Returns where a repeat or a duplicate of a message has arrived between two places, or TRACE_NEVER. */
static size_t
repeat_between(const struct trace *trace, const struct trace_message *first, size_t from, size_t to)
{
	for (size_t place = from; place < to; place++) {
		const struct trace_message *m = &trace->messages[trace->events[place].message];

		if (place > from && trace->events[place].what == TRACE_RECEIVE && m->src == first->src &&
		    m->dest == first->dest && trace_gist(m) == trace_gist(first))
			return place;
	}
	return TRACE_NEVER;
}

/* If a node has passed a client's request on to a peer, and that peer's reply back, returns this reply; else NULL. */
static const struct trace_message *
relayed_reply(const struct trace *trace, struct exchange e)
{
	const struct trace_message *m = e.reply != NULL ? trace_last_heard(trace, e.reply->src, e.reply->sent) : NULL;

	return m != NULL && m > e.request && trace_is_between_nodes(trace, m) &&
		       trace_content(m) == trace_content(e.reply)
		   ? m
		   : NULL;
}

/*
 * The node from whose copy the misfit's answer comes has received the old value, then the change, and then the message
 * with the old value again. `answer` may be NULL.
 */
static void
hint_at_retry(struct story *story, const struct evidence *evidence, const struct misfit *misfit,
    const struct op *change, const struct trace_message *answer)
{
	const struct history *h = evidence->history;
	const struct trace *trace = evidence->trace;
	const struct trace_message *news = trace_exchange(trace, h, change).request;
	size_t tried = 0, again;

	if (answer == NULL || news == NULL ||
	    (news->dest != answer->src && (news = first_carrier(evidence, change, answer->src)) == NULL))
		return;
	for (const struct op *op = h->ops + h->count; op-- > h->ops && tried < OLD_WRITES_MAX;) {
		const char *node = trace_name(trace, answer->src);
		const struct trace_message *m;

		if (!op_is_client(op) || op->type == OP_INVOKE || written(op) == NULL ||
		    evidence_began(evidence, op) > news->ended_ns || !value_equal(item(op->value, 0), misfit->key) ||
		    !value_equal(written(op), misfit->wanted))
			continue;
		tried++;
		if ((m = first_carrier(evidence, op, answer->src)) == NULL || m->ended > news->ended ||
		    (again = repeat_between(trace, m, news->ended, answer->sent)) == TRACE_NEVER)
			continue;
		story_ended(story, m, "%s received %s from %s.", node, story_body(story->arena, m, NULL),
		    trace_name(trace, m->src));
		story_arrived(story, trace, again, "%s received the same %s again.", node, m->type);
		story_printf(story, hint,
		    "%s probably carried out that %s twice, and so brought the old value back. A node must recognise "
		    "every repeated request, also after it has handled others.",
		    node, m->type);
		return;
	}
}

/* Returns the place of the last message that the node received before it answered, or TRACE_NEVER. */
static size_t
last_before_answer(const struct trace *trace, struct exchange e)
{
	for (size_t at = e.reply->sent; at > e.request->ended; at--)
		if (trace->events[at].what == TRACE_RECEIVE &&
		    trace->messages[trace->events[at].message].dest == e.reply->src)
			return at;
	return TRACE_NEVER;
}

/* Returns whether the message at a place answers a request for which its receiver has got an answer since `from`. */
static bool
is_second_reply(const struct trace *trace, size_t from, size_t place)
{
	const struct trace_message *m = &trace->messages[trace->events[place].message];
	const struct value *id = value_get(m->body, "in_reply_to");

	for (size_t at = from; id != NULL && at < place; at++) {
		const struct trace_message *first = &trace->messages[trace->events[at].message];

		if (trace->events[at].what == TRACE_RECEIVE && first->src == m->src && first->dest == m->dest &&
		    trace_content(first) == trace_content(m) && value_get(first->body, "in_reply_to") != NULL &&
		    value_equal(value_get(first->body, "in_reply_to"), id))
			return true;
	}
	return false;
}

/* A node has answered an operation at the very moment when a peer's reply came for the second time. */
static void
hint_at_counting(struct story *story, const struct evidence *evidence, const struct op *op)
{
	const struct trace *trace = evidence->trace;
	const struct exchange e = trace_exchange(trace, evidence->history, op);
	const size_t place = e.request != NULL && e.reply != NULL ? last_before_answer(trace, e) : TRACE_NEVER;
	const struct trace_message *m = place != TRACE_NEVER ? &trace->messages[trace->events[place].message] : NULL;

	if (story->hint != NULL || m == NULL || !trace_is_between_nodes(trace, m) ||
	    e.reply->sent_ns - trace->events[place].time_ns >= REACTION_NS ||
	    !is_second_reply(trace, e.request->ended, place))
		return;
	story_at_place(story, trace, place, "%s received the same %s from %s again, and then answered the %s.",
	    trace_name(trace, m->dest), m->type, trace_name(trace, m->src), op->f);
	story_printf(story, hint,
	    "%s probably counted the reply of %s twice. Any message can arrive twice, so a majority must be one of "
	    "different nodes: keep the set of those that have replied.",
	    trace_name(trace, m->dest), trace_name(trace, m->src));
}

/* `writers` and `readers` are what story_involved() has returned for the change and for the misfit. */
static void
hint_at_copies(struct story *story, const struct evidence *evidence, const struct misfit *misfit,
    const struct op *change, size_t writers, size_t readers)
{
	const char *node = misfit->op->node, *keeper;
	const bool had_majority = readers == 0 && evidence_sends_to(evidence, ENDPOINT_NODE) &&
				  !evidence_sends_to(evidence, ENDPOINT_SERVICE) &&
				  evidence->trace->message_count < evidence->trace->limit;

	if (story->hint != NULL || change->node == NULL || node == NULL)
		return;
	keeper = story_single_copy(story, evidence, misfit, change);
	if (keeper != NULL && (story->hint != NULL || writers + readers == 0))
		return;
	if (keeper == NULL && writers == 1 && readers != 1 && !evidence_has_faults(evidence) &&
	    evidence_took_part(evidence, change->node, misfit->op))
		keeper = change->node;
	if (keeper != NULL)
		story_printf(story, hint,
		    "%s acknowledged the %s, and also took part in the %s that followed. Check that the new value is "
		    "stored before the acknowledgement, that no older change can replace it, and that no request gets "
		    "another's answer.",
		    keeper, change->f, misfit->op->f);
	else if (writers > 0 && readers == 1 && strcmp(change->node, node) != 0)
		story_printf(story, hint,
		    "%s did not wait for a majority before it acknowledged the %s, and %s answered from its own copy. "
		    "If a majority was meant, check what counts as a confirmation, and how many are needed. If not, "
		    "every read must ask a node that has every acknowledged write.",
		    change->node, change->f, node);
	else if (writers > 0)
		story_printf(story, hint,
		    "%s did not wait for a majority before it acknowledged the %s, which is the likely cause.",
		    change->node, change->f);
	else if (readers == 1)
		story_printf(story, hint,
		    "%s probably answers from its own copy, which can be out of date. Even a leader must first confirm "
		    "with a majority that it still leads.",
		    node);
	else if (had_majority && evidence_has_only(evidence, "kill") &&
		 evidence_kill(evidence, NULL, change->time, misfit->op->time) != NULL)
		story->hint =
		    "A node was killed between the two operations. It has probably restored another state than it had: "
		    "check what it stores, and that recovery applies each change exactly as the first time.";
	else if (had_majority && evidence_has_faults(evidence))
		story_printf(story, hint,
		    "Both operations heard from a majority, yet the %s does not fit the %s. A node has probably lost, "
		    "skipped or replaced a change in between, for instance after a gap or under a new leader.",
		    misfit->op->f, change->f);
	else if (had_majority)
		story->usual =
		    "Both operations heard from a majority, so check how nodes order and apply changes. A later write "
		    "must win over an earlier one, and nothing may come between the comparison of a cas and its write.";
}

/* The last operation that may have written a value and had begun by that time, or NULL. */
static const struct op *
writer_by(const struct evidence *evidence, const struct value *key, const struct value *value, int64_t time)
{
	const struct history *h = evidence->history;
	const struct op *last = NULL;

	for (const struct op *op = h->ops; op < h->ops + h->count; op++)
		if (op_is_client(op) && (op->type == OP_OK || op->type == OP_INFO) && written(op) != NULL &&
		    value_equal(item(op->value, 0), key) && value_equal(written(op), value) &&
		    evidence_began(evidence, op) <= time)
			last = op;
	return last;
}

/* `own_copy` is an answer that took no round trip, or NULL. */
static void
hint_at_order(struct story *story, const struct evidence *evidence, const struct op *own_copy)
{
	const char *rule = "Every node must put writes into the same order, also those with equal timestamps.";

	if (story->hint != NULL)
		return;
	if (own_copy != NULL)
		story_printf(story, hint, "%s probably answers from its own copy, which can be out of date. %s",
		    own_copy->node, rule);
	else if (evidence_sends_to(evidence, ENDPOINT_NODE))
		story_printf(story, hint,
		    "%s With quorums, a read must find the newest value among a majority, and a majority must have it "
		    "before the answer.",
		    rule);
	else
		story->hint = rule;
}

/*
 * By the answer of the read `misfit->last`, its value came after the misfit's. If its write had begun before anybody
 * knew of the misfit's value, either answer may be the stale one. `readers` is as in hint_at_copies().
 */
static void
explain_witness(struct story *story, const struct evidence *evidence, const struct misfit *misfit, size_t readers)
{
	const struct op *read = misfit->last, *own_copy = readers == 1 ? misfit->op : NULL;
	const char *old = story_value(story->arena, misfit->wanted), *new = story_value(story->arena, misfit->held);
	const int64_t known = first_known(evidence->history, misfit->key, misfit->wanted);
	const struct op *ops[] = {writer_by(evidence, misfit->key, misfit->wanted, known),
	    writer_by(evidence, misfit->key, misfit->held, read->time), read, misfit->op};

	if (writer_by(evidence, misfit->key, misfit->held, known) != NULL) {
		story_printf(story, title, "Two answers disagree on whether %s or %s was written to key %s last", old,
		    new, story_value(story->arena, misfit->key));
		if (story_involved(story, evidence, read) == 1 && own_copy == NULL)
			own_copy = read;
	}
	story_at(story, known, "a client learnt that the key had been set to %s, which was written only once.", old);
	story_done(story, read,
	    "a client%s%s read %s. It had asked after %s was known, so by this answer %s had replaced %s.",
	    read->node != NULL ? " of " : "", read->node != NULL ? read->node : "", new, old, new, old);
	if (read->time >= evidence_began(evidence, misfit->op))
		story_at(story, first_known(evidence->history, misfit->key, misfit->held),
		    "a client learnt that the key had been set to %s.", new);
	for (size_t i = 0; i < sizeof(ops) / sizeof(ops[0]); i++) {
		if (ops[i] == NULL)
			continue;
		story_op(story, ops[i]);
		hint_at_counting(story, evidence, ops[i]);
	}
	hint_at_order(story, evidence, own_copy);
}

static void
explain(struct story *story, const struct evidence *evidence, const struct misfit *misfit, bool has_witness)
{
	const struct exchange answered = trace_exchange(evidence->trace, evidence->history, misfit->op);
	const struct op *change = has_witness ? NULL : last_change(evidence, misfit);
	const struct op *failed = misfit->op->type != OP_FAIL ? denied(evidence, misfit) : NULL;
	size_t writers = 0, readers;

	story_message(story, answered.request);
	story_message(story, answered.reply);
	story->culprit = misfit->op->node;
	if (failed != NULL) {
		explain_refused(story, evidence, misfit, failed);
		return;
	}
	if (change != NULL) {
		story_op(story, change);
		story_contact(story, evidence, change, misfit->op);
		story_done(story, change, "%s acknowledged a %s that set the key to %s.",
		    change->node != NULL ? change->node : "a node", change->f,
		    story_value(story->arena, written(change)));
		writers = story_involved(story, evidence, change);
	}
	readers = story_involved(story, evidence, misfit->op);
	if (change != NULL) {
		if (story->hint == NULL && misfit->op->type != OP_FAIL)
			hint_at_retry(story, evidence, misfit, change,
			    readers == 1 ? answered.reply : relayed_reply(evidence->trace, answered));
		hint_at_counting(story, evidence, change);
		hint_at_counting(story, evidence, misfit->op);
		if (misfit->op->type != OP_FAIL)
			hint_at_refusal(story, evidence, misfit, change);
		hint_at_copies(story, evidence, misfit, change, writers, readers);
		hint_at_zero(story, evidence, misfit, change);
	} else {
		explain_unacknowledged(story, evidence, misfit);
	}
	if (has_witness)
		explain_witness(story, evidence, misfit, readers);
	hint_at_twins(story, evidence, misfit);
	if (misfit->op->type != OP_FAIL)
		story_done(story, misfit->op, "a client%s%s %s %s.", misfit->op->node != NULL ? " of " : "",
		    misfit->op->node != NULL ? misfit->op->node : "",
		    is_read(misfit->op) ? "read" : "got cas_ok for a cas from",
		    story_value(story->arena, misfit->wanted));
}

/* The last operations on a key. */
static bool
tell_key(struct story *story, const struct evidence *evidence, const struct value *key)
{
	const struct history *h = evidence->history;
	size_t count = 0;

	for (size_t i = h->count; i-- > 0;) {
		if (!op_is_client(&h->ops[i]) || h->ops[i].type == OP_INVOKE ||
		    !value_equal(item(h->ops[i].value, 0), key))
			continue;
		story_op(story, &h->ops[i]);
		count++;
	}
	if (count == 0) {
		story_add(story, "No client used key %s.", story_value(story->arena, key));
		return false;
	}
	story_printf(story, title, "Key %s: the last of %zu operations, the latest first",
	    story_value(story->arena, key), count);
	return true;
}

bool
why_register_with(struct story *story, const struct evidence *evidence, const struct value *subject, misfit_fn *observe)
{
	struct misfit misfit = {0};
	struct arena *arena = story->arena;
	const struct op *witness;
	const char *node, *key, *wanted, *held;

	if (subject != NULL)
		return tell_key(story, evidence, subject);
	if (!find_misfit(evidence, &misfit))
		return false;
	if ((witness = find_witness(evidence, &misfit, last_change(evidence, &misfit))) != NULL) {
		misfit.last = witness;
		misfit.held = item(witness->value, 1);
	}
	node = misfit.op->node != NULL ? misfit.op->node : "A node";
	key = story_value(arena, misfit.key);
	wanted = story_value(arena, misfit.wanted);
	held = misfit.held != NULL && misfit.held->type != VALUE_NIL ? story_value(arena, misfit.held) : "no value";
	if (misfit.op->type == OP_FAIL)
		story_printf(story, title, "A %s of key %s got error %s", misfit.op->f, key,
		    op_error_is(misfit.op, "precondition-failed") ? "22, but the key held the expected value"
								  : "20, but the key held a value");
	else if (is_read(misfit.op))
		story_printf(story, title, "A read of key %s returned %s, but the key held %s", key, wanted, held);
	else
		story_printf(story, title, "A cas of key %s from %s succeeded, but the key held %s", key, wanted, held);
	story->promised = "Each key is linearizable: an operation sees every write that ended before it began.";
	story_printf(story, seen, "%s answered the %s at %s. No order of the operations explains its answer.", node,
	    misfit.op->f, story_time(arena, misfit.op->time));
	story_op(story, misfit.last);
	story_op(story, misfit.op);
	explain(story, evidence, &misfit, witness != NULL);
	if (observe != NULL && misfit.op->type != OP_FAIL)
		observe(story, evidence, &misfit);
	return true;
}

bool
why_register(struct story *story, const struct evidence *evidence, const struct value *subject)
{
	return why_register_with(story, evidence, subject, NULL);
}
