/* Keeps a message, with all that has happened to it, until its last copy has arrived or is lost. */
#include "traffic.h"

#include <stdlib.h>

#include "array.h"
#include "harness/explain/finding.h"
#include "harness/os/zeroed_array.h"
#include "harness/value/excerpt.h"
#include "memory.h"

#define BODY_MAX 2000 /* bytes; a longer body loses its middle */

struct traffic_message {
	struct envelope envelope; /* its names last as long as the network */
	int copies;
	struct net_happening *past;
	size_t count, capacity;
	char body[];
};

static const struct {
	const char *name;
	int more_copies;
} fates[] = {
    [FATE_SENT] = {"send", 1},
    [FATE_RECEIVED] = {"receive", -1},
    [FATE_DROPPED] = {"drop", -1},
    [FATE_COPIED] = {"copy", 1},
    [FATE_HELD] = {"hold", 0},
    [FATE_RELEASED] = {"release", 0},
};

const char *
traffic_kind(struct arena *arena, const struct value *body)
{
	const char *inner = "";

	for (size_t i = 1; body != NULL && body->type == VALUE_MAP && i < body->count && *inner == '\0'; i += 2)
		inner = evidence_text(evidence_item(body->items[i], 0), "type");
	return words_join(arena, inner, " in ", evidence_text(body, "type"));
}

static void
add_content(struct answer_writer *a, const struct envelope *e)
{
	const char *at = e->body, *error;
	struct buffer body = {0};

	excerpt_text(&body, e->body, e->length, BODY_MAX);
	answer_text(a, "src", e->src);
	answer_text(a, "dest", e->dest);
	answer_text(a, "kind", traffic_kind(&a->arena, json_read(&a->arena, &at, at + e->length, &error)));
	answer_text(a, "body", words_take(&a->arena, &body));
}

static void
tell(struct answer_writer *a, const struct envelope *e, struct net_happening happening)
{
	answer_begin(a, fates[happening.fate].name);
	answer_number(a, "time", happening.now);
	answer_number(a, "id", e->id);
	answer_text(a, "why", happening.why);
	if (happening.fate == FATE_SENT) {
		answer_number(a, "due", happening.due);
		if (happening.untrue)
			answer_value(a, "isLie", value_bool(true));
		add_content(a, e);
	}
	answer_end(a);
}

static struct traffic_message *
message_new(const struct envelope *e)
{
	struct traffic_message *m = memory_zero(sizeof(*m) + e->length);

	memcpy(m->body, e->body, e->length);
	m->envelope =
	    (struct envelope){.id = e->id, .src = e->src, .dest = e->dest, .body = m->body, .length = e->length};
	return m;
}

static void
forget(struct traffic *t, size_t id)
{
	if (t->messages[id] != NULL)
		free(t->messages[id]->past);
	free(t->messages[id]);
	t->messages[id] = NULL;
}

void
traffic_note(struct traffic *t, const struct envelope *e, struct net_happening happening)
{
	const size_t id = (size_t)e->id;
	struct traffic_message *m;

	if (t->answer != NULL) {
		tell(t->answer, e, happening);
		return;
	}
	ZEROED_ARRAY_EXTEND(t->messages, t->count, id);
	if (happening.fate == FATE_SENT)
		t->messages[id] = message_new(e);
	if ((m = t->messages[id]) == NULL)
		return;
	ARRAY_GROW(m->past, m->count, m->capacity);
	m->past[m->count++] = happening;
	m->copies += fates[happening.fate].more_copies;
	if (m->copies == 0)
		forget(t, id);
}

void
traffic_begin(struct traffic *t, struct answer_writer *answer)
{
	t->answer = answer;
	for (size_t id = 0; id < t->count; id++)
		for (size_t i = 0; t->messages[id] != NULL && i < t->messages[id]->count; i++)
			tell(answer, &t->messages[id]->envelope, t->messages[id]->past[i]);
}

void
traffic_free(struct traffic *t)
{
	for (size_t id = 0; id < t->count; id++)
		forget(t, id);
	free(t->messages);
}
