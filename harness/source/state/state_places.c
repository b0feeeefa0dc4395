/* The steps come from a file, which may be damaged. */
#include "state_places.h"

#include <sys/param.h>

#include "fnv.h"
#include "harness/explain/fault_words.h"
#include "harness/value/bisect.h"
#include "harness/value/digest.h"

struct placing {
	struct explanation *e;
	size_t *indices;           /* by the numbers of rows: their indices plus 1; 0: it is not shown */
	struct number_map arrived; /* how many steps each message has had */
	struct number_map series;  /* by the key of alike steps: the index of the latest one */
	struct placed_steps all;
};

const struct trace_message *
state_places_message(const struct trace *trace, const struct value *id)
{
	size_t i;

	if (id->type != VALUE_INT)
		return NULL;
	BISECT(i, 0, trace->message_count, trace->messages[i].id >= id->integer);
	return i < trace->message_count && trace->messages[i].id == id->integer ? &trace->messages[i] : NULL;
}

/* ---- the row of a step --------------------------------------------------------------- */

/* Returns the index of the row that stands for a message, or STATE_NO_ROW. The message may be NULL. */
static size_t
index_of(const struct placing *g, const struct trace_message *m)
{
	const size_t number = m != NULL ? transcript_entry(&g->e->transcript, m)->row : 0;

	return (number != 0 ? g->indices[g->e->slice.shown_as[number]] : 0) - 1;
}

/* The row of a kill may also stand for the restart. */
static size_t
index_of_restart(const struct placing *g, const struct trace_message *init)
{
	const struct explanation *e = g->e;
	const struct op *kill = evidence_kill(&(struct evidence){.history = e->transcript.history},
	    trace_name(e->transcript.trace, init->dest), INT64_MIN, init->sent_ns);

	if (index_of(g, init) != STATE_NO_ROW)
		return index_of(g, init);
	for (size_t i = 0; i < e->row_count && kill != NULL; i++)
		if (e->rows[i].shown != NULL && e->transcript.rows[e->rows[i].shown->number].op == kill)
			return i;
	return STATE_NO_ROW;
}

/* Sets the role, the message and the row. Returns false if the step is one of a row that is not shown. */
static bool
find_row(const struct placing *g, struct placed_step *p)
{
	const struct transcript *t = &g->e->transcript;
	const struct value *sent = evidence_field(p->step, "sent");

	if (value_get(p->step, "after") != NULL) {
		if ((p->message = state_places_message(t->trace, evidence_field(p->step, "after"))) == NULL)
			return false;
		p->role = transcript_entry(t, p->message)->request != NULL ? ROLE_REPLY : ROLE_REQUEST;
		if (value_get(p->step, "restart") != NULL)
			p->role = ROLE_RESTART;
		p->row = p->role == ROLE_RESTART ? index_of_restart(g, p->message) : index_of(g, p->message);
		return p->row != STATE_NO_ROW;
	}
	p->role = ROLE_SENDS;
	for (size_t i = 0; i < evidence_length(sent); i++) {
		p->message = state_places_message(t->trace, evidence_item(sent, i));
		if ((p->row = index_of(g, p->message)) != STATE_NO_ROW &&
		    transcript_entry(t, p->message)->request == NULL)
			return true;
	}
	*p = (struct placed_step){p->step, p->node, p->time_ns, ROLE_TIMER, .row = STATE_NO_ROW, .times = 1};
	for (size_t i = 0; i < evidence_length(sent); i++)
		if (index_of(g, state_places_message(t->trace, evidence_item(sent, i))) != STATE_NO_ROW)
			return true;
	return evidence_length(sent) == 0;
}

/* ---- its place in time --------------------------------------------------------------- */

/* Returns the place in the trace at which a step began, or SIZE_MAX if only its time is known. */
static size_t
place_of(const struct trace *trace, const struct placed_step *p)
{
	const struct trace_message *m = p->message;
	const struct trace_message *first =
	    state_places_message(trace, evidence_item(evidence_field(p->step, "sent"), 0));

	if (m != NULL && p->role != ROLE_SENDS && m->copies > 0 && p->time_ns == m->ended_ns && !p->is_repeat)
		return m->ended;
	if (m != NULL && p->role != ROLE_SENDS && m->copies > 0 && p->time_ns == trace_last_arrival(trace, m))
		return m->last_copy;
	return first != NULL ? first->sent : SIZE_MAX;
}

