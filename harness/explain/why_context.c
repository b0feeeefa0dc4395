/*
 * What else happened around a failure. It needs no knowledge of the workload or of the nodes' protocol, so it also
 * shows mistakes that no explanation looks for.
 */
#include <sys/param.h>

#include <stdlib.h>
#include <string.h>

#include "harness/network/loop.h"
#include "replies.h"
#include "why_internal.h"

#define FEW_OPS     6  /* before the final ones; so many are all shown */
#define SMALL_OPS   16 /* in a run with more, most messages are about other operations */
#define KINDS_MAX   64 /* further kinds of messages are left out */
#define EXAMPLES    6
#define RARE_SHARE  6  /* a type is rare if no more than one in so many messages between servers has it, ... */
#define RARER_SHARE 30 /* ... or in so many, if the run is not small */
#define RARE_TOLD   10
#define LOST_TOLD   2  /* messages, for one operation */
#define CALLS_TOLD  12 /* messages, for all operations */

/* What is sent so soon after the last answer may have been meant to come before it. */
#define AFTERMATH_NS (5 * MS_NS)

static bool
is_ordinary(const struct op *op)
{
	return op_is_client(op) && op->type != OP_INVOKE && !op->final;
}

/* Counts the operations that began before that time. */
static size_t
count_ops(const struct evidence *evidence, int64_t before)
{
	const struct history *h = evidence->history;
	size_t count = 0;

	for (const struct op *op = h->ops; op < h->ops + h->count; op++)
		count += is_ordinary(op) && evidence_began(evidence, op) < before;
	return count;
}

/*
 * Adds the operations that began before that time, if they are few. Reads show nothing that the explanation has not
 * chosen, and neither do further failures during a stall.
 */
static void
add_few_ops(struct story *story, const struct evidence *evidence, int64_t before)
{
	const struct history *h = evidence->history;

	if (count_ops(evidence, before) > FEW_OPS)
		return;
	for (const struct op *op = h->ops; op < h->ops + h->count; op++) {
		const struct trace_message *request;

		if (!is_ordinary(op) || strcmp(op->f, "read") == 0 || evidence_began(evidence, op) >= before)
			continue;
		request = trace_exchange(evidence->trace, h, op).request;
		if (request != NULL && !(story->from_ns < story->to_ns && evidence_has_failed(op) &&
					   (op->time > story->from_ns || story_tells(story, request))))
			story_op(story, op);
	}
}

/* A copy that arrives is no mere repeat of one that was lost. */
static bool
repeats(const struct trace_message *m, const struct trace_message *earlier)
{
	return trace_gist(m) == trace_gist(earlier) && (earlier->copies > 0 || m->copies == 0);
}

/* Adds all messages between servers that repeat no earlier one, if there is room. Returns whether there was. */
static bool
add_news(struct story *story, const struct trace *trace, int64_t until)
{
	const struct trace_message *news[STORY_MESSAGES];
	const size_t room = STORY_MESSAGES - story->message_count;
	size_t count = 0;

	for (const struct trace_message *m = trace->messages; m < trace->messages + trace->message_count; m++) {
		const struct trace_message *request;
		size_t same = 0;

		if (!trace_is_inside(trace, m) || m->sent_ns > until)
			continue;
		while (same < count && !repeats(m, news[same]))
			same++;
		/* Replies look alike, so each goes with its request. */
		if (value_get(m->body, "in_reply_to") != NULL && (request = trace_request(trace, m)) != NULL)
			for (size_t i = 0; i < count; i++)
				same = news[i] == request ? count : same;
		if (same < count)
			continue;
		if (count == room)
			return false;
		news[count++] = m;
	}
	for (size_t i = 0; i < count; i++)
		story_message(story, news[i]);
	return true;
}

/* ---- in a run with too many messages to show all ----------------------------------- */

/* Returns whether a node has a message from or for a client at this very time, just before or after a place. */
static bool
meets_client(const struct trace *trace, int node, size_t place, int step)
{
	const int64_t time = trace->events[place].time_ns;

	for (size_t at = place; at < trace->event_count && trace->events[at].time_ns == time; at += (size_t)step) {
		const struct trace_message *m = &trace->messages[trace->events[at].message];

		if (step < 0 ? m->dest == node && trace_is_client(trace, m->src) && m->ended == at
			     : m->src == node && trace_is_client(trace, m->dest) && m->sent == at)
			return true;
	}
	return false;
}

