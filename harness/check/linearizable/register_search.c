/* The search goes through the history's events and applies each one to every configuration. */
#include "register_search.h"

#include <stdlib.h>
#include <string.h>

#include "memory.h"

#define LAST_NONE UINT32_MAX

/* ---- operations ------------------------------------------------------------------ */

static uint32_t
step(const struct register_search *s, const struct register_op *op, uint32_t state)
{
	return operation_step(s->line.all.model, op, state);
}

/* Whether the operation can take effect now, and never changes anything. */
static bool
fits_and_is_pure(const struct register_search *s, const struct register_op *op, uint32_t state)
{
	return operation_is_pure(s->line.all.model, op) && step(s, op, state) != REGISTER_ANY;
}

/* ---- preparation ------------------------------------------------------------------- */

static void
list_kinds(struct register_search *s)
{
	s->kind_list = memory_zero(s->line.kind_count * sizeof(*s->kind_list));
	for (size_t i = 0; i < s->line.kind_count; i++) {
		bool is_last = i + 1 == s->line.kind_count || s->line.kinds[i + 1].to != s->line.kinds[i].to;

		s->kind_list[i] = s->line.kinds[i].from == REGISTER_ANY ? CONFIG_WRITE
				  : is_last                             ? CONFIG_CAS_LAST
									: CONFIG_CAS;
	}
}

/* Leaves the sets empty, and the first configuration in `scratch`. */
static void
begin(struct register_search *s, const struct register_ops *all, size_t bytes_max)
{
	size_t words;

	*s = (struct register_search){.at = REGISTER_NEVER};
	chronology_init(&s->line, all);
	list_kinds(s);
	words = s->line.slot_count / 32 + 1;
	configs_init(&s->now, words, s->line.kind_count, s->kind_list, bytes_max);
	configs_init(&s->seen, words, s->line.kind_count, s->kind_list, bytes_max);
	configs_init(&s->then, words, s->line.kind_count, s->kind_list, bytes_max);
	s->scratch = memory_zero(configs_width(&s->now) * sizeof(*s->scratch));
	s->scratch[0] = REGISTER_INITIAL;
	s->scratch[configs_width(&s->now) - 1] = LAST_NONE;
}

/* ---- one completion -------------------------------------------------------------------- */

static uint32_t *
spent(const struct register_search *s, uint32_t *row)
{
	return row + 1 + s->now.done_words;
}

static uint32_t *
last(const struct register_search *s, uint32_t *row)
{
	return row + configs_width(&s->now) - 1;
}

/* Lets every open operation take effect that does not change the value. */
static void
absorb(const struct register_search *s, uint32_t *row)
{
	for (size_t slot = 0; slot < s->line.slot_count; slot++) {
		const struct register_op *op;

		if (s->line.open[slot] == REGISTER_NEVER)
			continue;
		op = &s->line.all.ops[s->line.open[slot]];
		if (fits_and_is_pure(s, op, row[0]))
			config_set_done(row, slot);
	}
}

static void
invoke(struct register_search *s, size_t i)
{
	const struct register_op *op = &s->line.all.ops[i];

	if (operation_is_crashed(op) || !operation_is_pure(s->line.all.model, op))
		return;
	for (size_t k = 0; k < s->now.count; k++)
		if (fits_and_is_pure(s, op, configs_row(&s->now, k)[0]))
			config_set_done(configs_row(&s->now, k), op->slot);
}

/* Adds a configuration in which operation i is done to those after its completion. */
static void
add_completed(struct register_search *s, size_t i, uint32_t *row)
{
	const struct register_op *op = &s->line.all.ops[i];

	config_clear_done(row, op->slot);
	if (fits_and_is_pure(s, op, row[0]))
		*last(s, row) = (uint32_t)i;
	configs_add(&s->then, row);
}

/* Adds the configuration in `scratch`, in which an operation has just been marked as done. */
static void
add_scratch(struct register_search *s, const struct register_op *op, size_t number, size_t completing)
{
	uint32_t *row = s->scratch;

	row[0] = step(s, op, row[0]);
	*last(s, row) = (uint32_t)number;
	absorb(s, row);
	if (config_is_done(row, s->line.all.ops[completing].slot))
		add_completed(s, completing, row);
	else
		configs_add(&s->seen, row);
}

static void
copy_seen(struct register_search *s, size_t k)
{
	memcpy(s->scratch, configs_row(&s->seen, k), configs_width(&s->seen) * sizeof(*s->scratch));
}

static void
expand_open(struct register_search *s, size_t k, size_t completing)
{
	for (size_t slot = 0; slot < s->line.slot_count; slot++) {
		const uint32_t *row = configs_row(&s->seen, k);
		size_t i = s->line.open[slot];

		if (i == REGISTER_NEVER || config_is_done(row, slot) ||
		    step(s, &s->line.all.ops[i], row[0]) == REGISTER_ANY)
			continue;
		copy_seen(s, k);
		config_set_done(s->scratch, slot);
		add_scratch(s, &s->line.all.ops[i], i, completing);
	}
}

