/* Words a row. Rows stand in the order of sending, so notes say where things arrive in another order. */
#include <inttypes.h>

#include "abridge.h"
#include "explanation.h"
#include "fault_words.h"
#include "harness/network/loop.h"
#include "harness/value/bisect.h"
#include "single_words.h"

#define BODY_BYTES       72
#define WHOLE_BODY_BYTES 1000
#define CHANGE_BYTES     48

struct wording {
	struct arena *arena;
	const struct explanation *e;
	const struct transcript *t;
	const struct slice_row *shown;
	const struct transcript_row *row;
	size_t body_bytes;
	const char *notes;
};

#define note(w, ...) ((w)->notes = words_join((w)->arena, (w)->notes, "; ", arena_printf((w)->arena, __VA_ARGS__)))

/* ---- order ------------------------------------------------------------------------------ */

/* Whether a later row has begun before the reply to a client: at the node that replies, or as another witness. */
static bool
precedes_answer(const struct wording *w, const struct slice_row *shown, const struct trace_message *reply)
{
	const struct trace_message *later = w->t->rows[shown->number].message;

	if (shown->is_witness && w->shown->is_witness)
		return later->sent < reply->ended;
	return later->sent_ns < reply->sent_ns && (later->src == reply->src || later->dest == reply->src);
}

/* Whether a later row has happened at a message's receiver before a place. */
static bool
overtakes(const struct wording *w, const struct slice_row *shown, const struct trace_message *m, size_t place)
{
	const struct transcript_row *later = &w->t->rows[shown->number];

	if (later->message == NULL)
		return later->time_ns < w->t->trace->events[place].time_ns;
	if (trace_is_client(w->t->trace, m->dest))
		return precedes_answer(w, shown, m);
	if (later->message->src == m->dest)
		return later->place < place && (m->dest != w->row->message->src || later->time_ns > w->row->time_ns);
	for (size_t i = 0; i < later->message_count; i++)
		if (later->message[i].dest == m->dest && later->message[i].copies > 0 &&
		    later->message[i].ended < place)
			return true;
	return false;
}

/* Returns the last row shown that has overtaken the arrival at a place, or 0. */
static size_t
overtaker(const struct wording *w, const struct trace_message *m, size_t place)
{
	const struct slice_row *rows = w->e->slice.rows;
	size_t end;

	BISECT(end, 0, w->e->slice.count, w->t->rows[rows[end].number].place > place);
	while (end > 0 && &rows[--end] > w->shown)
		if (overtakes(w, &rows[end], m, place))
			return rows[end].number;
	return 0;
}

/* Says when the row's messages, or their replies, have arrived. Of several it names the one that came last. */
static void
note_arrival(struct wording *w, bool of_replies)
{
	const struct trace_message *last = NULL, *doubled = NULL;
	size_t after = 0;

	for (const struct trace_message *sent = w->row->message; sent < w->row->message + w->row->message_count;
	     sent++) {
		const struct trace_message *m = of_replies ? transcript_entry(w->t, sent)->reply : sent;

		if (m->copies > 0 && overtaker(w, m, m->ended) > after) {
			after = overtaker(w, m, m->ended);
			last = sent;
		}
		if (m->copies > 1 && (doubled == NULL || m->last_copy > doubled->last_copy))
			doubled = m;
	}
	if (last != NULL) {
		const char *node = w->row->message_count > 1 ? trace_name(w->t->trace, last->dest) : NULL;

		if (of_replies)
			note(w, "%s after row %zu", words_join(w->arena, "reply", " of ", node), after);
		else
			note(w, "%s at %s, after row %zu",
			    node != NULL ? arena_printf(w->arena, "reaches %s", node) : "arrives",
			    words_time(w->arena, last->ended_ns), after);
	}
	if (doubled != NULL)
		note(w, "%sarrives %d times, last at %s", of_replies ? "reply " : "", doubled->copies,
		    words_time(w->arena, trace_last_arrival(w->t->trace, doubled)));
}

/* A cause in the row above goes without saying. */
static void
note_cause(struct wording *w)
{
	const struct trace_message *cause = trace_cause(w->t->trace, w->row->message);
	const size_t row = cause != NULL ? transcript_entry(w->t, cause)->row : 0;

	if (w->row->message->cause == TRACE_TIMER)
		note(w, "timer");
	else if (row != 0 && w->e->slice.shown_as[row] == row && w->shown[-1].number != row)
		note(w, "caused by row %zu", row);
}

static void
note_attempt(struct wording *w, size_t previous_row)
{
	if (w->e->slice.shown_as[previous_row] == previous_row)
		note(w, "repeats row %zu", previous_row);
	else
		note(w, "sent again");
}

/* ---- repetitions -------------------------------------------------------------------------- */

