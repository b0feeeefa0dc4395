/* Ranks the steps that bear on a failure, by the finding, the trail and the cause. */
#include "deciding.h"

#include "open_request.h"

#define ROW_POINTS   4 /* that add_row() adds */
#define NEWS_TYPES   3 /* that add_news() follows */
#define OTHER_POINTS 32

struct choosing {
	const struct explanation *e;
	const struct transcript *t;
	struct deciding_point *points;
	size_t count;
	bool adds_witnesses;
};

enum point_kind
deciding_kind_of(const struct trace *trace, const struct trace_message *m)
{
	return m->copies > 0 && trace->endpoints[m->dest].kind == ENDPOINT_NODE ? POINT_ARRIVAL : POINT_SENDING;
}

/* Points of the same weight keep their order. */
static void
insert(struct choosing *c, struct deciding_point point)
{
	size_t at = c->count++;

	for (; at > 0 && c->points[at - 1].weight < point.weight; at--)
		c->points[at] = c->points[at - 1];
	c->points[at] = point;
	c->points[at].is_witness = c->adds_witnesses || point.weight == WEIGHT_ORIGIN;
}

/* It ignores NULL, and what follows a message that no node has got. */
static void
add(struct choosing *c, enum point_kind kind, const struct trace_message *m, enum point_weight weight)
{
	if (m != NULL && (kind == POINT_SENDING || deciding_kind_of(c->t->trace, m) == POINT_ARRIVAL))
		insert(c, (struct deciding_point){.kind = kind, .message = m, .weight = weight});
}

static void
add_row(struct choosing *c, size_t number, enum point_weight weight)
{
	const struct trace_message *m = number != 0 && number <= c->t->count ? c->t->rows[number].message : NULL;

	if (m == NULL)
		return;
	add(c, POINT_SENDING, m, weight);
	add(c, POINT_ARRIVAL, m, weight);
	add(c, POINT_SENDING, transcript_entry(c->t, m)->reply, weight);
	add(c, POINT_ARRIVAL, transcript_entry(c->t, m)->reply, weight);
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
	c->adds_witnesses = true;
	for (point.access = 1; point.access <= 2; point.access++)
		insert(c, point);
	c->adds_witnesses = false;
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
	const struct deciding_point arrival = {.kind = POINT_ARRIVAL,
	    .message = u->request,
	    .printed = c->e->finding.printed,
	    .weight = WEIGHT_EXACT,
	    .is_open = true};
	const struct trace_message *next = next_arrival(c->t->trace, u->request);

	insert(c, arrival);
	if (u->cited != NULL) {
		add_row(c, transcript_entry(c->t, u->cited)->row, WEIGHT_TRAIL);
	} else if (u->way == UNANSWERED_DEFERRED && !is_passed_on(c->t->trace, u->request)) {
		if (next != NULL && trace_is_client(c->t->trace, next->src) && next->ended_ns <= u->end_ns &&
		    c->e->slice.left_out == 0)
			add(c, POINT_ARRIVAL, next, WEIGHT_TRAIL);
		else
			add(c, POINT_TIMER, u->request, WEIGHT_TRAIL);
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
			      .printed = finding->stray,
			      .weight = WEIGHT_EXACT});
}

static void
add_exact(struct choosing *c)
{
	const struct finding *finding = &c->e->finding;
	const struct trace_message *unanswered = deciding_unanswered(c->e, &(int64_t){0});
	const struct trace_message *repeated = most_repeated(c->e);
	const bool is_race = finding->printed != NULL && finding->fact != NULL && strcmp(finding->fact, "race") == 0;

	if (finding->stray != NULL) {
		add_stray(c, finding);
		return;
	}
	for (size_t i = 0; i < finding->message_count && finding->moment_count == 0; i++)
		add(c, POINT_SENDING, finding->messages[i], WEIGHT_EXACT);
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
		    .claim = moment->claim,
		    .weight = WEIGHT_EXACT};

		if (node >= 0 && is_race)
			add_accesses(c, point);
		else if (node >= 0)
			insert(c, point);
	}
	if (unanswered != NULL && (repeated == NULL || !is_passed_on(c->t->trace, unanswered)))
		add(c, POINT_ARRIVAL, unanswered, WEIGHT_EXACT);
	if (repeated != NULL)
		add(c, deciding_kind_of(c->t->trace, repeated), repeated, WEIGHT_TRAIL);
}

