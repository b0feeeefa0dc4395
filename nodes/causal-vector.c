/*
 * A forum on which nobody sees an answer before the question. Every node keeps
 * all posts. A new one carries a vector clock, which counts the posts that its
 * node shows by then: all that it can answer. Other nodes keep the post back until
 * they show all of those, too.
 *
 * Promises: total availability. Nodes show each post behind all that its author
 * can have seen. What a node shows stays, in the same order. Every acknowledged
 * post is on all nodes within a few seconds after the network lets it through.
 * Posts that know nothing of each other may stand in another order elsewhere.
 *
 * Kills: with --data-dir all this holds through kills of any nodes. Without,
 * nodes must not be started again: they would count anew.
 *
 * Assumes: all nodes have been told of the same nodes, in the same order; clients
 * stay with their node.
 *
 * Source: Birman, Schiper and Stephenson, Lightweight Causal and Atomic Group
 * Multicast (TOCS 1991), for CBCAST. replication.h brings each node's own posts to
 * all others, in their order.
 */
#include <stdlib.h>

#include "clocks.h"
#include "memory.h"
#include "replication.h"

#define ACK_MS 300

struct causal {
	struct replication replication; /* first */
	int64_t gossip_ms;              /* option */
	json_t *shown;                  /* posts, in order */
	int64_t *clock;                 /* how many of them are from each node */
	json_t *waiting;                /* [[node, post, its clock], ...] */
	int64_t *scratch;               /* a clock that is being looked at */
};

/* ---- posts of all nodes: [post, its clock] ---------------------------------------------- */

/* Shows a waiting post if it is the next one. */
static bool
show(struct node *n, json_t *waiting)
{
	struct causal *c = node_state(n);
	int writer = (int)json_integer_value(json_array_get(waiting, 0));

	vector_unpack(json_array_get(waiting, 2), c->scratch, node_count(n));
	if (!vector_is_next(c->clock, c->scratch, writer, node_count(n)))
		return false;
	c->clock[writer]++;
	if (json_array_append(c->shown, json_array_get(waiting, 1)) == -1)
		memory_exhausted();
	return true;
}

/* Shows all that can be shown: each post may be the one that others have waited for. */
static void
show_next(struct node *n)
{
	json_t *waiting = ((struct causal *)node_state(n))->waiting;
	size_t before;

	do {
		before = json_array_size(waiting);
		for (size_t i = 0; i < json_array_size(waiting);)
			if (show(n, json_array_get(waiting, i)))
				json_array_remove(waiting, i);
			else
				i++;
	} while (json_array_size(waiting) < before);
}

static enum replication_outcome
apply(struct node *n, const struct replication_entry *entry)
{
	struct causal *c = node_state(n);
	json_t *post, *clock;

	if (json_unpack(entry->json, "[o, o!]", &post, &clock) == -1 ||
	    !vector_unpack(clock, c->scratch, node_count(n)))
		return REPLICATION_INVALID;
	if (json_array_append_new(c->waiting, json_pack("[i, O, O]", entry->writer, post, clock)) == -1)
		memory_exhausted();
	show_next(n);
	return REPLICATION_NEW;
}

/* ---- clients ------------------------------------------------------------------------------ */

/* Which posts it answers makes no difference: this node shows them, and so the clock has counted them. */
static void
handle_post(struct node *n, const struct message *m)
{
	struct causal *c = node_state(n);
	json_t *post, *clock;

	if (!node_unpack(n, m, "{s:o}", "post", &post))
		return;
	c->clock[node_index(n)]++;
	clock = vector_pack(c->clock, node_count(n));
	c->clock[node_index(n)]--; /* until apply() shows it */
	if (replication_admit(n, m, json_pack("[[O, o]]", post, clock)))
		node_reply_type(n, m, "post_ok");
}

static void
handle_read(struct node *n, const struct message *m)
{
	struct causal *c = node_state(n);

	node_reply(n, m, json_pack("{s:s, s:O}", "type", "read_ok", "posts", c->shown));
}

/* ---- the program ---------------------------------------------------------------------------- */

static json_t *
describe(struct node *n)
{
	struct causal *c = node_state(n);

	return json_pack(
	    "{s:o, s:O, s:O}", "clock", vector_pack(c->clock, node_count(n)), "shown", c->shown, "waiting", c->waiting);
}

static const struct replication_program replicated = {.apply = apply, .copies = true};

static void
start(struct node *n)
{
	struct causal *c = node_state(n);
	size_t size = (size_t)node_count(n) * sizeof(*c->clock);

	c->shown = memory_made(json_array());
	c->waiting = memory_made(json_array());
	c->clock = memory_zero(size);
	c->scratch = memory_zero(size);
	c->replication.pause_ms = c->gossip_ms;
	c->replication.ack_ms = ACK_MS;
	replication_start(n, &replicated);
}

static void
stop(struct node *n)
{
	struct causal *c = node_state(n);

	replication_stop(n);
	json_decref(c->shown);
	json_decref(c->waiting);
	free(c->clock);
	free(c->scratch);
}

static const struct route routes[] = {{"post", handle_post}, {"read", handle_read}, REPLICATION_ROUTE, {NULL, NULL}};

static const struct option_spec options[] = {
    {.name = "gossip-ms",
	.help = "least time between two messages with posts to the same node: the longer, the fewer messages",
	.type = OPTION_INT,
	.offset = offsetof(struct causal, gossip_ms),
	.initial = 100,
	.min = 1,
	.max = 2000},
    {.name = NULL},
};

const struct program causal_vector_program = {
    .name = "causal-vector",
    .summary = "posts in causal order, by vector clocks",
    .state_size = sizeof(struct causal),
    .start = start,
    .stop = stop,
    .routes = routes,
    .options = options,
    .describe = describe,
};
