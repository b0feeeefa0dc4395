/*
 * What is stored by nodes that keep copies of their peers' logs. A record is an
 * array of entries, each as [writer, place, entry]. All that one message led to
 * is in one record, so a kill undoes all of it or nothing.
 *
 * A program that fences also stores {"node", "incarnation"}: its own incarnation,
 * and the first one that it has met of each peer. empty_start.c stores its standing.
 */
#include "replication_internal.h"

/* The incarnation of a program that does not fence, or whose records name none. Drawn ones are greater, and short. */
constexpr int CONSTANT_INCARNATION = 1;
constexpr uint64_t DRAWN_INCARNATIONS = (uint64_t)1 << 32;

static int64_t *
incarnation_of(struct node *n, int index)
{
	return index == node_index(n) ? &replication_of(n)->durable.incarnation : &link_of(n, index)->incarnation;
}

void
replication_meet_first(struct node *n, int peer, int64_t incarnation)
{
	*incarnation_of(n, peer) = incarnation;
	replication_store(
	    n, json_pack("{s:s, s:I}", "node", node_peer(n, peer), "incarnation", (json_int_t)incarnation));
}

static bool
load_incarnation(struct node *n, json_t *record)
{
	json_int_t incarnation;
	const char *id;

	if (json_unpack(record, "{s:s, s:I!}", "node", &id, "incarnation", &incarnation) == -1 || incarnation <= 0)
		return false;
	if (node_find(n, id) != -1) /* with --adopt-data it may be gone */
		*incarnation_of(n, node_find(n, id)) = incarnation;
	return true;
}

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

	if (json_is_object(record))
		return empty_start_load(n, record) || load_incarnation(n, record);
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
	json_t *record = node_next_record(n);

	*incarnation_of(n, node_index(n)) = CONSTANT_INCARNATION;
	if (record == NULL && replication_of(n)->program->retires)
		replication_meet_first(
		    n, node_index(n), CONSTANT_INCARNATION + 1 + (int64_t)node_random(n, DRAWN_INCARNATIONS));
	for (; record != NULL; record = node_next_record(n))
		if (!load_record(n, record)) {
			node_fail(n, "a stored record is of no known form");
			return;
		}
	for (int i = 0; i < node_count(n); i++) /* the disk does not say why a copy has gaps */
		if (i != node_index(n))
			forget_assume_gaps(n, i, link_of(n, i)->received);
}
