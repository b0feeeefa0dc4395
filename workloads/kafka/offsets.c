/* Which offsets operations have touched (op->max-offsets, track-key-offsets and poll-unseen in jepsen.tests.kafka). */
#include <string.h>

#include "harness/value/bisect.h"
#include "harness/value/decimal.h"
#include "kafka.h"

/* ---- in an operation --------------------------------------------------------------- */

bool
kafka_read_key(const struct value *key, int64_t *number)
{
	return key->type == VALUE_STRING && decimal_integer(key->text, INT64_MIN, INT64_MAX, number);
}

void
kafka_sent_offsets(const struct op *op, kafka_offset_fn *found, void *arg)
{
	const struct value *mop, *offset;

	if (strcmp(op->f, "send") != 0)
		return;
	mop = op->value->items[0];
	offset = mop->items[2]->items[0];
	if (offset->type == VALUE_INT && mop->items[1]->type == VALUE_STRING)
		found(arg, mop->items[1], offset->integer > 0 ? offset->integer : 0);
}

void
kafka_polled_offsets(const struct op *op, kafka_offset_fn *found, void *arg)
{
	const struct value *logs;

	if (strcmp(op->f, "poll") != 0)
		return;
	logs = op->value->items[0]->items[1];
	for (size_t i = 0; i + 1 < logs->count; i += 2) {
		const struct value *log = logs->items[i + 1];
		int64_t highest = -1;

		for (size_t k = 0; log->type == VALUE_VECTOR && k < log->count; k++)
			if (log->items[k]->items[0]->integer > highest)
				highest = log->items[k]->items[0]->integer;
		if (logs->items[i]->type == VALUE_STRING)
			found(arg, logs->items[i], highest);
	}
}

/* ---- over all operations ------------------------------------------------------------- */

struct tracking {
	struct kafka_state *state;
	struct arena *arena;
	const struct value *asked; /* the keys of a poll's request; may be NULL */
};

static void
make_room(struct kafka_state *state, struct arena *arena)
{
	struct kafka_tracked *larger;

	if (state->tracked_count < state->capacity)
		return;
	state->capacity = state->capacity > 0 ? 2 * state->capacity : 32;
	larger = arena_alloc(arena, state->capacity * sizeof(*larger));
	if (state->tracked_count > 0)
		memcpy(larger, state->tracked, state->tracked_count * sizeof(*larger));
	state->tracked = larger;
}

static int64_t
number_of(const struct value *key)
{
	int64_t number;

	return kafka_read_key(key, &number) ? number : INT64_MAX;
}

bool
kafka_find_tracked(const struct kafka_state *state, const struct value *key, size_t *place)
{
	const int64_t number = number_of(key);
	size_t i;

	BISECT(i, 0, state->tracked_count, state->tracked[i].number >= number);
	while (
	    i < state->tracked_count && state->tracked[i].number == number && !value_equal(state->tracked[i].key, key))
		i++;
	*place = i;
	return i < state->tracked_count && state->tracked[i].number == number;
}

static struct kafka_tracked *
tracked(const struct tracking *t, const struct value *key)
{
	struct kafka_state *state = t->state;
	size_t i;

	if (kafka_find_tracked(state, key, &i))
		return &state->tracked[i];
	make_room(state, t->arena);
	memmove(&state->tracked[i + 1], &state->tracked[i], (state->tracked_count - i) * sizeof(*state->tracked));
	state->tracked_count++;
	state->tracked[i] =
	    (struct kafka_tracked){.key = key, .number = number_of(key), .highest = -1, .sent = -1, .polled = -1};
	return &state->tracked[i];
}

static void
raise(int64_t *offset, int64_t to)
{
	if (*offset < to)
		*offset = to;
}

bool
kafka_is_unseen(const struct kafka_tracked *key)
{
	return key->polled < key->sent;
}

/* Once polls are level with sends, both are forgotten. */
static void
settle(struct kafka_tracked *key)
{
	if (!kafka_is_unseen(key))
		key->sent = key->polled = -1;
}

static void
has_sent(void *arg, const struct value *key, int64_t offset)
{
	struct kafka_tracked *known = tracked(arg, key);

	raise(&known->highest, offset);
	raise(&known->sent, offset);
	settle(known);
}

/* Like Maelstrom, eddy never asks for a key that a node has made up, and that is no number. */
static void
has_polled(void *arg, const struct value *key, int64_t offset)
{
	const struct tracking *t = arg;
	struct kafka_tracked *known;
	size_t place;

	if (number_of(key) == INT64_MAX && (t->asked == NULL || value_find(t->asked, key) == NULL) &&
	    !kafka_find_tracked(t->state, key, &place))
		return;
	known = tracked(t, key);
	raise(&known->highest, offset);
	raise(&known->polled, offset);
	settle(known);
}

void
kafka_track(struct kafka_state *state, struct arena *arena, const struct op *op)
{
	struct tracking t = {state, arena, kafka_notes_of(op).asked};

	kafka_sent_offsets(op, has_sent, &t);
	kafka_polled_offsets(op, has_polled, &t);
}
