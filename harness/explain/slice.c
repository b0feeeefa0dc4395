/* Takes the cheapest row until there are enough. Any other row is folded into one that it repeats, or left out. */
#include "slice.h"

#include <sys/param.h>

#include "distance.h"
#include "fault_effects.h"
#include "harness/value/bisect.h"

#define CYCLE_TIMES 10   /* a row that is repeated more often belongs to the cycle of a stall */
#define STORM_ROWS  1000 /* among more, the neighbours of an example of traffic say little */
/* A row counts as so many times farther unless it has a subject or a fault, and again if it is dull. */
#define DETOUR 4

struct choosing {
	const struct transcript *t;
	const struct fold *folds;
	int64_t *distances;
	bool *is_shown, *is_witness;
	bool *is_origin;         /* the witnesses, and the rows that the trail and the cause name */
	const bool *is_eligible; /* the rows among which a large run chooses; NULL: all */
	int64_t end_ns;          /* later rows are not shown, unless they are origins */
	bool hides_background;
	size_t count;
	struct number_map all_kinds, kinds; /* how many different rows of each kind there are, and are shown */
};

static bool
is_mere_repeat(const struct fold *fold)
{
	return fold->repeats != 0 && !fold->follows_news;
}

/* Such a segment only opens, closes or acknowledges. */
static bool
is_bare_segment(const struct trace_message *m)
{
	return m->is_segment && *evidence_text(m->body, "text") == '\0';
}

static bool
is_hidden(const struct choosing *c, size_t row)
{
	return c->hides_background && transcript_is_background(c->t, row);
}

/* An operation comes with all attempts of its request. */
static void
show(struct choosing *c, size_t row)
{
	const struct transcript_entry *entry;

	if (row == 0 || row > c->t->count || c->is_shown[row] || is_hidden(c, row))
		return;
	c->is_shown[row] = true;
	c->count++;
	++*number_map_add(&c->kinds, c->folds[row].kind, 0);
	if (c->t->rows[row].op == NULL || c->t->rows[row].message == NULL)
		return;
	entry = transcript_entry(c->t, c->t->rows[row].message);
	show(c, entry->previous != NULL ? transcript_entry(c->t, entry->previous)->row : 0);
	show(c, entry->next != NULL ? transcript_entry(c->t, entry->next)->row : 0);
}

/*
 * A row is dearer if its kind is common in the run, and for each one of its kind that is shown. So one refusal or one
 * vote gets in before the tenth heartbeat. But the first of each kind that a witness has caused is cheap.
 */
static int64_t
cost_of(struct choosing *c, size_t row)
{
	const struct fold *fold = &c->folds[row];
	const struct trace_message *m = c->t->rows[row].message,
				   *cause = m != NULL ? trace_cause(c->t->trace, m) : NULL;
	const int64_t shown = *number_map_add(&c->kinds, fold->kind, 0);
	const bool is_dull = fold->follows_news || (m != NULL && (m->ended == TRACE_NEVER || is_bare_segment(m)));
	int64_t commonness = 0; /* the logarithm of its count */

	if (cause != NULL && c->is_witness[transcript_entry(c->t, cause)->row] && shown == 0)
		return c->distances[row];
	for (int64_t count = *number_map_add(&c->all_kinds, fold->kind, 0); count > 0; count /= 2)
		commonness++;
	return (1 + c->distances[row]) * commonness * (1 + shown) *
	       (fold->has_subject || (m != NULL && (m->untrue || m->copies > 1)) ? 1 : DETOUR) * (is_dull ? DETOUR : 1);
}

/* Whether a node sent the row's message for a client's read that neither finding nor cause names. */
static bool
serves_other_read(const struct choosing *c, size_t row)
{
	const struct trace_message *m = c->t->rows[row].message,
				   *cause = m != NULL ? trace_cause(c->t->trace, m) : NULL;

	return cause != NULL && trace_is_client(c->t->trace, cause->src) && strcmp(cause->type, "read") == 0 &&
	       !c->is_origin[transcript_entry(c->t, cause)->row];
}

/* Returns 0 if no row is left. The end of a fault needs no row, since its start can name the time. */
static size_t
cheapest(struct choosing *c)
{
	int64_t least = INT64_MAX;
	size_t best = 0;

	for (size_t row = 1; row <= c->t->count; row++) {
		if (c->is_eligible != NULL && !c->is_eligible[row])
			continue;
		if (c->is_shown[row] || is_hidden(c, row) || c->distances[row] >= MIN(least, DISTANCE_FAR) ||
		    is_mere_repeat(&c->folds[row]) || c->t->rows[row].kind == TRANSCRIPT_HEALING ||
		    serves_other_read(c, row) || cost_of(c, row) >= least)
			continue;
		least = cost_of(c, row);
		best = row;
	}
	return best;
}

