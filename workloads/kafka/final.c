/*
 * The end of a test (jepsen.tests.kafka/final-polls): each worker crashes, so
 * that it gets a fresh client, assigns itself all keys from their beginnings,
 * and polls until its polls have reached the highest offset that anybody has
 * seen of each key.
 */
#include "kafka.h"

#define POLL_NS INT64_C(400000000) /* at most, from one poll to the next */

int64_t
kafka_final_due(const void *arg, int worker)
{
	const struct kafka_state *state = arg;
	const struct kafka_final *final;

	if (state->tracked_count == 0)
		return INT64_MAX;
	final = &state->finals[worker];
	return final->reached != NULL && final->missing == 0 ? INT64_MAX : final->due;
}

static void
assign_all(const struct kafka_state *state, struct arena *arena, struct op_template *next)
{
	struct value *keys = value_collection(arena, VALUE_VECTOR), *extra = value_collection(arena, VALUE_MAP);

	for (size_t i = 0; i < state->tracked_count; i++)
		value_push(arena, keys, state->tracked[i].key);
	value_put_keyword(arena, extra, "seek-to-beginning?", &value_true);
	next->value = keys;
	next->extra = extra;
}

static void
poll(const struct kafka_state *state, struct arena *arena, struct op_template *next)
{
	struct value *extra = value_collection(arena, VALUE_MAP);

	value_put_int(arena, extra, "poll-ms", 1000); /* it says so, and nobody heeds it */
	if (state->audits)
		value_put_keyword(arena, extra, "commit?", &value_false);
	next->value = kafka_operation(arena, &(struct key_draw){.writes = false});
	next->extra = extra;
}

void
kafka_final_generate(void *arg, struct random *random, struct arena *arena, int worker, struct op_template *next)
{
	static const char *const names[] = {"crash", "assign", "poll"};
	struct kafka_state *state = arg;
	struct kafka_final *final = &state->finals[worker];

	if (final->reached == NULL) {
		final->reached = arena_zero(arena, state->tracked_count * sizeof(*final->reached));
		final->missing = state->tracked_count;
		final->polled = arena_alloc(arena, state->tracked_count * sizeof(*final->polled));
		for (size_t i = 0; i < state->tracked_count; i++)
			final->polled[i] = -1;
	}
	next->f = names[final->next];
	if (final->next == FINAL_ASSIGN)
		assign_all(state, arena, next);
	if (final->next == FINAL_POLL) {
		poll(state, arena, next);
		final->due = next->now + (int64_t)random_below(random, POLL_NS);
	} else {
		final->next++;
	}
}

/* ---- catching up ------------------------------------------------------------------ */

struct catching_up {
	struct kafka_state *state;
	struct kafka_final *final;
	int64_t now;
};

/* In one poll: Jepsen does not remember what earlier ones saw. */
static void
reach(void *arg, const struct value *key, int64_t offset)
{
	struct catching_up *c = arg;
	struct kafka_tracked *tracked;
	size_t i;

	if (!kafka_find_tracked(c->state, key, &i))
		return;
	tracked = &c->state->tracked[i];
	if (offset > c->final->polled[i] && !c->final->reached[i]) {
		c->final->polled[i] = offset;
		c->state->progressed = c->now;
	}
	if (offset > tracked->polled)
		tracked->polled = offset;
	if (tracked->highest > offset || c->final->reached[i])
		return;
	c->final->reached[i] = true;
	c->final->missing--;
}

void
kafka_final_update(struct kafka_state *state, int worker, const struct op *op)
{
	struct catching_up c = {.state = state, .final = &state->finals[worker], .now = op->time};

	kafka_polled_offsets(op, reach, &c);
}

int64_t
kafka_final_progressed(const void *arg)
{
	const struct kafka_state *state = arg;

	for (size_t i = 0; i < state->tracked_count; i++)
		if (kafka_is_unseen(&state->tracked[i]))
			return state->progressed;
	return 0;
}
