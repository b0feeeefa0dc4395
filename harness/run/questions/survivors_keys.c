/* Sorts what a workload says of its operations (effects.h) by key. */
#include "survivors_keys.h"

#include <stdlib.h>

#include "array.h"
#include "harness/explain/finding.h"
#include "harness/os/zeroed_array.h"

#define HUGE_INTEGER 1000000000 /* fresh values stay below it, so that they fit 32 bits */

/* ---- for workloads --------------------------------------------------------- */

struct arena *
effects_arena(struct effects *e)
{
	return &e->history->arena;
}

const struct check_options *
effects_options(const struct effects *e)
{
	return &e->options;
}

bool
effects_is_question(const struct op *op)
{
	return value_get(op->extra, CHECK_SURVIVORS_KEY) != NULL;
}

void
effects_key(struct effects *e, const struct key_kind *kind, const struct value *key)
{
	const struct value noun = {.type = VALUE_STRING, .text = kind->noun, .length = strlen(kind->noun)};
	const struct value *parts[] = {&noun, key != NULL ? key : &value_nil};
	const struct value name = {.type = VALUE_VECTOR, .items = parts, .count = 2};

	if ((e->key = value_table_find(&e->names, &name)) == VALUE_TABLE_NONE) {
		ARRAY_GROW(e->keys, e->names.count, e->key_capacity);
		e->key = value_table_add(&e->names, value_copy(effects_arena(e), &name));
		e->keys[e->key] = (struct checked_key){.kind = kind,
		    .key = key,
		    .writer = -1,
		    .views = memory_zero((size_t)e->outage.node_count * sizeof(struct key_view))};
	}
	if (e->op != NULL && e->view == NULL)
		e->keys[e->key].is_settled = false;
}

/* Returns the view that gets what the operation says of the current key, or NULL. */
static struct key_view *
view_of(const struct effects *e)
{
	return e->counts && e->key == e->viewed ? e->view : NULL;
}

static void
add_saturating(int64_t *sum, int64_t delta)
{
	if (__builtin_add_overflow(*sum, delta, sum))
		*sum = delta < 0 ? INT64_MIN : INT64_MAX;
}

void
effects_add(struct effects *e, int64_t delta)
{
	struct checked_key *key = &e->keys[e->key];

	if (e->op->type == OP_FAIL || delta == 0)
		return;
	key->is_counter = true;
	if (e->counts || delta < 0)
		add_saturating(&key->least, delta);
	if (e->counts || delta > 0)
		add_saturating(&key->most, delta);
	if (e->counts)
		key->written = e->noted;
}

static void
demand(struct effects *e, const struct value *item, bool is_shown)
{
	struct checked_key *key = &e->keys[e->key];
	const size_t count = key->items.count;

	if (!e->counts || value_table_add(&key->items, item) < count)
		return;
	ZEROED_ARRAY_EXTEND(key->origins, key->origin_capacity, count);
	key->origins[count] = (struct item_origin){.op = e->noted, .is_shown = is_shown};
	e->item_count++;
}

void
effects_acknowledged(struct effects *e, const struct value *item)
{
	demand(e, item, false);
}

void
effects_shown(struct effects *e, const struct value *item)
{
	demand(e, item, true);
	if (view_of(e) != NULL)
		value_table_add(&e->view->items, item);
}

void
effects_shown_all(struct effects *e, const struct value *items)
{
	for (size_t i = 0; e->counts && i < evidence_length(items); i++)
		effects_shown(e, value_at(items, i));
}

void
effects_next(struct effects *e, int64_t offset)
{
	if (view_of(e) != NULL && offset > e->view->offset)
		e->view->offset = offset;
}

void
effects_state(struct effects *e, const struct value *state)
{
	if (view_of(e) == NULL)
		return;
	e->view->state = state;
	for (size_t i = 0; i < evidence_length(state); i++)
		value_table_add(&e->view->items, value_at(state, i));
}