/* Appends "seq (last: 57)" to a list for each field. */
static const char *
add_changes(const struct wording *w, const char *list, const struct value *changes, const char *whose)
{
	for (size_t i = 0; changes != NULL && i < changes->count; i += 2) {
		const char *last = abridge_value(&w->e->finding, changes->items[i + 1], CHANGE_BYTES);
		const char *name = changes->items[i]->text;

		list = words_join(
		    w->arena, list, ", ", arena_printf(w->arena, "%s%.*s", whose, (int)strcspn(name, "\n"), name));
		if (strlen(last) <= CHANGE_BYTES && strcmp(last, "[...]") != 0)
			list = arena_printf(w->arena, "%s (last: %s)", list, last);
	}
	return list;
}

static bool
has_other_receivers(const struct wording *w)
{
	for (size_t row = w->shown->number; row != 0; row = w->e->slice.next[row])
		if (w->t->rows[row].message->dest != w->row->message->dest)
			return true;
	return false;
}

static void
note_repeats(struct wording *w)
{
	const struct slice_row *s = w->shown;
	const char *client = s->has_other_clients ? "the client" : NULL;
	const char *changes = add_changes(w, add_changes(w, client, s->changes, ""), s->reply_changes, "the reply's ");

	if (trace_is_client(w->t->trace, w->row->message->src) && w->row->op == NULL)
		note(w, "%zu times%s", s->times, has_other_receivers(w) ? " over all nodes" : "");
	else
		note(w, "%zu times until %s%s%s", s->times, words_time(w->arena, w->t->rows[s->last].time_ns),
		    changes != NULL ? ", the same but for " : "", changes != NULL ? changes : "");
}

/* ---- outcomes ------------------------------------------------------------------------------ */

/* Whether a receiver has sent anything back that is no reply to another request: at all, or right after the arrival. */
static bool
has_heard_back(const struct wording *w, bool soon)
{
	for (const struct trace_message *m = w->row->message; m < w->row->message + w->row->message_count; m++)
		if (transcript_entry(w->t, m)->back_ns < (soon ? m->ended_ns + EXPLANATION_SOON_NS : INT64_MAX))
			return true;
	return false;
}

static const char *
without_reply(const struct wording *w, const struct trace_message *m)
{
	const struct op *time_out = transcript_time_out(w->t, w->row);
	const bool is_single = m->copies == 1; /* a copy may get its reply much later */

	if (m->dropped != NULL)
		return arena_printf(w->arena, "lost (%s)", m->dropped);
	if (!trace_is_whole(w->t->trace))
		return "";
	if (m->copies == 0)
		return "still in flight";
	if (value_get(m->body, "in_reply_to") != NULL)
		return "";
	if (value_get(m->body, "msg_id") == NULL)
		return transcript_entry(w->t, m)->is_asking && !has_heard_back(w, is_single) ? "no direct reply" : "";
	if (w->row->op != NULL && !m->is_repeated && strcmp(w->row->op->node, trace_name(w->t->trace, m->dest)) != 0)
		return ""; /* a node has passed it on, and the reply is in the client's own row */
	if (transcript_entry(w->t, m)->shares_id)
		return "msg_id reused";
	if (transcript_entry(w->t, m)->has_stranger)
		return arena_printf(w->arena, "no reply from %s", trace_name(w->t->trace, m->dest));
	if (has_heard_back(w, false))
		return "no reply to its msg_id";
	if (time_out != NULL)
		return arena_printf(w->arena, "no reply in %s", words_duration(w->arena, time_out->time - m->sent_ns));
	return "no reply";
}

static void
note_reply(struct wording *w, const struct trace_message *m, const struct trace_message *reply)
{
	const struct trace_message *replaced = transcript_entry(w->t, m)->replaced;

	if (replaced != NULL)
		note(w, "replaces %s, which %s wrote",
		    abridge_value(&w->e->finding, transcript_written(replaced), CHANGE_BYTES),
		    trace_name(w->t->trace, replaced->src));
	if (reply->src != m->dest)
		note(w, "answered by %s", trace_name(w->t->trace, reply->src));
	if (value_get(m->body, "msg_id") != NULL && value_get(reply->body, "in_reply_to") == NULL)
		note(w, "without in_reply_to");
	if (reply->old)
		note(w, "from an old state");
	if (reply->untrue)
		note(w, "reply forged");
	if (reply->dropped != NULL)
		note(w, "reply lost (%s)", reply->dropped);
	else if (reply->copies == 0 && trace_is_whole(w->t->trace))
		note(w, "reply still in flight");
	if (transcript_time_out(w->t, w->row) != NULL)
		note(w, "after the time-out");
	note_arrival(w, true);
}

/* ---- the kinds of rows --------------------------------------------------------------------- */

/* Where the finding is about that, the error at a request's deadline must not look like the node's answer. */
static bool
is_given_up(const struct wording *w, const struct trace_message *reply)
{
	const struct finding *finding = &w->e->finding;

	return reply != NULL && (finding->unanswered.way != UNANSWERED_NOT || finding->silent != NULL) &&
	       unanswered_way_of_reply(reply) != UNANSWERED_NOT;
}

