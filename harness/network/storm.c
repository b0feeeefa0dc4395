/* Follows each cascade while it has messages under way, and judges it whenever it repeats itself. */
#include "storm.h"

#include <stdlib.h>
#include <string.h>

#include "harness/value/digest.h"
#include "memory.h"
#include "net_internal.h"
#include "normal_body.h"

#define SMALL      32   /* the first messages of a cascade are not looked at: most cascades have no more */
#define FIRST_MARK 4    /* steps of a chain after which its first mark is replaced */
#define SEEN_SIZE  8192 /* a normalised body that is forgotten counts as new */

/* Repeats of repeats that are under way at once, if they multiply: in one cascade of n nodes, or in all. */
#define WIDE(n)  (2000 + 4 * (n) * (n))
#define ALL_WIDE 8000

#define LONG(n) (30 + 2 * (n)) /* repeats in a row that make a cascade endless, far more than any path has */
#define POLLS   20 /* endless cascades of retries that timers may begin, beside one for each pair of nodes */

/* Endless cascades leave no doubt after so many further repeats, or after the time in which a client gives up. */
#define PROOF       2000
#define PATIENCE_NS (5 * S_NS)
/* Nodes may disagree for so long after a fault, but for a tenth of it without any, or at ten times the proof. */
#define SETTLE_NS S_NS

#define HEAVY(clients) (5000 + 20 * (clients)) /* messages of servers, before a real run is looked at */
#define OFTEN          10                      /* times that a waiting message was sent, to be a repeat in real time */

struct cascade {
	struct cascade *next; /* while it is spare */
	uint64_t sent, under_way;
	uint64_t echoes;         /* repeats of repeats that are under way */
	int64_t root_id;         /* of its first message */
	struct endpoint *client; /* that has sent this message as an operation; NULL: none has */
	int64_t endless_since;
	bool is_endless, has_news; /* has_news: it has said something new since */
	struct storm_message root;

	/* Only set once it has sent more than SMALL messages. */
	uint64_t kinds[STORM_KINDS];
	struct storm_message first;
	bool involved[STORM_SERVERS_MAX];
};

struct seen {
	uint32_t tag, count;
};

struct storm_watch {
	struct storm_events events;
	uint64_t node_count;
	int64_t first_id; /* earlier messages are of the set-up */
	bool found;
	uint64_t echoes;
	uint64_t endless[2]; /* cascades, by whether a client began them */
	uint64_t ended;      /* seemed endless, but died out */
	uint64_t excess;     /* repeats beyond LONG() in a row */
	struct seen *seen;
	struct cascade *spare;
};

static void
keep(struct storm_message *kept, const struct packet *packet, const struct endpoint *dest)
{
	size_t length = packet_body_length(packet);

	length = length < STORM_BODY_MAX ? length : STORM_BODY_MAX - 1;
	kept->time = loop_now(dest->net->loop);
	kept->src = packet->src->id;
	kept->dest = dest->id;
	memcpy(kept->body, packet_body(packet), length);
	kept->body[length] = '\0';
}

static uint64_t
key_of(uint64_t normal, const struct endpoint *src, const struct endpoint *dest)
{
	return digest_number(digest_number(normal, src->hash), dest->hash);
}

/* Returns how often a message with this key was sent within the scope, for the caller to count. */
static uint32_t *
times_seen(struct storm_watch *w, int64_t scope, uint64_t message)
{
	const uint64_t key = digest_number(message, (uint64_t)scope);
	struct seen *seen;

	if (w->seen == NULL)
		w->seen = memory_zero(SEEN_SIZE * sizeof(*w->seen));
	seen = &w->seen[key % SEEN_SIZE];
	if (seen->tag != (uint32_t)(key >> 32))
		*seen = (struct seen){.tag = (uint32_t)(key >> 32)};
	return &seen->count;
}

static void
name_servers(struct net *net, const bool involved[STORM_SERVERS_MAX], struct storm *storm)
{
	for (struct endpoint *e = net_next_endpoint(net, NULL); e != NULL; e = net_next_endpoint(net, e))
		if (e->number < STORM_SERVERS_MAX && involved[e->number])
			storm->servers[storm->server_count++] = e->id;
}

static void
involve(bool involved[STORM_SERVERS_MAX], const struct endpoint *server)
{
	if (server->number < STORM_SERVERS_MAX)
		involved[server->number] = true;
}

/* ---- judging ------------------------------------------------------------------------- */

static enum storm_kind
kind_of(const struct cascade *c)
{
	int most = 0;

	for (int kind = 1; kind < STORM_KINDS; kind++)
		most = c->kinds[kind] > c->kinds[most] ? kind : most;
	return (enum storm_kind)most;
}

static bool
is_answered(const struct cascade *c)
{
	return c->client != NULL && c->client->last_addressed > c->root_id;
}

static bool
multiplies(const struct storm_watch *w, const struct cascade *c)
{
	return c->echoes >= WIDE(w->node_count) || (w->echoes >= ALL_WIDE && c->echoes > SMALL);
}

