/*
 * Turns the story of a run into the lines of a screen. Each event gets one row: the fact that tells it, or else the
 * operation or the message as it is. Operations appear as the messages that the node has seen.
 */
#include <sys/param.h>

#include <stdlib.h>
#include <string.h>

#include "harness/network/loop.h"
#include "screen.h"

#define LONG_WAIT_NS (5 * MS_NS) /* an operation that takes longer is shown with its beginning */
#define ROW_WIDTH    96          /* a request and its reply share a row if they fit */
#define ROWS_MAX     (STORY_FACTS + STORY_OPS + STORY_MESSAGES)

struct row {
	enum screen_kind kind;
	int64_t time;
	size_t place, number; /* they order rows of the same time */
	const char *text;
};

struct telling {
	struct arena *arena;
	const struct recording *recording;
	const struct story *story;
	struct screen *screen;
	struct row rows[ROWS_MAX];
	size_t row_count;
	const struct trace_message *told[2 * STORY_OPS + STORY_MESSAGES]; /* by rows that are no facts */
	size_t told_count;
};

static void
add_row(struct telling *t, enum screen_kind kind, int64_t time, size_t place, const char *text)
{
	t->rows[t->row_count] = (struct row){kind, time, place, t->row_count, text};
	t->row_count++;
}

static bool
is_told(const struct telling *t, const struct trace_message *m)
{
	for (size_t i = 0; m != NULL && i < t->told_count; i++)
		if (t->told[i] == m)
			return true;
	return false;
}

/* Returns whether a fact tells of the message or of the operation. Either may be NULL. */
static bool
has_fact(const struct telling *t, const struct trace_message *m, const struct op *op)
{
	for (const struct story_fact *f = t->story->facts; f < t->story->facts + t->story->fact_count; f++)
		if ((m != NULL && f->message == m) || (op != NULL && f->op == op))
			return true;
	return false;
}

/*
 * Returns the kind of the row that tells of a message's loss. If a fault has dropped only this message, that row takes
 * the place of the fault's, so that one loss does not look like two.
 */
static enum screen_kind
kind_of_loss(struct telling *t, const struct trace_message *m, enum screen_kind usual)
{
	const struct trace *trace = t->recording->trace;

	if (m == NULL || m->dropped == NULL || strcmp(m->dropped, "loss") != 0 || m->ended_ns == m->sent_ns)
		return usual;
	for (const struct trace_message *other = trace->messages; other < trace->messages + trace->message_count;
	     other++)
		if (other != m && other->dropped != NULL && other->ended_ns == m->ended_ns)
			return usual;
	return screen_remove_at(t->screen, m->ended_ns, "the network drops one message") ? SCREEN_FAULT : usual;
}

/* ---- operations -------------------------------------------------------------------- */

/* For an operation whose messages are unknown. */
static const char *
op_alone(struct arena *arena, const struct op *op)
{
	const char *outcome = op->type == OP_OK     ? "succeeded"
			      : op->type == OP_FAIL ? "failed"
						    : "had an unknown outcome";

	return arena_printf(arena, "%s %s%s%s %s", op->f, story_value(arena, op->value), op->node != NULL ? " at " : "",
	    op->node != NULL ? op->node : "", outcome);
}

static const char *
op_answered(const struct telling *t, struct exchange e)
{
	const char *text =
	    arena_printf(t->arena, "%s answered %s with %s", trace_name(t->recording->trace, e.request->dest),
		story_body(t->arena, e.request, e.reply), story_body(t->arena, e.reply, NULL));

	if (e.reply->sent_ns - e.request->sent_ns <= LONG_WAIT_NS)
		return text;
	return arena_printf(t->arena, "%s (asked at %s)", text, story_time(t->arena, e.request->sent_ns));
}

