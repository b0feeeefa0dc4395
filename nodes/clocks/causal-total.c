/*
 * A forum whose posts appear in the same order on all nodes. Every post gets a
 * time from Lamport's clock, and posts are shown in the order of their times.
 * Before a node shows a post, it must know that no earlier post can still arrive.
 * So it waits until every node has sent it a time that is at least as late. A
 * node that has nothing to post just sends its time.
 *
 * Why it works: a node's times grow, and reach the other nodes in order. So once
 * a node's time T has arrived, so have all its posts up to T. An answer has a
 * later time than its question, because its node's clock had already seen the
 * question's time.
 *
 * Nodes exchange only the logs of replication.h. A log has two kinds of entries:
 *
 *	{"time": T, "post": P}	a post
 *	{"time": T}		I have nothing more to post up to T
 *
 * Promises: for any two reads, one is a prefix of the other, and a post appears
 * after everything that its author can have seen. Posts and reads are always
 * answered. But while a node cannot be reached, no node shows any post beyond the
 * last time that it heard from the unreachable node. Every acknowledged post is
 * on all nodes within a few seconds once all nodes can talk again.
 *
 * A post is acknowledged when its node shows it, so clients read their own posts.
 * It is acknowledged earlier only if another node keeps it waiting.
 *
 * Kills: with --data-dir, all of this holds whichever nodes are killed. Without
 * it, nodes must not be restarted, because their clocks would start over.
 *
 * Assumes: all nodes were given the same list of nodes, in the same order;
 * clients stay with their node.
 *
 * Source: Lamport, Time, Clocks, and the Ordering of Events in a Distributed
 * System (CACM 1978): his queue of requests, without releases. replication.h
 * delivers each node's entries to all the others, in order.
 */
#include <stdlib.h>
#include <sys/param.h>
#include <sys/queue.h>

#include "clocks.h"
#include "memory.h"
#include "replication.h"
#include "shapes.h"

constexpr int ACK_MS = 300;   /* an acknowledgement waits so long for news to travel with */
constexpr int WAIT_MS = 3000; /* for a post to be shown, before it is acknowledged all the same */

/* A post that this node has received, and does not show yet. */
struct queued {
	TAILQ_ENTRY(queued) entry;
	struct lamport_stamp stamp;
	json_t *post;
};

/* A client that waits for its post to be shown. */
struct author {
	TAILQ_ENTRY(author) entry;
	struct request *request;
	int64_t time;   /* of the post */
	uint64_t timer; /* owns this struct: to cancel the timer frees it */
};

TAILQ_HEAD(post_queue, queued);
TAILQ_HEAD(authors, author);

struct causal {
	struct replication replication; /* first */
	int64_t gossip_ms;              /* option */
	struct lamport clock;
	int64_t *heard;          /* by node: the last time that it has said; all that it says later is later */
	json_t *shown;           /* posts, in order */
	struct post_queue queue; /* by stamp */
	struct queued **latest;  /* by node: its last post in the queue; NULL: it has none there */
	struct authors authors;  /* by time */
	bool is_stuck;           /* an author has waited in vain, and nothing was shown since */
};

/* ---- the queue of posts ------------------------------------------------------------------- */

/* A post is later than the last one of its node, so the search begins there. Borrows the post. */
static void
enqueue(struct causal *c, struct lamport_stamp stamp, json_t *post)
{
	struct queued *queued = memory_alloc(sizeof(*queued));
	struct queued *after = c->latest[stamp.node] != NULL ? c->latest[stamp.node] : TAILQ_FIRST(&c->queue);

	*queued = (struct queued){.stamp = stamp, .post = json_incref(post)};
	while (after != NULL && lamport_before(after->stamp, stamp))
		after = TAILQ_NEXT(after, entry);
	if (after == NULL)
		TAILQ_INSERT_TAIL(&c->queue, queued, entry);
	else
		TAILQ_INSERT_BEFORE(after, queued, entry);
	c->latest[stamp.node] = queued;
}

static void
dequeue(struct causal *c, struct queued *queued)
{
	if (c->latest[queued->stamp.node] == queued)
		c->latest[queued->stamp.node] = NULL;
	TAILQ_REMOVE(&c->queue, queued, entry);
	json_decref(queued->post);
	free(queued);
}

/* Returns the time that all nodes have reached. No post up to this time can still come. */
static int64_t
stable_time(struct node *n)
{
	struct causal *c = node_state(n);
	int64_t time = LAMPORT_MAX;

	for (int i = 0; i < node_count(n); i++)
		time = MIN(time, c->heard[i]);
	return time;
}

static void
show_stable_posts(struct node *n)
{
	struct causal *c = node_state(n);
	int64_t stable = stable_time(n);
	struct queued *queued, *next;

	TAILQ_FOREACH_SAFE (queued, &c->queue, entry, next) {
		if (queued->stamp.time > stable)
			break;
		if (json_array_append(c->shown, queued->post) == -1)
			memory_exhausted();
		dequeue(c, queued);
		c->is_stuck = false;
	}
}

/* ---- authors ------------------------------------------------------------------------------ */

static void
acknowledge(struct causal *c, struct author *author)
{
	TAILQ_REMOVE(&c->authors, author, entry);
	request_reply_type(author->request, "post_ok");
}

