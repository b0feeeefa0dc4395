/* The nemesis writes each event twice: first what it means to do, then what it has done to which nodes. */
#include "majority.h"

#include "harness/network/fault_kinds.h"

#include <string.h>

/* Returns the map by node in an operation of the nemesis, or NULL. */
static const struct value *
by_node(const struct op *op)
{
	const struct value *map = op->value;

	if (map->type == VALUE_VECTOR && map->count == 2) /* [:isolated {...}] */
		map = map->items[1];
	return !op_is_client(op) && map->type == VALUE_MAP ? map : NULL;
}

void
majority_begin(
    struct majority *m, struct arena *arena, const struct history *history, const struct check_options *options)
{
	*m = (struct majority){.fault_free = fault_free_begin(options), .exists = !options->is_never_fault_free};
	for (size_t at = 0; at < history->count; at++) {
		const struct op *op = &history->ops[at];
		const struct value *map = by_node(op);

		if (strcmp(op->f, "stored") == 0 && value_is_sequence(op->value) && op->value->count > 0)
			m->uses_service = true;
		if (op->type == OP_INVOKE && op->node != NULL)
			value_table_add(&m->nodes, value_string(arena, op->node));
		for (size_t i = 0; map != NULL && i < map->count; i += 2)
			value_table_add(&m->nodes, map->items[i]);
	}
	m->stopped = arena_zero(arena, (m->nodes.count + 1) * sizeof(*m->stopped));
	m->inside = arena_alloc(arena, (m->nodes.count + 1) * sizeof(*m->inside));
	for (size_t i = 0; i < m->nodes.count; i++)
		m->inside[i] = true;
}

void
majority_free(struct majority *m)
{
	value_table_free(&m->nodes);
}

/* Counts the running nodes that a node does not hear: all of them, or those inside the majority. */
static size_t
unheard(const struct majority *m, size_t node, bool inside)
{
	const struct value *others = m->deaf != NULL ? value_find(m->deaf, m->nodes.values[node]) : NULL;
	size_t count = 0;

	for (size_t i = 0; others != NULL && others->type == VALUE_SET && i < others->count; i++) {
		size_t other = value_table_find(&m->nodes, others->items[i]);

		count += other != VALUE_TABLE_NONE && m->stopped[other] == 0 && (!inside || m->inside[other]);
	}
	return count;
}

/* Only nodes that hear a majority can belong to it. */
static bool
find(struct majority *m)
{
	size_t count = m->nodes.count, running = 0, size = 0;

	for (size_t i = 0; i < count; i++)
		running += m->stopped[i] == 0;
	for (size_t i = 0; i < count; i++) {
		m->inside[i] = m->stopped[i] == 0 && running - unheard(m, i, false) > count / 2;
		size += m->inside[i];
	}
	for (size_t i = 0; i < count; i++) {
		if (m->inside[i] && (unheard(m, i, true) > 0 || unheard(m, i, false) != running - size))
			return false;
		if (!m->inside[i] && m->stopped[i] == 0 && unheard(m, i, true) != size)
			return false;
	}
	return size > count / 2 && (m->deaf == NULL || (m->is_clean && !m->uses_service));
}

void
majority_note(struct majority *m, const struct op *op)
{
	const struct value *map = by_node(op);

	if (op_is_client(op))
		return;
	fault_free_note(&m->fault_free, op);
	if (strcmp(op->f, "start-partition") == 0 && map == NULL)
		m->is_clean =
		    m->deaf == NULL && op->value->type == VALUE_KEYWORD && !value_is_keyword(op->value, "flaky");
	else if (strcmp(op->f, "start-partition") == 0 || strcmp(op->f, "stop-partition") == 0)
		m->deaf = map;
	else if (strcmp(op->f, "heal-link") == 0)
		m->is_clean = false;
	for (size_t i = 0; map != NULL && i < map->count; i += 2) {
		size_t node = value_table_find(&m->nodes, map->items[i]);

		if (node != VALUE_TABLE_NONE && value_is_keyword(map->items[i + 1], "killed"))
			m->stopped[node] = FAULT_BIT(FAULT_KILL); /* a pause ends with the process */
		else if (node != VALUE_TABLE_NONE && value_is_keyword(map->items[i + 1], "paused") &&
			 m->stopped[node] == 0)
			m->stopped[node] = FAULT_BIT(FAULT_PAUSE);
		else if (node != VALUE_TABLE_NONE &&
			 (strcmp(op->f, "restart-one") == 0 || strcmp(op->f, "resume-one") == 0))
			m->stopped[node] = 0;
	}
	for (size_t i = 0; i < m->nodes.count; i++)
		m->stopped[i] &= m->fault_free.lasting;
	m->exists = find(m) && (m->fault_free.lasting &
				   ~(FAULT_BIT(FAULT_KILL) | FAULT_BIT(FAULT_PAUSE) | FAULT_BIT(FAULT_PARTITION))) == 0;
}

bool
majority_has_lasted(const struct majority *m, int64_t time)
{
	return m->exists && time >= 0 && time - m->fault_free.settle_ns >= m->fault_free.changed;
}

const char *
majority_absence(const struct majority *m, const struct value *node)
{
	size_t number = value_table_find(&m->nodes, node);

	if (number == VALUE_TABLE_NONE || m->inside[number])
		return NULL;
	return m->stopped[number] == FAULT_BIT(FAULT_KILL)    ? "dead"
	       : m->stopped[number] == FAULT_BIT(FAULT_PAUSE) ? "paused"
							      : "cut off";
}
