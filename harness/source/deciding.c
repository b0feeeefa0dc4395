/* Takes the points from the finding, the trail, the cause and the witnesses, in this order. */
#include "deciding.h"

#include <stdlib.h>

#include "array.h"
#include "open_request.h"

struct choosing {
	const struct explanation *e;
	const struct transcript *t;
	struct deciding_point *points;
	size_t count, capacity;
	bool is_known; /* of the points that are being added */
};

enum point_kind
deciding_kind_of(const struct trace *trace, const struct trace_message *m)
{
	return m->copies > 0 && trace->endpoints[m->dest].kind == ENDPOINT_NODE ? POINT_ARRIVAL : POINT_SENDING;
}

static void
insert(struct choosing *c, struct deciding_point point)
{
	ARRAY_GROW(c->points, c->count, c->capacity);
	point.is_known = c->is_known;
	c->points[c->count++] = point;
}

/* It ignores NULL, and what follows a message that no node has got. */
static void
add(struct choosing *c, enum point_kind kind, const struct trace_message *m)
{
	if (m != NULL && (kind == POINT_SENDING || deciding_kind_of(c->t->trace, m) == POINT_ARRIVAL))
		insert(c, (struct deciding_point){.kind = kind, .message = m});
}

static void
add_row(struct choosing *c, size_t number)
{
	const struct trace_message *m = number != 0 && number <= c->t->count ? c->t->rows[number].message : NULL;

	if (m == NULL)
		return;
	add(c, POINT_SENDING, m);
	add(c, POINT_ARRIVAL, m);
	add(c, POINT_SENDING, transcript_entry(c->t, m)->reply);
	add(c, POINT_ARRIVAL, transcript_entry(c->t, m)->reply);
}

/* ---- failures that are in one step ---------------------------------------------------- */

/* A run without operations has no witnesses. It may have ended since a node did not answer the set-up. */
static const struct trace_message *
unanswered_set_up(const struct explanation *e)
{
	const struct trace *trace = e->transcript.trace;

	if (e->transcript.history->count > 0 || e->finding.moment_count + e->finding.message_count > 0)
		return NULL;
	for (const struct trace_message *m = trace->messages; m < trace->messages + trace->message_count; m++)
		if (trace_is_client(trace, m->src) && m->copies > 0 &&
		    transcript_entry(&e->transcript, m)->reply == NULL)
			return m;
	return NULL;
}

/* If a later witness has its reply, the time-out is no failure: it only leaves open what the operation did. */
const struct trace_message *
deciding_unanswered(const struct explanation *e, int64_t *until_ns)
{
	const struct transcript *t = &e->transcript;
	const struct trace_message *first = unanswered_set_up(e);

	if (first != NULL)
		*until_ns = INT64_MAX;
	for (size_t i = e->slice.count; i-- > 0;) {
		const struct transcript_row *row = &t->rows[e->slice.rows[i].number];
		const struct op *time_out = transcript_time_out(t, row);
		const struct trace_message *m = row->message;

		if (!e->slice.rows[i].is_witness || m == NULL || m->copies == 0 || !trace_is_client(t->trace, m->src))
			continue;
		if (time_out == NULL && transcript_entry(t, m)->reply != NULL)
			break;
		*until_ns = time_out != NULL ? time_out->time : INT64_MAX;
		first = m;
	}
	if (first == NULL && e->finding.silent != NULL) {
		const struct op *time_out =
		    transcript_time_out(t, &t->rows[transcript_entry(t, e->finding.silent)->row]);

		if (time_out == NULL) /* our runtime has given up, and that never waits */
			return NULL;
		*until_ns = time_out->time;
		return e->finding.silent;
	}
	return first;
}

/* Returns the end of the exchange that nodes repeat most in a stall, or NULL. */
static const struct trace_message *
most_repeated(const struct explanation *e)
{
	const struct trace_message *most = NULL;
	size_t times = 1;

	for (const struct slice_row *row = e->slice.rows; row < e->slice.rows + e->slice.count; row++) {
		const struct trace_message *m = e->transcript.rows[row->number].message;

		if (row->times > times && m != NULL && trace_is_inside(e->transcript.trace, m) &&
		    e->finding.from_ns <= m->sent_ns && m->sent_ns < e->finding.to_ns) {
			most = transcript_entry(&e->transcript, m)->reply != NULL
				   ? transcript_entry(&e->transcript, m)->reply
				   : m;
			times = row->times;
		}
	}
	return most;
}

static bool
is_passed_on(const struct trace *trace, const struct trace_message *request)
{
	for (const struct trace_message *m = request; m < trace->messages + trace->message_count; m++)
		if (trace_cause(trace, m) == request)
			return true;
	return false;
}

static void
add_accesses(struct choosing *c, struct deciding_point point)
{
	for (point.access = 1; point.access <= 2; point.access++)
		insert(c, point);
}

