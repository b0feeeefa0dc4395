/*
 * Follows all values of the clients through the messages at once. A small number may also be a term or a counter. So a
 * field of a type of message counts only if it never has anything but values that its sender had got, and if it has
 * once brought a new one. The fields of an acknowledgement never do that.
 */
#include <stdlib.h>

#include "array.h"
#include "cost_internal.h"
#include "harness/value/decimal.h"
#include "harness/value/digest.h"

#define CELLS_MAX  ((size_t)32 << 20) /* servers times values */
#define PASSES_MAX 6

/* What is known of a field. Each pass over the trace may move it further down this list. */
enum field { FIELD_UNTRIED, FIELD_BRINGS, FIELD_OTHER };

struct sight {
	uint64_t field;
	size_t value; /* its number */
};

struct tracking {
	const struct trace *trace;
	struct value_table values;
	struct number_map fields; /* by a hash of the type and the keys that lead there: an enum field */
	bool has_learnt;          /* one of them has changed in this pass */
	size_t *rows;             /* by endpoints: where its cells begin. Clients have none */
	size_t cell_count;
	uint32_t *cells;      /* by servers and values: 1 + the index of the message that has brought it; 0: none */
	size_t *restarts;     /* by endpoints: the place of its last init */
	uint32_t *met;        /* by values: 1 + the index of the last message that it was counted for */
	struct sight *sights; /* of one message */
	size_t sight_count, sight_capacity;
};

/* ---- the fields of a message ------------------------------------------------------------- */

/* Returns the number of a value, or VALUE_TABLE_NONE. An integer becomes text as the key of a map. */
static size_t
number_of(const struct tracking *k, const struct value *scalar)
{
	struct value integer = {.type = VALUE_INT};
	const size_t number = value_table_find(&k->values, scalar);

	if (number == VALUE_TABLE_NONE && scalar->type == VALUE_STRING &&
	    decimal_integer(scalar->text, INT64_MIN, INT64_MAX, &integer.integer))
		return value_table_find(&k->values, &integer);
	return number;
}

static void
add_sight(struct tracking *k, uint64_t field, size_t value)
{
	ARRAY_GROW(k->sights, k->sight_count, k->sight_capacity);
	k->sights[k->sight_count++] = (struct sight){field, value};
}

/* The items of a list share one field. So do the keys of a map, and the entries whose keys are values. */
static void
look_into(struct tracking *k, const struct value *whole, uint64_t field)
{
	if (value_is_sequence(whole)) {
		for (size_t i = 0; i < whole->count; i++)
			look_into(k, value_at(whole, i), field);
	} else if (whole->type == VALUE_MAP) {
		for (size_t i = 0; i < whole->count; i += 2) {
			const size_t key = number_of(k, whole->items[i]);

			add_sight(k, digest_number(field, 0), key);
			look_into(k, whole->items[i + 1],
			    digest_number(field, key == VALUE_TABLE_NONE ? value_hash(whole->items[i]) : 1));
		}
	} else if (whole->type != VALUE_NIL) {
		add_sight(k, field, number_of(k, whole));
	}
}

static void
look_at(struct tracking *k, const struct trace_message *m)
{
	k->sight_count = 0;
	for (size_t i = 0; i < trace_field_count(m); i++)
		if (!trace_is_envelope(trace_field_name(m, i)->text))
			look_into(
			    k, trace_field(m, i), digest_number(trace_type(m), value_hash(trace_field_name(m, i))));
}

/* ---- one pass ---------------------------------------------------------------------------- */

/* Returns the message that has brought a value to a server, or NULL. */
static const struct trace_message *
bringer(const struct tracking *k, int server, size_t value)
{
	const uint32_t cell = k->cells[k->rows[server] + value];

	return cell != 0 ? &k->trace->messages[cell - 1] : NULL;
}

/* Returns whether the receiver has got the value before, and since its last start. If not, it has it now. */
static bool
bring(struct tracking *k, const struct trace_message *m, size_t value)
{
	const struct trace_message *before = bringer(k, m->dest, value);

	if (before != NULL && before->ended > k->restarts[m->dest])
		return true;
	k->cells[k->rows[m->dest] + value] = (uint32_t)(m - k->trace->messages) + 1;
	return false;
}

