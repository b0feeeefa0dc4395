/*
 * A forum on which nobody sees an answer before the question. Every node keeps all
 * posts. A new post carries a vector clock, which counts the posts that its node
 * is showing at that time, and so covers every post that it can be an answer to.
 * Other nodes hold the new post back until they show all of those posts, too.
 *
 * Why it works: each node's posts are shown in order, so a count says exactly
 * which of them are meant. A post's causes were shown at its node before it was
 * written, so posts never wait for each other in a cycle.
 *
 * Nodes exchange only the logs of replication.h. An entry is [post, its clock].
 *
 * Promises: total availability. Nodes show each post after everything that its
 * author can have seen. Once a node shows a post, it keeps showing it, in the same
 * order. Every acknowledged post is on all nodes within a few seconds once the
 * network lets it through. If a node is dead or cut off, the others pass on
 * whichever of its posts they have. Concurrent posts may appear in different
 * orders on different nodes.
 *
 * Kills: with --data-dir, all of this holds whichever nodes are killed. Without
 * it, nodes must not be restarted, because their counts would start over.
 *
 * Assumes: all nodes were given the same list of nodes, in the same order; clients
 * stay with their node.
 *
 * Source: Birman, Schiper and Stephenson, Lightweight Causal and Atomic Group
 * Multicast (TOCS 1991), for CBCAST. replication.h delivers each node's own posts
 * to all the others, in order.
 */
#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>

#include "clocks.h"
#include "memory.h"
#include "replication.h"
#include "shapes.h"

constexpr int ACK_MS = 300; /* an acknowledgement waits so long for posts to travel with */

/* A post that this node has received, and does not show yet. */
struct delayed {
	TAILQ_ENTRY(delayed) entry;
	json_t *post;
	int writer;      /* the node where it was posted */
	int64_t clock[]; /* the paper's VT(m): by node, the posts that its writer showed, and the post itself */
};

TAILQ_HEAD(delay_queue, delayed);

struct causal {
	struct replication replication; /* first */
	int64_t gossip_ms;              /* option */
	json_t *shown;                  /* posts, in order */
	int64_t *clock;                 /* the paper's VT(p): by node, how many of its posts are shown */
	struct delay_queue delayed;     /* in the order of arrival */
};

static size_t
clock_size(struct node *n)
{
	return (size_t)node_count(n) * sizeof(int64_t);
}

/* ---- posts of all nodes -------------------------------------------------------------------- */

/* Returns a new delayed post, or NULL if the entry is malformed. */
static struct delayed *
decode_entry(struct node *n, const struct replication_entry *entry)
{
	struct delayed *delayed;
	json_t *post, *clock;

	if (json_unpack(entry->json, "[o, o!]", &post, &clock) == -1)
		return NULL;
	delayed = memory_alloc(sizeof(*delayed) + clock_size(n));
	if (!vector_unpack(clock, delayed->clock, node_count(n))) {
		free(delayed);
		return NULL;
	}
	delayed->post = json_incref(post);
	delayed->writer = entry->writer;
	return delayed;
}

static void
remove_delayed(struct causal *c, struct delayed *delayed)
{
	TAILQ_REMOVE(&c->delayed, delayed, entry);
	json_decref(delayed->post);
	free(delayed);
}

/* The paper's delivery. */
static void
show(struct causal *c, struct delayed *delayed)
{
	c->clock[delayed->writer]++;
	if (json_array_append(c->shown, delayed->post) == -1)
		memory_exhausted();
	remove_delayed(c, delayed);
}

/* Shows every post whose causes are shown. Each may be the one that others have waited for, so it looks again. */
static void
show_ready_posts(struct node *n)
{
	struct causal *c = node_state(n);
	struct delayed *delayed, *next;
	bool has_shown;

	do {
		has_shown = false;
		TAILQ_FOREACH_SAFE (delayed, &c->delayed, entry, next)
			if (vector_is_next(c->clock, delayed->clock, delayed->writer, node_count(n))) {
				show(c, delayed);
				has_shown = true;
			}
	} while (has_shown);
}

