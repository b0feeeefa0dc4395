/*
 * SWIM's failure detector (sections 3.1 and 4.3). A probe has up to three parties:
 *
 *	prober --- ping ------------------------> target	at once
 *	prober --- ping_req ---> helper --- ping ---> target	after DIRECT_MS without an ack
 *
 * Acks go back the same ways, and any one of them clears the target. So one bad link makes no suspect.
 *
 * The dead are pinged in their turn, too: they may have been merely out of reach.
 */
#include <assert.h>
#include <stdlib.h>
#include <sys/param.h>

#include "memory.h"
#include "swim_internal.h"

/* ---- acks --------------------------------------------------------------------------- */

static json_t *
make_ack(struct swim *swim, int subject)
{
	return json_pack("{s:s, s:o}", "type", "ack", "news", swim_news(swim, subject));
}

/* Believes the news in an ack. Returns false if the reply is an error, or none came. */
static bool
receive_ack(struct swim *swim, const struct message *reply)
{
	json_t *news, *update;
	size_t i;

	if (message_error(reply) != -1)
		return false;
	news = json_object_get(reply->body, "news");
	json_array_foreach (news, i, update)
		swim_hear(swim, update);
	return true;
}

/* ---- the target --------------------------------------------------------------------- */

/* If the ping accuses this node, the ack carries the refutation. */
void
swim_handle_ping(struct swim *swim, const struct message *m, json_t *about)
{
	swim_hear(swim, about);
	node_reply(swim->node, m, make_ack(swim, node_index(swim->node)));
}

/* ---- the helper --------------------------------------------------------------------- */

/* A ping on behalf of another node. It belongs to its RPC. */
struct relay {
	struct swim *swim;
	int target;
	struct request *ping_req;
};

static void
finish_relay(struct node *, const struct message *reply, void *arg)
{
	struct relay *relay = arg;

	if (receive_ack(relay->swim, reply))
		request_reply(relay->ping_req, make_ack(relay->swim, relay->target));
	else
		request_error(relay->ping_req, ERROR_TIMEOUT, "no answer");
	free(relay);
}

void
swim_handle_ping_req(struct swim *swim, const struct message *m, int target, json_t *about)
{
	struct node *n = swim->node;
	struct relay *relay = memory_alloc(sizeof(*relay));
	json_t *ping = json_pack("{s:s, s:O}", "type", "ping", "about", about);

	assert(target != node_index(n));
	*relay = (struct relay){.swim = swim, .target = target};
	node_rpc(n, node_peer(n, target), ping, PROBE_MS - DIRECT_MS, finish_relay, relay, free);
	relay->ping_req = node_defer(n, m);
}

/* ---- the prober --------------------------------------------------------------------- */

/* A probe under way. It belongs to the RPC of its direct ping, and ends with it. */
struct probe {
	struct swim *swim;
	int target;
	int64_t incarnation;         /* of the target, at the beginning: a later one is not suspected */
	bool is_acked;               /* directly or through a helper */
	uint64_t help_timer;         /* calls ask_for_help() */
	uint64_t ping_reqs[HELPERS]; /* the RPCs to the helpers */
};

/* Returns a new "ping" or "ping_req", which says what this node believes of the target. */
static json_t *
make_request(const struct probe *probe, const char *type)
{
	return json_pack("{s:s, s:o}", "type", type, "about", swim_encode_member(probe->swim, probe->target));
}

static void
helper_replied(struct node *, const struct message *reply, void *arg)
{
	struct probe *probe = arg;

	if (receive_ack(probe->swim, reply))
		probe->is_acked = true;
}

/* Only the link between the two nodes may be broken, so others try: living peers, from a random one on. */
static void
ask_for_help(struct node *n, void *arg)
{
	struct probe *probe = arg;
	struct swim *swim = probe->swim;
	int peers = node_count(n) - 1;
	int first = (int)node_random(n, (uint64_t)peers);
	int asked = 0;

	for (int i = 0; i < peers && asked < HELPERS; i++) {
		int helper = swim->targets[(first + i) % peers];

		if (helper == probe->target || swim->members[helper].status != ALIVE)
			continue;
		probe->ping_reqs[asked] = node_rpc(
		    n, node_peer(n, helper), make_request(probe, "ping_req"), PROBE_MS, helper_replied, probe, NULL);
		asked++;
	}
}

/* The target has answered the direct ping, or the probe's time is up. */
static void
finish_probe(struct node *n, const struct message *reply, void *arg)
{
	struct probe *probe = arg;
	const struct update suspicion = {.node = probe->target, .status = SUSPECT, .incarnation = probe->incarnation};

	if (receive_ack(probe->swim, reply))
		probe->is_acked = true;
	node_cancel(n, probe->help_timer);
	for (int i = 0; i < HELPERS; i++)
		node_cancel(n, probe->ping_reqs[i]);
	if (!probe->is_acked)
		swim_believe(probe->swim, suspicion);
	free(probe);
}

void
swim_probe(struct swim *swim, int peer)
{
	struct node *n = swim->node;
	struct probe *probe = memory_alloc(sizeof(*probe));
	/* The first pings may wait in the startup queue (node.h), which is not the peer's fault. */
	int64_t queued_ms = MAX(0, swim->started_ms + NODE_STARTUP_MS - node_now_ms(n));

	assert(peer != node_index(n));
	*probe = (struct probe){.swim = swim, .target = peer, .incarnation = swim->members[peer].incarnation};
	node_rpc(n, node_peer(n, peer), make_request(probe, "ping"), queued_ms + PROBE_MS, finish_probe, probe, free);
	if (swim_is_alive(swim, peer))
		probe->help_timer = node_after(n, queued_ms + DIRECT_MS, ask_for_help, probe, NULL);
}

/* ---- protocol periods --------------------------------------------------------------- */

/*
 * A round probes every peer once, in a new random order (section 4.3). So no peer waits for longer than two rounds.
 * Each peer takes a random one of the places so far, and the peer that had that place moves to the end.
 */
static void
begin_round(struct swim *swim)
{
	int count = 0;

	for (int peer = 0; peer < node_count(swim->node); peer++) {
		uint64_t place;

		if (peer == node_index(swim->node))
			continue;
		place = node_random(swim->node, (uint64_t)count + 1);
		swim->targets[count] = swim->targets[place];
		swim->targets[place] = peer;
		count++;
	}
	swim->next_target = 0;
}

/* Declares the suspects dead that have not refuted in time. */
static void
confirm_suspicions(struct swim *swim)
{
	for (int i = 0; i < node_count(swim->node); i++) {
		const struct member *member = &swim->members[i];

		if (member->status == SUSPECT && node_now_ms(swim->node) - member->since_ms >= SUSPECT_MS)
			swim_believe(
			    swim, (struct update){.node = i, .status = DEAD, .incarnation = member->incarnation});
	}
}

static void
run_period(struct node *n, void *arg)
{
	struct swim *swim = arg;
	int peers = node_count(n) - 1;

	assert(swim->next_target < peers);
	confirm_suspicions(swim);
	swim_probe(swim, swim->targets[swim->next_target]);
	swim->next_target++;
	if (swim->next_target == peers)
		begin_round(swim);
}

void
swim_start_probing(struct swim *swim)
{
	if (node_count(swim->node) == 1)
		return;
	begin_round(swim);
	node_every(swim->node, PERIOD_MS, run_period, swim, NULL);
}
