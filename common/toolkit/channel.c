/*
 * Go-back-N with cumulative acknowledgements. Every transmission begins with the oldest unacknowledged message, so the
 * receiver never sees a gap. A record is {"state": ..., "channels": [[peer, received, acknowledged, sent, [the last
 * messages of those sent]], ...]}, with the channels that the step has changed.
 */
#include "channel.h"

#include <stdlib.h>

#include "memory.h"

#define TICK_MS   100 /* an acknowledgement waits so long for a message to go with */
#define EAGER_MAX 4   /* behind more unacknowledged messages, a new one waits for an acknowledgement or a resend */
#define COUNT_MAX ((json_int_t)1 << 62) /* no channel gets there by counting */

struct channel {
	json_int_t received, sent;
	json_int_t transmitted; /* so many of those sent have been on the network */
	json_t *queue;          /* the last messages of those sent: they are not acknowledged */
	size_t fresh;           /* so many of them are of this step */
	bool has_received;      /* in this step */
	bool must_acknowledge;
	int64_t resend_ms;
};

static struct channel *
channel_of(struct node *n, int peer)
{
	return &((struct channels *)node_state(n))->peers[peer];
}

static json_int_t
acknowledged(const struct channel *c)
{
	return c->sent - (json_int_t)json_array_size(c->queue);
}

static void
acknowledge(struct channel *c, json_int_t count)
{
	while (count <= c->sent && acknowledged(c) < count)
		json_array_remove(c->queue, 0);
}

static json_t *
slice(json_t *array, size_t from, size_t most)
{
	json_t *part = json_array();

	for (size_t i = from; i < json_array_size(array) && i - from < most; i++)
		json_array_append(part, json_array_get(array, i));
	return part;
}

/* ---- records ------------------------------------------------------------------------ */

static json_t *
record(struct node *n, bool whole)
{
	json_t *changed = json_array();

	for (int i = 0; i < node_count(n); i++) {
		const struct channel *c = channel_of(n, i);

		if (i != node_index(n) && (whole || c->fresh > 0 || c->has_received))
			json_array_append_new(
			    changed, json_pack("[i, I, I, I, o]", i, c->received, acknowledged(c), c->sent,
					 slice(c->queue, whole ? 0 : json_array_size(c->queue) - c->fresh, SIZE_MAX)));
	}
	return json_pack("{s:O, s:o}", "state", channel_state(n), "channels", changed);
}

static json_t *
records(struct node *n)
{
	return json_pack("[o]", record(n, true));
}

static bool
load(struct node *n, json_t *stored)
{
	json_t *state, *changed, *one, *messages;
	json_int_t received, done, sent;
	size_t i;
	int peer;

	if (json_unpack(stored, "{s:o, s:o!}", "state", &state, "channels", &changed) == -1)
		return false;
	json_array_foreach (changed, i, one) {
		if (json_unpack(one, "[i, I, I, I, o!]", &peer, &received, &done, &sent, &messages) == -1 || peer < 0 ||
		    peer >= node_count(n) || received < 0 || received > COUNT_MAX || sent < 0 || sent > COUNT_MAX)
			return false;
		channel_of(n, peer)->received = received;
		channel_of(n, peer)->sent = sent;
		json_array_extend(channel_of(n, peer)->queue, messages);
		acknowledge(channel_of(n, peer), done);
	}
	json_object_clear(channel_state(n));
	return json_object_update(channel_state(n), state) == 0;
}

/* ---- sending ------------------------------------------------------------------------ */

static size_t
window(const struct node *n)
{
	return node_limit(n, "channel window", CHANNEL_WINDOW, 8);
}

