/*
 * A durable log that nodes pass on along a binary tree. A neighbour gets the entries in order, from the first one that
 * it has not acknowledged. So in every log an entry stands behind all that its author had.
 */
#ifndef SPREAD_H
#define SPREAD_H

#include "json_set.h"
#include "planted.h"

#define SPREAD_MS         200
#define SPREAD_TIMEOUT_MS 500

struct link {
	int peer, timeouts;
	size_t acknowledged, sent; /* entries; they differ while a message is under way */
};

/* The beginning of the node's state. */
struct spread {
	int64_t bug;
	size_t batch; /* entries in a message */
	struct json_set log;
	struct link links[PEERS_MAX];

	/* For bugs. */
	bool alone, diskless, everybody, deaf;
	int patience; /* it gives up after so many time-outs; 0: never */
};

static void spread_to(struct node *, struct link *);

/* Adds an entry (borrowed), unless the log has it. */
static void
spread_add(struct node *n, json_t *entry)
{
	struct spread *s = node_state(n);

	if (!json_set_add(&s->log, entry) || s->diskless)
		return;
	node_append(n, json_incref(entry));
	node_sync(n);
}

static void
spread_handle(struct node *n, const struct message *m)
{
	json_t *entries = json_object_get(m->body, "entries"), *entry;
	size_t i;

	json_array_foreach (entries, i, entry)
		spread_add(n, entry);
	node_reply_type(n, m, "news_ok");
}

static void
spread_answered(struct node *n, const struct message *reply, void *arg)
{
	struct spread *s = node_state(n);
	struct link *link = arg;

	if (!s->deaf && (reply != NULL || ++link->timeouts == s->patience)) {
		link->acknowledged = link->sent;
		link->timeouts = 0;
	}
	link->sent = link->acknowledged;
	if (json_set_size(&s->log) - link->sent >= s->batch)
		spread_to(n, link);
}

static void
spread_to(struct node *n, struct link *link)
{
	struct spread *s = node_state(n);
	json_t *entries;

	if (link->sent != link->acknowledged || link->sent == json_set_size(&s->log))
		return;
	entries = json_array();
	while (link->sent < json_set_size(&s->log) && json_array_size(entries) < s->batch)
		json_array_append(entries, json_set_item(&s->log, link->sent++));
	node_rpc(n, node_peer(n, link->peer), json_pack("{s:s, s:o}", "type", "news", "entries", entries),
	    SPREAD_TIMEOUT_MS, spread_answered, link, NULL);
}

static void
spread_tick(struct node *n, void *arg)
{
	struct spread *s = arg;
	int me = node_index(n);

	for (int i = 0; i < node_count(n); i++)
		if (i != me && (s->everybody || i == (me - 1) / 2 || me == (i - 1) / 2))
			spread_to(n, &s->links[i]);
}

static void
spread_start(struct node *n, size_t batch)
{
	struct spread *s = node_state(n);
	json_t *record;

	s->batch = batch;
	json_set_init(&s->log);
	while ((record = node_next_record(n)) != NULL)
		json_set_add(&s->log, record);
	for (int i = 0; i < node_count(n); i++)
		s->links[i].peer = i;
	if (!s->alone)
		node_every(n, s->deaf ? 2 * SPREAD_MS : SPREAD_MS, spread_tick, s, NULL);
}

static void
spread_stop(struct node *n)
{
	json_set_free(&((struct spread *)node_state(n))->log);
}

#endif
