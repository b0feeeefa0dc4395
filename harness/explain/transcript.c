/* Merges the messages with the history, and finds the operation of each request. */
#include "transcript.h"

#include "fault_words.h"
#include "finding.h"
#include "harness/network/loop.h"
#include "harness/value/bisect.h"
#include "harness/value/digest.h"
#include "single_words.h"

#define NONE (-1)

struct transcript_entry *
transcript_entry(const struct transcript *t, const struct trace_message *m)
{
	return &t->entries[m - t->trace->messages];
}

size_t
transcript_number(const struct transcript *t, size_t row)
{
	const struct op *op = t->shows_indices ? t->rows[row].op : NULL, *end;

	if (op == NULL)
		return row;
	end = op_is_client(op) ? op_partner(t->history, op) : NULL;
	return (size_t)(end != NULL && end->type != OP_INFO ? end : op)->index;
}

bool
transcript_is_background(const struct transcript *t, size_t row)
{
	return t->trace->step_count > 0 && t->rows[row].message != NULL && t->rows[row].message->is_segment;
}

uint64_t
transcript_fate(const struct trace_message *m, const struct trace_message *reply)
{
	uint64_t hash = digest_number(reply != NULL ? transcript_fate(reply, NULL) : 0, (uint64_t)m->copies + 1);

	hash = digest_number(digest_number(hash, m->untrue), m->old);
	return m->dropped != NULL ? digest_bytes(hash, m->dropped, strlen(m->dropped)) : hash;
}

/* ---- rows of messages --------------------------------------------------------------------- */

static uint64_t
exchange_hash(const struct transcript *t, const struct trace_message *m)
{
	const struct trace_message *reply = transcript_entry(t, m)->reply;

	return digest_number(digest_number(transcript_fate(m, reply), trace_content(m)), trace_content(reply));
}

static bool
joins_row(const struct transcript *t, const struct transcript_row *row, const struct trace_message *m)
{
	const struct trace_message *first = row->message;

	if (first == NULL || first + row->message_count != m || first->src != m->src || first->cause != m->cause ||
	    m->sent_ns - first->sent_ns >= MS_NS || !trace_is_inside(t->trace, m) || !trace_is_inside(t->trace, first))
		return false;
	for (const struct trace_message *other = first; other < m; other++)
		if (other->dest == m->dest)
			return false;
	return exchange_hash(t, first) == exchange_hash(t, m);
}

/* A node may print its input again. Such a copy of an init has the same client and id, and follows no kill. */
static bool
restarts(const struct transcript *t, const struct trace_message *init, const struct trace_message *last)
{
	return last != NULL &&
	       (init->src != last->src ||
		   !value_equal(evidence_field(init->body, "msg_id"), evidence_field(last->body, "msg_id")) ||
		   evidence_kill(&(struct evidence){.history = t->history}, trace_name(t->trace, init->dest),
		       last->sent_ns, init->sent_ns) != NULL);
}

/* `inits` has the last one of each endpoint, or NULL. */
static void
add_message(struct transcript *t, const struct trace_message *m, const struct trace_message **inits)
{
	struct transcript_entry *entry = transcript_entry(t, m);
	const bool is_init = trace_is_client(t->trace, m->src) && strcmp(m->type, "init") == 0;
	const bool is_restart = is_init && restarts(t, m, inits[m->dest]);

	if (is_init)
		inits[m->dest] = m;
	if (entry->request != NULL) {
		entry->row = transcript_entry(t, entry->request)->row;
		return;
	}
	if (is_init && !is_restart && entry->reply != NULL && strcmp(entry->reply->type, "init_ok") == 0)
		return;
	if (!joins_row(t, &t->rows[t->count], m))
		t->rows[++t->count] =
		    (struct transcript_row){.kind = is_restart ? TRANSCRIPT_RESTART : TRANSCRIPT_MESSAGE,
			.time_ns = m->sent_ns,
			.place = m->sent,
			.message = m};
	t->rows[t->count].message_count++;
	entry->row = t->count;
}