/* Of each kind, the operation invoked first is used first. */
static void
expand_crashed(struct register_search *s, size_t k, size_t completing)
{
	for (size_t kind = 0; kind < s->line.kind_count; kind++) {
		uint32_t *row = configs_row(&s->seen, k), rank = spent(s, row)[kind], after;
		const struct register_op op = {.from = s->line.kinds[kind].from, .to = s->line.kinds[kind].to};

		if (rank == s->line.kinds[kind].invoked)
			continue;
		after = step(s, &op, row[0]);
		if (after == REGISTER_ANY || after == row[0])
			continue;
		copy_seen(s, k);
		spent(s, s->scratch)[kind]++;
		add_scratch(s, &op, s->line.crashed[s->line.kinds[kind].first + rank], completing);
	}
}

static void
start_step(struct register_search *s, size_t i)
{
	configs_clear(&s->seen);
	configs_clear(&s->then);
	for (size_t k = 0; k < s->now.count; k++) {
		memcpy(s->scratch, configs_row(&s->now, k), configs_width(&s->now) * sizeof(*s->scratch));
		if (config_is_done(s->scratch, s->line.all.ops[i].slot))
			add_completed(s, i, s->scratch);
		else
			configs_add(&s->seen, s->scratch);
	}
}

uint64_t
register_search_work(const struct register_search *s)
{
	return s->now.work + s->seen.work + s->then.work + s->work;
}

static bool
is_spent(const struct register_search *s)
{
	return register_search_work(s) > s->work_max || s->now.full || s->seen.full || s->then.full ||
	       (s->line.all.model != NULL && s->line.all.model->full);
}

/* Tries every order of open operations that ends with the one that completes. Returns valid if there is one. */
static enum verdict
complete(struct register_search *s, size_t i)
{
	struct configs swap;

	start_step(s, i);
	for (size_t k = 0; k < s->seen.count && !is_spent(s); k++) {
		s->work += 1 + s->line.slot_count / 16;
		if (s->seen.dominated[k])
			continue;
		expand_open(s, k, i);
		expand_crashed(s, k, i);
	}
	if (is_spent(s))
		return VERDICT_UNKNOWN;
	if (s->then.count == 0)
		return VERDICT_INVALID;
	configs_prune(&s->then);
	swap = s->now;
	s->now = s->then;
	s->then = swap;
	return VERDICT_VALID;
}

/* ---- the whole search -------------------------------------------------------------------- */

enum verdict
register_search_within(struct register_search *s, const struct register_ops *all, uint64_t work_max, size_t bytes_max)
{
	begin(s, all, bytes_max);
	s->work_max = work_max;
	configs_add(&s->now, s->scratch);
	for (size_t i = 0; i < s->line.event_count; i++) {
		const struct chronology_event *event = &s->line.events[i];
		enum verdict verdict;

		if (!event->completes) {
			invoke(s, event->op);
		} else if ((verdict = complete(s, event->op)) != VERDICT_VALID) {
			s->at = event->op;
			return verdict;
		}
		chronology_seek(&s->line, i + 1);
	}
	return VERDICT_VALID;
}

enum verdict
register_search_model(
    struct register_search *s, struct register_model *model, struct register_op *ops, size_t count, uint64_t work_max)
{
	const struct register_ops all = {.model = model, .ops = ops, .count = count};

	return register_search_within(s, &all, work_max, REGISTER_BYTES_MAX);
}

enum verdict
register_search(struct register_search *s, struct register_op *ops, size_t count, uint64_t work_max)
{
	return register_search_model(s, NULL, ops, count, work_max);
}

void
register_search_adopt(
    struct register_search *s, const struct register_ops *all, size_t at, const struct linearization *order)
{
	size_t event = 0;

	begin(s, all, SIZE_MAX);
	s->at = at;
	s->is_partial = true;
	while (event < s->line.event_count && !(s->line.events[event].completes && s->line.events[event].op == at))
		event++;
	chronology_seek(&s->line, event);
	if (order == NULL)
		return;
	s->scratch[0] = order->state;
	for (size_t i = 0; i < order->count; i++) {
		size_t number = order->points[i].op;
		const struct register_op *op = &all->ops[number];

		if (op->idle)
			continue;
		if (operation_is_crashed(op))
			spent(s, s->scratch)[op->kind]++;
		else if (s->line.open[op->slot] == number)
			config_set_done(s->scratch, op->slot);
		*last(s, s->scratch) = (uint32_t)number;
	}
	configs_add(&s->now, s->scratch);
}

void
register_search_free(struct register_search *s)
{
	configs_free(&s->now);
	configs_free(&s->seen);
	configs_free(&s->then);
	chronology_free(&s->line);
	free(s->kind_list);
	free(s->scratch);
	*s = (struct register_search){0};
}

/* ---- the configurations found -------------------------------------------------------------- */

uint32_t
register_state(const struct register_search *s, size_t i)
{
	return configs_row(&s->now, i)[0];
}

size_t
register_last(const struct register_search *s, size_t i)
{
	uint32_t number = *last(s, configs_row(&s->now, i));

	return number != LAST_NONE ? number : REGISTER_NEVER;
}

bool
register_is_open(const struct register_search *s, size_t i, size_t op)
{
	const struct register_op *o = &s->line.all.ops[op];
	uint32_t *row = configs_row(&s->now, i);

	if (operation_is_crashed(o))
		return !o->idle && o->rank >= spent(s, row)[o->kind] && o->rank < s->line.kinds[o->kind].invoked;
	return s->line.open[o->slot] == op && !config_is_done(row, o->slot);
}
