/* replication.h carries the nodes' logs to the hub and back. This file says to whom they go, and when. */
#include "broadcast_star.h"

#include <sys/param.h>

#include "shapes.h"

constexpr int SPACING_MS = 50; /* the least time between two messages with values from a spoke to the hub */
constexpr int ACK_MS = 1600;   /* an acknowledgement waits at least this long for values to travel with */

/* A spoke sends its clients' values to the hub, after --collect-ms. Values that come close together share a message. */
static void
be_spoke(struct broadcast_star *b)
{
	b->replication.wait_ms = b->collect_ms;
	b->replication.pause_ms = SPACING_MS;
}

/*
 * The hub sends each spoke the values that it lacks, at most once in --batch-ms. All spokes get theirs at the same
 * beat, because a value is everywhere only when the last spoke has it.
 */
static void
be_hub(struct broadcast_star *b)
{
	b->replication.pause_ms = b->batch_ms;
	b->replication.in_step = true;
}

/*
 * Links each spoke with the hub, and with no other node. Over each link:
 *
 * - An acknowledgement travels with the next values, or alone after ack_ms.
 * - A link that has been idle for REPLICATION_HEARTBEAT_MS gets a heartbeat.
 * - If an acknowledgement or a heartbeat is overdue, the node asks its peer, and repeats what is not acknowledged.
 *   While that peer is the hub, the spoke also asks the other spokes in turn, and the two exchange what they lack.
 */
void
broadcast_star_form(struct node *n, const struct replication_program *replicated)
{
	struct broadcast_star *b = node_state(n);

	json_set_init(&b->values);
	b->replication.ack_ms = MAX(b->batch_ms, ACK_MS);
	replication_start(n, replicated);
	b->hub = replication_star(n);
	if (b->hub == node_index(n))
		be_hub(b);
	else
		be_spoke(b);
}

/* The star takes the place of the topology that the client proposes. */
void
broadcast_star_topology(struct node *n, const struct message *m)
{
	node_reply_type(n, m, "topology_ok");
}

void
broadcast_star_stop(struct node *n)
{
	struct broadcast_star *b = node_state(n);

	replication_stop(n);
	json_set_free(&b->values);
}

json_t *
broadcast_star_describe(struct node *n)
{
	const struct broadcast_star *b = node_state(n);

	return replication_describe(n, shape_add_set(json_object(), "values", b->values.items));
}

const struct option_spec broadcast_star_options[] = {
    {.name = "batch-ms",
	.help = "how long values wait at the hub for others: the longer, the fewer messages",
	.type = OPTION_INT,
	.offset = offsetof(struct broadcast_star, batch_ms),
	.initial = 400,
	.min = 0,
	.max = 2000},
    {.name = "collect-ms",
	.help = "how long values wait for others elsewhere, before they are brought to the hub",
	.type = OPTION_INT,
	.offset = offsetof(struct broadcast_star, collect_ms),
	.initial = 0,
	.min = 0,
	.max = 2000},
    {},
};