/* ---- rows of the history ------------------------------------------------------------------ */

static void
add_row_of(struct transcript *t, enum transcript_kind kind, const struct op *op)
{
	const int64_t time_ns = (kind == TRANSCRIPT_FAULT ? fault_intent_of(t->history, op) : op)->time;
	size_t place;

	BISECT(place, t->rows[t->count].place, t->trace->event_count, t->trace->events[place].time_ns >= time_ns);
	t->rows[++t->count] = (struct transcript_row){.kind = kind, .time_ns = time_ns, .place = place, .op = op};
}

/* Returns the outcome of the fault that begins with this operation, or NULL. */
static const struct op *
fault_begun_by(const struct history *h, const struct op *op)
{
	const struct op *outcome = op_partner(h, op);

	if (outcome != NULL && fault_intent_of(h, outcome) == op && fault_is_start(outcome))
		return outcome;
	return fault_intent_of(h, op) == op && fault_is_start(op) ? op : NULL;
}

/* Returns whether the operation has ended any fault. */
static bool
end_faults(struct transcript *t, const struct op *op)
{
	bool has_ended = false;

	for (struct transcript_row *row = &t->rows[t->count]; row > t->rows; row--) {
		if (row->kind != TRANSCRIPT_FAULT || !fault_is_ended_by(row->op, op))
			continue;
		if (row->end != NULL && fault_is_stop(row->end))
			break;
		if (row->end != NULL)
			continue;
		row->end = op;
		has_ended = true;
	}
	return has_ended;
}

/* Ends the last open fault of the operation's node, link or message. */
static void
end_single_fault(struct transcript *t, const struct op *op)
{
	for (struct transcript_row *row = &t->rows[t->count]; row > t->rows; row--)
		if (row->kind == TRANSCRIPT_FAULT && row->end == NULL && single_ends(op, row->op)) {
			row->end = op;
			return;
		}
}

/* Returns whether other rows say all that a stop has done. */
static bool
is_told_otherwise(const struct op *stop, bool has_messages)
{
	return value_is_keyword(stop->value, "none-left") ||
	       (has_messages && (strcmp(stop->f, "start") == 0 || single_form_of(stop) == FORM_RESTART));
}

/* Where there are messages, they show the requests of clients and the restarts. */
static void
add_op(struct transcript *t, const struct op *op, bool has_messages)
{
	const struct op *fault = fault_begun_by(t->history, op);

	if (single_is_stop(op) || (single_form_of(op) == FORM_MESSAGE && strcmp(op->f, "release") == 0))
		end_single_fault(t, op);
	if (op->type == OP_INVOKE && op_is_client(op) && !has_messages)
		add_row_of(t, TRANSCRIPT_OPERATION, op);
	else if (fault != NULL)
		add_row_of(t, TRANSCRIPT_FAULT, fault);
	else if (fault_is_aftermath(op))
		add_row_of(t, TRANSCRIPT_AFTERMATH, op);
	else if ((single_is_stop(op) || (fault_is_stop(op) && end_faults(t, op))) &&
		 !is_told_otherwise(op, has_messages))
		add_row_of(t, TRANSCRIPT_HEALING, op);
}

/* The history does not say whether a fault came before a message of the same nanosecond, but its kind does. */
static bool
precedes(const struct trace *trace, const struct op *op, const struct trace_message *m)
{
	if (op->time != m->sent_ns)
		return op->time < m->sent_ns;
	return !fault_follows_sending(op) || (trace_is_client(trace, m->src) && strcmp(m->type, "init") == 0);
}

/* ---- operations --------------------------------------------------------------------------- */

/* Where a client is in the history. */
struct caller {
	const struct op *current, *next; /* invocations */
	bool has_asked;                  /* for `current` */
};

/* Operations may take no time, and may have several requests or none. */
static bool
has_moved_on(const struct caller *c, const struct trace_message *request)
{
	if (c->next == NULL || c->next->time > request->sent_ns || request->is_sequel || request->is_repeated)
		return false;
	return c->current == NULL || c->has_asked || c->current->time < request->sent_ns ||
	       (strcmp(c->current->f, request->type) != 0 && strcmp(c->next->f, request->type) == 0);
}

