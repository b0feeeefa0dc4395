/*
 * A small number may also be a term or an offset. So a field of a type of message does not count if it has had the
 * number while its sender could not know the value. The trail then says nothing of what messages lack.
 */
#include "trail.h"

#include <ctype.h>

#include "harness/value/digest.h"

struct following {
	const struct transcript *t;
	const struct trace *trace;
	struct arena *arena;
	const struct value *value;
	const char *text;                    /* of the value */
	const struct trace_message *request; /* with which a client has sent the value */
	const struct trace_message *answer;  /* of the read */
	struct number_map other_fields;

	bool *has_value;                      /* by the indices of messages */
	const struct trace_message **brought; /* by endpoints: the first such message that has arrived */
};

static bool
joins_words(char c)
{
	return isalnum((unsigned char)c) || c == '.' || c == '-' || c == '_';
}

/* A number becomes text as the key of a map, or where a program keeps a list in a string. */
static bool
has_word(const char *text, const char *word)
{
	for (const char *at = text; (at = strstr(at, word)) != NULL; at++)
		if ((at == text || !joins_words(at[-1])) && !joins_words(at[strlen(word)]))
			return true;
	return false;
}

static bool
contains(const struct following *f, const struct value *whole)
{
	const bool has_items = whole->type == VALUE_MAP || value_is_sequence(whole);

	for (size_t i = 0; has_items && i < whole->count; i++)
		if (contains(f, value_at(whole, i)))
			return true;
	if (whole->type == VALUE_REAL && f->value->type == VALUE_INT)
		return whole->real == (double)f->value->integer;
	return value_equal(whole, f->value) || (whole->type == VALUE_STRING && has_word(whole->text, f->text));
}

/* Returns the name of a field that has the value, or NULL. */
static const struct value *
carrier(struct following *f, const struct trace_message *m)
{
	const struct value *name = NULL;

	for (size_t i = 0; i < trace_field_count(m); i++) {
		uint64_t field;

		if (trace_is_envelope(trace_field_name(m, i)->text) || !contains(f, trace_field(m, i)))
			continue;
		field = digest_number(trace_type(m), value_hash(trace_field_name(m, i)));
		if (f->request != NULL && f->brought[m->src] == NULL)
			number_map_add(&f->other_fields, field, 0);
		if (!number_map_has(&f->other_fields, field))
			name = trace_field_name(m, i);
	}
	return name;
}

/* The log has only the beginning of a segment, and as text. */
static bool
has_segments(const struct trace *trace)
{
	for (size_t i = 0; i < trace->message_count; i++)
		if (trace->messages[i].is_segment)
			return true;
	return false;
}

static void
spread_once(struct following *f, size_t end)
{
	f->has_value = arena_zero(f->arena, f->trace->message_count);
	f->brought = arena_zero(f->arena, f->trace->endpoint_count * sizeof(struct trace_message *));
	for (const struct trace_event *e = f->trace->events; e < f->trace->events + end; e++) {
		const struct trace_message *m = &f->trace->messages[e->message];

		if (e->what == TRACE_SEND)
			f->has_value[e->message] =
			    m == f->request || (trace_is_inside(f->trace, m) && carrier(f, m) != NULL);
		else if (e->what == TRACE_RECEIVE && f->has_value[e->message] && f->brought[m->dest] == NULL)
			f->brought[m->dest] = m;
	}
}

/* Sets `has_value` and `brought` from the events before a place, without the fields that turn out to mean something
 * else. */
static void
spread(struct following *f, size_t end)
{
	size_t known;

	f->text = words_value(f->arena, f->value);
	do {
		known = f->other_fields.count;
		spread_once(f, end);
	} while (known < f->other_fields.count);
}

struct trail_spread
trail_spread(
    struct arena *arena, const struct transcript *t, const struct value *value, const struct trace_message *request)
{
	struct following f = {.t = t, .trace = t->trace, .arena = arena, .value = value, .request = request};

	spread(&f, has_segments(t->trace) ? request->ended + 1 : t->trace->event_count);
	number_map_free(&f.other_fields);
	return (struct trail_spread){.has_value = f.has_value, .brought = f.brought};
}

/* Of several attempts, one to the reader counts first. */
static struct trail
find_end(const struct following *f)
{
	const struct trace_message *attempt = NULL, *arrival = NULL;
	const int reader = f->answer->src;

	for (const struct trace_message *m = f->trace->messages; m < f->answer; m++) {
		if (!f->has_value[m - f->trace->messages])
			continue;
		if (f->request == NULL)
			return (struct trail){.end = TRAIL_INVENTED, .message = m};
		if (m == f->brought[reader])
			return (struct trail){.end = TRAIL_ARRIVED, .message = m};
		if (m == f->brought[m->dest] && (arrival == NULL || m->ended > arrival->ended))
			arrival = m;
		if (f->brought[m->dest] == NULL && (attempt == NULL || attempt->dest != reader || m->dest == reader))
			attempt = m;
	}
	if (f->request == NULL)
		return (struct trail){.end = TRAIL_INVENTED, .message = f->answer};
	if (attempt != NULL)
		return (struct trail){.end = TRAIL_ATTEMPTED, .message = attempt};
	return (struct trail){.end = arrival != NULL ? TRAIL_STRANDED : TRAIL_NONE, .message = arrival};
}

