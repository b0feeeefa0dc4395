/* One timer for all peers, and one delta at a time for each. */
#include "gossip.h"

#include <stdlib.h>

#include "memory.h"

constexpr int64_t NEVER = INT64_MAX;
constexpr uint64_t OFFER_MAX = (uint64_t)1 << 60;

struct gossip_peer {
	int64_t incarnation; /* of the peer, when it was last heard; 0: never */
	json_t *delta;       /* on its way to the peer; NULL: nothing is */
	int64_t offer;       /* its number; the first one is drawn, for one incarnation may have several starts */
	int64_t taken;       /* the number of the peer's delta that we took last */
	int64_t retry_due;   /* when our delta is sent again */
	int64_t ack_due;     /* when the peer's delta is acknowledged by a message of its own */
	bool greeted;        /* the peer knows our incarnation */
};

/* Sends a body with our header: "gossip": [incarnation, offer or 0, the receiver's incarnation, its offer that we
 * took]. */
static void
say(struct gossip *g, struct node *n, int i, json_t *body, int64_t offer)
{
	struct gossip_peer *p = &g->peers[i];
	json_t *header = json_pack("[I, I, I, I]", (json_int_t)g->incarnation, (json_int_t)offer,
	    (json_int_t)p->incarnation, (json_int_t)p->taken);

	body = json_copy(body);
	json_object_set_new(body, "gossip", header);
	node_send(n, node_peer(n, i), body);
	p->ack_due = NEVER;
}

static void
offer(struct gossip *g, struct node *n, int i)
{
	uint64_t spread = GOSSIP_RETRY_CAP_MS - GOSSIP_RETRY_MS + 1;

	say(g, n, i, g->peers[i].delta, g->peers[i].offer);
	g->peers[i].retry_due = node_now_ms(n) + GOSSIP_RETRY_MS + (int64_t)node_random(n, spread);
}

/* Nothing is on its way to the peer any more. */
static void
finish(struct gossip_peer *p)
{
	json_decref(p->delta);
	p->delta = NULL;
	p->retry_due = NEVER;
}

/* ---- when ------------------------------------------------------------------- */

static void tick(struct node *, void *);

static void
schedule(struct gossip *g, struct node *n)
{
	int64_t due = g->round_due, now = node_now_ms(n);

	for (int i = 0; i < node_count(n); i++) {
		due = g->peers[i].retry_due < due ? g->peers[i].retry_due : due;
		due = g->peers[i].ack_due < due ? g->peers[i].ack_due : due;
	}
	node_cancel(n, g->timer);
	g->timer = due != NEVER ? node_after(n, due > now ? due - now : 0, tick, g, NULL) : 0;
}

void
gossip_wake(struct gossip *g, struct node *n)
{
	if (g->round_due == NEVER)
		g->round_due = node_now_ms(n) + g->period_ms;
	schedule(g, n);
}

/* Begins at a random peer. In a round, `fanout` of those that are behind and have no delta on its way get one. */
static void
tick(struct node *n, void *arg)
{
	struct gossip *g = arg;
	json_t *hello = json_pack("{s:s}", "type", "hello");
	int count = node_count(n), first = (int)node_random(n, (uint64_t)count), left = 0;
	int64_t now = node_now_ms(n);

	g->timer = 0;
	if (g->round_due <= now) {
		g->round_due = NEVER;
		left = g->fanout;
	}
	for (int k = 0, i = first; k < count; k++, i = (i + 1) % count) {
		struct gossip_peer *p = &g->peers[i];

		if (p->delta == NULL && left > 0 && i != node_index(n)) {
			p->delta = g->replica->delta(n, i);
			if (p->delta == NULL && g->greets && !p->greeted)
				p->delta = json_incref(hello);
			if (p->delta != NULL) {
				p->offer++;
				p->retry_due = now;
				left--;
				g->round_due = now + g->period_ms;
			}
		}
		if (p->retry_due <= now)
			offer(g, n, i);
		else if (p->ack_due <= now)
			say(g, n, i, hello, 0);
	}
	json_decref(hello);
	schedule(g, n);
}

/* ---- what is heard ---------------------------------------------------------- */

/* A peer in another incarnation has forgotten what it had. If it is only an old message, the peer will tell us. */
static void
meet(struct gossip *g, struct node *n, int i, int64_t incarnation)
{
	struct gossip_peer *p = &g->peers[i];

	if (p->incarnation != 0 && p->incarnation != incarnation) {
		node_log(n, LOG_LEVEL_INFO, "%s has lost its memory", node_peer(n, i));
		finish(p);
		p->greeted = false;
		g->greets = true;
		g->replica->forgot(n, i);
		gossip_wake(g, n);
	}
	if (p->incarnation != incarnation)
		p->taken = 0;
	p->incarnation = incarnation;
}

int
gossip_source(struct gossip *g, struct node *n, const struct message *m)
{
	json_int_t incarnation, number, ours, taken;
	int i = node_find(n, m->src);

	if (i == -1 || i == node_index(n) ||
	    json_unpack(m->body, "{s:[I, I, I, I!]}", "gossip", &incarnation, &number, &ours, &taken) == -1 ||
	    incarnation <= 0 || number < 0)
		return -1;
	meet(g, n, i, incarnation);
	if (g->peers[i].delta != NULL && ours == g->incarnation && taken == g->peers[i].offer) {
		finish(&g->peers[i]);
		g->peers[i].greeted = true;
		g->replica->acknowledged(n, i);
		gossip_wake(g, n);
	}
	return i;
}

void
gossip_acknowledge(struct gossip *g, struct node *n, const struct message *m)
{
	struct gossip_peer *p = &g->peers[node_find(n, m->src)];
	int64_t number = json_integer_value(json_array_get(json_object_get(m->body, "gossip"), 1));

	if (number == 0)
		return;
	p->taken = number;
	if (p->ack_due == NEVER)
		p->ack_due = node_now_ms(n) + GOSSIP_ACK_MS;
	schedule(g, n);
}

void
gossip_greeted(struct gossip *g, struct node *n, const struct message *m)
{
	if (gossip_source(g, n, m) != -1)
		gossip_acknowledge(g, n, m);
}

/* ---- beginning and end ------------------------------------------------------ */

/* A node in a new incarnation lets its peers know after GOSSIP_HELLO_MS: most have told it something by then. */
void
gossip_start(struct gossip *g, struct node *n, const struct gossip_replica *replica, const struct durable *durable,
    int64_t period_ms, int fanout)
{
	*g = (struct gossip){.replica = replica,
	    .period_ms = period_ms,
	    .fanout = fanout,
	    .incarnation = durable->incarnation,
	    .greets = !durable->remembers,
	    .round_due = node_now_ms(n) + (durable->remembers ? period_ms : GOSSIP_HELLO_MS)};
	g->peers = memory_zero((size_t)node_count(n) * sizeof(*g->peers));
	for (int i = 0; i < node_count(n); i++)
		g->peers[i] = (struct gossip_peer){
		    .offer = (int64_t)node_random(n, OFFER_MAX), .retry_due = NEVER, .ack_due = NEVER};
	schedule(g, n);
}

void
gossip_stop(struct gossip *g, struct node *n)
{
	for (int i = 0; g->peers != NULL && i < node_count(n); i++)
		json_decref(g->peers[i].delta);
	free(g->peers);
}