static void
find_operations(struct arena *arena, struct transcript *t)
{
	const struct history *h = t->history;
	struct caller *callers = arena_zero(arena, t->trace->endpoint_count * sizeof(*callers));
	const struct op **after = arena_zero(arena, h->count * sizeof(const struct op *));

	for (size_t i = h->count; i-- > 0;) {
		const int client = h->ops[i].type == OP_INVOKE ? trace_client_of(t->trace, &h->ops[i]) : NONE;

		if (client == NONE)
			continue;
		after[i] = callers[client].next;
		callers[client].next = &h->ops[i];
	}
	for (struct transcript_row *row = t->rows + 1; row <= t->rows + t->count; row++) {
		struct caller *c;

		if (row->kind != TRANSCRIPT_MESSAGE)
			continue;
		c = &callers[row->message->src];
		while (has_moved_on(c, row->message))
			*c = (struct caller){.current = c->next, .next = after[c->next - h->ops]};
		c->has_asked = true;
		row->op = c->current;
	}
}

/* Returns whether a request has a reply that reached its client before that of another attempt. */
static bool
is_answered_before(const struct transcript *t, const struct trace_message *request, const struct trace_message *other)
{
	const struct trace_message *reply = transcript_entry(t, request)->reply;
	const struct trace_message *rival = transcript_entry(t, other)->reply;

	return reply != NULL && reply->copies > 0 &&
	       (rival == NULL || rival->copies == 0 || reply->ended < rival->ended);
}

size_t
transcript_row_of(const struct transcript *t, const struct op *op)
{
	const struct op *partner = op_partner(t->history, op);
	const struct op *end = op->type == OP_INVOKE && partner != NULL ? partner : op;
	size_t last = 0, named = 0;

	for (size_t i = 1; i <= t->count; i++) {
		const struct transcript_row *row = &t->rows[i];

		if (row->op == NULL || (row->op != op && (row->op != partner || !op_is_client(op))))
			continue;
		if (t->rows[last].message != NULL && row->message != NULL &&
		    transcript_entry(t, row->message)->reply == NULL &&
		    row->message->dest != t->rows[last].message->dest)
			continue; /* a node has passed it on */
		if (t->rows[last].message != NULL && row->message != NULL && row->message->is_repeated &&
		    is_answered_before(t, t->rows[last].message, row->message))
			continue;
		last = i;
		if (row->message != NULL && strcmp(row->message->type, op->f) == 0)
			named = i;
	}
	return named != 0 && end->type == OP_OK ? named : last;
}

const struct op *
transcript_time_out(const struct transcript *t, const struct transcript_row *row)
{
	const struct op *end = row->op != NULL ? op_partner(t->history, row->op) : NULL;
	const struct trace_message *reply = row->message != NULL ? transcript_entry(t, row->message)->reply : NULL;

	return end != NULL && evidence_timed_out(end) && (reply == NULL || reply->ended_ns > end->time) ? end : NULL;
}

struct transcript
transcript_make(struct arena *arena, const struct history *h, const struct trace *trace)
{
	struct transcript t = {.history = h,
	    .trace = trace,
	    .rows = arena_zero(arena, (1 + trace->message_count + h->count) * sizeof(*t.rows)),
	    .entries = arena_zero(arena, trace->message_count * sizeof(*t.entries))};
	const struct trace_message **inits = arena_zero(arena, trace->endpoint_count * sizeof(struct trace_message *));
	size_t next = 0;

	transcript_pair(arena, &t);
	for (size_t i = 0; i < trace->message_count; i++) {
		while (next < h->count && precedes(trace, &h->ops[next], &trace->messages[i]))
			add_op(&t, &h->ops[next++], true);
		add_message(&t, &trace->messages[i], inits);
	}
	while (next < h->count)
		add_op(&t, &h->ops[next++], trace_is_whole(trace));
	find_operations(arena, &t);
	return t;
}