static void
add_op(struct telling *t, size_t i)
{
	const struct op *op = t->story->ops[i];
	const struct exchange e = trace_exchange(t->recording->trace, t->recording->history, op);
	const char *name =
	    t->story->numbered != NULL ? arena_printf(t->arena, "%s%zu: ", t->story->numbered, i + 1) : "";

	if (*name == '\0' && has_fact(t, e.reply, op)) {
		t->told[t->told_count++] = has_fact(t, e.request, NULL) ? NULL : e.request;
		t->told[t->told_count++] = has_fact(t, e.reply, NULL) ? NULL : e.reply;
		return;
	}
	t->told[t->told_count++] = e.request;
	t->told[t->told_count++] = has_fact(t, e.reply, NULL) ? NULL : e.reply;
	if (e.request == NULL)
		add_row(t, SCREEN_CLIENT, op->time, TRACE_NEVER,
		    arena_printf(t->arena, "%s%s", name, op_alone(t->arena, op)));
	else if (e.reply == NULL || op->timed_out)
		add_row(t, SCREEN_CLIENT, e.request->sent_ns, e.request->sent,
		    arena_printf(t->arena, "%sa client sent %s to %s, and got no answer%s", name,
			story_body(t->arena, e.request, NULL), trace_name(t->recording->trace, e.request->dest),
			op->timed_out ? " in time" : ""));
	else
		add_row(t, SCREEN_CLIENT, e.reply->sent_ns, e.reply->sent,
		    arena_printf(t->arena, "%s%s", name, op_answered(t, e)));
}

/* ---- messages ---------------------------------------------------------------------- */

static const char *
fate_of(struct arena *arena, const struct trace_message *m)
{
	const char *fate = m->dropped != NULL        ? arena_printf(arena, ", %s", story_lost(arena, m))
			   : m->ended == TRACE_NEVER ? ", still under way"
			   : m->ended_ns - m->sent_ns > LONG_WAIT_NS
			       ? arena_printf(arena, ", arrived at %s", story_time(arena, m->ended_ns))
			       : "";

	return arena_printf(arena, "%s%s%s", m->untrue ? ", a lie" : "", m->old ? ", from an old state" : "", fate);
}

/* A service answers at once, so a fact about its reply tells of the request, too. */
static bool
needs_row(const struct telling *t, const struct trace_message *m)
{
	const struct trace *trace = t->recording->trace;

	return !is_told(t, m) && !has_fact(t, m, NULL) &&
	       (trace->endpoints[m->dest].kind != ENDPOINT_SERVICE || !has_fact(t, trace_reply(trace, m), NULL));
}

/* Returns the time at which the story ends, which is not before the message does. */
static int64_t
end_with(const struct telling *t, const struct trace_message *m)
{
	int64_t end = MAX(t->story->to_ns, m->ended_ns);

	for (size_t i = 0; i < t->story->op_count; i++)
		end = MAX(end, t->story->ops[i]->time);
	return end;
}

/* A story may have only the first of several equal messages that were lost. Returns words for the others, or "". */
static const char *
later_losses(const struct telling *t, const struct trace_message *m)
{
	const struct trace *trace = t->recording->trace;
	const struct trace_message *last = NULL;
	const int64_t end = end_with(t, m);
	size_t count = 0;

	if (m->dropped == NULL || m->is_segment || value_get(m->body, "in_reply_to") != NULL)
		return "";
	for (const struct trace_message *other = m + 1;
	     other < trace->messages + trace->message_count && other->sent_ns <= end; other++) {
		if (other->src != m->src || other->dest != m->dest || trace_content(other) != trace_content(m))
			continue;
		if (other->dropped == NULL || strcmp(other->dropped, m->dropped) != 0 || has_fact(t, other, NULL))
			break;
		last = other;
		count++;
	}
	if (last == NULL)
		return "";
	if (count == 1)
		return arena_printf(t->arena, ", and again at %s", story_time(t->arena, last->sent_ns));
	return arena_printf(t->arena, ", and %zu more times until %s", count, story_time(t->arena, last->sent_ns));
}

/*
 * Returns the text of a row with its later repeats, and with its reply if that fits. They need no rows then. Sets *last
 * to the reply if the row ends with it.
 */