/* A write that has replaced a value comes with the write of that value, and a refused call with the next try. */
static size_t
companion_of(const struct transcript *t, size_t row)
{
	const struct trace_message *m = t->rows[row].message, *reply;

	if (m == NULL || !trace_is_inside(t->trace, m))
		return 0;
	if (transcript_entry(t, m)->replaced != NULL)
		return transcript_entry(t, transcript_entry(t, m)->replaced)->row;
	if ((reply = transcript_entry(t, m)->reply) == NULL || strcmp(reply->type, "error") != 0)
		return 0;
	for (const struct trace_message *next = reply; next < t->trace->messages + t->trace->message_count; next++)
		if (next->sent > reply->ended && next->src == m->src && next->dest == m->dest &&
		    strcmp(next->type, m->type) == 0 &&
		    value_equal(evidence_field(next->body, "key"), evidence_field(m->body, "key")))
			return transcript_entry(t, next)->row;
	return 0;
}

/* A companion that only repeats a row which is shown adds nothing. */
static void
show_with_companion(struct choosing *c, size_t row)
{
	const size_t companion = companion_of(c->t, row);

	show(c, row);
	if (!c->is_shown[c->folds[companion].repeats])
		show(c, companion);
}

/*
 * Of what a node sent while a witness waited for its reply, shows the first call that was refused. Where causes are
 * unknown, it also shows the first and the last message.
 */
static void
show_work(struct choosing *c, const struct transcript_row *witness)
{
	const struct trace_message *request = witness->message;
	const struct trace_message *reply = request != NULL ? transcript_entry(c->t, request)->reply : NULL;
	size_t last = 0, refusals = 0;

	for (const struct trace_message *m = request; reply != NULL && m < reply; m++) {
		const struct transcript_entry *entry = transcript_entry(c->t, m);

		if (m->src != request->dest || m->sent < request->ended || is_bare_segment(m) || entry->request != NULL)
			continue;
		if (entry->reply != NULL && strcmp(entry->reply->type, "error") == 0 && refusals++ == 0)
			show_with_companion(c, entry->row);
		if (m->cause != TRACE_UNKNOWN)
			continue;
		show(c, last == 0 ? entry->row : 0);
		last = entry->row;
	}
	show(c, last);
}

/* If nodes repeat only a few exchanges while a failure lasts, shows those and returns true. */
static bool
show_cycle(struct arena *arena, struct choosing *c, const struct finding *finding)
{
	size_t *times = arena_zero(arena, (c->t->count + 1) * sizeof(*times)), length = 0;

	for (size_t row = c->t->count; row > 0; row--) {
		const struct trace_message *m = c->t->rows[row].message;
		const size_t earlier = c->folds[row].repeats;

		if (m == NULL || !trace_is_inside(c->t->trace, m) || m->sent_ns < finding->from_ns ||
		    m->sent_ns >= finding->to_ns || is_hidden(c, row))
			continue;
		times[row]++;
		if (earlier != 0) {
			times[earlier] += times[row];
			times[row] = 0;
		}
	}
	for (size_t row = 1; row <= c->t->count; row++)
		length += times[row] > CYCLE_TIMES;
	if (length == 0 || length > SLICE_CYCLE_ROWS)
		return false;
	for (size_t row = 1; row <= c->t->count; row++)
		if (times[row] > CYCLE_TIMES)
			show(c, row);
	return true;
}

/* A lost message comes with the faults of that time, and with the next one of its type on its link. */
static void
show_loss(struct choosing *c, const struct trace_message *lost)
{
	for (size_t row = 1; row <= c->t->count && c->t->rows[row].time_ns <= lost->ended_ns; row++)
		if (c->t->rows[row].end != NULL && c->t->rows[row].end->time >= lost->sent_ns)
			show(c, row);
	for (const struct trace_message *m = lost + 1; m < c->t->trace->messages + c->t->trace->message_count; m++) {
		if (m->src == lost->src && m->dest == lost->dest && m->copies > 0 && strcmp(m->type, lost->type) == 0) {
			show(c, transcript_entry(c->t, m)->row);
			return;
		}
	}
}

/* Returns whether a fault involves the node that a witness has asked, or an end of its message. */
static bool
involves_row(const struct transcript *t, const struct op *fault, const struct transcript_row *row)
{
	const struct trace_message *m = row->message;

	if (m == NULL)
		return row->op != NULL && op_is_client(row->op) && fault_involves(fault, row->op->node);
	for (size_t i = 0; i < row->message_count; i++)
		if (fault_involves(fault, trace_name(t->trace, m[i].dest)))
			return true;
	return fault_involves(fault, trace_name(t->trace, m->src));
}

