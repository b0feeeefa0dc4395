/* Finds what messages have to do with each other: requests and their replies, and writes that replace others. */
#include "harness/value/digest.h"
#include "transcript.h"

#define NONE   (-1)
#define ANYONE (-1)

/* ---- requests and replies --------------------------------------------------------------- */

/* A message is in at most one pair, so that it has one row. */
static void
pair(const struct transcript *t, const struct trace_message *request, const struct trace_message *reply)
{
	struct transcript_entry *asked = transcript_entry(t, request), *answer = transcript_entry(t, reply);

	if (asked->request != NULL || asked->reply != NULL || answer->request != NULL || answer->reply != NULL)
		return;
	asked->reply = reply;
	answer->request = request;
}

/* A client has its ids to itself, so any node may answer it. */
static uint64_t
call_key(const struct trace *trace, int caller, int callee, const struct value *id)
{
	return digest_number(digest_number(value_hash(id), (uint64_t)caller),
	    (uint64_t)(trace_is_client(trace, caller) ? ANYONE : callee));
}

struct pairing {
	const struct transcript *t;
	struct number_map calls;    /* by call_key(): the last such request that has arrived */
	struct number_map attempts; /* by call_key(): the last attempt of a request that a client has sent */
	size_t *starts;             /* by endpoint: the place of its last init */
};

/* A node that restarts uses its ids again. One that passes on the bodies of others may even have two open at once. */
static bool
is_rival(const struct pairing *p, const struct trace_message *open, const struct trace_message *m)
{
	return p->t->trace->endpoints[m->dest].kind == ENDPOINT_NODE && !open->untrue && !m->untrue &&
	       open->sent > p->starts[m->src] && open->ended > p->starts[m->dest] &&
	       trace_content(open) != trace_content(m);
}

static void
note_request(struct pairing *p, const struct trace_message *m, const struct value *id)
{
	const struct trace *trace = p->t->trace;
	int64_t *last = number_map_add(&p->calls, call_key(trace, m->src, m->dest, id), NONE);
	const struct trace_message *open =
	    *last != NONE && p->t->entries[*last].reply == NULL ? &trace->messages[*last] : NULL;

	if (strcmp(m->type, "init") == 0)
		p->starts[m->dest] = m->ended;
	if (open != NULL && trace_is_client(trace, m->src))
		return; /* a node has passed it on under the client's name */
	if (open != NULL && is_rival(p, open, m))
		transcript_entry(p->t, open)->shares_id = transcript_entry(p->t, m)->shares_id = true;
	*last = m - trace->messages;
	*number_map_add(&p->calls, call_key(trace, m->src, ANYONE, id), NONE) = m - trace->messages;
}

static void
note_attempt(struct pairing *p, const struct trace_message *m, const struct value *id)
{
	int64_t *last = number_map_add(&p->attempts, call_key(p->t->trace, m->src, ANYONE, id), NONE);

	if (*last != NONE && !m->is_repeated)
		return; /* a node has passed it on */
	if (*last != NONE) {
		transcript_entry(p->t, m)->previous = &p->t->trace->messages[*last];
		p->t->entries[*last].next = m;
	}
	*last = m - p->t->trace->messages;
}

/*
 * Pairs a reply to a request that its client has repeated, and returns whether it is one. Its attempt is its recorded
 * cause, or else the unanswered one that reached its sender first, or else one that reached another node.
 */
static bool
answers_attempt(struct pairing *p, const struct trace_message *m, const struct value *id)
{
	const struct transcript *t = p->t;
	const int64_t last = *number_map_add(&p->attempts, call_key(t->trace, m->dest, ANYONE, id), NONE);
	const struct trace_message *best = NULL;

	if (last == NONE || !t->trace->messages[last].is_repeated)
		return false;
	for (const struct trace_message *a = &t->trace->messages[last]; a != NULL;
	     a = transcript_entry(t, a)->previous) {
		if (a->copies == 0 || a->ended > m->sent || transcript_entry(t, a)->reply != NULL)
			continue;
		if (a == trace_cause(t->trace, m)) {
			best = a;
			break;
		}
		if (best == NULL || (a->dest == m->src && (best->dest != m->src || a->ended < best->ended)))
			best = a;
	}
	if (best != NULL)
		pair(t, best, m);
	return true;
}

static void
note_reply(struct pairing *p, const struct trace_message *m, const struct value *id)
{
	const struct transcript *t = p->t;
	const int64_t own = *number_map_add(&p->calls, call_key(t->trace, m->dest, m->src, id), NONE);
	const int64_t any = *number_map_add(&p->calls, call_key(t->trace, m->dest, ANYONE, id), NONE);

	if (own != NONE && (!t->entries[own].shares_id || m->cause == own))
		pair(t, &t->trace->messages[own], m);
	else if (own == NONE && any != NONE)
		t->entries[any].has_stranger = true;
}

