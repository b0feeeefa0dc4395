/* Turns the story of a run into the lines of a screen. Operations appear as the messages that the node has seen. */
#include <string.h>

#include "harness/network/loop.h"
#include "harness/value/excerpt.h"
#include "screen.h"

#define FIELDS_MAX   80          /* bytes of a message's fields */
#define LONG_WAIT_NS (5 * MS_NS) /* an operation that takes longer is shown with its beginning */

struct telling {
	struct arena *arena;
	const struct recording *recording;
	const struct story *story;
	struct screen *screen;
};

/* ---- messages ---------------------------------------------------------------------- */

static bool
is_routing(const char *key)
{
	return strcmp(key, "type") == 0 || strcmp(key, "msg_id") == 0 || strcmp(key, "in_reply_to") == 0;
}

/* Returns " {key: 1, value: 2}": the fields of a body that `other` lacks, which may be NULL; "" if there are none. */
static const char *
fields_of(struct arena *arena, const struct value *body, const struct value *other)
{
	struct buffer all = {0}, cut = {0};
	const char *text = "";

	for (size_t i = 0; body != NULL && body->type == VALUE_MAP && i + 1 < body->count; i += 2) {
		const char *key = body->items[i]->text;

		if (is_routing(key) || (other != NULL && value_get(other, key) != NULL))
			continue;
		buffer_printf(&all, "%s%s: ", all.length > 0 ? ", " : "", key);
		excerpt_json(&all, body->items[i + 1], FIELDS_MAX);
	}
	if (all.length > 0) {
		excerpt_text(&cut, all.bytes, all.length, FIELDS_MAX);
		text = arena_printf(arena, " {%s}", buffer_string(&cut));
	}
	buffer_free(&all);
	buffer_free(&cut);
	return text;
}

/* Returns "read_ok {value: 3}". */
static const char *
body_of(struct arena *arena, const struct trace_message *m, const struct trace_message *other)
{
	return arena_printf(arena, "%s%s", *m->type != '\0' ? m->type : "a message",
	    fields_of(arena, m->body, other != NULL ? other->body : NULL));
}

static const char *
fate_of(struct arena *arena, const struct trace_message *m)
{
	const char *fate = m->dropped != NULL        ? arena_printf(arena, ", lost (%s)", m->dropped)
			   : m->ended == TRACE_NEVER ? ", still under way"
			   : m->ended_ns - m->sent_ns > LONG_WAIT_NS
			       ? arena_printf(arena, ", arrived at %s", story_time(arena, m->ended_ns))
			       : "";

	return arena_printf(arena, "%s%s%s", m->untrue ? ", a lie" : "", m->old ? ", from an old state" : "", fate);
}

/* Returns whether a fact of this time has both names in it. */
static bool
has_fact(const struct telling *t, int64_t ns, const char *one, const char *other)
{
	for (const struct story_fact *f = t->story->facts; f < t->story->facts + t->story->fact_count; f++)
		if (f->time == ns && strstr(f->text, one) != NULL && strstr(f->text, other) != NULL)
			return true;
	return false;
}

/* Returns whether the rows of facts or of an operation tell of this message, and of its loss if it was lost. */
static bool
is_told(const struct telling *t, const struct trace_message *m)
{
	const char *src = trace_name(t->recording->trace, m->src), *dest = trace_name(t->recording->trace, m->dest);
	const char *quoted = arena_printf(t->arena, "\"%s\"", m->type);

	if (has_fact(t, m->sent_ns, src, dest) && (m->dropped == NULL || has_fact(t, m->ended_ns, dest, dest)))
		return true;
	if (m->ended != TRACE_NEVER && has_fact(t, m->ended_ns, src, dest))
		return true;
	if (m->dropped == NULL && (has_fact(t, m->sent_ns, src, quoted) || has_fact(t, m->ended_ns, dest, quoted)))
		return true;
	for (size_t i = 0; i < t->story->op_count; i++) {
		const struct exchange e = trace_exchange(t->recording->trace, t->recording->history, t->story->ops[i]);

		if (m == e.request || m == e.reply)
			return true;
	}
	return false;
}