/* Shows each fault that hits the node of a witness at any time from the first witness to the end of the last one. */
static void
show_faults(struct choosing *c, const struct finding *finding)
{
	const struct transcript *t = c->t;
	const struct transcript_row *witnesses[FINDING_OPS + FINDING_MESSAGES];
	int64_t from_ns = finding->moment_count > 0 ? finding->moments[0].time_ns : INT64_MAX;
	size_t count = 0;

	for (size_t row = 1; row <= t->count; row++)
		if (c->is_witness[row]) {
			witnesses[count++] = &t->rows[row];
			from_ns = MIN(from_ns, t->rows[row].time_ns);
		}
	for (size_t row = 1; row <= t->count && t->rows[row].time_ns <= c->end_ns; row++) {
		const struct transcript_row *fault = &t->rows[row];
		bool is_involved = false;

		if (fault->kind != TRANSCRIPT_FAULT || fault_end_ns(fault) < from_ns)
			continue;
		for (size_t i = 0; i < count; i++)
			is_involved |= involves_row(t, fault->op, witnesses[i]);
		for (size_t i = 0; i < finding->moment_count; i++)
			is_involved |= fault_involves(fault->op, finding->moments[i].node);
		if (is_involved)
			show(c, row);
	}
}

/* Returns how many further rows the run gets. */
static size_t
narrow_down(struct choosing *c, const struct finding *finding, const struct trail *trail, bool is_small)
{
	if (show_cycle(finding->arena, c, finding) || (finding->is_of_traffic && c->t->count > STORM_ROWS))
		return SLICE_STALL_ROWS;
	if (is_small || trail->words == NULL || trail->was_kept || trail->end == TRAIL_INVENTED)
		return SLICE_ROWS;
	if (trail->message->dropped != NULL)
		show_loss(c, trail->message);
	c->is_eligible = trail->has_value;
	return SLICE_TRAIL_ROWS;
}

/* Returns how many different rows the run has. */
static size_t
choose(struct choosing *c, const struct finding *finding, const struct trail *trail, bool whole)
{
	size_t different = 0, enough, row;

	/* The first of some repetitions is as near as the nearest, unless news lies between them. */
	for (row = c->t->count; row > 0; row--) {
		const size_t earlier = c->folds[row].repeats;

		different += earlier == 0 && !is_hidden(c, row) && c->t->rows[row].time_ns <= c->end_ns;
		*number_map_add(&c->all_kinds, c->folds[row].kind, 0) += earlier == 0;
		c->distances[earlier] =
		    MIN(c->distances[earlier], c->distances[row] * (c->folds[row].follows_news ? DETOUR : 1));
	}
	enough = narrow_down(c, finding, trail, different <= SLICE_WHOLE_ROWS);
	enough += c->count;
	for (row = 1; different <= SLICE_WHOLE_ROWS && row <= c->t->count; row++)
		if (c->folds[row].repeats == 0)
			show(c, row);
	for (row = 1; row <= c->t->count; row++)
		if (c->is_witness[row] && c->count < enough)
			show_work(c, &c->t->rows[row]);
	while (c->count < enough && (row = cheapest(c)) != 0)
		show_with_companion(c, row);
	for (row = 1; whole && different > SLICE_WHOLE_ROWS && row <= c->t->count; row++)
		if (!is_mere_repeat(&c->folds[row]))
			show(c, row);
	return different;
}

/* Rows that repeat each other have the same fields. */
static void
note_changes(struct arena *arena, struct value **changes, const struct trace_message *first,
    const struct trace_message *other, const struct trace_message *last)
{
	for (size_t i = 0; i < trace_field_count(first); i++) {
		const struct value *name = trace_field_name(first, i);

		if (trace_is_envelope(name->text) || value_find(*changes, name) != NULL ||
		    value_equal(trace_field(first, i), value_find(other->body, name)))
			continue;
		if (*changes == NULL)
			*changes = value_collection(arena, VALUE_MAP);
		value_put(arena, *changes, name, value_find(last->body, name));
	}
}

/* Call it for the last repetition first. */
static void
fold_into(struct arena *arena, const struct transcript *t, struct slice_row *shown, size_t row)
{
	const struct trace_message *first = t->rows[shown->number].message, *other = t->rows[row].message, *last;

	shown->times++;
	shown->last = MAX(shown->last, row);
	if (row == shown->number)
		return;
	shown->has_other_clients |= other->src != first->src;
	last = t->rows[shown->last].message;
	note_changes(arena, &shown->changes, first, other, last);
	note_changes(arena, &shown->reply_changes, transcript_entry(t, first)->reply, transcript_entry(t, other)->reply,
	    transcript_entry(t, last)->reply);
}