/* ---- the value, and the state --------------------------------------------------------- */

/* A node that has not passed a value on might have done so at once, or on a timer. */
static void
add_trail(struct choosing *c, const struct trail *trail)
{
	const struct trace_message *m = trail->message;

	if (trail->end == TRAIL_ARRIVED || trail->end == TRAIL_STRANDED)
		add(c, deciding_kind_of(c->t->trace, m), m,
		    trail->words != NULL && !trail->was_kept ? WEIGHT_TRAIL : WEIGHT_STATE);
	else
		add(c, POINT_SENDING, m, trail->words != NULL ? WEIGHT_TRAIL : WEIGHT_STATE);
	if (trail->end == TRAIL_STRANDED && !trail->was_kept && c->e->slice.left_out == 0)
		add(c, POINT_TIMER, m, WEIGHT_TRAIL);
}

/*
 * Of several stale answers, the last one is nearest to the failure. In a large run, the first message that is lost is
 * mostly a heartbeat.
 */
static void
add_parting(struct choosing *c, const struct cause_parting *parting)
{
	const struct trace_message *m = parting->row <= c->t->count ? c->t->rows[parting->row].message : NULL;
	size_t row = parting->row;

	for (size_t i = 0; parting->condition == CAUSE_STALE_READS && i < c->e->slice.count; i++) {
		const struct trace_message *asked = c->t->rows[c->e->slice.rows[i].number].message;
		const struct trace_message *reply = asked != NULL ? transcript_entry(c->t, asked)->reply : NULL;

		if (reply != NULL && reply->old && transcript_written(asked) == NULL)
			row = c->e->slice.rows[i].number;
	}
	if (m != NULL && (m->dropped == NULL || c->e->slice.left_out == 0))
		add_row(c, row, WEIGHT_TRAIL);
}

static bool
has_written(const struct transcript *t, const struct trace_message *m)
{
	const struct trace_message *reply = transcript_entry(t, m)->reply;

	return t->trace->endpoints[m->dest].kind == ENDPOINT_SERVICE && transcript_written(m) != NULL &&
	       reply != NULL && strcmp(reply->type, "error") != 0;
}

static bool
is_shown_before(const struct choosing *c, const struct trace_message *m, const struct trace_message *answer)
{
	const size_t row = transcript_entry(c->t, m)->row;

	return c->e->slice.shown_as[row] == row && m->copies > 0 && m->ended <= answer->sent;
}

/* Returns whether a peer has sent it, and it is more than an acknowledgement. */
static bool
is_news(const struct trace *trace, const struct trace_message *m)
{
	for (size_t i = 0; trace->endpoints[m->src].kind == ENDPOINT_NODE && i < trace_field_count(m); i++)
		if (!trace_is_envelope(trace_field_name(m, i)->text))
			return true;
	return false;
}

/* Adds the news of each type that has last reached a node before its answer, among the rows that are shown. */
static void
add_news(struct choosing *c, const struct trace_message *answer)
{
	const struct trace *trace = c->t->trace;
	struct number_map types = {0};

	for (size_t place = answer->sent; place-- > 0 && types.count < NEWS_TYPES;) {
		const struct trace_message *m = &trace->messages[trace->events[place].message];

		if (m->ended != place || m->dest != answer->src || !is_shown_before(c, m, answer) ||
		    !is_news(trace, m) || (*number_map_add(&types, trace_type(m), 0))++ > 0)
			continue;
		add(c, POINT_ARRIVAL, m, WEIGHT_STATE);
		add(c, POINT_SENDING, m, WEIGHT_STATE);
	}
	number_map_free(&types);
}

