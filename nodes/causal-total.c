/*
 * A forum whose posts stand in one order on all nodes. Every post gets a time from
 * Lamport's clock, and posts are shown in the order of their times. A node must
 * know that no earlier one will come: it waits until it has heard a time as late
 * from every node. Nodes that have nothing to post say just the time.
 *
 * Promises: of any two reads one is the beginning of the other, and a post stands
 * behind all that its author can have seen. Posts and reads are always answered.
 * But while a node cannot be reached, nothing new is shown anywhere, except what
 * that node had allowed for before. Every acknowledged post is on all nodes within
 * a few seconds after all nodes can talk again.
 *
 * A post is acknowledged when its node shows it, so clients read their own posts.
 * Only if another node keeps it waiting, it is acknowledged before.
 *
 * Kills: with --data-dir all this holds through kills of any nodes. Without,
 * nodes must not be started again: their clocks would begin anew.
 *
 * Assumes: all nodes have been told of the same nodes, in the same order; clients
 * stay with their node.
 *
 * Source: Lamport, Time, Clocks, and the Ordering of Events in a Distributed
 * System (CACM 1978): his queue of requests, without releases. replication.h
 * brings what each node says to all others, in its order.
 */
#include <stdlib.h>
#include <sys/queue.h>

#include "clocks.h"
#include "memory.h"
#include "replication.h"

#define ACK_MS  300
#define WAIT_MS 3000 /* for a post to be shown, before it is acknowledged all the same */

/* A client that waits for its post. */
struct author {
	TAILQ_ENTRY(author) entry;
	struct request *request;
	int64_t time;
	uint64_t timer; /* owns it */
};

struct causal {
	struct replication replication; /* first */
	int64_t gossip_ms;              /* option */
	struct lamport clock;
	int64_t *heard;  /* the last time that each node has said: all that it says later is later */
	json_t *shown;   /* posts, in order */
	json_t *waiting; /* [[time, node, post], ...], in the same order */
	TAILQ_HEAD(authors, author)
	authors;       /* by time */
	bool is_stuck; /* an author has waited in vain, and nothing was shown since */
};

/* ---- what nodes say: {"time": T} or {"time": T, "post": P} ------------------------------ */

static struct lamport_stamp
stamp_of(json_t *waiting)
{
	return (struct lamport_stamp){.time = json_integer_value(json_array_get(waiting, 0)),
	    .node = (int)json_integer_value(json_array_get(waiting, 1))};
}

static void
keep(struct causal *c, struct lamport_stamp stamp, json_t *post)
{
	size_t i = json_array_size(c->waiting);

	while (i > 0 && lamport_before(stamp, stamp_of(json_array_get(c->waiting, i - 1))))
		i--;
	if (json_array_insert_new(c->waiting, i, json_pack("[I, i, O]", (json_int_t)stamp.time, stamp.node, post)) ==
	    -1)
		memory_exhausted();
}

static void
acknowledge(struct node *n, struct author *author)
{
	TAILQ_REMOVE(&((struct causal *)node_state(n))->authors, author, entry);
	request_reply_type(author->request, "post_ok");
}

/* Shows the posts up to the time that all nodes have passed. */
static void
show(struct node *n)
{
	struct causal *c = node_state(n);
	int64_t passed = LAMPORT_MAX;
	struct author *author;

	for (int i = 0; i < node_count(n); i++)
		passed = c->heard[i] < passed ? c->heard[i] : passed;
	while (json_array_size(c->waiting) > 0 && stamp_of(json_array_get(c->waiting, 0)).time <= passed) {
		if (json_array_append(c->shown, json_array_get(json_array_get(c->waiting, 0), 2)) == -1)
			memory_exhausted();
		json_array_remove(c->waiting, 0);
		c->is_stuck = false;
	}
	while ((author = TAILQ_FIRST(&c->authors)) != NULL && author->time <= passed) {
		acknowledge(n, author);
		node_cancel(n, author->timer);
	}
}