/* A request that is passed on, or its answer, says nothing that the row of the operation does not. */
static bool
is_relayed(const struct trace *trace, const struct trace_message *m)
{
	return meets_client(trace, m->src, m->sent, -1) || meets_client(trace, m->dest, m->ended, 1);
}

/* The messages between servers that have arrived during some time. */
struct period {
	const struct trace *trace;
	int64_t from, to;
};

static bool
is_within(const struct period *p, const struct trace_message *m)
{
	return trace_is_inside(p->trace, m) && m->copies > 0 && m->ended_ns >= p->from && m->ended_ns <= p->to;
}

static struct period
period_of(const struct story *story, const struct evidence *evidence)
{
	struct period p = {evidence->trace, INT64_MAX, 0};

	for (size_t i = 0; i < story->op_count; i++) {
		p.from = MIN(p.from, evidence_began(evidence, story->ops[i]));
		p.to = MAX(p.to, story->ops[i]->time);
	}
	return p;
}

/* How many messages between servers have each type. */
struct census {
	struct {
		const char *type;
		size_t count;
	} types[KINDS_MAX];
	size_t type_count, total;
};

static size_t
place_of(const struct census *c, const char *type)
{
	size_t k = 0;

	while (k < c->type_count && strcmp(c->types[k].type, type) != 0)
		k++;
	return k;
}

static size_t
count_of(const struct census *c, const char *type)
{
	const size_t k = place_of(c, type);

	return k < c->type_count ? c->types[k].count : c->total;
}

static void
take_census(struct census *c, const struct trace *trace)
{
	for (const struct trace_message *m = trace->messages; m < trace->messages + trace->message_count; m++) {
		const size_t k = place_of(c, m->type);

		if (!trace_is_inside(trace, m) || k == KINDS_MAX)
			continue;
		c->type_count += k == c->type_count;
		c->types[k].type = m->type;
		c->types[k].count++;
		c->total++;
	}
}

static bool
is_shown(const struct story *story, const struct trace_message *m)
{
	for (size_t i = 0; i < story->message_count; i++)
		if (trace_gist(story->messages[i]) == trace_gist(m))
			return true;
	return false;
}

/* Returns whether an event is the arrival of a message in time, or the sending of one that arrives too late. */
static bool
is_last_news(const struct period *p, size_t place)
{
	const struct trace_message *m = &p->trace->messages[p->trace->events[place].message];

	return m->copies > 0 && p->trace->events[place].time_ns <= p->to &&
	       place == (m->ended_ns <= p->to ? m->ended : m->sent);
}

/* Adds the last messages of rare types, since those change a cluster: votes, for instance. */
static void
add_rare(struct story *story, struct period p, const struct census *census, size_t share)
{
	size_t count = 0;

	for (size_t place = p.trace->event_count; place-- > 0 && count < RARE_TOLD;) {
		const struct trace_message *m = &p.trace->messages[p.trace->events[place].message];

		if (is_last_news(&p, place) && trace_is_between_nodes(p.trace, m) &&
		    count_of(census, m->type) * share <= census->total && !is_relayed(p.trace, m) &&
		    !is_shown(story, m)) {
			story_message(story, m);
			count++;
		}
	}
}

/* The messages of one type from one sender. */
struct kind {
	const struct trace_message *last;
	size_t count; /* of this type, from any sender */
};

static int
by_rarity(const void *left, const void *right)
{
	const struct kind *a = left, *b = right;

	if (a->count != b->count)
		return a->count > b->count ? 1 : -1;
	return (a->last < b->last) - (a->last > b->last);
}

/* Adds the last message of each kind, the rarest kinds first. */
static void
add_examples(struct story *story, struct period p, const struct census *census)
{
	struct kind kinds[KINDS_MAX] = {{0}};
	size_t count = 0;

	for (const struct trace_message *m = p.trace->messages; m < p.trace->messages + p.trace->message_count; m++) {
		size_t k = 0;

		if (!is_within(&p, m))
			continue;
		while (k < count && (kinds[k].last->src != m->src || strcmp(kinds[k].last->type, m->type) != 0))
			k++;
		if (k < KINDS_MAX)
			kinds[k] = (struct kind){m, count_of(census, m->type)};
		count += k == count && k < KINDS_MAX;
	}
	qsort(kinds, count, sizeof(*kinds), by_rarity);
	for (size_t k = 0; k < count && k < EXAMPLES; k++)
		story_message(story, kinds[k].last);
}