/* At the same time, a claim or a crash follows the step that has made it. */
static bool
precedes(const struct explanation *e, const struct explanation_row *shown, int64_t time_ns, size_t place)
{
	const struct transcript_row *row = shown->shown != NULL ? &e->transcript.rows[shown->shown->number] : NULL;

	if (shown->time_ns != time_ns || row == NULL)
		return shown->time_ns < time_ns;
	return row->message != NULL ? row->place < place : !fault_follows_sending(row->op);
}

/* Returns the index of the row under which a step stands, or STATE_NO_ROW. */
static size_t
find_place(const struct placing *g, const struct placed_step *p)
{
	const struct explanation *e = g->e;
	const size_t place = place_of(e->transcript.trace, p);
	size_t count;

	BISECT(count, 0, e->row_count, e->rows[count].time_ns > p->time_ns);
	if (p->role == ROLE_TIMER && e->rows[e->row_count - 1].time_ns < p->time_ns && !e->is_whole)
		return STATE_NO_ROW; /* what follows the very last row explains nothing */
	while (count > 0 && !precedes(e, &e->rows[count - 1], p->time_ns, place))
		count--;
	if (p->row != STATE_NO_ROW)
		count = MAX(count, p->row + 1);
	if (g->all.count > 0)
		count = MAX(count, g->all.items[g->all.count - 1].under + 1);
	return count - 1;
}

/* ---- repetitions --------------------------------------------------------------------- */

static uint64_t
series_key(const struct placed_step *p)
{
	const struct value *changes = evidence_field(p->step, "changed");
	uint64_t key = digest_number(
	    digest_number(fnv_text(FNV_BASIS, p->node), p->role), p->role == ROLE_TIMER ? p->under : p->row);

	for (size_t i = 0; i < evidence_length(changes); i++)
		key = fnv_text(fnv_text(key, evidence_text(evidence_item(changes, i), "variable")),
		    evidence_text(evidence_item(changes, i), "place"));
	return fnv_text(key, evidence_text(p->step, "quiet"));
}

/* The last step of a series stands for it. Of steps that change nothing, the first one does. */
static void
join_series(struct placing *g, struct placed_step *p)
{
	const bool is_quiet = evidence_length(evidence_field(p->step, "changed")) == 0;
	int64_t *latest;

	if (!is_quiet && !p->is_repeat && p->role != ROLE_TIMER)
		return;
	latest = number_map_add(&g->series, series_key(p), -1);
	if (*latest >= 0 && is_quiet) {
		p->times = p->is_repeat ? 0 : 1;
		return;
	}
	if (*latest >= 0) {
		p->times += g->all.items[*latest].times;
		g->all.items[*latest].times = 0;
	}
	*latest = p - g->all.items;
}

static void
add_step(struct placing *g, const struct value *step)
{
	struct placed_step *p = &g->all.items[g->all.count];

	*p = (struct placed_step){step, evidence_text(step, "node"), evidence_number(step, "time"), .times = 1};
	if (!find_row(g, p))
		return;
	if (p->role != ROLE_TIMER && p->role != ROLE_RESTART)
		p->is_repeat =
		    transcript_entry(&g->e->transcript, p->message)->row != g->e->rows[p->row].shown->number ||
		    (*number_map_add(&g->arrived, digest_number((uintptr_t)p->message, p->role), 0))++ > 0;
	if ((p->under = find_place(g, p)) == STATE_NO_ROW)
		return;
	join_series(g, p);
	g->all.count++;
}

struct placed_steps
state_places_find(struct explanation *e, const struct value *steps)
{
	struct placing g = {.e = e,
	    .indices = arena_zero(&e->arena, (e->transcript.count + 1) * sizeof(*g.indices)),
	    .all.items = arena_alloc(&e->arena, evidence_length(steps) * sizeof(*g.all.items))};

	for (size_t i = 0; i < e->row_count; i++)
		if (e->rows[i].shown != NULL)
			g.indices[e->rows[i].shown->number] = i + 1;
	for (size_t i = 0; i < evidence_length(steps) && e->row_count > 0; i++)
		add_step(&g, evidence_item(steps, i));
	number_map_free(&g.arrived);
	number_map_free(&g.series);
	return g.all;
}