void
effects_state_unordered(struct effects *e, const struct value *items)
{
	struct value *set;

	if (view_of(e) == NULL)
		return;
	effects_state(e, items);
	e->view->state = set = value_collection(effects_arena(e), VALUE_SET);
	for (size_t i = 0; i < e->view->items.count; i++)
		value_push(effects_arena(e), set, e->view->items.values[i]);
}

/* Returns the index of a survivor, or -1 for any other node. */
static int
survivor_named(const struct effects *e, const char *name)
{
	for (int node = 0; node < e->outage.node_count; node++)
		if (strcmp(e->options.nodes[node], name) == 0)
			return e->survivors[node] ? node : -1;
	return -1;
}

/* A value that was written twice may come back, since one of its writes may take effect late. */
void
effects_written(struct effects *e, const struct value *value)
{
	struct checked_key *key = &e->keys[e->key];
	const size_t count = key->values.count;
	const struct key_view *view;

	if (e->op->type != OP_FAIL && value_table_add(&key->values, value) < count)
		value_table_add(&key->repeated, value);
	if (!e->counts)
		return;
	key->written = e->noted;
	view = &key->views[survivor_named(e, e->op->node)];
	if (effects_is_question(e->op) && view->state != NULL && view->state->type != VALUE_NIL)
		key->replaced = (struct replaced_state){view->state, view->read, e->noted};
}

void
effects_alive(struct effects *e, const struct value *name)
{
	for (int node = 0; view_of(e) != NULL && node < e->outage.node_count; node++)
		if (!outage_runs(&e->outage, node) && value_is_string(name, e->options.nodes[node]))
			e->view->dead = name;
}

void
effects_plain_read(struct key_request *request)
{
	request->f = "read";
}

void
effects_register_read(struct key_request *request)
{
	request->f = "read";
	request->value = value_pair(request->arena, request->key, &value_nil);
}

void
effects_register_write(struct key_request *request)
{
	request->f = "write";
	request->value = value_pair(request->arena, request->key, request->fresh);
}

/* ---- for the check -------------------------------------------------------- */

static void
note_integers(struct effects *e, const struct value *value)
{
	if (value->type == VALUE_INT && value->integer > e->greatest && value->integer < HUGE_INTEGER)
		e->greatest = value->integer;
	for (size_t i = 0; i < evidence_length(value); i++)
		note_integers(e, value_at(value, i));
}

static void
note_until(struct effects *e, size_t end)
{
	for (; e->workload != NULL && e->noted < end; e->noted++) {
		e->op = &e->history->ops[e->noted];
		if (!op_is_client(e->op))
			continue;
		e->counts = e->op->type == OP_OK && survivor_named(e, e->op->node) != -1;
		if (e->op->type != OP_INVOKE)
			e->workload->describe(e, e->op);
		else if (!effects_is_question(e->op))
			note_integers(e, e->op->value);
	}
	e->op = NULL;
}

void
survivors_note(struct effects *e)
{
	note_until(e, e->history->count);
}

void
survivors_note_read(struct effects *e, size_t key, int node)
{
	note_until(e, e->history->count - 1);
	e->viewed = key;
	e->view = &e->keys[key].views[node];
	e->view->read = e->noted;
	e->view->state = e->view->dead = NULL;
	if (!e->keys[key].kind->is_log) {
		value_table_free(&e->view->items);
		e->view->items = (struct value_table){0};
	}
	survivors_note(e);
	e->view = NULL;
}

void
survivors_add_keys(struct effects *e, size_t count)
{
	const size_t wanted = e->names.count + count;

	for (size_t number = 0; e->workload != NULL && number < wanted && e->names.count < wanted; number++)
		e->workload->enumerate(e, (int64_t)number);
}

void
survivors_free_keys(struct effects *e)
{
	for (size_t i = 0; i < e->names.count; i++) {
		for (int node = 0; node < e->outage.node_count; node++)
			value_table_free(&e->keys[i].views[node].items);
		value_table_free(&e->keys[i].items);
		value_table_free(&e->keys[i].values);
		value_table_free(&e->keys[i].repeated);
		free(e->keys[i].views);
		free(e->keys[i].origins);
	}
	value_table_free(&e->names);
	free(e->keys);
}