static enum replication_outcome
apply(struct node *n, const struct replication_entry *entry)
{
	struct causal *c = node_state(n);
	json_t *post = NULL;
	json_int_t time;

	if (json_unpack(entry->json, "{s:I, s?o!}", "time", &time, "post", &post) == -1 ||
	    time <= c->heard[entry->writer] || !lamport_hear(&c->clock, time))
		return REPLICATION_INVALID;
	c->heard[entry->writer] = time;
	if (post != NULL)
		keep(c, (struct lamport_stamp){time, entry->writer}, post);
	show(n);
	return REPLICATION_NEW;
}

/* Others may wait for this node's time, if its last one is earlier than the last post. */
static void
tell_time(struct node *n)
{
	struct causal *c = node_state(n);
	size_t count = json_array_size(c->waiting);

	if (count > 0 && stamp_of(json_array_get(c->waiting, count - 1)).time > c->heard[node_index(n)])
		replication_append(n, json_pack("[{s:I}]", "time", (json_int_t)lamport_tick(&c->clock)));
}

/* ---- clients ------------------------------------------------------------------------------ */

static void
stop_waiting(struct node *n, void *author)
{
	((struct causal *)node_state(n))->is_stuck = true;
	acknowledge(n, author);
	free(author);
}

static void
await_post(struct node *n, const struct message *m, int64_t time)
{
	struct causal *c = node_state(n);
	struct author *author = memory_alloc(sizeof(*author));

	*author = (struct author){.request = node_defer(n, m), .time = time};
	author->timer = node_after(n, c->is_stuck ? 0 : WAIT_MS, stop_waiting, author, free);
	TAILQ_INSERT_TAIL(&c->authors, author, entry);
	show(n);
}

/* Which posts it answers makes no difference: this node has shown them, so their times are earlier. */
static void
handle_post(struct node *n, const struct message *m)
{
	struct causal *c = node_state(n);
	json_t *post;

	if (!node_unpack(n, m, "{s:o}", "post", &post))
		return;
	if (replication_admit(
		n, m, json_pack("[{s:I, s:O}]", "time", (json_int_t)lamport_tick(&c->clock), "post", post)))
		await_post(n, m, c->heard[node_index(n)]);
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

	return json_pack("{s:I, s:o, s:O, s:O}", "time", (json_int_t)c->clock.time, "heard",
	    vector_pack(c->heard, node_count(n)), "shown", c->shown, "waiting", c->waiting);
}

static const struct replication_program replicated = {.apply = apply, .copies = true, .progress = tell_time};

static void
start(struct node *n)
{
	struct causal *c = node_state(n);

	TAILQ_INIT(&c->authors);
	c->heard = memory_zero((size_t)node_count(n) * sizeof(*c->heard));
	c->shown = memory_made(json_array());
	c->waiting = memory_made(json_array());
	c->replication.pause_ms = c->gossip_ms;
	c->replication.ack_ms = ACK_MS;
	replication_start(n, &replicated);
}

static void
stop(struct node *n)
{
	struct causal *c = node_state(n);

	replication_stop(n);
	free(c->heard);
	json_decref(c->shown);
	json_decref(c->waiting);
}

static const struct route routes[] = {{"post", handle_post}, {"read", handle_read}, REPLICATION_ROUTE, {NULL, NULL}};

static const struct option_spec options[] = {
    {.name = "gossip-ms",
	.help = "least time between two messages with news to the same node: the longer, the fewer messages",
	.type = OPTION_INT,
	.offset = offsetof(struct causal, gossip_ms),
	.initial = 100,
	.min = 1,
	.max = 2000},
    {.name = NULL},
};

const struct program causal_total_program = {
    .name = "causal-total",
    .summary = "posts in one causal order on all nodes, by Lamport's clock",
    .state_size = sizeof(struct causal),
    .start = start,
    .stop = stop,
    .routes = routes,
    .options = options,
    .describe = describe,
};