static void
word_message(struct wording *w, struct explanation_row *words)
{
	const struct trace_message *m = w->row->message, *reply = transcript_entry(w->t, m)->reply;
	const char *receivers = NULL, *logged = transcript_entry(w->t, m)->logged;

	for (size_t i = 0; i < w->row->message_count; i++)
		receivers = words_join(w->arena, receivers, ",", trace_name(w->t->trace, m[i].dest));
	words->who = arena_printf(w->arena, "%s -> %s", trace_name(w->t->trace, m->src), receivers);
	words->what = abridge_message(&w->e->finding, m, w->body_bytes);
	words->outcome = reply != NULL ? abridge_message(&w->e->finding, reply, w->body_bytes) : without_reply(w, m);
	if (m->untrue)
		note(w, "forged");
	else if (transcript_entry(w->t, m)->previous != NULL)
		note_attempt(w, transcript_entry(w->t, transcript_entry(w->t, m)->previous)->row);
	else
		note_cause(w);
	note_arrival(w, false);
	if (is_given_up(w, reply)) {
		words->outcome = "no reply";
		note(w, "the runtime's error 0 follows after %s",
		    words_duration(w->arena, reply->sent_ns - m->ended_ns));
	} else if (reply != NULL) {
		note_reply(w, m, reply);
	}
	if (w->shown->times > 1)
		note_repeats(w);
	if (w->e->finding.survived != NULL && m == w->e->finding.unanswered.request) /* the finding quotes more */
		return;
	if (logged != NULL && (reply == NULL || strcmp(reply->type, "error") == 0))
		note(w, "%s logs %s", trace_name(w->t->trace, m->dest),
		    abridge_value(&w->e->finding, value_string(w->arena, logged), 2 * BODY_BYTES));
}

static void
word_operation(struct wording *w, struct explanation_row *words)
{
	const struct op *op = w->row->op, *end = op_partner(w->t->history, op);

	words->who = words_join(w->arena, arena_printf(w->arena, "process %" PRId64, op->process), " -> ", op->node);
	words->what = words_join(w->arena, op->f, " ", abridge_value(&w->e->finding, op->value, w->body_bytes));
	words->outcome = "no reply";
	if (end == NULL)
		return;
	if (w->t->history->lacks_end && end->type == OP_INFO && end->error == NULL) {
		words->outcome = "still open at the end";
		return;
	}
	words->outcome = words_join(w->arena, op_type_name(end->type), " ",
	    abridge_value(&w->e->finding, end->error != NULL ? end->error : end->value, w->body_bytes));
	if (end->time >= 0)
		note(w, "ends at %s", words_time(w->arena, end->time));
}

/* A fault of a single message names that message, if the trace has it. */
static const char *
word_fault(const struct wording *w)
{
	const struct op *op = w->row->op;
	const struct trace *trace = w->t->trace;

	if (single_form_of(op) == FORM_MESSAGE && single_message_id(op)->type == VALUE_INT)
		for (const struct trace_message *m = trace->messages; m < trace->messages + trace->message_count; m++)
			if (m->id == single_message_id(op)->integer)
				return single_message_words(
				    w->arena, op, abridge_message(&w->e->finding, m, BODY_BYTES));
	return fault_words(w->arena, w->t->history, op);
}

/* Whether the row is a request that eddy has added to learn the state, and has marked with this key. */
static bool
is_question(const struct wording *w, const char *mark)
{
	const struct transcript_row *row = w->row;

	return row->op != NULL && value_get(row->op->extra, mark) != NULL &&
	       (row->message == NULL || trace_is_client(w->t->trace, row->message->src));
}

struct explanation_row
explanation_row(const struct explanation *e, const struct slice_row *shown)
{
	const struct transcript_row *row = &e->transcript.rows[shown->number];
	struct explanation_row words = {.shown = shown, .time_ns = row->time_ns, .who = "", .outcome = ""};
	struct wording w = {.arena = e->finding.arena,
	    .e = e,
	    .t = &e->transcript,
	    .shown = shown,
	    .row = row,
	    .body_bytes =
		e->is_whole ? WHOLE_BODY_BYTES : BODY_BYTES * (shown->is_witness || e->slice.left_out == 0 ? 2 : 1),
	    .notes = ""};

	if (is_question(&w, CHECK_QUESTION_KEY) || is_question(&w, CHECK_SURVIVORS_KEY))
		note(&w, "inspection");
	words.is_untimed = row->kind != TRANSCRIPT_MESSAGE && row->kind != TRANSCRIPT_RESTART && row->time_ns < 0;
	if (row->kind == TRANSCRIPT_MESSAGE)
		word_message(&w, &words);
	else if (row->kind == TRANSCRIPT_OPERATION)
		word_operation(&w, &words);
	else if (row->kind == TRANSCRIPT_RESTART)
		words.what = arena_printf(w.arena, "%s restarts", trace_name(w.t->trace, row->message->dest));
	else if (row->kind == TRANSCRIPT_AFTERMATH)
		words.what = row->op->value->text;
	else
		words.what = word_fault(&w);
	if (row->kind == TRANSCRIPT_FAULT && row->op->time - row->time_ns >= MS_NS)
		note(&w, "takes effect by %s", words_time(w.arena, row->op->time));
	if (row->end != NULL && e->slice.left_out > 0)
		note(&w, "until %s", words_time(w.arena, row->end->time));
	words.notes = w.notes;
	return words;
}
