/*
 * A read-only transaction (Spanner §4.1.4, §4.2.2): choose a timestamp s_read, and read each group at it. It takes no
 * locks, and no writer waits for it or is aborted because of it.
 *
 * Any replica will do whose safe time has reached s_read, so the client tries its own first. Mostly that one is behind,
 * since s_read lies a little in the future. Then the client has the group advance.
 */
#include <sys/param.h>

#include "spanner_internal.h"

/* The read of one group. On the stack of the client's task. */
struct reader {
	TAILQ_ENTRY(reader) entry;
	struct group *group;
	const struct parts *parts;
	int64_t s_read;
	enum read_status status;
	json_t *values; /* with READ_DONE; owned */
	struct task *task;
};

void
spanner_wake_readers(struct group *group)
{
	struct reader *reader;

	TAILQ_FOREACH (reader, &group->readers, entry)
		task_wake(reader->task);
}

/* Returns false if this node's replica cannot tell yet. */
static bool
read_here(struct reader *reader)
{
	json_t *keys = reader->parts->reads[reader->group->number];

	reader->status = spanner_group_read(reader->group, keys, reader->s_read, &reader->values);
	return reader->status == READ_DONE || reader->status == READ_TOO_OLD;
}

/* Returns whether the group has advanced. Its reply may bring the values before this node's replica has them. */
static bool
advance(struct reader *reader)
{
	const struct command command = {
	    .kind = COMMAND_ADVANCE,
	    .reads = reader->parts->reads[reader->group->number],
	    .timestamp = reader->s_read,
	};
	json_auto_t *reply = NULL;

	if (spanner_propose(reader->group, &command, &reply) != -1)
		return false;
	reader->values = json_incref(json_object_get(reply, "values"));
	if (reader->values != NULL)
		reader->status = READ_DONE;
	return true;
}

static void
read_group(struct node *, void *arg)
{
	struct reader *reader = arg;
	struct group *group = reader->group;

	if (read_here(reader))
		return;
	if (reader->status == READ_BEHIND && (!advance(reader) || reader->status == READ_DONE))
		return;
	TAILQ_INSERT_TAIL(&group->readers, reader, entry);
	while (!read_here(reader) && spanner_wait(group->spanner, &reader->task, reader->parts->deadline_ms))
		continue;
	TAILQ_REMOVE(&group->readers, reader, entry);
}

/* Reads all groups at the same time. Returns READ_DONE, or why one of them could not be read. */
static enum read_status
read_at(struct spanner *sp, const struct parts *parts, int64_t s_read, json_t *values)
{
	struct reader readers[SPANNER_GROUPS];
	enum read_status status = READ_DONE;
	size_t count = 0;

	for (int g = 0; g < SPANNER_GROUPS; g++)
		if ((parts->groups & GROUP_BIT(g)) != 0)
			readers[count++] = (struct reader){.group = &sp->groups[g], .parts = parts, .s_read = s_read};
	task_each(sp->node, read_group, readers, count, sizeof(*readers));
	json_object_clear(values);
	for (size_t i = 0; i < count; i++) {
		if (readers[i].status != READ_DONE)
			status = readers[i].status;
		json_object_update(values, readers[i].values);
		json_decref(readers[i].values);
	}
	return status;
}

/*
 * Every transaction that has ended has waited until its timestamp was in the past, so TT.now().latest is above it. Any
 * higher timestamp is as good. The client needs one if versions were collected under it, or its clock is far behind
 * the groups' timestamps.
 */
int
spanner_read_only(struct spanner *sp, const struct parts *parts, json_t *values)
{
	int64_t s_read = truetime_now(&sp->truetime).latest;
	enum read_status status;
	int attempts = 0;

	while ((status = read_at(sp, parts, s_read, values)) == READ_TOO_OLD && ++attempts < SPANNER_ATTEMPTS_MAX)
		for (int g = 0; g < SPANNER_GROUPS; g++)
			s_read = MAX(s_read, sp->groups[g].state.timestamp);
	if (status == READ_DONE)
		return -1;
	return status == READ_BEHIND ? ERROR_TEMPORARILY_UNAVAILABLE : ERROR_TXN_CONFLICT;
}
