/*
 * Go-back-N with cumulative acknowledgements. The messages of a channel are numbered from 0. Every transmission begins
 * with the oldest unacknowledged one, so the receiver never sees a gap; it skips what it has already.
 *
 *	channel  {"messages": [...], "first": the number of messages[0], "received": how many the sender has received}
 *
 * A step stores the node's state together with what it has received and sent. So after a kill a message either has had
 * its effect and counts as received, or neither. A record lists the channels that the step has changed:
 *
 *	{"state": ..., "channels": [[peer, received, acknowledged, sent, [the last messages of those sent]], ...]}
 */
#include "channel.h"

#include <stdlib.h>
#include <sys/param.h>

#include "memory.h"

constexpr int TICK_MS = 100; /* an acknowledgement waits so long for a message to go with */
/* Behind more unacknowledged messages, a new one waits for an acknowledgement or a resend. */
constexpr int EAGER_MAX = 4;
/* After so many resends in vain, the window has its least size until the peer answers. */
constexpr int RESENDS_MAX = 12;
constexpr int WINDOW_MIN = 8;
constexpr json_int_t COUNT_MAX = (json_int_t)1 << 62; /* no channel gets there by counting */

/* Both directions between this node and one peer. */
struct channel {
	/* To the peer: */
	json_int_t sent;        /* how many messages were given to channel_send() */
	json_int_t transmitted; /* so many of those have been on the network */
	json_t *unacknowledged; /* the last ones of those sent, in an array */
	size_t fresh;           /* so many of these are of this step */
	int64_t resend_ms;      /* when they are transmitted again */
	int resends;            /* since the peer last acknowledged any; at most RESENDS_MAX */

	/* From the peer: */
	json_int_t received;
	bool has_received; /* in this step */
	bool must_acknowledge;
};

static struct channel *
channel_of(struct node *n, int peer)
{
	struct channels *all = node_state(n);

	assert(peer >= 0 && peer < node_count(n));
	return &all->peers[peer];
}

static size_t
backlog(const struct channel *c)
{
	return json_array_size(c->unacknowledged);
}

static json_int_t
acknowledged(const struct channel *c)
{
	return c->sent - (json_int_t)backlog(c);
}

/* Forgets the first `count` messages of the channel, which the peer has. It cannot have more than were sent. */
static void
forget_acknowledged(struct channel *c, json_int_t count)
{
	if (count > c->sent)
		return;
	while (acknowledged(c) < count)
		json_array_remove(c->unacknowledged, 0);
}

/* Returns a new array with `count` unacknowledged messages, beginning at that place. */
static json_t *
slice(const struct channel *c, size_t place, size_t count)
{
	json_t *messages = json_array();

	assert(place + count <= backlog(c));
	for (size_t i = 0; i < count; i++)
		json_array_append(messages, json_array_get(c->unacknowledged, place + i));
	return messages;
}

/* ---- records ------------------------------------------------------------------------ */

/* Encodes a channel with the last `count` of its messages. Earlier records have the others. */
static json_t *
encode_channel(struct node *n, int peer, size_t count)
{
	const struct channel *c = channel_of(n, peer);
	json_t *messages = slice(c, backlog(c) - count, count);

	return json_pack("[i, I, I, I, o]", peer, c->received, acknowledged(c), c->sent, messages);
}

/* Steals `channels`. */
static json_t *
make_record(struct node *n, json_t *channels)
{
	struct channels *all = node_state(n);

	return json_pack("{s:o, s:o}", "state", all->save(n), "channels", channels);
}

static json_t *
record_of_step(struct node *n)
{
	json_t *changed = json_array();

	for (int i = 0; i < node_count(n); i++) {
		const struct channel *c = channel_of(n, i);

		if (i != node_index(n) && (c->fresh > 0 || c->has_received))
			json_array_append_new(changed, encode_channel(n, i, c->fresh));
	}
	return make_record(n, changed);
}

/* Returns an array of one record, which can replace all others. */
static json_t *
records_of_everything(struct node *n)
{
	json_t *channels = json_array();

	for (int i = 0; i < node_count(n); i++)
		if (i != node_index(n))
			json_array_append_new(channels, encode_channel(n, i, channel_backlog(n, i)));
	return json_pack("[o]", make_record(n, channels));
}

static bool
is_count(json_int_t number)
{
	return number >= 0 && number <= COUNT_MAX;
}

static bool
load_channel(struct node *n, json_t *stored)
{
	json_int_t received, acknowledged_count, sent;
	json_t *messages;
	struct channel *c;
	int peer;

	if (json_unpack(stored, "[i, I, I, I, o!]", &peer, &received, &acknowledged_count, &sent, &messages) == -1)
		return false;
	if (peer < 0 || peer >= node_count(n) || !is_count(received) || !is_count(sent))
		return false;
	c = channel_of(n, peer);
	c->received = received;
	c->sent = sent;
	json_array_extend(c->unacknowledged, messages);
	forget_acknowledged(c, acknowledged_count);
	return true;
}

static bool
load_record(struct node *n, json_t *record)
{
	json_t *state, *channels, *channel;
	size_t i;

	if (json_unpack(record, "{s:o, s:o!}", "state", &state, "channels", &channels) == -1)
		return false;
	json_array_foreach (channels, i, channel)
		if (!load_channel(n, channel))
			return false;
	json_object_clear(channel_state(n));
	return json_object_update(channel_state(n), state) == 0;
}

/* ---- sending ------------------------------------------------------------------------ */