/* Returns whether the cascade has gone on for so long without a fault that it might be waiting for. */
static bool
outlasts(const struct storm_watch *w, const struct cascade *c, int64_t now, int64_t span)
{
	return now - c->endless_since >= span && w->events.fault_free_for(w->events.arg) >= span;
}

/*
 * Judges an endless cascade. Timers and the set-up may begin a few by design, and so may the first request that a node
 * gets. But no design needs one for each request, nor passes an answered request around for ever.
 */
static bool
never_ends(const struct storm_watch *w, const struct cascade *c, const struct packet *packet, int64_t now)
{
	const struct body_text request = {c->root.body, strlen(c->root.body)};
	const uint64_t count = w->endless[c->client != NULL];
	const bool retries = kind_of(c) == STORM_RETRIES, is_old = now - c->endless_since >= PATIENCE_NS;
	const bool is_token = c->under_way <= 2; /* only this message and its cause */
	const uint64_t pairs = w->node_count * w->node_count;
	const int64_t settle = w->excess >= 10 * PROOF ? SETTLE_NS / 10 : SETTLE_NS;

	if ((w->excess < PROOF && !is_old) || 2 * w->ended >= count)
		return false;
	if (c->client == NULL)
		return retries ? count > pairs + POLLS && outlasts(w, c, now, settle) : count > pairs;
	if (!is_answered(c))
		return outlasts(w, c, now,
		    retries                                                ? PATIENCE_NS
		    : w->events.fault_free_for(w->events.arg) == INT64_MAX ? SETTLE_NS / 10
									   : SETTLE_NS);
	if (retries)
		return count > w->node_count && outlasts(w, c, now, settle);
	if (count > w->node_count)
		return true;
	return !c->has_news && (count > 1 || packet->repeats >= PROOF || is_old) &&
	       (kind_of(c) == STORM_ANSWERS || (!is_token && normal_body_quotes(request, body_of(packet))));
}

static void
announce(struct storm_watch *w, const struct packet *packet, const struct endpoint *dest)
{
	const struct cascade *c = packet->cascade;
	struct storm storm = {.kind = kind_of(c),
	    .multiplies = multiplies(w, c),
	    .from_client = c->client != NULL,
	    .answered = is_answered(c),
	    .root = c->root,
	    .first = c->first,
	    .sent = c->sent,
	    .under_way = c->under_way - 1,
	    .cascades = c->is_endless ? w->endless[c->client != NULL] : 0};

	keep(&storm.cause, dest->net->cause, packet->src);
	keep(&storm.latest, packet, dest);
	name_servers(dest->net, c->involved, &storm);
	w->found = true;
	w->events.found(w->events.arg, &storm);
}

/* ---- cascades ------------------------------------------------------------------------- */

/* A cascade is made when its first message causes a second one. */
static void
begin_cascade(struct storm_watch *w, struct packet *root, const struct endpoint *dest)
{
	struct cascade *c = w->spare;

	if (c != NULL)
		w->spare = c->next;
	else
		c = memory_alloc(sizeof(*c));
	memset(c, 0, offsetof(struct cascade, root));
	c->under_way = 1;
	c->root_id = root->id;
	keep(&c->root, root, dest);
	/* A node that restarts is set up again. */
	if (root->src->is_client && root->id >= w->first_id && strstr(c->root.body, "\"node_id") == NULL)
		c->client = root->src;
	root->cascade = c;
}

static void
count_repeat(struct storm_watch *w, struct packet *packet, const struct endpoint *dest, bool is_reply)
{
	const struct packet *cause = dest->net->cause;
	struct cascade *c = packet->cascade;
	const bool after_reply = normal_body_of(body_of(cause)).is_reply;

	packet->repeats = cause->repeats + 1;
	if (packet->repeats < 2)
		return;
	c->echoes++;
	w->echoes++;
	if (c->first.src == NULL)
		keep(&c->first, packet, dest);
	involve(c->involved, packet->src);
	if (after_reply || !is_reply)
		c->kinds[!after_reply ? STORM_FORWARDS : is_reply ? STORM_ANSWERS : STORM_RETRIES]++;
	if (packet->repeats >= LONG(w->node_count) && !c->is_endless) {
		c->is_endless = true;
		c->endless_since = loop_now(dest->net->loop);
		w->endless[c->client != NULL]++;
	}
	w->excess += packet->repeats > LONG(w->node_count);
	/* An acknowledgement on the side would not show what circles. */
	if (is_reply != (kind_of(c) == STORM_ANSWERS) || packet->id < w->first_id || !packet->has_come_back)
		return;
	if (multiplies(w, c) ||
	    (packet->repeats >= LONG(w->node_count) && never_ends(w, c, packet, loop_now(dest->net->loop))))
		announce(w, packet, dest);
}

/*
 * A step is a message together with its cause. Each chain of causes remembers one of its steps, for ever longer times,
 * and so meets it again if it runs in a circle (Brent 1980).
 */
