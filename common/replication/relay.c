/*
 * With `copies` a node gets each log from its writer. While it suspects the writer, it
 * asks the other nodes for their copies. Both messages have the type "log":
 *
 *	{"wanted": {writer: place, ...}}		I lack these logs from these places on
 *	{"writer", "from", "to", "places", "entries"}	a part of one, as in link.c
 *
 * A node that has no more does not answer. Nothing is acknowledged or repeated, because
 * the next question follows soon. An entry keeps its writer and its place, so it is
 * applied once and in order, whichever way it comes.
 */
#include "replication_internal.h"

void
replication_keep(struct node *n, const struct replication_entry *entry)
{
	struct replication_link *link = replication_link_of(n, entry->writer);

	if (node_count(n) <= 2) /* there is nobody to pass it on to */
		return;
	if (link->copy == NULL)
		link->copy = entry_log_new(0, 0);
	link->copy->end = entry->place;
	entry_log_append_text(link->copy, entry->json, entry->writer);
}

void
replication_ask_relay(struct node *n, int peer)
{
	json_t *wanted = json_object();

	for (int i = 0; i < node_count(n); i++)
		if (replication_suspects(n, i))
			json_object_set_new(wanted, node_peer(n, i), json_integer(replication_link_of(n, i)->received));
	node_send(n, node_peer(n, peer), json_pack("{s:s, s:o}", "type", "log", "wanted", wanted));
}

/* Tells a peer our copy of the writer's log from that place on, as far as one message holds it. */
static void
relay(struct node *n, int peer, int writer, json_int_t from)
{
	const struct replication_program *p = replication_of(n)->program;
	const struct entry_log *copy = replication_link_of(n, writer)->copy;
	size_t bytes = 0, most = node_limit(n, "replication bytes", REPLICATION_BYTES_MAX, 2048);
	json_t *places, *entries;
	json_int_t to = from;

	if (copy == NULL || from >= copy->end)
		return;
	places = json_array();
	entries = json_array();
	for (size_t i = entry_log_find(copy, from); i < copy->count; i++) {
		const struct entry *e = &copy->entries[i];
		json_auto_t *json = entry_log_value(e);

		if (bytes > 0 && bytes + e->bytes > most)
			break;
		to = e->place + 1;
		if (p->wait != NULL && p->wait(n, json, peer) == REPLICATION_NEVER)
			continue;
		bytes += e->bytes;
		json_array_append_new(places, json_integer(e->place));
		json_array_append(entries, json);
	}
	node_send(n, node_peer(n, peer),
	    json_pack("{s:s, s:s, s:I, s:I, s:o, s:o}", "type", "log", "writer", node_peer(n, writer), "from", from,
		"to", to, "places", places, "entries", entries));
}

static void
handle_wanted(struct node *n, int peer, const json_t *wanted)
{
	for (int writer = 0; writer < node_count(n); writer++) {
		const json_t *from = json_object_get(wanted, node_peer(n, writer));

		if (json_is_integer(from) && writer != node_index(n))
			relay(n, peer, writer, json_integer_value(from));
	}
}

static void
handle_part(struct node *n, json_t *body)
{
	const struct replication_program *p = replication_of(n)->program;
	json_t *places, *entries;
	json_int_t from, to;
	const char *id;
	int writer;

	if (json_unpack(body, "{s:s, s:I, s:I, s:o, s:o}", "writer", &id, "from", &from, "to", &to, "places", &places,
		"entries", &entries) == -1)
		return;
	writer = node_find(n, id);
	if (writer == -1 || writer == node_index(n) || json_array_size(places) != json_array_size(entries))
		return;
	if (from > replication_link_of(n, writer)->received) /* we asked before a restart */
		return;
	replication_take_part(n, writer, to, body);
	replication_write(n);
	if (p->progress != NULL)
		p->progress(n);
	replication_schedule(n);
}

void
replication_receive_relay(struct node *n, int peer, json_t *body)
{
	const json_t *wanted = json_object_get(body, "wanted");

	if (!replication_of(n)->program->copies)
		return;
	if (wanted != NULL)
		handle_wanted(n, peer, wanted);
	else
		handle_part(n, body);
}
