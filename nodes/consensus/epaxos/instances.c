/*
 * The instances that a replica has in memory, and which of them interfere.
 *
 * Dependencies are a vector, so their size is fixed. It may cover any number of instances that do not interfere, or are
 * executed: these make no edges that matter. So a replica can forget an executed instance, and cover it in all its
 * later answers instead. Nothing is kept by key.
 */
#include <sys/param.h>

#include <stdlib.h>
#include <string.h>

#include "epaxos_internal.h"
#include "memory.h"

/* ---- the rings ----------------------------------------------------------- */

/* Returns the place of an instance, or NULL if it has none. */
static struct epaxos_instance **
place(const struct epaxos *e, struct epaxos_id id)
{
	int64_t length = e->keep + e->span;

	if (id.index <= e->forgotten.at[id.replica] || id.index > e->executed.at[id.replica] + e->span)
		return NULL;
	return &e->cmds[id.replica * length + id.index % length];
}

struct epaxos_instance *
epaxos_find(const struct epaxos *e, struct epaxos_id id)
{
	struct epaxos_instance **at = place(e, id);

	return at != NULL ? *at : NULL;
}

struct epaxos_instance *
epaxos_instance(struct epaxos *e, struct epaxos_id id)
{
	struct epaxos_instance **at = place(e, id);

	e->known.at[id.replica] = MAX(e->known.at[id.replica], id.index);
	if (at == NULL)
		return NULL;
	if (*at == NULL) {
		*at = memory_zero(sizeof(**at));
		(*at)->id = id;
		(*at)->changed_ms = node_now_ms(e->node);
	}
	return *at;
}

int64_t
epaxos_top(const struct epaxos *e, int replica)
{
	return MIN(e->known.at[replica], e->executed.at[replica] + e->span);
}

struct epaxos_instance *
epaxos_next_open(const struct epaxos *e, struct epaxos_id *id)
{
	for (; id->replica < e->count; *id = (struct epaxos_id){.replica = id->replica + 1}) {
		id->index = MAX(id->index, e->executed.at[id->replica]);
		while (id->index++ < epaxos_top(e, id->replica))
			if (epaxos_find(e, *id) != NULL)
				return epaxos_find(e, *id);
	}
	return NULL;
}

/* ---- forgetting ---------------------------------------------------------- */

void
epaxos_forget(struct epaxos *e, int replica, int64_t index)
{
	int64_t last = MIN(index, epaxos_top(e, replica));

	assert(index >= e->forgotten.at[replica]);
	for (struct epaxos_id id = {replica, e->forgotten.at[replica] + 1}; id.index <= last; id.index++) {
		struct epaxos_instance **at = place(e, id);

		if (*at == NULL)
			continue;
		epaxos_finish_request(e, *at, NULL);
		epaxos_end_round(*at);
		json_decref((*at)->command.json);
		free(*at);
		*at = NULL;
	}
	e->forgotten.at[replica] = index;
	e->executed.at[replica] = MAX(e->executed.at[replica], index);
	e->known.at[replica] = MAX(e->known.at[replica], index);
}

void
epaxos_truncate(struct epaxos *e)
{
	for (int r = 0; r < e->count; r++) {
		const struct epaxos_instance *next;

		while ((next = epaxos_find(e, (struct epaxos_id){r, e->executed.at[r] + 1})) != NULL &&
		       next->status == EPAXOS_EXECUTED) {
			int64_t oldest = next->id.index - e->keep;

			/* First, since the end of the ring moves into the place that becomes free. */
			if (oldest > e->forgotten.at[r])
				epaxos_forget(e, r, oldest);
			e->executed.at[r] = oldest + e->keep;
		}
	}
}

/* ---- values -------------------------------------------------------------- */

struct epaxos_value
epaxos_value(const struct epaxos_instance *instance)
{
	struct epaxos_value value = {.deps = instance->deps};

	if (!instance->is_noop)
		value.command = instance->command;
	return value;
}

void
epaxos_keep_command(struct epaxos_command *owned, const struct epaxos_command *command)
{
	json_incref(command->json); /* first, since it may be the same */
	json_decref(owned->json);
	*owned = *command;
}

void
epaxos_put(
    struct epaxos *e, struct epaxos_instance *instance, enum epaxos_status status, const struct epaxos_value *value)
{
	instance->status = status;
	instance->is_noop = value->command.json == NULL;
	if (!instance->is_noop)
		epaxos_keep_command(&instance->command, &value->command);
	instance->deps = value->deps;
	instance->unchanged = false;
	instance->changed_ms = node_now_ms(e->node);
	epaxos_unite(e, &e->known, &value->deps);
	e->learned = true;
}

/* ---- interference -------------------------------------------------------- */

bool
epaxos_interfere(const struct epaxos_command *a, const struct epaxos_command *b)
{
	bool both_read = a->room == -1 && b->room == -1;

	return a->json != NULL && b->json != NULL && !both_read && strcmp(a->key, b->key) == 0;
}

bool
epaxos_conflicts(const struct epaxos_instance *instance, const struct epaxos_command *command)
{
	if (instance->is_noop && instance->status >= EPAXOS_COMMITTED)
		return false;
	return epaxos_interfere(&instance->command, command);
}

void
epaxos_add_conflicts(const struct epaxos *e, struct epaxos_id id, struct epaxos_value *value)
{
	epaxos_unite(e, &value->deps, &e->forgotten); /* any of these may conflict */
	for (int r = 0; r < e->count; r++) {
		for (int64_t i = epaxos_top(e, r); i > value->deps.at[r]; i--) {
			const struct epaxos_instance *other = epaxos_find(e, (struct epaxos_id){r, i});
			bool is_itself = r == id.replica && i == id.index;

			if (other != NULL && !is_itself && epaxos_conflicts(other, &value->command))
				value->deps.at[r] = i;
		}
	}
}

void
epaxos_unite(const struct epaxos *e, struct epaxos_vector *vector, const struct epaxos_vector *other)
{
	for (int r = 0; r < e->count; r++)
		vector->at[r] = MAX(vector->at[r], other->at[r]);
}

bool
epaxos_covers(const struct epaxos *e, const struct epaxos_vector *vector, const struct epaxos_vector *other)
{
	for (int r = 0; r < e->count; r++)
		if (vector->at[r] < other->at[r])
			return false;
	return true;
}