static void
take_step(struct packet *packet, const struct packet *cause, uint64_t key)
{
	const uint32_t step = (uint32_t)(digest_number(key, cause->key) >> 32);
	const bool is_due =
	    cause->steps == 0 || (cause->steps >= FIRST_MARK && (cause->steps & (cause->steps - 1)) == 0);

	packet->key = (uint32_t)key;
	packet->steps = cause->steps + 1;
	packet->mark = is_due ? step : cause->mark;
	packet->has_come_back = cause->has_come_back || (cause->steps > 0 && step == cause->mark);
}

static void
follow(struct storm_watch *w, struct packet *packet, struct packet *cause, const struct endpoint *dest)
{
	struct cascade *c;
	struct normal_body normal;
	uint64_t key;

	if (cause->cascade == NULL)
		begin_cascade(w, cause, packet->src);
	c = packet->cascade = cause->cascade;
	c->under_way++;
	if (++c->sent == SMALL)
		memset(c->kinds, 0, sizeof(*c) - offsetof(struct cascade, kinds));
	if (c->sent <= SMALL)
		return;
	normal = normal_body_of(body_of(packet));
	key = key_of(normal.hash, packet->src, dest);
	take_step(packet, cause, key);
	if ((*times_seen(w, c->root_id, key))++ > 0) {
		count_repeat(w, packet, dest, normal.is_reply);
	} else {
		packet->has_come_back = false;
		c->has_news |= c->is_endless;
	}
}

void
storm_sent(struct packet *packet, struct endpoint *dest)
{
	struct net *net = dest->net;
	struct storm_watch *w = net->storms;

	dest->last_addressed = packet->id;
	if (!packet->between_servers || w->found)
		return;
	if (!loop_is_virtual(net->loop)) {
		if (storm_is_possible(net))
			++*times_seen(w, 0, key_of(normal_body_of(body_of(packet)).hash, packet->src, dest));
		return;
	}
	if (net->cause != NULL && net->handler == packet->src)
		follow(w, packet, net->cause, dest);
}

void
storm_forget(struct net *net, const struct packet *packet)
{
	struct storm_watch *w = net->storms;
	struct cascade *c = packet->cascade;

	c->echoes -= packet->repeats >= 2;
	w->echoes -= packet->repeats >= 2;
	if (--c->under_way > 0)
		return;
	w->endless[c->client != NULL] -= c->is_endless;
	w->ended += c->is_endless && !w->found && w->events.fault_free_for(w->events.arg) > 0;
	c->next = w->spare;
	w->spare = c;
}

uint64_t
storm_repeats_under_way(const struct net *net)
{
	return net->storms != NULL ? net->storms->echoes : 0;
}

void
storm_has_other_cause(struct net *net)
{
	net->cause = NULL;
}

void
storm_watch(struct net *net, int node_count, const struct storm_events *events)
{
	net->storms = memory_zero(sizeof(*net->storms));
	net->storms->events = *events;
	net->storms->node_count = (uint64_t)node_count;
	net->storms->first_id = INT64_MAX;
}

void
storm_begin(struct net *net)
{
	if (net->storms != NULL)
		net->storms->first_id = net->next_id;
}

void
storm_end(struct net *net)
{
	if (net->storms != NULL)
		net->storms->found = true;
}

void
storm_free(struct storm_watch *w)
{
	struct cascade *c;

	if (w == NULL)
		return;
	while ((c = w->spare) != NULL) {
		w->spare = c->next;
		free(c);
	}
	free(w->seen);
	free(w);
}

/* ---- in real time ----------------------------------------------------------------------- */

bool
storm_is_possible(const struct net *net)
{
	return net->stats.servers.sent > HEAVY(net->stats.clients.sent);
}

void
storm_freeze(struct net *net)
{
	net->frozen = true;
}

bool
storm_is_waiting(struct net *net, uint64_t least, struct storm *storm)
{
	bool involved[STORM_SERVERS_MAX] = {0}, shows_reply = true;
	uint64_t repeats = 0;

	*storm = (struct storm){0};
	for (struct endpoint *e = net_next_endpoint(net, NULL); e != NULL; e = net_next_endpoint(net, e)) {
		for (size_t i = 0; i < e->queue.count && !e->is_client; i++) {
			const struct packet *packet = e->queue.heap[i].packet;
			const struct normal_body normal = normal_body_of(body_of(packet));
			const uint32_t times = *times_seen(net->storms, 0, key_of(normal.hash, packet->src, e));

			/* Acknowledgements all look the same, so they only count if there is nothing else. */
			if (shows_reply && !normal.is_reply) {
				shows_reply = false;
				storm->under_way = storm->sent = repeats = 0;
			}
			if (normal.is_reply != shows_reply)
				continue;
			storm->under_way++;
			if (times < OFTEN)
				continue;
			repeats++;
			involve(involved, packet->src);
			involve(involved, e);
			if (times > storm->sent) {
				storm->sent = times;
				keep(&storm->latest, packet, e);
			}
		}
	}
	name_servers(net, involved, storm);
	return storm->under_way > least && 2 * repeats > storm->under_way;
}