/* Sends at most so many messages; with none, only the acknowledgement. */
static void
transmit(struct node *n, int peer, size_t most)
{
	struct channel *c = channel_of(n, peer);

	node_send(n, node_peer(n, peer),
	    json_pack("{s:s, s:o, s:I, s:I}", "type", "channel", "messages", slice(c->queue, 0, most), "first",
		acknowledged(c), "received", c->received));
	c->must_acknowledge = false;
	if (most == 0)
		return;
	c->transmitted = json_array_size(c->queue) > most ? acknowledged(c) + (json_int_t)most : c->sent;
	c->resend_ms = node_now_ms(n) + CHANNEL_RESEND_MS;
}

static void
tick(struct node *n, void *unused)
{
	(void)unused;
	for (int i = 0; i < node_count(n); i++)
		if (channel_backlog(n, i) > 0 && node_now_ms(n) >= channel_of(n, i)->resend_ms)
			transmit(n, i, window(n));
		else if (channel_of(n, i)->must_acknowledge)
			transmit(n, i, 0);
}

void
channel_send(struct node *n, int to, json_t *message)
{
	struct channel *c = channel_of(n, to);

	assert(to >= 0 && to < node_count(n));
	json_array_append_new(c->queue, memory_made(message));
	c->sent++;
	c->fresh++;
}

void
channel_step(struct node *n)
{
	struct channels *all = node_state(n);
	struct channel *own = channel_of(n, node_index(n));

	for (size_t i = 0; i < json_array_size(own->queue); i++)
		all->deliver(n, node_index(n), json_array_get(own->queue, i));
	json_array_clear(own->queue);
	own->fresh = 0;
	if (node_is_durable(n))
		durable_append(&all->durable, n, record(n, false));
	for (int i = 0; i < node_count(n); i++) {
		struct channel *c = channel_of(n, i);

		if (c->fresh > 0 && json_array_size(c->queue) - c->fresh <= EAGER_MAX)
			transmit(n, i, window(n));
		c->fresh = 0;
		c->has_received = false;
	}
}

size_t
channel_backlog(struct node *n, int to)
{
	return json_array_size(channel_of(n, to)->queue);
}

/* ---- receiving ---------------------------------------------------------------------- */

void
channel_handle(struct node *n, const struct message *m)
{
	int from = node_find(n, m->src);
	json_int_t first, received;
	json_t *messages, *next;
	struct channel *c;
	bool advances;

	if (from == -1 || from == node_index(n)) {
		node_error(n, m, ERROR_MALFORMED_REQUEST, "only other nodes have a channel to this one");
		return;
	}
	if (!node_unpack(n, m, "{s:I, s:I, s:o}", "first", &first, "received", &received, "messages", &messages))
		return;
	c = channel_of(n, from);
	advances = received > acknowledged(c);
	acknowledge(c, received);
	c->must_acknowledge |= json_array_size(messages) > 0;
	while (first >= 0 && first <= c->received &&
	       (next = json_array_get(messages, (size_t)(c->received - first))) != NULL) {
		c->received++;
		c->has_received = true;
		((struct channels *)node_state(n))->deliver(n, from, next);
	}
	if (c->has_received)
		channel_step(n);
	if (advances && c->transmitted < c->sent)
		transmit(n, from, window(n));
	else if (c->must_acknowledge && json_array_size(messages) > EAGER_MAX)
		transmit(n, from, 0);
}

/* ---- beginning and end -------------------------------------------------------------- */

json_t *
channel_state(struct node *n)
{
	return ((struct channels *)node_state(n))->state;
}

void
channel_start(struct node *n, json_t *state, channel_fn *deliver)
{
	struct channels *all = node_state(n);

	all->state = memory_made(state);
	all->deliver = deliver;
	all->peers = memory_zero((size_t)node_count(n) * sizeof(*all->peers));
	for (int i = 0; i < node_count(n); i++)
		all->peers[i].queue = json_array();
	durable_start(&all->durable, n, load, records);
	node_every(n, TICK_MS, tick, NULL, NULL);
}

void
channel_stop(struct node *n)
{
	struct channels *all = node_state(n);

	for (int i = 0; i < node_count(n); i++)
		json_decref(all->peers[i].queue);
	free(all->peers);
	json_decref(all->state);
}
