/* Each state has the last tag of every node that has changed it, so that a node finds its own even after others. */
#include "kv_cell.h"

#include "task.h"

void
kv_cell_init(struct kv_cell *cell, const char *service, json_t *key)
{
	*cell = (struct kv_cell){.service = service, .key = key};
}

void
kv_cell_free(struct kv_cell *cell)
{
	if (cell == NULL)
		return;
	json_decref(cell->key);
	json_decref(cell->state);
}

json_t *
kv_cell_value(const struct kv_cell *cell)
{
	return json_array_get(cell->state, 0);
}

/* Notes the state that the service has. Steals it. */
static void
set_state(struct kv_cell *cell, json_t *state)
{
	json_decref(cell->state);
	cell->state = state;
}

int
kv_cell_read(struct node *n, struct kv_cell *cell)
{
	struct kv_question question = {.service = cell->service, .key = cell->key};
	json_t *found;

	if (task_kv_insist(n, &question, KV_CELL_PATIENCE_MS, &found) == TASK_CANCELLED)
		return TASK_CANCELLED;
	set_state(cell, found);
	return TASK_OK;
}

/* Nodes that often change a cell at the same time wait for different times, so that one of them succeeds. */
static int
pause_after_race(struct node *n, struct kv_cell *cell)
{
	int64_t longest = KV_CELL_PAUSE_MS;

	if (++cell->races < KV_CELL_RACES)
		return TASK_OK;
	for (int i = KV_CELL_RACES; i < cell->races && longest < KV_CELL_PAUSE_MAX; i++)
		longest *= 2;
	return task_sleep(n, (int64_t)node_random(n, (uint64_t)longest));
}

int
kv_cell_change(struct node *n, struct kv_cell *cell, json_t *value)
{
	json_t *tag = json_integer((json_int_t)node_random(n, INT64_MAX)), *tags = json_object(), *to, *none;
	struct kv_question question = {.service = cell->service, .key = cell->key, .from = cell->state};
	int outcome;

	json_object_update(tags, json_array_get(cell->state, 1));
	json_object_set(tags, node_id(n), tag);
	question.to = to = json_pack("[o, o]", value, tags);
	outcome = task_kv_insist(n, &question, KV_CELL_PATIENCE_MS, &none);
	if (outcome == KV_OK) {
		set_state(cell, json_incref(to));
	} else if (outcome != TASK_CANCELLED) {
		outcome = pause_after_race(n, cell);
		if (outcome == TASK_OK)
			outcome = kv_cell_read(n, cell);
		if (outcome == TASK_OK && !json_equal(json_object_get(json_array_get(cell->state, 1), node_id(n)), tag))
			outcome = ERROR_PRECONDITION_FAILED;
	}
	if (outcome == TASK_OK)
		cell->races = 0;
	json_decref(to);
	json_decref(tag);
	return outcome;
}