static void
learn(struct tracking *k, int64_t *field, enum field news)
{
	k->has_learnt |= *field < news;
	*field = *field < news ? news : *field;
}

static void
receive_from_client(struct tracking *k, const struct trace_message *m)
{
	if (strcmp(m->type, "init") == 0)
		k->restarts[m->dest] = m->ended;
	for (size_t i = 0; i < k->sight_count; i++)
		if (k->sights[i].value != VALUE_TABLE_NONE)
			bring(k, m, k->sights[i].value);
}

static void
receive_from_server(struct tracking *k, struct counting *c, struct cost_values *sum, const struct trace_message *m)
{
	const uint32_t own = (uint32_t)(m - k->trace->messages) + 1;
	size_t count = 0, known = 0, returned = 0;

	for (const struct sight *s = k->sights; s < k->sights + k->sight_count; s++) {
		int64_t *field = number_map_add(&k->fields, s->field, FIELD_UNTRIED);
		const struct trace_message *source = s->value != VALUE_TABLE_NONE ? bringer(k, m->src, s->value) : NULL;
		bool is_known;

		if (source == NULL)
			learn(k, field, FIELD_OTHER);
		if (*field == FIELD_OTHER || k->met[s->value] == own)
			continue;
		if (!(is_known = bring(k, m, s->value)))
			learn(k, field, FIELD_BRINGS);
		if (*field != FIELD_BRINGS)
			continue;
		k->met[s->value] = own;
		count++;
		known += is_known;
		returned += is_known && source->src == m->dest;
	}
	if (k->trace->endpoints[m->dest].kind != ENDPOINT_NODE)
		return;
	sum->count += count;
	sum->known += known;
	sum->returned += returned;
	if (count > 0 && known == count)
		cost_count_type(c, &sum->stale, m);
}

/* Returns false if it has learnt something about a field, so that the sums are wrong. */
static bool
pass(struct tracking *k, struct arena *arena, const struct costs *costs, struct cost_values *sum)
{
	const struct trace *trace = k->trace;
	struct counting c = {.arena = arena, .t = costs->transcript};

	*sum = (struct cost_values){0};
	k->has_learnt = false;
	memset(k->cells, 0, k->cell_count * sizeof(*k->cells));
	memset(k->restarts, 0, trace->endpoint_count * sizeof(*k->restarts));
	memset(k->met, 0, k->values.count * sizeof(*k->met));
	for (size_t place = 0; place < costs->end; place++) {
		const struct trace_message *m = &trace->messages[trace->events[place].message];

		if (place != m->ended || m->copies == 0 || m->untrue || m->is_segment ||
		    trace_is_client(trace, m->dest))
			continue;
		look_at(k, m);
		if (trace_is_client(trace, m->src))
			receive_from_client(k, m);
		else
			receive_from_server(k, &c, sum, m);
	}
	cost_sort_parts(&sum->stale);
	number_map_free(&c.items);
	return !k->has_learnt;
}

void
cost_count_values(struct arena *arena, struct costs *costs, const struct spreadings *all)
{
	const struct trace *trace = costs->transcript->trace;
	struct tracking k = {.trace = trace, .rows = arena_zero(arena, trace->endpoint_count * sizeof(*k.rows))};
	struct cost_values sum;

	for (size_t i = 0; i < all->count; i++)
		value_table_add(&k.values, all->items[i].value);
	for (size_t i = 0; i < trace->endpoint_count; i++) {
		k.rows[i] = k.cell_count;
		k.cell_count += trace_is_client(trace, (int)i) ? 0 : k.values.count;
	}
	if (k.cell_count > 0 && k.cell_count <= CELLS_MAX) {
		k.cells = arena_alloc(arena, k.cell_count * sizeof(*k.cells));
		k.restarts = arena_alloc(arena, trace->endpoint_count * sizeof(*k.restarts));
		k.met = arena_alloc(arena, k.values.count * sizeof(*k.met));
		for (int i = 0; i < PASSES_MAX; i++) {
			if (pass(&k, arena, costs, &sum)) {
				costs->values = sum;
				break;
			}
		}
	}
	value_table_free(&k.values);
	number_map_free(&k.fields);
	free(k.sights);
}