static const char *
fold_later(struct telling *t, size_t i, const char *text, const struct trace_message **last)
{
	const struct trace_message *m = t->story->messages[i], *reply = trace_reply(t->recording->trace, m);
	bool repeated = false;

	for (size_t k = i + 1; k < t->story->message_count; k++) {
		const struct trace_message *later = t->story->messages[k];
		const char *both = arena_printf(
		    t->arena, "%s; reply: %s%s", text, story_body(t->arena, later, NULL), fate_of(t->arena, later));

		if (!needs_row(t, later))
			continue;
		if (later == reply && strlen(both) <= ROW_WIDTH) {
			text = both;
			*last = reply;
		} else if (m->dropped != NULL && later->dropped != NULL && trace_gist(later) == trace_gist(m)) {
			repeated = true;
		} else {
			continue;
		}
		t->told[t->told_count++] = later;
	}
	return repeated ? arena_printf(t->arena, "%s, and so were later copies", text) : text;
}

/* Returns whether a later message says the same at the same moment, and neither is a part of an RPC. */
static bool
is_twin(const struct telling *t, const struct trace_message *m, const struct trace_message *later)
{
	const struct trace *trace = t->recording->trace;

	return needs_row(t, later) && later->sent_ns - m->sent_ns < MS_NS && trace_content(later) == trace_content(m) &&
	       strcmp(fate_of(t->arena, later), fate_of(t->arena, m)) == 0 &&
	       value_get(m->body, "in_reply_to") == NULL && trace_reply(trace, m) == NULL &&
	       trace_reply(trace, later) == NULL;
}

/* Returns "n0 -> n1". Twins join it, and need no rows then: "n0 -> n1, n2", or "n1, n2 -> n0". */
static const char *
fold_twins(struct telling *t, size_t i)
{
	const struct trace *trace = t->recording->trace;
	const struct trace_message *m = t->story->messages[i];
	const char *const src = trace_name(trace, m->src), *const dest = trace_name(trace, m->dest);
	const char *senders = src, *receivers = dest;

	for (size_t k = i + 1; k < t->story->message_count; k++) {
		const struct trace_message *later = t->story->messages[k];

		if (!is_twin(t, m, later))
			continue;
		if (later->src == m->src && later->dest != m->dest && senders == src)
			receivers = arena_printf(t->arena, "%s, %s", receivers, trace_name(trace, later->dest));
		else if (later->dest == m->dest && later->src != m->src && receivers == dest)
			senders = arena_printf(t->arena, "%s, %s", senders, trace_name(trace, later->src));
		else
			continue;
		t->told[t->told_count++] = later;
	}
	return arena_printf(t->arena, "%s -> %s", senders, receivers);
}

/*
 * A node may send the same again and again, while a story has only one of these messages. Returns the fate of all that
 * have arrived until the story ends, or NULL if no other one has, or if they have rows of their own.
 */
static const char *
fate_of_repeats(const struct telling *t, const struct trace_message *m)
{
	const struct trace *trace = t->recording->trace;
	const int64_t end = end_with(t, m);
	int64_t first = INT64_MAX, last = INT64_MIN;
	size_t count = 0;

	if (m->copies == 0 || m->is_segment || m->untrue || trace->endpoints[m->src].kind != ENDPOINT_NODE ||
	    trace->endpoints[m->dest].kind != ENDPOINT_NODE || value_get(m->body, "in_reply_to") != NULL)
		return NULL;
	for (size_t i = 0; i < t->story->message_count; i++) {
		const struct trace_message *other = t->story->messages[i];

		if (other != m && other->copies > 0 && trace_gist(other) == trace_gist(m))
			return NULL;
	}
	for (const struct trace_message *other = trace->messages; other < trace->messages + trace->message_count;
	     other++) {
		if (other->src != m->src || other->dest != m->dest || other->copies == 0 || other->ended_ns > end ||
		    strcmp(other->type, m->type) != 0 || trace_content(other) != trace_content(m))
			continue;
		/* The times of duplicates are not known here, and a delay of this message must not get lost. */
		if (other->copies > 1 ||
		    m->ended_ns - m->sent_ns > 2 * (other->ended_ns - other->sent_ns) + LONG_WAIT_NS)
			return NULL;
		first = MIN(first, other->ended_ns);
		last = MAX(last, other->ended_ns);
		count++;
	}
	if (count < 2)
		return NULL;
	if (last - first < MS_NS)
		return arena_printf(t->arena, ", repeated: %zu arrived at %s", count, story_time(t->arena, first));
	return arena_printf(t->arena, ", repeated: %zu arrived from %s to %s", count, story_time(t->arena, first),
	    story_time(t->arena, last));
}

