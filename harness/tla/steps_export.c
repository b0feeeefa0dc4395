/* Writes steps as the lines that TLC's ndJsonDeserialize reads. */
#include "steps.h"

#include "harness/network/loop.h"

/*
 * TLC has no null, and it would cut reals and large integers to 32 bits without a word. These become strings with their
 * JSON, so that they can still be compared.
 */
static const struct value *
readable(struct arena *arena, const struct value *value)
{
	struct buffer json = {0};
	struct value *copy;

	if (value->type == VALUE_BOOL || value->type == VALUE_STRING ||
	    (value->type == VALUE_INT && value->integer >= INT32_MIN && value->integer <= INT32_MAX))
		return value;
	if (value->type == VALUE_MAP || value->type == VALUE_VECTOR) {
		copy = value_collection(arena, value->type);
		for (size_t i = 0; i < value->count; i++)
			value_push(arena, copy, readable(arena, value_at(value, i)));
		return copy;
	}
	json_write(&json, value);
	copy = value_string_n(arena, json.bytes, json.length);
	buffer_free(&json);
	return copy;
}

static const struct value *
message_value(struct arena *arena, const struct trace *trace, const struct trace_message *m, int copies)
{
	struct value *map = value_collection(arena, VALUE_MAP);

	value_put_string(arena, map, "id", value_int(arena, m->id));
	value_put_string(arena, map, "src", value_string(arena, trace_name(trace, m->src)));
	value_put_string(arena, map, "dest", value_string(arena, trace_name(trace, m->dest)));
	value_put_string(arena, map, "body", m->body);
	value_put_string(arena, map, "copies", value_int(arena, copies));
	return map;
}

static const struct value *
step_value(struct arena *arena, const struct steps *steps, const struct step *step)
{
	const struct trace *trace = &steps->trace;
	struct value *map = value_collection(arena, VALUE_MAP), *sent = value_collection(arena, VALUE_VECTOR);
	struct buffer link = {0};

	value_put_string(arena, map, "node", value_string(arena, trace_name(trace, step->node)));
	value_put_string(arena, map, "ms", value_int(arena, step->began.time / MS_NS));
	if (step->received != NULL)
		value_put_string(
		    arena, map, "received", message_value(arena, trace, step->received, step->copies_left));
	for (size_t i = 0; i < step->sent_count; i++)
		value_push(arena, sent, message_value(arena, trace, step->sent[i], step->sent[i]->copies));
	value_put_string(arena, map, "sent", sent);
	if (step->state != NULL)
		value_put_string(arena, map, "state", step->state);
	value_put_string(arena, map, "restarted", value_bool(step->restarted));
	value_put_string(arena, map, "interrupted", value_bool(step->interrupted));
	steps_link(&link, steps, step->node, step->began);
	value_put_string(arena, map, "link", value_string_n(arena, link.bytes, link.length));
	buffer_free(&link);
	return map;
}

void
steps_export(const struct steps *steps, FILE *out)
{
	struct arena arena = {0};
	struct buffer line = {0};

	for (size_t i = 0; i < steps->count && ferror(out) == 0; i++) {
		line.length = 0;
		json_write(&line, readable(&arena, step_value(&arena, steps, &steps->items[i])));
		buffer_append_char(&line, '\n');
		fwrite(line.bytes, 1, line.length, out);
		arena_clear(&arena);
	}
	arena_free(&arena);
	buffer_free(&line);
}