/* Replies look alike, so they are only copies if their requests are, too. */
static bool
is_copy(const struct trace *trace, const struct trace_message *m, const struct trace_message *of)
{
	const struct trace_message *request, *other;

	if (m->src != of->src || trace_gist(m) != trace_gist(of))
		return false;
	if (value_get(of->body, "in_reply_to") == NULL)
		return true;
	request = trace_request(trace, of);
	other = trace_request(trace, m);
	return request == NULL || other == NULL || trace_gist(request) == trace_gist(other);
}

/*
 * Adds the messages that were lost while the client of an operation waited, each with the first copy that arrived, if
 * that was sent by the time `until`.
 */
static void
add_lost(struct story *story, const struct trace *trace, struct exchange e, int64_t until)
{
	const struct trace_message *end = trace->messages + trace->message_count;
	size_t count = 0;

	for (const struct trace_message *m = e.request;
	     e.reply != NULL && m < end && m->sent_ns <= e.reply->sent_ns && count < LOST_TOLD; m++) {
		const struct trace_message *copy = m;

		if (m->dropped == NULL || m->copies > 0 || !trace_is_between_nodes(trace, m) || is_shown(story, m))
			continue;
		while (copy < end && (copy->copies == 0 || !is_copy(trace, copy, m)))
			copy++;
		story_message(story, m);
		story_message(story, copy < end && copy->sent_ns <= until ? copy : NULL);
		count++;
	}
}

/* ---- in a large run ------------------------------------------------------------------ */

static bool
names_key(const struct trace_message *call, const struct value *key)
{
	struct buffer called = {0}, wanted = {0};
	bool names;

	json_write(&called, value_get(call->body, "key") != NULL ? value_get(call->body, "key") : &value_nil);
	if (key->type == VALUE_STRING)
		buffer_append_string(&wanted, key->text);
	else
		json_write(&wanted, key);
	names = strstr(buffer_string(&called), buffer_string(&wanted)) != NULL;
	buffer_free(&called);
	buffer_free(&wanted);
	return names;
}

/* Adds the last calls to services about the key of an operation while its client waited, but for others' reads. */
static void
add_calls(struct story *story, const struct trace *trace, struct exchange e, size_t most)
{
	const struct value *key = e.request != NULL && e.reply != NULL ? value_get(e.request->body, "key") : NULL;
	size_t count = 0;

	for (const struct trace_message *m = e.reply; key != NULL && m > e.request && count < most; m--)
		if (trace->endpoints[m->dest].kind == ENDPOINT_SERVICE &&
		    (m->src == e.reply->src || strcmp(m->type, "read") != 0) && names_key(m, key)) {
			story_message(story, m);
			story_message(story, trace_reply(trace, m));
			count += 2;
		}
}

/* How many of the story's operations are about one key; at least 1. */
static size_t
count_keyed(const struct story *story, const struct evidence *evidence)
{
	size_t count = 0;

	for (size_t i = 0; i < story->op_count; i++) {
		const struct trace_message *request =
		    trace_exchange(evidence->trace, evidence->history, story->ops[i]).request;

		count += request != NULL && value_get(request->body, "key") != NULL;
	}
	return MAX(count, 1);
}

/* Adds the call that a node made for an operation, if that was lost and the operation has succeeded all the same. */
static void
add_lost_call(struct story *story, const struct trace *trace, struct exchange e)
{
	for (const struct trace_message *m = e.request; e.reply != NULL && m < e.reply; m++)
		if (m->src == e.reply->src && m->sent > e.request->ended && trace_is_inside(trace, m) &&
		    m->dropped != NULL && reply_is_prompt(m, e.request)) {
			story_message(story, m);
			return;
		}
}

/* ---- all of it ------------------------------------------------------------------------- */

static bool
shows_inside(const struct story *story, const struct trace *trace)
{
	for (size_t i = 0; i < story->message_count; i++)
		if (trace_is_inside(trace, story->messages[i]))
			return true;
	return false;
}

