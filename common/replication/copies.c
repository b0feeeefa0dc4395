/*
 * What is stored by nodes that keep copies of their peers' logs. A record is an
 * array of entries, each as [writer, place, entry]. All that one message led to
 * is in one record, so a kill undoes all of it or nothing.
 */
#include "replication_internal.h"

json_t *
replication_copy(struct node *n, const struct replication_entry *entry)
{
	return json_pack("[s, I, O]", node_peer(n, entry->writer), (json_int_t)entry->place, entry->json);
}

/* Once, entries were stored one by one as [writer, entry], in the order of their places. */
static bool
load_copy(struct node *n, json_t *copy)
{
	struct replication *r = replication_of(n);
	struct replication_entry entry;
	json_int_t place = -1;
	const char *id;
	int64_t *end;

	if (json_unpack(copy, "[s, I, o!]", &id, &place, &entry.json) == -1 &&
	    json_unpack(copy, "[s, o!]", &id, &entry.json) == -1)
		return false;
	entry.writer = node_find(n, id);
	if (entry.writer == -1)
		return false;
	end = entry.writer == node_index(n) ? &r->log->end : &link_of(n, entry.writer)->received;
	entry.place = place > *end ? place : *end;
	*end = entry.place;
	if (r->program->apply(n, &entry) == REPLICATION_INVALID)
		return false;
	if (entry.writer == node_index(n))
		entry_log_append(r->log, entry.json, entry.writer);
	else
		relay_keep(n, &entry);
	*end = entry.place + 1;
	forget_own(n);
	return true;
}

static bool
load_record(struct node *n, json_t *record)
{
	json_t *copy;
	size_t i;

	if (json_is_string(json_array_get(record, 0)))
		return load_copy(n, record);
	json_array_foreach (record, i, copy)
		if (!load_copy(n, copy))
			return false;
	return json_is_array(record);
}

void
replication_load_copies(struct node *n)
{
	json_t *record;

	replication_of(n)->durable.incarnation = 1; /* for ever, as these nodes never lose their memory */
	while ((record = node_next_record(n)) != NULL)
		if (!load_record(n, record)) {
			node_fail(n, "a stored record is of no known form");
			return;
		}
	for (int i = 0; i < node_count(n); i++) /* the disk does not say why a copy has gaps */
		if (i != node_index(n))
			forget_assume_gaps(n, i, link_of(n, i)->received);
}
