/* Compares each message that is sent with the next one of the trace. */
#include "follower.h"

#include <sys/param.h>

#include "array.h"
#include "harness/explain/finding.h"
#include "harness/value/bisect.h"
#include "harness/value/excerpt.h"

#define BODY_BYTES 110

struct followed_node {
	const struct trace_message *arrived; /* last */
	int64_t arrived_ns;
	bool has_started; /* it has answered its last init */
};

void
follower_watch(struct follower *f, int endpoint, int64_t from_ns, int64_t to_ns)
{
	if (f->trace->endpoints[endpoint].kind != ENDPOINT_NODE)
		return;
	ARRAY_GROW(f->windows, f->window_count, f->window_capacity);
	f->windows[f->window_count++] =
	    (struct follower_window){.node = endpoint, .from_ns = from_ns - f->slack_ns, .to_ns = to_ns + f->slack_ns};
	f->end_ns = MAX(f->end_ns, to_ns + f->slack_ns);
}

void
follower_watch_lines(struct follower *f, const struct trace_message *m)
{
	const size_t count = f->window_count;

	follower_watch(f, m->src, m->sent_ns, m->sent_ns);
	if (f->window_count > count)
		f->windows[count] = (struct follower_window){m->src, m->sent_ns, m->sent_ns, .has_lines = true};
}

void
follower_watch_message(struct follower *f, const struct trace_message *m)
{
	if (m != NULL)
		follower_watch(f, m->src, m->sent_ns, m->sent_ns);
	if (m != NULL && m->copies > 0)
		follower_watch(f, m->dest, m->ended_ns, m->ended_ns);
	if (m != NULL && m->copies > 1)
		follower_watch(f, m->dest, trace_last_arrival(f->trace, m), trace_last_arrival(f->trace, m));
}

/* ---- departures ------------------------------------------------------------------- */

/* Two long bodies are shown from just before their first difference. */
static const char *
sending_words(struct arena *arena, const char *src, const char *dest, const char *body, const char *other)
{
	struct buffer text = {0};
	size_t same = 0;

	while (body[same] != '\0' && body[same] == other[same])
		same++;
	same = body[same] != '\0' && same > BODY_BYTES / 2 && strlen(body) > BODY_BYTES ? same - BODY_BYTES / 4 : 0;
	buffer_printf(&text, "%s -> %s %s", src, dest, same > 0 ? "..." : "");
	excerpt_text(&text, body + same, strlen(body + same), BODY_BYTES);
	return words_take(arena, &text);
}

static const struct value *
body_of(struct arena *arena, const struct envelope *e)
{
	const char *at = e->body, *error;
	const struct value *body = json_read(arena, &at, at + e->length, &error);

	return body != NULL ? body : &value_nil;
}

static const char *
json_of(struct arena *arena, const struct value *body)
{
	struct buffer text = {0};

	json_write(&text, body);
	return words_take(arena, &text);
}

/* Either message may be NULL, if its run has no further one. */
static void
tell_parting(
    struct follower *f, bool departs, int64_t time_ns, const struct envelope *now, const struct trace_message *then)
{
	const char *is = "no further message", *was = "none";
	struct news news = {.kind = departs ? NEWS_DEPARTURE : NEWS_DIFFERENCE};
	struct arena arena = {0};
	const char *new = now != NULL ? json_of(&arena, body_of(&arena, now)) : "";
	const char *old = then != NULL ? json_of(&arena, then->body) : "";

	if (now != NULL)
		is = sending_words(&arena, now->src, now->dest, new, old);
	if (then != NULL)
		was =
		    sending_words(&arena, trace_name(f->trace, then->src), trace_name(f->trace, then->dest), old, new);
	snprintf(news.text, sizeof(news.text), "%s %s the replay has %s, where the run had %s",
	    time_ns < 0 ? "in" : "at", time_ns < 0 ? "the set-up" : words_time(&arena, time_ns), is, was);
	arena_free(&arena);
	f->has_departed = departs;
	f->has_differed = true;
	if (f->failure != NULL)
		f->end_ns = INT64_MAX;
	f->tell(&news);
}

static bool
is_alike(const struct trace *trace, const struct envelope *e, const struct value *body, const struct trace_message *m)
{
	return strcmp(e->src, trace_name(trace, m->src)) == 0 && strcmp(e->dest, trace_name(trace, m->dest)) == 0 &&
	       strcmp(evidence_text(body, "type"), evidence_text(m->body, "type")) == 0;
}