static const char *
end_words(struct following *f, const struct trail *trail)
{
	const struct trace_message *m = trail->message;
	const char *value = f->text, *dest = trace_name(f->trace, m->dest);
	const size_t row = transcript_entry(f->t, m)->row, read = transcript_entry(f->t, f->answer)->row;
	const size_t after = (size_t)(m - f->trace->messages) + 1;

	if (trail->end == TRAIL_ARRIVED && m != f->request)
		return arena_printf(f->arena, "Row %zu brought %s a message with %s in %s.", row, dest, value,
		    words_value(f->arena, carrier(f, m)));
	if (trail->end == TRAIL_ARRIVED || f->other_fields.count > 0)
		return NULL;
	if (trail->end == TRAIL_ATTEMPTED && m->dest == f->answer->src)
		return arena_printf(f->arena,
		    "Before the reply in row %zu, the last attempt to send %s to %s is row %zu.", read, value, dest,
		    row);
	if (trail->end == TRAIL_ATTEMPTED)
		return arena_printf(f->arena,
		    "Before the reply in row %zu, no message to %s contains %s. The last attempt to send it to another "
		    "node that lacked it is row %zu.",
		    read, trace_name(f->trace, f->answer->src), value, row);
	if (!trace_is_inside(f->trace, m) && memchr(f->has_value + after, 1, f->trace->message_count - after) == NULL)
		return arena_printf(
		    f->arena, "Before the reply in row %zu, no message between nodes contains %s.", read, value);
	if (trail->end == TRAIL_INVENTED)
		return arena_printf(f->arena, "The first message between nodes with %s is in row %zu.", value, row);
	return arena_printf(f->arena,
	    "Before the reply in row %zu, no message to %s contains %s. It got as far as %s, in row %zu.", read,
	    trace_name(f->trace, f->answer->src), value, dest, row);
}

static bool
was_kept(struct following *f)
{
	const int reader = f->answer->src;
	const struct trace_message *got = f->brought[reader];

	for (size_t i = 0; i < f->trace->endpoint_count; i++)
		if (f->brought[i] != NULL && f->trace->endpoints[i].kind == ENDPOINT_SERVICE)
			return true;
	for (const struct trace_message *m = got; got != NULL && m < f->answer; m++)
		if (m->src == reader && m->sent > got->ended && carrier(f, m) != NULL)
			return true;
	return false;
}

/*
 * Returns whether the writer is not the reader, and has sent nothing to any node or service before the answer. It may
 * also have passed the request on in the client's name.
 */
static bool
is_writer_silent(const struct following *f)
{
	if (f->request == NULL || f->request->ended > f->answer->sent || f->request->dest == f->answer->src)
		return false;
	for (const struct trace_message *m = f->request + 1; m < f->answer; m++)
		if (!trace_is_client(f->trace, m->dest) &&
		    (m->src == f->request->dest ||
			(m->src == f->request->src && trace_content(m) == trace_content(f->request))))
			return false;
	return true;
}

static struct trail
trail_of_silence(const struct following *f)
{
	const size_t row = transcript_entry(f->t, f->request)->row;
	bool *rows = arena_zero(f->arena, f->t->count + 1);

	rows[row] = true;
	return (struct trail){.end = TRAIL_STRANDED,
	    .message = f->request,
	    .has_value = rows,
	    .words = arena_printf(f->arena,
		"From row %zu to the reply in row %zu, %s sent no message to a node or a service.", row,
		/* NOLINTNEXTLINE(clang-analyzer-core.NullDereference): the caller has found the request */
		transcript_entry(f->t, f->answer)->row, trace_name(f->trace, f->request->dest))};
}

struct trail
trail_follow(const struct transcript *t, const struct finding *finding)
{
	const struct finding_followed *followed = &finding->followed;
	struct following f = {.t = t, .trace = t->trace, .arena = finding->arena, .value = followed->value};
	struct trail trail = {.end = TRAIL_NONE};
	bool *rows;

	if (followed->read == NULL || t->trace->has_gaps || has_segments(t->trace))
		return trail;
	f.request = followed->write != NULL ? t->rows[finding_row(finding, t, followed->write)].message : NULL;
	f.answer = trace_exchange(t->trace, t->history, followed->read).reply;
	if (f.answer == NULL || (followed->write != NULL && f.request == NULL))
		return trail;
	if (is_writer_silent(&f))
		return trail_of_silence(&f);
	if (f.value == NULL)
		return trail;
	spread(&f, f.answer->sent);
	trail = find_end(&f);
	trail.words = trail.end != TRAIL_NONE ? end_words(&f, &trail) : NULL;
	trail.was_kept = was_kept(&f);
	trail.has_value = rows = arena_zero(f.arena, t->count + 1);
	for (size_t i = 0; i < t->trace->message_count; i++)
		rows[t->entries[i].row] |= f.has_value[i];
	number_map_free(&f.other_fields);
	return trail;
}