/* Returns the next message that reaches the receiver of this one, or NULL. */
static const struct trace_message *
next_arrival(const struct trace *trace, const struct trace_message *m)
{
	for (size_t place = m->ended + 1; place < trace->event_count; place++)
		if (trace->events[place].what == TRACE_RECEIVE &&
		    trace->messages[trace->events[place].message].dest == m->dest)
			return &trace->messages[trace->events[place].message];
	return NULL;
}

/* A timer may have been meant to answer a deferred request. In a whole run, a further request may be what prevents it.
 */
static void
add_open_request(struct choosing *c, const struct finding_unanswered *u)
{
	const struct deciding_point arrival = {
	    .kind = POINT_ARRIVAL, .message = u->request, .printed = c->e->finding.printed, .is_open = true};
	const struct trace_message *next = next_arrival(c->t->trace, u->request);

	insert(c, arrival);
	if (u->cited != NULL) {
		add_row(c, transcript_entry(c->t, u->cited)->row);
	} else if (u->way == UNANSWERED_DEFERRED && !is_passed_on(c->t->trace, u->request)) {
		if (next != NULL && trace_is_client(c->t->trace, next->src) && next->ended_ns <= u->end_ns &&
		    c->e->slice.left_out == 0)
			add(c, POINT_ARRIVAL, next);
		else
			add(c, POINT_TIMER, u->request);
	}
}

/* Such a line is written in the set-up, so its step is the node's last one at the latest. */
static void
add_stray(struct choosing *c, const struct finding *finding)
{
	const struct trace *trace = c->t->trace;
	const int node = trace_endpoint(trace, finding->stray_node);

	if (node >= 0)
		insert(c, (struct deciding_point){.kind = POINT_MOMENT,
			      .node = node,
			      .time_ns = trace->events[trace->event_count - 1].time_ns,
			      .printed = finding->stray});
}

static void
add_known(struct choosing *c)
{
	const struct finding *finding = &c->e->finding;
	const bool is_race = finding->printed != NULL && finding->fact != NULL && strcmp(finding->fact, "race") == 0;

	if (finding->stray != NULL) {
		add_stray(c, finding);
		return;
	}
	for (size_t i = 0; i < finding->message_count && finding->moment_count == 0; i++)
		add(c, POINT_SENDING, finding->messages[i]);
	if (finding->unanswered.request != NULL) {
		add_open_request(c, &finding->unanswered);
		return;
	}
	for (size_t i = finding->moment_count; i-- > 0;) {
		const struct finding_moment *moment = &finding->moments[i];
		const int node = moment->node != NULL ? trace_endpoint(c->t->trace, moment->node) : -1;
		struct deciding_point point = {.kind = POINT_MOMENT,
		    .node = node,
		    .time_ns = moment->time_ns,
		    .printed = finding->printed,
		    .claim = moment->claim};

		if (node >= 0 && is_race)
			add_accesses(c, point);
		else if (node >= 0)
			insert(c, point);
	}
}

/* ---- all of them ------------------------------------------------------------------ */

/* Adds the step that has got a message, or else the one that has sent it. The message may be NULL. */
static void
add_message(struct choosing *c, const struct trace_message *m)
{
	if (m != NULL)
		add(c, deciding_kind_of(c->t->trace, m), m);
}

struct deciding_point *
deciding_points(struct arena *arena, const struct explanation *e, size_t *count)
{
	struct choosing c = {.e = e, .t = &e->transcript, .is_known = true};
	struct deciding_point *points;

	add_known(&c);
	c.is_known = false;
	add_message(&c, most_repeated(e));
	add_message(&c, deciding_unanswered(e, &(int64_t){0}));
	add_message(&c, e->trail.message);
	add_row(&c, e->cause != NULL ? e->cause->parting.row : 0);
	for (size_t i = e->slice.count; i-- > 0;)
		if (e->slice.rows[i].is_witness)
			add_row(&c, e->slice.rows[i].number);
	points = arena_alloc(arena, c.count * sizeof(*points));
	for (*count = 0; *count < c.count; ++*count)
		points[*count] = c.points[*count];
	free(c.points);
	return points;
}

struct episode
deciding_episode(const struct episodes *all, struct deciding_point point)
{
	switch (point.kind) {
	case POINT_ARRIVAL:
		return point.is_open ? open_request_episode(all, point.message, point.printed)
				     : episode_of_arrival(all, point.message);
	case POINT_SENDING:
		return episode_of_sending(all, point.message);
	case POINT_TIMER:
		return episode_of_timer(all, point.message);
	default:
		if (point.claim != NULL)
			return episode_of_claim(all, point.node, point.time_ns, point.claim);
		if (point.access > 0)
			return episode_of_race(all, point.node, point.time_ns, point.printed, point.access);
		return episode_of_moment(all, point.node, point.time_ns, point.printed);
	}
}