static void
pair_by_ids(struct arena *arena, const struct transcript *t)
{
	const struct trace *trace = t->trace;
	struct pairing p = {.t = t, .starts = arena_zero(arena, trace->endpoint_count * sizeof(*p.starts))};

	for (const struct trace_event *e = trace->events; e < trace->events + trace->event_count; e++) {
		const struct trace_message *m = &trace->messages[e->message];
		const struct value *id = value_get(m->body, e->what == TRACE_SEND ? "in_reply_to" : "msg_id");

		if (id != NULL && e->what == TRACE_RECEIVE && value_get(m->body, "in_reply_to") == NULL)
			note_request(&p, m, id);
		else if (id == NULL && e->what == TRACE_SEND && trace_is_client(trace, m->src) &&
			 value_get(m->body, "msg_id") != NULL)
			note_attempt(&p, m, value_get(m->body, "msg_id"));
		else if (id != NULL && e->what == TRACE_SEND &&
			 !(trace_is_client(trace, m->dest) && answers_attempt(&p, m, id)))
			note_reply(&p, m, id);
	}
	number_map_free(&p.attempts);
	number_map_free(&p.calls);
}

/* Many protocols answer without ids. A type is one of answers if it only ever goes back to the sender of its cause. */
static void
pair_by_causes(const struct transcript *t)
{
	const struct trace *trace = t->trace;
	const struct trace_message *end = trace->messages + trace->message_count, *cause;
	struct number_map others = {0};

	for (const struct trace_message *m = trace->messages; m < end; m++)
		if (m->cause == TRACE_TIMER || ((cause = trace_cause(trace, m)) != NULL && cause->src != m->dest))
			number_map_add(&others, trace_type(m), 0);
	for (const struct trace_message *m = trace->messages; m < end; m++)
		if ((cause = trace_cause(trace, m)) != NULL && trace_is_inside(trace, m) &&
		    !number_map_has(&others, trace_type(m)) && value_get(m->body, "in_reply_to") == NULL &&
		    value_get(cause->body, "in_reply_to") == NULL)
			pair(t, cause, m);
	number_map_free(&others);
}

static void
find_asking(const struct transcript *t)
{
	struct number_map answered = {0};

	for (size_t i = 0; i < t->trace->message_count; i++)
		if (t->entries[i].reply != NULL && trace_is_inside(t->trace, t->entries[i].reply))
			number_map_add(&answered, trace_type(&t->trace->messages[i]), 0);
	for (size_t i = 0; i < t->trace->message_count; i++)
		t->entries[i].is_asking = number_map_has(&answered, trace_type(&t->trace->messages[i]));
	number_map_free(&answered);
}

static void
find_next_back(const struct transcript *t)
{
	struct number_map next = {0}; /* by sender and receiver: when the next message that is no reply is sent */

	for (size_t place = t->trace->event_count; place-- > 0;) {
		const struct trace_message *m = &t->trace->messages[t->trace->events[place].message];
		const uint64_t src = (uint64_t)m->src, dest = (uint64_t)m->dest;

		if (place == m->sent && transcript_entry(t, m)->request == NULL)
			*number_map_add(&next, src << 32 | dest, 0) = m->sent_ns;
		else if (place == m->ended)
			transcript_entry(t, m)->back_ns = *number_map_add(&next, dest << 32 | src, INT64_MAX);
	}
	number_map_free(&next);
}

/* ---- what the services held ---------------------------------------------------------------- */

const struct value *
transcript_written(const struct trace_message *m)
{
	return value_get(m->body, strcmp(m->type, "cas") == 0 ? "to" : "value");
}

/* lin-kv and seq-kv apply changes in the order of their replies. What seq-kv does in an old state changes nothing. */
static void
find_replaced(const struct transcript *t)
{
	const struct trace *trace = t->trace;
	const int linear = trace_endpoint(trace, "lin-kv"), sequential = trace_endpoint(trace, "seq-kv");
	struct number_map changes = {0}; /* by service and key: the request that last changed its value */

	for (const struct trace_message *m = trace->messages; m < trace->messages + trace->message_count; m++) {
		const struct trace_message *request = transcript_entry(t, m)->request, *before;
		const bool is_write = strcmp(m->type, "write_ok") == 0;
		const struct value *key;
		int64_t *last;

		if ((m->src != linear && m->src != sequential) || m->old ||
		    (!is_write && strcmp(m->type, "cas_ok") != 0))
			continue;
		if (request == NULL || (key = value_get(request->body, "key")) == NULL ||
		    transcript_written(request) == NULL) {
			number_map_free(&changes); /* any key may have changed */
			continue;
		}
		last = number_map_add(&changes, digest_number(value_hash(key), (uint64_t)m->src), NONE);
		before = *last != NONE ? &trace->messages[*last] : NULL;
		if (before != NULL && value_equal(transcript_written(before), transcript_written(request))) {
			transcript_entry(t, request)->changes_nothing = true;
			continue;
		}
		transcript_entry(t, request)->replaced =
		    is_write && before != NULL && before->src != request->src ? before : NULL;
		*last = request - trace->messages;
	}
	number_map_free(&changes);
}

void
transcript_pair(struct arena *arena, const struct transcript *t)
{
	pair_by_ids(arena, t);
	pair_by_causes(t);
	find_asking(t);
	find_next_back(t);
	find_replaced(t);
}