/* No row shows the ids of a message. They are often random, and another build of the program may draw others. */
static bool
has_same_fields(const struct value *body, const struct trace_message *m)
{
	if (body->type != VALUE_MAP || body->count != 2 * trace_field_count(m))
		return value_equal(body, m->body);
	for (size_t i = 0; i < trace_field_count(m); i++)
		if (!trace_is_envelope(trace_field_name(m, i)->text) &&
		    !value_equal(evidence_field(body, trace_field_name(m, i)->text), trace_field(m, i)))
			return false;
	return true;
}

/* ---- events ----------------------------------------------------------------------- */

static void
see_sending(struct follower *f, int64_t time_ns, const struct envelope *e, const struct value *body)
{
	const struct trace_message *m = f->sent < f->trace->message_count ? &f->trace->messages[f->sent++] : NULL;

	if (m == NULL && f->may_be_longer) {
		f->tell(&(struct news){.kind = NEWS_END});
		return;
	}
	if (m == NULL || !is_alike(f->trace, e, body, m))
		tell_parting(f, true, time_ns, e, m);
	else if (!f->has_differed && !has_same_fields(body, m))
		tell_parting(f, false, time_ns, e, m);
	if (m != NULL && !f->has_departed && f->trace->endpoints[m->src].kind == ENDPOINT_NODE) {
		f->nodes[m->src].has_started |= trace_is_client(f->trace, m->dest);
		f->tell(&(struct news){
		    .kind = NEWS_SENT, .node = m->src, .message = m, .content = execution_content(e->dest, body)});
	}
}

static void
see_arrival(struct follower *f, int64_t time_ns, const struct envelope *e)
{
	const struct trace_message *m;
	size_t i;

	BISECT(i, 0, f->sent - 1, f->trace->messages[i].id >= e->id);
	m = &f->trace->messages[i];
	if (m->copies == 0 && !f->may_be_longer)
		tell_parting(f, true, time_ns, e, NULL);
	f->nodes[m->dest].arrived = m;
	f->nodes[m->dest].arrived_ns = time_ns;
	if (trace_is_client(f->trace, m->src) && strcmp(m->type, "init") == 0)
		f->nodes[m->dest].has_started = false;
}

static void
see_turn(struct follower *f, int node, int64_t time_ns, bool has_message)
{
	const struct followed_node *n = &f->nodes[node];
	struct code_turn turn = {.time_ns = time_ns, .is_arrival = has_message, .is_start = !n->has_started};

	if (has_message || (f->reacts_late && time_ns - n->arrived_ns < f->slack_ns))
		turn.after = n->arrived;
	turn.is_watched = f->watches_all || turn.is_start;
	for (const struct follower_window *w = f->windows;
	     !turn.is_watched && w != NULL && w < f->windows + f->window_count; w++) {
		turn.is_watched = w->node == node && w->from_ns <= time_ns && time_ns <= w->to_ns;
		turn.has_lines = turn.is_watched && w->has_lines;
	}
	f->tell(&(struct news){.kind = time_ns > f->end_ns ? NEWS_END : NEWS_TURN, .node = node, .turn = turn});
}

void
follower_see(void *arg, enum net_sight sight, const char *name, int64_t now, const struct envelope *e)
{
	struct follower *f = arg;
	const int node = sight != SIGHT_SENT ? trace_endpoint(f->trace, name) : -1;
	struct arena arena = {0};

	if (f->nodes == NULL)
		f->nodes = memory_zero(f->trace->endpoint_count * sizeof(*f->nodes));
	if (f->sent == 0)
		f->origin_ns = now - f->trace->messages[0].sent_ns;
	if (sight == SIGHT_SENT && !f->has_departed)
		see_sending(f, now - f->origin_ns, e, body_of(&arena, e));
	arena_free(&arena);
	if (sight == SIGHT_RECEIVED && !f->has_departed)
		see_arrival(f, now - f->origin_ns, e);
	if (node >= 0 && sight == SIGHT_DONE)
		f->tell(&(struct news){.kind = NEWS_DONE, .node = node});
	else if (node >= 0 && sight != SIGHT_TIMERS_DONE && !f->has_departed)
		see_turn(f, node, now - f->origin_ns, sight == SIGHT_RECEIVED);
}

void
follower_end(struct follower *f, const char *failure)
{
	if (!f->has_departed && f->sent < f->trace->message_count)
		tell_parting(f, true, f->trace->messages[f->sent].sent_ns, NULL, &f->trace->messages[f->sent]);
	else if (f->has_differed && f->failure != NULL && strcmp(failure, f->failure) != 0)
		f->tell(&(struct news){.kind = NEWS_DEPARTURE, .text = "it no longer fails in the same way"});
	f->tell(&(struct news){.kind = NEWS_END});
}