static void
add_message(struct telling *t, size_t i)
{
	const struct trace_message *m = t->story->messages[i], *last = m;
	const size_t told = t->told_count;
	const char *link, *repeats, *text;

	if (!needs_row(t, m))
		return;
	link = fold_twins(t, i);
	repeats = fate_of_repeats(t, m);
	for (size_t k = told; repeats != NULL && k < t->told_count; k++) {
		const char *of_twin = fate_of_repeats(t, t->told[k]);

		if (of_twin == NULL || strcmp(of_twin, repeats) != 0)
			repeats = NULL;
	}
	if (repeats != NULL && t->told_count > told)
		repeats = arena_printf(t->arena, "%s on each link", repeats);
	text = arena_printf(t->arena, "%s  %s%s", link, story_body(t->arena, m, NULL),
	    repeats != NULL ? repeats : fate_of(t->arena, m));
	text = fold_later(t, i, text, &last);
	if (t->told_count == told) /* nothing has joined the row */
		text = arena_printf(t->arena, "%s%s", text, later_losses(t, m));
	add_row(t, kind_of_loss(t, last, SCREEN_MESSAGE), m->sent_ns, m->sent, text);
}

/* ---- the whole --------------------------------------------------------------------- */

/* The row of an operation tells of its request. Rows have no full stop. */
static void
add_fact(struct telling *t, const struct story_fact *fact)
{
	size_t length = strlen(fact->text);

	length -= fact->time != STORY_UNTIMED && length > 0 && fact->text[length - 1] == '.';
	if (!is_told(t, fact->message))
		add_row(t,
		    strstr(fact->text, "lost") != NULL ? kind_of_loss(t, fact->message, SCREEN_FACT) : SCREEN_FACT,
		    fact->time, fact->place, arena_copy(t->arena, fact->text, length));
}

static int
by_order(const void *left, const void *right)
{
	const struct row *a = left, *b = right;

	if (a->time != b->time)
		return a->time > b->time ? 1 : -1;
	if (a->place != b->place)
		return a->place > b->place ? 1 : -1;
	return (a->number > b->number) - (a->number < b->number);
}

static void
add_story(struct telling *t)
{
	const struct story *story = t->story;

	screen_add(t->screen, SCREEN_TITLE, story->title);
	screen_add(t->screen, SCREEN_SEEN, story->seen);
	screen_add(t->screen, SCREEN_EXPECTED, story->promised);
	for (size_t i = 0; i < story->op_count; i++)
		add_op(t, i);
	for (size_t i = 0; i < story->fact_count; i++)
		add_fact(t, &story->facts[i]);
	for (size_t i = 0; i < story->message_count; i++)
		add_message(t, i);
	qsort(t->rows, t->row_count, sizeof(t->rows[0]), by_order);
	for (const struct row *row = t->rows; row < t->rows + t->row_count; row++)
		screen_add_at(t->screen, row->kind, row->time, row->text);
	screen_add(t->screen, SCREEN_PRINTED, story->printed);
	screen_add(t->screen, SCREEN_HINT, story->hint);
}

void
screen_add_run(struct screen *screen, const struct recording *recording)
{
	struct arena arena = {0};
	struct telling t = {.arena = &arena, .recording = recording, .story = recording->story, .screen = screen};

	if (t.story != NULL)
		add_story(&t);
	else
		screen_add(screen, SCREEN_TITLE, recording->verdict);
	if (!screen_has(screen, SCREEN_REPLAY))
		screen_add(screen, SCREEN_REPLAY, recording->command);
	arena_free(&arena);
}
