/* Counts messages in trees of items. Each pass over the trace takes constant time for a message. */
#include <inttypes.h>
#include <stdlib.h>

#include "cost_internal.h"
#include "harness/value/digest.h"

/* The keys of the origins that are no request. */
enum { ORIGIN_TIMERS, ORIGIN_UNKNOWN };

/* ---- words ------------------------------------------------------------------------------- */

const char *
cost_word(struct arena *arena, const char *text)
{
	const size_t plain = strspn(text, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-.");

	if (plain > 0 && plain <= COST_NAME_MAX && text[plain] == '\0')
		return text;
	return words_value(arena, value_string(arena, text));
}

/* Returns NULL unless the message is an error with a code. */
static const struct value *
code_of(const struct trace_message *m)
{
	const struct value *code = strcmp(m->type, "error") == 0 ? value_get(m->body, "code") : NULL;

	return code != NULL && code->type == VALUE_INT ? code : NULL;
}

const char *
cost_type(struct arena *arena, const struct trace_message *m)
{
	if (code_of(m) != NULL)
		return arena_printf(arena, "error %" PRId64, code_of(m)->integer);
	return *m->type != '\0' ? cost_word(arena, m->type) : "(no type)";
}

/* ---- items ------------------------------------------------------------------------------- */

/* A new part has no name yet. */
static struct cost_item *
part_of(struct counting *c, struct cost_item *whole, uint64_t key)
{
	const uint64_t both = digest_number(digest_number(1, (uintptr_t)whole), key);
	const size_t index = (size_t)*number_map_add(&c->items, both, (int64_t)whole->part_count);
	struct cost_item **parts = whole->parts;

	if (index < whole->part_count)
		return parts[index];
	if (whole->part_count == whole->part_capacity) {
		whole->part_capacity = 2 * whole->part_capacity + 1;
		whole->parts = arena_alloc(c->arena, whole->part_capacity * sizeof(struct cost_item *));
		for (size_t i = 0; i < whole->part_count; i++)
			whole->parts[i] = parts[i];
	}
	return whole->parts[whole->part_count++] = arena_zero(c->arena, sizeof(struct cost_item));
}

static void
add_to(struct cost_item *item, const struct trace_message *m)
{
	item->messages++;
	item->bytes += m->bytes;
}

struct cost_item *
cost_count_type(struct counting *c, struct cost_item *whole, const struct trace_message *m)
{
	const struct trace_endpoint *dest = &c->t->trace->endpoints[m->dest];
	const bool is_to_service = dest->kind == ENDPOINT_SERVICE;
	const uint64_t type = digest_number(trace_type(m), code_of(m) != NULL ? (uint64_t)code_of(m)->integer + 1 : 0);
	struct cost_item *item = part_of(c, whole, digest_number(type, is_to_service ? dest->hash : 0));

	if (item->name == NULL)
		item->name = words_join(
		    c->arena, cost_type(c->arena, m), " to ", is_to_service ? cost_word(c->arena, dest->name) : NULL);
	item->count++;
	item->lost += m->dropped != NULL;
	if (trace_is_inside(c->t->trace, m)) {
		add_to(whole, m);
		add_to(item, m);
	}
	return item;
}

static int
by_messages(const void *a, const void *b)
{
	const struct cost_item *x = *(struct cost_item *const *)a, *y = *(struct cost_item *const *)b;

	return x->messages != y->messages ? (x->messages < y->messages) - (x->messages > y->messages)
					  : strcmp(x->name, y->name);
}

void
cost_sort_parts(struct cost_item *whole)
{
	if (whole->part_count > 1)
		qsort(whole->parts, whole->part_count, sizeof(struct cost_item *), by_messages);
	while (whole->part_count > 0 && whole->parts[whole->part_count - 1]->messages == 0)
		whole->part_count--;
	for (size_t i = 0; i < whole->part_count; i++)
		cost_sort_parts(whole->parts[i]);
}

struct cost_item
cost_count_sent(struct arena *arena, const struct transcript *t, int server, size_t after, size_t before)
{
	struct counting c = {.arena = arena, .t = t};
	struct cost_item sent = {0};

	for (size_t place = after + 1; place < before; place++) {
		const struct trace_message *m = &t->trace->messages[t->trace->events[place].message];

		if (m->sent == place && m->src == server && trace_is_inside(t->trace, m) &&
		    transcript_entry(t, m)->request == NULL)
			cost_count_type(&c, &sent, m);
	}
	cost_sort_parts(&sent);
	number_map_free(&c.items);
	return sent;
}

/* ---- origins ----------------------------------------------------------------------------- */

const struct trace_message *
cost_parent(const struct transcript *t, const struct trace_message *m)
{
	const struct trace_message *request = transcript_entry(t, m)->request;

	if (trace_is_client(t->trace, m->src))
		return NULL;
	return request != NULL ? request : trace_cause(t->trace, m);
}

/* Where a message was counted. */
struct counted {
	struct cost_item *origin, *type;
};

static struct cost_item *
origin_without_parent(struct counting *c, struct costs *costs, const struct trace_message *m)
{
	const bool is_timer = m->cause == TRACE_TIMER;
	struct cost_item *origin = part_of(c, &costs->all, is_timer ? ORIGIN_TIMERS : ORIGIN_UNKNOWN);

	origin->name = is_timer ? "timers" : "unknown";
	return origin;
}

/* `counted` is by the indices of messages. */
static void
attribute(struct counting *c, struct costs *costs, struct counted *counted, const struct trace_message *m)
{
	const struct trace *trace = c->t->trace;
	const struct trace_message *parent = cost_parent(c->t, m), *request = transcript_entry(c->t, m)->request;
	struct counted *own = &counted[m - trace->messages];

	if (trace_is_client(trace, m->src)) {
		own->origin = cost_count_type(c, &costs->all, m);
		return;
	}
	own->origin = parent != NULL ? counted[parent - trace->messages].origin : origin_without_parent(c, costs, m);
	if (!trace_is_inside(trace, m))
		return;
	add_to(&costs->all, m);
	if (request != NULL && trace_is_inside(trace, request)) {
		add_to(own->origin, m);
		cost_count_type(c, counted[request - trace->messages].type, m);
	} else {
		costs->types[m - trace->messages] = own->type = cost_count_type(c, own->origin, m);
	}
	costs->unknown += own->origin->count == 0 && strcmp(own->origin->name, "unknown") == 0;
}

void
cost_count_messages(struct counting *c, struct costs *costs)
{
	const struct trace *trace = c->t->trace;
	struct counted *counted = arena_zero(c->arena, trace->message_count * sizeof(*counted));

	costs->types = arena_zero(c->arena, trace->message_count * sizeof(struct cost_item *));
	for (size_t i = 0; i < trace->message_count && trace->messages[i].sent < costs->end; i++)
		attribute(c, costs, counted, &trace->messages[i]);
	cost_sort_parts(&costs->all);
}