/* Puts the oldest `count` unacknowledged messages on the network, and acknowledges what this node has received. */
static void
transmit(struct node *n, int peer, size_t count)
{
	struct channel *c = channel_of(n, peer);

	node_send(n, node_peer(n, peer),
	    json_pack("{s:s, s:o, s:I, s:I}", "type", "channel", "messages", slice(c, 0, count), "first",
		acknowledged(c), "received", c->received));
	c->must_acknowledge = false;
}

static void
transmit_acknowledgement(struct node *n, int peer)
{
	transmit(n, peer, 0);
}

static void
transmit_window(struct node *n, int peer)
{
	struct channel *c = channel_of(n, peer);
	size_t window = node_limit(n, "channel window", CHANNEL_WINDOW, WINDOW_MIN);
	size_t count = MIN(backlog(c), c->resends < RESENDS_MAX ? window : WINDOW_MIN);

	transmit(n, peer, count);
	c->transmitted = acknowledged(c) + (json_int_t)count;
	c->resend_ms = node_now_ms(n) + CHANNEL_RESEND_MS;
}

static void
tick(struct node *n, void *)
{
	for (int i = 0; i < node_count(n); i++) {
		struct channel *c = channel_of(n, i);

		if (backlog(c) > 0 && node_now_ms(n) >= c->resend_ms) {
			transmit_window(n, i);
			c->resends = MIN(c->resends + 1, RESENDS_MAX);
		} else if (c->must_acknowledge) {
			transmit_acknowledgement(n, i);
		}
	}
}

void
channel_send(struct node *n, int to, json_t *message)
{
	struct channel *c = channel_of(n, to);

	json_array_append_new(c->unacknowledged, memory_made(message));
	c->sent++;
	c->fresh++;
}

/* A message that the node sends to itself meanwhile is delivered, too. So none is left to be stored. */
static void
deliver_own_messages(struct node *n)
{
	struct channels *all = node_state(n);
	struct channel *own = channel_of(n, node_index(n));

	for (size_t i = 0; i < backlog(own); i++)
		all->deliver(n, node_index(n), json_array_get(own->unacknowledged, i));
	json_array_clear(own->unacknowledged);
	own->fresh = 0;
}

void
channel_step(struct node *n)
{
	struct channels *all = node_state(n);

	deliver_own_messages(n);
	if (node_is_durable(n))
		durable_append(&all->durable, n, record_of_step(n));
	for (int i = 0; i < node_count(n); i++) {
		struct channel *c = channel_of(n, i);

		if (c->fresh > 0 && backlog(c) - c->fresh <= EAGER_MAX)
			transmit_window(n, i);
		c->fresh = 0;
		c->has_received = false;
	}
}

size_t
channel_backlog(struct node *n, int to)
{
	return backlog(channel_of(n, to));
}

/* ---- receiving ---------------------------------------------------------------------- */

/* Delivers those of the messages that are new. The first one has the number `first`. */
static void
deliver_new_messages(struct node *n, int from, json_int_t first, json_t *messages)
{
	struct channels *all = node_state(n);
	struct channel *c = channel_of(n, from);

	if (first < 0 || first > c->received) /* a gap: no right sender leaves one */
		return;
	for (size_t i = (size_t)(c->received - first); i < json_array_size(messages); i++) {
		c->received++;
		c->has_received = true;
		all->deliver(n, from, json_array_get(messages, i));
	}
}

void
channel_handle(struct node *n, const struct message *m)
{
	int from = node_find(n, m->src);
	json_int_t first, peer_has;
	json_t *messages;
	struct channel *c;
	bool window_moves;

	if (from == -1 || from == node_index(n)) {
		node_error(n, m, ERROR_MALFORMED_REQUEST, "only other nodes have a channel to this one");
		return;
	}
	if (!node_unpack(n, m, "{s:I, s:I, s:o}", "first", &first, "received", &peer_has, "messages", &messages))
		return;
	c = channel_of(n, from);
	window_moves = peer_has > acknowledged(c);
	if (window_moves)
		c->resends = 0;
	forget_acknowledged(c, peer_has);
	if (json_array_size(messages) > 0)
		c->must_acknowledge = true;
	deliver_new_messages(n, from, first, messages);
	if (c->has_received)
		channel_step(n);

	if (window_moves && c->transmitted < c->sent)
		transmit_window(n, from);
	else if (c->must_acknowledge && json_array_size(messages) > EAGER_MAX) /* the peer holds further ones back */
		transmit_acknowledgement(n, from);
}

/* ---- beginning and end -------------------------------------------------------------- */

json_t *
channel_state(struct node *n)
{
	struct channels *all = node_state(n);

	return all->state;
}

static json_t *
save_state(struct node *n)
{
	return json_incref(channel_state(n));
}

void
channel_save_with(struct node *n, channel_save_fn *save)
{
	struct channels *all = node_state(n);

	all->save = save;
}

void
channel_start(struct node *n, json_t *state, channel_fn *deliver)
{
	struct channels *all = node_state(n);

	all->state = memory_made(state);
	all->deliver = deliver;
	all->save = save_state;
	all->peers = memory_zero((size_t)node_count(n) * sizeof(*all->peers));
	for (int i = 0; i < node_count(n); i++)
		all->peers[i].unacknowledged = json_array();
	durable_start(&all->durable, n, load_record, records_of_everything);
	node_every(n, TICK_MS, tick, NULL, NULL);
}

void
channel_stop(struct node *n)
{
	struct channels *all = node_state(n);

	for (int i = 0; i < node_count(n); i++)
		json_decref(all->peers[i].unacknowledged);
	free(all->peers);
	json_decref(all->state);
}
