/* Matches queued lines with their messages. A queue keeps its order, so the oldest line with the same text fits. */
#include "queued.h"

#include <stdlib.h>

#include "array.h"
#include "harness/explain/finding.h"

void
queued_note_line(void *arg, int64_t now, const char *node, const char *line, size_t length)
{
	struct queued_lines *q = arg;

	ARRAY_GROW(q->lines, q->count, q->capacity);
	q->lines[q->count++] = (struct queued_line){.node = arena_copy(&q->arena, node, strlen(node)),
	    .text = arena_copy(&q->arena, line + 1, length - 1),
	    .length = length - 1,
	    .written = now,
	    .left = INT64_MAX,
	    .id = -1};
}

static void
leave(struct queued_lines *q, size_t index, int64_t now)
{
	struct queued_line line = q->lines[index];

	line.left = now;
	memmove(&q->lines[q->left_count + 1], &q->lines[q->left_count], (index - q->left_count) * sizeof(line));
	q->lines[q->left_count++] = line;
}

static void
note_sending(struct queued_lines *q, const struct envelope *e, int64_t now)
{
	for (size_t i = q->left_count; i < q->count; i++) {
		if (q->lines[i].length == e->text_length && memcmp(q->lines[i].text, e->text, e->text_length) == 0) {
			q->lines[i].id = e->id;
			leave(q, i, now);
			return;
		}
	}
}

static bool
is_init(const struct envelope *e)
{
	struct arena arena = {0};
	const char *at = e->body, *error;
	const bool is_it = strcmp(evidence_text(json_read(&arena, &at, at + e->length, &error), "type"), "init") == 0;

	arena_free(&arena);
	return is_it;
}

/* The queue of a killed node is lost. */
static void
note_restart(struct queued_lines *q, const char *node, int64_t now)
{
	for (size_t i = q->left_count; i < q->count; i++)
		if (strcmp(q->lines[i].node, node) == 0)
			leave(q, i, now);
}

void
queued_note_message(void *arg, const struct envelope *e, struct net_happening happening)
{
	struct queued_lines *q = arg;

	if (happening.fate != FATE_SENT || q->left_count == q->count)
		return;
	if (is_init(e))
		note_restart(q, e->dest, happening.now);
	else
		note_sending(q, e, happening.now);
}

struct net_onlooker
queued_onlooker(struct queued_lines *q)
{
	return (struct net_onlooker){.follow = queued_note_message, .queued = queued_note_line, .arg = q};
}

const struct value *
queued_source(struct queued_lines *q, int64_t origin)
{
	struct value *source = value_collection(&q->arena, VALUE_MAP);
	struct value *senders = value_collection(&q->arena, VALUE_VECTOR);

	for (size_t i = 0; i < q->left_count; i++) {
		struct value *sender;

		if (q->lines[i].id == -1)
			continue;
		sender = value_collection(&q->arena, VALUE_MAP);
		value_put_int(&q->arena, sender, "message", q->lines[i].id);
		value_put_int(&q->arena, sender, "queued", q->lines[i].written - origin);
		value_push(&q->arena, senders, sender);
	}
	value_put_string(&q->arena, source, "senders", senders);
	return source;
}

void
queued_free(struct queued_lines *q)
{
	free(q->lines);
	arena_free(&q->arena);
}