static void
add_all_lost(struct story *story, const struct evidence *evidence)
{
	const struct trace *trace = evidence->trace;
	const int64_t until = period_of(story, evidence).to;

	for (size_t i = 0; i < story->op_count; i++)
		if (story->ops[i]->type == OP_OK)
			add_lost(story, trace, trace_exchange(trace, evidence->history, story->ops[i]), until);
}

/* A fault does its damage before the final operations, whose own messages would crowd out those of that time. */
static struct period
before_finals(struct period p, const struct evidence *evidence)
{
	const struct history *h = evidence->history;

	for (const struct op *op = h->ops; op < h->ops + h->count; op++)
		if (op->final)
			return (struct period){
			    p.trace, p.from, evidence_has_faults(evidence) ? MIN(p.to, op->time) : p.to};
	return p;
}

/*
 * Rare messages and lost ones tell most. Examples of the others are the last resort. Here and below, a story with
 * `bare` messages has none that shows what the servers usually do.
 */
static void
add_in_small_run(struct story *story, const struct evidence *evidence, size_t bare, int64_t until)
{
	struct period period = period_of(story, evidence);
	struct census census = {0};

	period.to = MIN(period.to, until); /* the messages of later operations cannot have caused the failure */
	take_census(&census, evidence->trace);
	if (story->message_count == bare)
		add_rare(story, before_finals(period, evidence), &census, RARE_SHARE);
	add_all_lost(story, evidence);
	if (story->message_count == bare)
		add_examples(story, period, &census);
}

static void
add_in_large_run(struct story *story, const struct evidence *evidence, size_t bare)
{
	const struct trace *trace = evidence->trace;
	struct census census = {0};

	if (story->message_count != bare)
		return;
	for (size_t i = 0; i < story->op_count; i++)
		add_calls(story, trace, trace_exchange(trace, evidence->history, story->ops[i]),
		    CALLS_TOLD / count_keyed(story, evidence));
	if (story->message_count != bare)
		return;
	take_census(&census, trace);
	add_rare(story, period_of(story, evidence), &census, RARER_SHARE);
	for (size_t i = 0; i < story->op_count; i++)
		if (story->ops[i]->type == OP_OK)
			add_lost_call(story, trace, trace_exchange(trace, evidence->history, story->ops[i]));
}

/* Adds the first message that the node of the last operation sent to a peer, if it had sent none since its restart. */
static void
add_first_after_restart(struct story *story, const struct evidence *evidence)
{
	const struct trace *trace = evidence->trace;
	const struct op *op = story->op_count > 0 ? story->ops[story->op_count - 1] : NULL;
	const struct op *kill = op != NULL && op->node != NULL ? evidence_kill(evidence, op->node, 0, op->time) : NULL;

	for (const struct trace_message *m = trace->messages;
	     kill != NULL && m < trace->messages + trace->message_count; m++)
		if (m->sent_ns > kill->time && trace_is_inside(trace, m) && m->src == trace_endpoint(trace, op->node)) {
			if (m->sent_ns >= op->time && m->sent_ns - op->time < S_NS && !is_shown(story, m))
				story_message(story, m);
			return;
		}
}

void
story_context(struct story *story, const struct evidence *evidence)
{
	const size_t ops = count_ops(evidence, INT64_MAX);
	const struct trace *trace = evidence->trace;
	const int64_t until = story->op_count > 0 ? period_of(story, evidence).to + AFTERMATH_NS : INT64_MAX;
	const bool has_all = trace->has_segments || add_news(story, trace, until);
	size_t bare;
	bool is_bare;

	if (trace->has_segments)
		story_socket_calls(story, evidence);
	is_bare = !shows_inside(story, trace);
	if (!trace->has_segments)
		story_duplicates(story, evidence, until);
	add_first_after_restart(story, evidence);
	bare = is_bare ? story->message_count : SIZE_MAX;
	story_begin_examples(story);
	/* However many operations a stall has, those before it may be few. */
	if (story->op_count > 0 && story->numbered == NULL)
		add_few_ops(
		    story, evidence, ops > FEW_OPS && story->from_ns < story->to_ns ? story->from_ns : INT64_MAX);
	if (has_all)
		return;
	if (ops > SMALL_OPS)
		add_in_large_run(story, evidence, bare);
	else
		add_in_small_run(story, evidence, bare, until);
}