static struct slice
collect(struct arena *arena, const struct choosing *c)
{
	const struct transcript *t = c->t;
	size_t *indices = arena_zero(arena, (t->count + 1) * sizeof(*indices)), later = 0;
	struct slice slice = {.rows = arena_zero(arena, c->count * sizeof(*slice.rows)),
	    .shown_as = arena_zero(arena, (t->count + 1) * sizeof(*slice.shown_as)),
	    .next = arena_zero(arena, (t->count + 1) * sizeof(*slice.next))};

	for (size_t row = 1; row <= t->count; row++) {
		slice.shown_as[row] = c->is_shown[row] ? row : slice.shown_as[c->folds[row].repeats];
		slice.next[c->folds[row].repeats] = c->is_shown[row] ? 0 : row;
		indices[row] = slice.count;
		slice.last_gap += slice.shown_as[row] == 0 && !is_hidden(c, row);
		if (!c->is_shown[row])
			continue;
		slice.rows[slice.count++] = (struct slice_row){.number = row,
		    .is_witness = c->is_witness[row],
		    .distance = c->distances[row],
		    .gap = slice.last_gap};
		slice.last_gap = 0;
	}
	for (size_t row = t->count; row > 0; row--) {
		if (slice.shown_as[row] != 0) {
			fold_into(arena, t, &slice.rows[indices[slice.shown_as[row]]], row);
		} else if (is_hidden(c, row)) {
			slice.background_rows++;
		} else {
			slice.left_out++;
			later += t->rows[row].time_ns > c->end_ns;
			slice.faults_left_out += t->rows[row].kind == TRANSCRIPT_FAULT;
		}
	}
	if (later == slice.left_out) {
		slice.later = later;
		slice.left_out = slice.faults_left_out = slice.last_gap = 0;
	}
	for (size_t i = 0; i < t->trace->message_count; i++)
		slice.segments_left_out += is_hidden(c, t->entries[i].row) && slice.shown_as[t->entries[i].row] == 0;
	return slice;
}

struct slice
slice_make(const struct transcript *t, const struct finding *finding, const struct trail *trail,
    const struct cause *cause, const struct needs *needs, bool whole)
{
	struct arena *arena = finding->arena;
	struct choosing c = {.t = t,
	    .folds = fold_rows(arena, t, finding),
	    .is_shown = arena_zero(arena, t->count + 1),
	    .end_ns = whole || finding_end(finding) < 0 ? INT64_MAX : finding_end(finding)};
	struct slice slice;
	size_t different;

	for (size_t i = 0; i < finding->op_count; i++)
		show(&c, finding_row(finding, t, finding->ops[i]));
	for (size_t i = 0; i < finding->message_count; i++)
		show(&c, transcript_entry(t, finding->messages[i])->row);
	c.is_witness = memcpy(arena_alloc(arena, t->count + 1), c.is_shown, t->count + 1);
	if (trail->message != NULL)
		show(&c, transcript_entry(t, trail->message)->row);
	if (finding->unanswered.cited != NULL)
		show(&c, transcript_entry(t, finding->unanswered.cited)->row);
	if (finding->silent != NULL)
		show(&c, transcript_entry(t, finding->silent)->row);
	if (cause != NULL) {
		show(&c, cause->parting.row);
		show(&c, cause->overtaking.first_row);
		show(&c, cause->overtaking.second_row);
		show(&c, cause->no_return.row);
	}
	for (size_t i = 0; i < needs->count; i++)
		show(&c, needs->items[i].row);
	c.is_origin = memcpy(arena_alloc(arena, t->count + 1), c.is_shown, t->count + 1);
	c.hides_background = !whole; /* only now, since a row that a sentence cites must be there */
	c.distances = distance_of_rows(arena, t, finding, c.folds, c.is_witness, c.is_origin);
	show_faults(&c, finding);
	different = choose(&c, finding, trail, whole);
	for (size_t row = 1; row < t->count; row++)
		if (c.is_shown[row] && t->rows[row + 1].kind == TRANSCRIPT_AFTERMATH)
			show(&c, row + 1);
	for (size_t row = t->count; row > 0 && t->rows[row].time_ns > c.end_ns; row--)
		c.is_shown[row] = c.is_origin[row];
	for (size_t i = 0; i < needs->count; i++)
		if (needs->items[i].message != NULL)
			show(&c, transcript_entry(t, needs->items[i].message)->row);
	if (different > SLICE_WHOLE_ROWS && 2 * c.count >= different) /* gaps would save little */
		for (size_t row = 1; row <= t->count && t->rows[row].time_ns <= c.end_ns; row++)
			show(&c, c.folds[row].repeats == 0 ? row : 0);
	number_map_free(&c.kinds);
	number_map_free(&c.all_kinds);
	slice = collect(arena, &c);
	slice_add_steps(arena, &slice, t, whole);
	return slice;
}

bool
slice_is_witness(const struct slice *slice, size_t number)
{
	size_t i;

	BISECT(i, 0, slice->count, slice->rows[i].number >= number);
	return i < slice->count && slice->rows[i].number == number && slice->rows[i].is_witness;
}