/* Gets the posts of all nodes, this one's included. */
static enum replication_outcome
apply(struct node *n, const struct replication_entry *entry)
{
	struct causal *c = node_state(n);
	struct delayed *delayed = decode_entry(n, entry);

	if (delayed == NULL)
		return REPLICATION_INVALID;
	TAILQ_INSERT_TAIL(&c->delayed, delayed, entry);
	show_ready_posts(n);
	return REPLICATION_NEW;
}

/* ---- clients ------------------------------------------------------------------------------ */

/* Returns the clock for a new post of this node, as new JSON. The node's own clock counts it when it is shown. */
static json_t *
next_clock(struct node *n)
{
	struct causal *c = node_state(n);
	int64_t *clock = memory_alloc(clock_size(n));
	json_t *encoded;

	memcpy(clock, c->clock, clock_size(n));
	clock[node_index(n)]++;
	encoded = vector_pack(clock, node_count(n));
	free(clock);
	return encoded;
}

/* Which posts it answers makes no difference: this node shows them, and so the clock has counted them. */
static void
handle_post(struct node *n, const struct message *m)
{
	json_t *post, *entries;

	if (!node_unpack(n, m, "{s:o}", "post", &post))
		return;
	entries = json_pack("[[O, o]]", post, next_clock(n));
	if (replication_admit(n, m, entries))
		node_reply_type(n, m, "post_ok");
}

static void
handle_read(struct node *n, const struct message *m)
{
	struct causal *c = node_state(n);

	node_reply(n, m, json_pack("{s:s, s:O}", "type", "read_ok", "posts", c->shown));
}

/* ---- the program ---------------------------------------------------------------------------- */

/* Returns a row with the post, and a column for each element of its clock. */
static json_t *
describe_delayed(const struct node *n, const struct delayed *delayed)
{
	json_t *row =
	    json_pack("{s:o, s:o}", "post", shape_brief(delayed->post), "writer", shape_node(n, delayed->writer));

	json_object_update_new(row, shape_vector(n, delayed->clock));
	return row;
}

static json_t *
describe(struct node *n)
{
	struct causal *c = node_state(n);
	json_t *description = json_pack("{s:o}", "clock", shape_vector(n, c->clock)), *waiting = json_array();
	const struct delayed *delayed;
	size_t count = 0;

	TAILQ_FOREACH (delayed, &c->delayed, entry)
		if (count++ < SHAPE_ROWS)
			json_array_append_new(waiting, describe_delayed(n, delayed));
	shape_add_set(description, "shown", c->shown);
	return shape_add_some(description, "waiting", waiting, count);
}

static const struct replication_program replicated = {.apply = apply, .copies = true};

static void
start(struct node *n)
{
	struct causal *c = node_state(n);

	c->shown = memory_made(json_array());
	c->clock = memory_zero(clock_size(n));
	TAILQ_INIT(&c->delayed);
	c->replication.pause_ms = c->gossip_ms;
	c->replication.ack_ms = ACK_MS;
	replication_start(n, &replicated);
}

static void
stop(struct node *n)
{
	struct causal *c = node_state(n);
	struct delayed *delayed, *next;

	replication_stop(n);
	TAILQ_FOREACH_SAFE (delayed, &c->delayed, entry, next)
		remove_delayed(c, delayed);
	json_decref(c->shown);
	free(c->clock);
}

static const struct route routes[] = {
    {"post", handle_post},
    {"read", handle_read},
    REPLICATION_ROUTE,
    {},
};

static const struct option_spec options[] = {
    {.name = "gossip-ms",
	.help = "least time between two messages with posts to the same node: the longer, the fewer messages",
	.type = OPTION_INT,
	.offset = offsetof(struct causal, gossip_ms),
	.initial = 100,
	.min = 1,
	.max = 2000},
    {},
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
    .about = NODE_CATALOGUE("causal-vector"),
};