/*
 * An answer comes from the state of a service or of its node. Of the rows that are shown before it, this adds the last
 * call that was refused, the first write that has replaced another node's value or else the last write, and the last
 * news that its node got from a peer.
 */
static void
add_writers(struct choosing *c, const struct trace_message *answer)
{
	const struct trace_message *write = NULL, *refused = NULL;

	for (const struct trace_message *m = c->t->trace->messages; m < answer; m++) {
		const struct transcript_entry *entry = transcript_entry(c->t, m);

		if (!is_shown_before(c, m, answer))
			continue;
		if (trace_is_inside(c->t->trace, m) && strcmp(m->type, "error") == 0)
			refused = entry->request;
		if (has_written(c->t, m) && (write == NULL || transcript_entry(c->t, write)->replaced == NULL))
			write = m;
	}
	add(c, POINT_SENDING, write, WEIGHT_STATE);
	add_row(c, refused != NULL ? transcript_entry(c->t, refused)->row : 0, WEIGHT_STATE);
	add_news(c, answer);
}

/* Returns the last reply to a client among the witnesses, or NULL. */
static const struct trace_message *
last_answer(const struct explanation *e)
{
	for (size_t i = e->slice.count; i-- > 0;) {
		const struct transcript_row *row = &e->transcript.rows[e->slice.rows[i].number];

		if (e->slice.rows[i].is_witness && row->op != NULL && row->message != NULL)
			return transcript_entry(&e->transcript, row->message)->reply;
	}
	return NULL;
}

/* An operation that was rejected should have had no effect, so it is suspect if the failure has to do with it. */
static bool
is_origin(const struct choosing *c, size_t row)
{
	const struct op *op = row <= c->t->count ? c->t->rows[row].op : NULL;
	const struct op *end = op != NULL ? op_partner(c->t->history, op) : NULL, *write = c->e->finding.followed.write;

	return (write != NULL && row == finding_row(&c->e->finding, c->t, write)) ||
	       (end != NULL && end->type == OP_FAIL && !evidence_timed_out(end));
}

/* A read only answers, unless its node sends something else first. */
static void
add_operation(struct choosing *c, size_t row)
{
	const struct trace_message *m = row <= c->t->count ? c->t->rows[row].message : NULL;
	const struct trace_message *reply = m != NULL ? transcript_entry(c->t, m)->reply : NULL;
	bool only_answers = reply != NULL && strcmp(reply->type, "read_ok") == 0;

	for (const struct trace_message *sent = m; only_answers && sent < reply; sent++)
		only_answers = sent->src != m->dest || sent->sent < m->ended;
	add_row(c, row, is_origin(c, row) ? WEIGHT_ORIGIN : only_answers ? WEIGHT_ANSWER : WEIGHT_STATE);
}

/* ---- all of them ------------------------------------------------------------------ */

struct deciding_point *
deciding_points(struct arena *arena, const struct explanation *e, size_t *count)
{
	const size_t rows = e->slice.count + CAUSE_TRIED_MAX;
	const size_t most = ROW_POINTS * rows + FINDING_MOMENTS + FINDING_MESSAGES + OTHER_POINTS;
	struct choosing c = {.e = e, .t = &e->transcript, .points = arena_alloc(arena, most * sizeof(*c.points))};
	const struct trace_message *answer = last_answer(e);

	add_exact(&c);
	add_trail(&c, &e->trail);
	if (e->cause != NULL)
		add_parting(&c, &e->cause->parting);
	if (answer != NULL && e->finding.unanswered.request == NULL && (e->trail.words == NULL || e->trail.was_kept))
		add_writers(&c, answer);
	c.adds_witnesses = true;
	for (size_t i = e->slice.count; i-- > 0;)
		if (e->slice.rows[i].is_witness)
			add_operation(&c, e->slice.rows[i].number);
	c.adds_witnesses = false;
	for (size_t i = e->cause != NULL ? e->cause->operations.count : 0; i-- > 0;)
		add_operation(&c, e->cause->operations.rows[i]);
	*count = c.count;
	return c.points;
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
