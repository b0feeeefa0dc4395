/*
 * With `copies` a node gets each log from its writer. While it suspects the writer, it
 * asks the other nodes for their copies. Both messages have the type "log":
 *
 *	{"wanted": {writer: place, ...}}		I lack these logs from these places on
 *	{"writer", "from", "to", "places", "entries"}	a part of one
 *
 * A node that has no more does not answer. Nothing is acknowledged or repeated, because
 * the next question follows soon. An entry keeps its writer and its place, so it is
 * applied once and in order, whichever way it comes.
 *
 * If a part stops before the end of the copy, it has "more": the size in bytes of the next
 * part. The receiver asks for that part at once, and repeats the size in its question.
 */
#include <sys/param.h>

#include "replication_internal.h"

struct entry_log *
relay_copy_of(struct node *n, int writer)
{
	struct replication_link *link = link_of(n, writer);

	if (link->copy == NULL && node_count(n) > 2)
		link->copy = entry_log_new(0, node_limit(n, "replaced entries", ENTRY_LOG_REPLACED_MIN, 1));
	return link->copy;
}

void
relay_keep(struct node *n, const struct replication_entry *entry)
{
	struct entry_log *copy = relay_copy_of(n, entry->writer);

	if (copy == NULL)
		return;
	copy->end = entry->place;
	if (!forget_keeps_copy(n, copy, entry))
		entry_log_append_text(copy, entry->json, entry->writer);
}

void
relay_ask(struct node *n, int peer)
{
	json_t *wanted = json_object();

	for (int i = 0; i < node_count(n); i++)
		if (schedule_suspects(n, i))
			json_object_set_new(wanted, node_peer(n, i), json_integer(link_of(n, i)->received));
	node_send(n, node_peer(n, peer), json_pack("{s:s, s:o}", "type", "log", "wanted", wanted));
}

/* Tells a peer a part of our copy of the writer's log. */
static void
relay(struct node *n, int peer, int writer, json_int_t from, size_t bytes)
{
	const struct entry_log *copy = link_of(n, writer)->copy;
	struct part part;
	json_t *body;

	if (copy == NULL || from >= copy->end)
		return;
	body = json_pack("{s:s, s:s, s:I}", "type", "log", "writer", node_peer(n, writer), "from", from);
	part = part_collect(n, peer, copy, from, bytes, body);
	forget_add_summary(n, copy, from, body);
	json_object_set_new(body, "to", json_integer(part.to));
	if (part.to < copy->end)
		json_object_set_new(body, "more", json_integer((json_int_t)part_grow(bytes)));
	node_send(n, node_peer(n, peer), body);
}

static void
handle_wanted(struct node *n, int peer, const json_t *body)
{
	const json_t *wanted = json_object_get(body, "wanted");
	json_int_t more = json_integer_value(json_object_get(body, "more"));
	size_t bytes = more > 0 ? MIN((size_t)more, REPLICATION_PART_BYTES_MAX) : link_first_part_bytes(n);

	for (int writer = 0; writer < node_count(n); writer++) {
		const json_t *from = json_object_get(wanted, node_peer(n, writer));

		if (json_is_integer(from) && writer != node_index(n) && writer != peer)
			relay(n, peer, writer, json_integer_value(from), bytes);
	}
}

/* No other node is asked meanwhile, because it would send the same entries. */
static void
ask_for_more(struct node *n, int peer, int writer, json_t *more)
{
	replication_of(n)->ask_due = node_now_ms(n) + REPLICATION_GRACE_MS;
	node_send(n, node_peer(n, peer),
	    json_pack("{s:s, s:{s:I}, s:O}", "type", "log", "wanted", node_peer(n, writer),
		(json_int_t)link_of(n, writer)->received, "more", more));
}

static void
handle_part(struct node *n, int peer, json_t *body)
{
	json_t *places, *entries, *more = json_object_get(body, "more");
	json_int_t from, to;
	const char *id;
	int writer;

	if (json_unpack(body, "{s:s, s:I, s:I, s:o, s:o}", "writer", &id, "from", &from, "to", &to, "places", &places,
		"entries", &entries) == -1)
		return;
	writer = node_find(n, id);
	if (writer == -1 || writer == node_index(n) || json_array_size(places) != json_array_size(entries))
		return;
	if (from > link_of(n, writer)->received) /* we asked before a restart */
		return;
	if (to <= link_of(n, writer)->received) /* another answer was faster */
		return;
	part_take(n, writer, to, body);
	replication_write(n);
	replication_progress(n);
	if (more != NULL)
		ask_for_more(n, peer, writer, more);
	schedule_all(n);
}

void
relay_receive(struct node *n, int peer, json_t *body)
{
	if (!replication_of(n)->program->copies)
		return;
	if (json_object_get(body, "wanted") != NULL)
		handle_wanted(n, peer, body);
	else
		handle_part(n, peer, body);
}