static void
add_message(const struct telling *t, const struct trace_message *m)
{
	const struct trace *trace = t->recording->trace;

	if (!is_told(t, m))
		screen_add_at(t->screen, SCREEN_MESSAGE, m->sent_ns,
		    arena_printf(t->arena, "%s -> %s  %s%s", trace_name(trace, m->src), trace_name(trace, m->dest),
			body_of(t->arena, m, NULL), fate_of(t->arena, m)));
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

static void
add_op(const struct telling *t, size_t i)
{
	const struct op *op = t->story->ops[i];
	const struct exchange e = trace_exchange(t->recording->trace, t->recording->history, op);
	const char *name =
	    t->story->numbered != NULL ? arena_printf(t->arena, "%s%zu: ", t->story->numbered, i + 1) : "";
	const char *node = e.request != NULL ? trace_name(t->recording->trace, e.request->dest) : NULL, *text;
	int64_t time = op->time;

	if (e.request != NULL && e.reply != NULL && *name == '\0' &&
	    has_fact(t, e.reply->sent_ns, node, arena_printf(t->arena, "\"%s\"", e.reply->type)))
		return; /* it quotes the reply */
	if (e.request == NULL) {
		text = op_alone(t->arena, op);
	} else if (e.reply == NULL || op->timed_out) {
		time = e.request->sent_ns;
		text = arena_printf(t->arena, "a client sent %s to %s, and got no answer%s",
		    body_of(t->arena, e.request, NULL), node, op->timed_out ? " in time" : "");
	} else {
		time = e.reply->sent_ns;
		text = arena_printf(t->arena, "%s answered %s with %s", node, body_of(t->arena, e.request, e.reply),
		    body_of(t->arena, e.reply, NULL));
		if (time - e.request->sent_ns > LONG_WAIT_NS)
			text =
			    arena_printf(t->arena, "%s (asked at %s)", text, story_time(t->arena, e.request->sent_ns));
	}
	screen_add_at(t->screen, SCREEN_CLIENT, time, arena_printf(t->arena, "%s%s", name, text));
}

/* ---- the whole --------------------------------------------------------------------- */

/* Rows have no full stop. */
static void
add_fact(const struct telling *t, const struct story_fact *fact)
{
	size_t length = strlen(fact->text);

	length -= fact->time != STORY_UNTIMED && length > 0 && fact->text[length - 1] == '.';
	screen_add_at(t->screen, SCREEN_FACT, fact->time, arena_copy(t->arena, fact->text, length));
}

static void
add_story(const struct telling *t)
{
	const struct story *story = t->story;

	screen_add(t->screen, SCREEN_TITLE, story->title);
	screen_add(t->screen, SCREEN_SEEN, story->seen);
	screen_add(t->screen, SCREEN_EXPECTED, story->promised);
	for (size_t i = 0; i < story->fact_count; i++)
		add_fact(t, &story->facts[i]);
	for (size_t i = 0; i < story->op_count; i++)
		add_op(t, i);
	for (size_t i = 0; i < story->message_count; i++)
		add_message(t, story->messages[i]);
	screen_add(t->screen, SCREEN_PRINTED, story->printed);
	screen_add(t->screen, SCREEN_HINT, story->hint);
}

void
screen_add_run(struct screen *screen, const struct recording *recording)
{
	struct arena arena = {0};
	const struct telling t = {&arena, recording, recording->story, screen};

	if (t.story != NULL)
		add_story(&t);
	else
		screen_add(screen, SCREEN_TITLE, recording->verdict);
	if (!screen_has(screen, SCREEN_REPLAY))
		screen_add(screen, SCREEN_REPLAY, recording->command);
	arena_free(&arena);
}
