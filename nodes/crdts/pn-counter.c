/*
 * A counter as a state-based CRDT. Every node keeps two sums that nobody else
 * changes: of its own increments, and of its own decrements. Nodes tell each other
 * all the sums that they know. The value is all increments less all decrements.
 *
 * Why it works: a sum has one writer and only grows, so of two versions of it the
 * greater one is the newer one. To merge is to take the maximum, and a maximum is
 * the same in whatever order and however often the versions arrive. One sum for
 * both directions would not do: a decrement would look like an old version.
 *
 *	add	from a client: raises one of this node's two sums
 *	read	from a client: the value, as far as this node knows
 *	log	between nodes: the sums that have changed, and acknowledgements
 *
 * The sums and their merge are in nodes/crdts/pn_counter/pn_counter.c. Read
 * g-counter-plain.c first: it has the idea in one short file.
 *
 * Promises: total availability; strong eventual consistency: messages lost,
 * repeated or reordered change nothing, and every node reads the exact sum of
 * the acknowledged adds within a few seconds once the network lets them
 * through. An add is refused, with a definite error, if it would take the value
 * that this node knows out of 64 bits; should adds of several nodes do so
 * together, reads still return the exact sum.
 *
 * Kills: with --data-dir the promises hold through kills of any nodes. Without,
 * a killed node forgets. If it counted on from zero, its new adds would be hidden
 * under the sums that the others remember. So each incarnation has sums of its own,
 * and gets the earlier ones back from the others. An add is lost if no other node
 * had heard of it.
 *
 * Assumes: all nodes have been told of the same nodes.
 *
 * Source: Shapiro, Preguica, Baquero and Zawirski, A comprehensive study of
 * Convergent and Commutative Replicated Data Types (INRIA RR-7506, 2011),
 * specification 7.
 */
#include "pn_counter.h"

static void
handle_add(struct node *n, const struct message *m)
{
	json_int_t delta;

	if (node_unpack(n, m, "{s:I}", "delta", &delta))
		pn_counter_add(n, m, delta);
}

static const struct route routes[] = {
    {"add", handle_add},
    {"read", pn_counter_read},
    REPLICATION_ROUTE,
    {},
};

const struct program pn_counter_program = {
    .name = "pn-counter",
    .summary = "counter, a state-based CRDT",
    .state_size = sizeof(struct pn_counter),
    .start = pn_counter_start,
    .stop = replication_stop,
    .routes = routes,
    .options = pn_counter_options,
    .describe = pn_counter_describe,
    .about = NODE_CATALOGUE("pn-counter"),
    .repairs_short_file = durable_has_peers,
};
