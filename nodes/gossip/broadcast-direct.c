/*
 * Broadcast with the shortest latency: a value goes straight from the node that
 * was given it to all others, and can be read there at once.
 *
 * Why it works: a push is neither repeated nor acknowledged, so it may be lost. But
 * the star of broadcast.c carries every value as well, only more slowly, and loses
 * none. If the pushing node dies before the hub has the value, the nodes that got
 * the push put it into their own logs a few seconds later.
 *
 *	push	between nodes: one value. The other messages are those of broadcast.c
 *
 * Promises and assumptions are those of broadcast.c; but without faults a value
 * is everywhere after one hop. It costs a message to every node for each value.
 * A value that survives only as a push takes four seconds longer to spread.
 *
 * Source: Demers et al., Epidemic Algorithms for Replicated Database Maintenance
 * (PODC 1987), call this direct mail, with anti-entropy to repair it.
 */
#include "broadcast_star.h"

static void
start(struct node *n)
{
	struct broadcast_star *b = node_state(n);

	b->direct = true;
	broadcast_star_start(n);
}

const struct program broadcast_direct_program = {
    .name = "broadcast-direct",
    .summary = "broadcast with the shortest latency: straight to everybody, and a star that repairs",
    .state_size = sizeof(struct broadcast_star),
    .start = start,
    .stop = broadcast_star_stop,
    .routes = broadcast_star_routes,
    .options = broadcast_star_options,
    .describe = broadcast_star_describe,
    .about = NODE_CATALOGUE("broadcast-direct"),
    .repairs_short_file = durable_has_peers,
};
