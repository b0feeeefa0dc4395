/*
 * A grow-only counter as a state-based CRDT. Every node keeps the sum of its own
 * adds, nodes tell each other all the sums that they know, and the value is their
 * total. A sum has one writer and only grows, so to merge is to take the maximum.
 *
 * Read g-counter-plain.c first: it has this algorithm and nothing else. This node
 * sends only the sums that have changed, or a rare heartbeat, and survives
 * kills. It is the counter of pn-counter.c with all decrements at zero, and has the
 * same messages, promises and assumptions. A negative delta gets error 12.
 *
 * An add takes about twice the plain node's processor time, because it goes through
 * the replicated log. That log buys the disk, and the messages with changes only.
 *
 * The plain node gives each node a share of the 64 bits. Here any node may use all
 * of them, so concurrent adds can exceed them together. Reads then return the sum
 * with all its digits, and further adds are refused.
 *
 * Source: Shapiro, Preguica, Baquero and Zawirski, A comprehensive study of
 * Convergent and Commutative Replicated Data Types (INRIA RR-7506, 2011),
 * specification 6.
 */
#include "pn_counter.h"

static void
handle_add(struct node *n, const struct message *m)
{
	json_int_t delta;

	if (!node_unpack(n, m, "{s:I}", "delta", &delta))
		return;
	if (delta < 0)
		node_error(n, m, ERROR_MALFORMED_REQUEST, "this counter only grows: delta is negative");
	else
		pn_counter_add(n, m, delta);
}

static const struct route routes[] = {
    {"add", handle_add},
    {"read", pn_counter_read},
    REPLICATION_ROUTE,
    {NULL, NULL},
};

const struct program g_counter_program = {
    .name = "g-counter",
    .summary = "grow-only counter, a state-based CRDT",
    .state_size = sizeof(struct pn_counter),
    .start = pn_counter_start,
    .stop = replication_stop,
    .routes = routes,
    .options = pn_counter_options,
    .describe = pn_counter_describe,
    .about = NODE_CATALOGUE("g-counter"),
    .repairs_short_file = durable_has_peers,
};
