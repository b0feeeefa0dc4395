/* A failure is at its interval, or else at the last witness. */
#include "focus.h"

#include "harness/cluster/claims.h"
#include "harness/run/store/remarks.h"
#include "harness/value/bisect.h"

#define NEEDED_MAX 6 /* of the operations that the failure needs */

size_t
focus_place_at(const struct trace *trace, int64_t time_ns)
{
	size_t i;

	BISECT(i, 0, trace->event_count, trace->events[i].time_ns >= time_ns);
	return i;
}

bool
focus_has(const struct focus *focus, const struct trace_message *message)
{
	for (size_t i = 0; i < focus->message_count; i++)
		if (focus->messages[i] == message)
			return true;
	return false;
}

/* Moves the focus there, unless it is at a later moment. */
static void
reach(struct focus *focus, size_t place, int64_t time_ns)
{
	if (focus->found && place <= focus->place)
		return;
	focus->found = true;
	focus->place = place;
	focus->time_ns = time_ns;
}

/* Returns whether the message is new. It leaves the focus where it is. */
static bool
include(struct focus *focus, const struct trace_message *m)
{
	if (m == NULL || focus->message_count == FOCUS_MESSAGES || focus_has(focus, m))
		return false;
	focus->messages[focus->message_count++] = m;
	return true;
}

static void
add_message(struct focus *focus, const struct trace_message *m)
{
	if (include(focus, m))
		reach(focus, (m->ended != TRACE_NEVER ? m->ended : m->sent) + 1, m->ended_ns);
}

const struct trace_message *
focus_of_row(const struct explanation *e, size_t number)
{
	const struct transcript_row *row = &e->transcript.rows[number];
	const struct op *read =
	    e->trail.has_value != NULL && e->trail.has_value[number] ? e->finding.followed.read : NULL;
	const struct trace_message *best = row->message;

	for (size_t i = 0; i < row->message_count; i++) {
		if (&row->message[i] == e->trail.message)
			return e->trail.message;
		if (read != NULL &&
		    strcmp(trace_name(e->transcript.trace, row->message[i].dest), evidence_node(read)) == 0)
			best = &row->message[i];
	}
	return best;
}

static void
add_row(struct focus *focus, const struct explanation *e, size_t number)
{
	const struct trace_message *m = focus_of_row(e, number);

	add_message(focus, m);
	add_message(focus, m != NULL ? transcript_entry(&e->transcript, m)->reply : NULL);
}

static void
add_op(struct focus *focus, const struct explanation *e, const struct op *op)
{
	const struct transcript *t = &e->transcript;
	const size_t row = finding_row(&e->finding, t, op);

	focus->ops[focus->op_count++] = op;
	add_row(focus, e, row);
	if (t->rows[row].message == NULL || transcript_entry(t, t->rows[row].message)->reply == NULL)
		reach(focus, focus_place_at(t->trace, op->time + 1), op->time);
}

static void
add_claims(struct focus *focus, const struct recording *r)
{
	const struct claim *sides = r->claims->sides;
	size_t number = 0;

	for (size_t i = 0; i < r->remarks->count; i++) {
		if (r->remarks->items[i].kind != REMARK_CLAIM)
			continue;
		number++;
		for (int side = 0; side < 2; side++)
			if (sides[side].number == number)
				focus->claims[side] = &r->remarks->items[i];
	}
	reach(focus, focus->claims[1] != NULL ? focus->claims[1]->at.place : r->trace->event_count, sides[1].by.time);
}

/* A message that a fault has hit counts most, then one between servers, then a client's. */
static int
weight(const struct trace *trace, const struct trace_message *m)
{
	bool of_client =
	    trace->endpoints[m->src].kind == ENDPOINT_CLIENT || trace->endpoints[m->dest].kind == ENDPOINT_CLIENT;

	return of_client ? 0 : m->dropped != NULL || m->untrue || m->old ? 2 : 1;
}

/* Returns the first of the messages that count most, or NULL if there is none. */
static const struct trace_message *
find_decisive(const struct focus *focus, const struct trace *trace)
{
	const struct trace_message *best = NULL;

	for (size_t i = 0; i < focus->message_count; i++) {
		const struct trace_message *m = focus->messages[i];
		int more = best != NULL ? weight(trace, m) - weight(trace, best) : 1;

		if (more > 0 || (more == 0 && m->sent < best->sent))
			best = m;
	}
	return best;
}

/* Returns the lost message that the trail of a value ends with, or NULL. */
static const struct trace_message *
last_attempt(const struct explanation *e)
{
	return e->trail.end == TRAIL_ATTEMPTED && e->trail.message->dropped != NULL ? e->trail.message : NULL;
}

/*
 * Adds the row at which a passing run parts, the nearest one with a lost message, and the nearest write that has
 * replaced another node's, with that one.
 */
static void
add_turning_points(struct focus *focus, const struct explanation *e)
{
	const struct transcript *t = &e->transcript;
	const struct slice_row *lost = NULL, *write = NULL;

	for (const struct slice_row *s = e->slice.rows; s < e->slice.rows + e->slice.count; s++) {
		const struct trace_message *m = t->rows[s->number].message;

		if (m == NULL || !trace_is_inside(t->trace, m) || m->ended >= focus->place)
			continue;
		if (m->dropped != NULL && (lost == NULL || s->distance < lost->distance))
			lost = s;
		if (transcript_entry(t, m)->replaced != NULL && (write == NULL || s->distance < write->distance))
			write = s;
	}
	if (last_attempt(e) != NULL)
		add_message(focus, last_attempt(e));
	else
		add_row(focus, e, lost != NULL ? lost->number : 0);
	add_row(focus, e, e->cause != NULL ? e->cause->parting.row : 0);
	if (write != NULL) {
		const struct trace_message *replaced = transcript_entry(t, t->rows[write->number].message)->replaced;

		add_row(focus, e, transcript_entry(t, replaced)->row);
		add_row(focus, e, write->number);
	}
}

void
focus_add_needed(struct focus *focus, const struct explanation *e)
{
	const struct cause_needs *needed = &e->cause->operations;

	for (size_t i = 0; i < needed->count && i < NEEDED_MAX; i++) {
		const struct trace_message *m = e->transcript.rows[needed->rows[i]].message;

		if (include(focus, m))
			include(focus, transcript_entry(&e->transcript, m)->reply);
	}
}

struct focus
focus_find(const struct recording *r)
{
	const struct finding *finding = r->explanation != NULL ? &r->explanation->finding : NULL;
	struct focus focus = {0};

	if (finding == NULL)
		return focus;
	focus.from_ns = finding->from_ns;
	focus.to_ns = finding->to_ns;
	for (size_t i = 0; i < finding->message_count; i++)
		add_message(&focus, finding->messages[i]);
	for (size_t i = 0; i < finding->op_count; i++)
		add_op(&focus, r->explanation, finding->ops[i]);
	if (r->claims->broken != NULL)
		add_claims(&focus, r);
	for (size_t i = finding->moment_count; i-- > 0 && !focus.found;)
		reach(&focus, focus_place_at(r->trace, finding->moments[i].time_ns + 1), finding->moments[i].time_ns);
	add_turning_points(&focus, r->explanation);
	if (focus.from_ns < focus.to_ns) {
		focus.found = false;
		reach(&focus, focus_place_at(r->trace, focus.from_ns), focus.from_ns);
	} else if (r->claims->broken == NULL) {
		focus.decisive = last_attempt(r->explanation);
		if (focus.decisive == NULL || !focus_has(&focus, focus.decisive))
			focus.decisive = find_decisive(&focus, r->trace);
	}
	return focus;
}