static void
acknowledge_shown_posts(struct node *n)
{
	struct causal *c = node_state(n);
	int64_t stable = stable_time(n);
	struct author *author, *next;

	TAILQ_FOREACH_SAFE (author, &c->authors, entry, next) {
		if (author->time > stable)
			break;
		acknowledge(c, author);
		node_cancel(n, author->timer);
	}
}

static void
stop_waiting(struct node *n, void *author)
{
	struct causal *c = node_state(n);

	c->is_stuck = true;
	acknowledge(c, author);
	free(author);
}

/* Lets a client wait for its post. That may be shown already: a node that is alone waits for nobody. */
static void
await_post(struct node *n, const struct message *m, int64_t time)
{
	struct causal *c = node_state(n);
	struct author *author = memory_alloc(sizeof(*author));

	*author = (struct author){.request = node_defer(n, m), .time = time};
	author->timer = node_after(n, c->is_stuck ? 0 : WAIT_MS, stop_waiting, author, free);
	TAILQ_INSERT_TAIL(&c->authors, author, entry);
	acknowledge_shown_posts(n);
}

/* ---- what nodes say ----------------------------------------------------------------------- */

/* Gets the entries of all nodes, this one's included. */
static enum replication_outcome
apply(struct node *n, const struct replication_entry *entry)
{
	struct causal *c = node_state(n);
	json_t *post = NULL;
	json_int_t time;

	if (json_unpack(entry->json, "{s:I, s?o!}", "time", &time, "post", &post) == -1)
		return REPLICATION_INVALID;
	if (time <= c->heard[entry->writer] || !lamport_hear(&c->clock, time))
		return REPLICATION_INVALID;
	assert(time <= c->clock.time); /* so whatever this node says next is later */
	c->heard[entry->writer] = time;
	if (post != NULL)
		enqueue(c, (struct lamport_stamp){.time = time, .node = entry->writer}, post);
	show_stable_posts(n);
	acknowledge_shown_posts(n);
	return REPLICATION_NEW;
}

/* Others may wait for this node's time, if its last one is earlier than the last post. */
static void
tell_time(struct node *n)
{
	struct causal *c = node_state(n);
	const struct queued *last = TAILQ_LAST(&c->queue, post_queue);
	json_int_t time;

	if (last == NULL || last->stamp.time <= c->heard[node_index(n)])
		return;
	time = lamport_tick(&c->clock);
	replication_append(n, json_pack("[{s:I}]", "time", time));
}

/* ---- clients ------------------------------------------------------------------------------ */

/* Which posts it answers makes no difference: this node has shown them, so their times are earlier. */
static void
handle_post(struct node *n, const struct message *m)
{
	struct causal *c = node_state(n);
	json_int_t time;
	json_t *post;

	if (!node_unpack(n, m, "{s:o}", "post", &post))
		return;
	time = lamport_tick(&c->clock);
	if (replication_admit(n, m, json_pack("[{s:I, s:O}]", "time", time, "post", post)))
		await_post(n, m, time);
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
	json_t *description =
	    json_pack("{s:I, s:o}", "time", (json_int_t)c->clock.time, "heard", shape_vector(n, c->heard));
	json_t *waiting = json_array();
	const struct queued *queued;
	size_t count = 0;

	TAILQ_FOREACH (queued, &c->queue, entry)
		if (count++ < SHAPE_ROWS)
			json_array_append_new(
			    waiting, json_pack("{s:o, s:I, s:o}", "post", shape_brief(queued->post), "time",
					 (json_int_t)queued->stamp.time, "writer", shape_node(n, queued->stamp.node)));
	shape_add_set(description, "shown", c->shown);
	return shape_add_some(description, "waiting", waiting, count);
}

static const struct replication_program replicated = {.apply = apply, .copies = true, .progress = tell_time};

static void
start(struct node *n)
{
	struct causal *c = node_state(n);

	TAILQ_INIT(&c->queue);
	TAILQ_INIT(&c->authors);
	c->heard = memory_zero((size_t)node_count(n) * sizeof(*c->heard));
	c->latest = memory_zero((size_t)node_count(n) * sizeof(struct queued *));
	c->shown = memory_made(json_array());
	c->replication.pause_ms = c->gossip_ms;
	c->replication.ack_ms = ACK_MS;
	replication_start(n, &replicated);
}

static void
stop(struct node *n)
{
	struct causal *c = node_state(n);
	struct queued *queued, *next;

	replication_stop(n);
	TAILQ_FOREACH_SAFE (queued, &c->queue, entry, next)
		dequeue(c, queued);
	free(c->heard);
	free(c->latest);
	json_decref(c->shown);
}

static const struct route routes[] = {
    {"post", handle_post},
    {"read", handle_read},
    REPLICATION_ROUTE,
    {},
};

static const struct option_spec options[] = {
    {.name = "gossip-ms",
	.help = "least time between two messages with news to the same node: the longer, the fewer messages",
	.type = OPTION_INT,
	.offset = offsetof(struct causal, gossip_ms),
	.initial = 100,
	.min = 1,
	.max = 2000},
    {},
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
    .about = NODE_CATALOGUE("causal-total"),
};
