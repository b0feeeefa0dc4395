/*
 * Unique ids that are ordered by time. An id consists of the time on a hybrid
 * logical clock, and 64 random bits that are drawn once per incarnation. Both
 * parts have a fixed number of digits, so sorting the ids as text puts them in
 * the order in which they were given out.
 *
 *	generate	from a client: asks for an id
 *	time		between nodes: the sender's clock, soon after it has given out an id
 *
 * Promises: total availability, even under partitions, and no id is given out
 * twice. Within one incarnation the clock never repeats a time. Two incarnations
 * may use the same time, for instance if a node is killed and its clock is set
 * back. Their random bits still differ, except with a chance of 2^-64 per pair.
 *
 * Order: a later id is greater than an earlier one if two conditions hold. First, the wall
 * clocks were right, to the millisecond, when each id was given out. Second, if a clock ever
 * ran ahead, real time has since passed the time that it showed. Without these conditions, a
 * node's ids still exceed an earlier id once the node has heard that id's time. A node
 * tells the others its time within --gossip-ms after each id. So one wrong clock
 * drags the others along, even after it has been corrected. A node that is killed
 * forgets the times that it has heard.
 *
 * Source: Kulkarni, Demirbas, Madappa, Avva and Leone, Logical Physical Clocks
 * (OPODIS 2014).
 */
#include <inttypes.h>
#include <stdio.h>

#include "clocks.h"
#include "node.h"
#include "shapes.h"

struct unique_ids {
	int64_t gossip_ms; /* option */
	struct hybrid clock;
	uint64_t incarnation;
	bool telling; /* a timer is set to send the time to the other nodes */
};

static void
start(struct node *n)
{
	struct unique_ids *u = node_state(n);

	u->incarnation = node_random(n, 0);
}

static void
tell_time(struct node *n, void *)
{
	struct unique_ids *u = node_state(n);

	u->telling = false;
	for (int i = 0; i < node_count(n); i++)
		if (i != node_index(n))
			node_send(n, node_peer(n, i), json_pack("{s:s, s:I}", "type", "time", "time", u->clock.time));
}

static void
handle_time(struct node *n, const struct message *m)
{
	struct unique_ids *u = node_state(n);
	json_int_t time;

	if (!node_unpack(n, m, "{s:I}", "time", &time))
		return;
	if (!hybrid_hear(&u->clock, time))
		node_log(n, LOG_LEVEL_WARN, "%s says an impossible time", m->src);
}

static void
handle_generate(struct node *n, const struct message *m)
{
	struct unique_ids *u = node_state(n);
	int64_t time = hybrid_tick(&u->clock, node_wall_ms(n));
	char id[64];

	snprintf(id, sizeof(id), "%016" PRIx64 "-%016" PRIx64, (uint64_t)time, u->incarnation);
	node_reply(n, m, json_pack("{s:s, s:s}", "type", "generate_ok", "id", id));
	if (!u->telling) {
		u->telling = true;
		node_after(n, u->gossip_ms, tell_time, NULL, NULL);
	}
}

static json_t *
describe(struct node *n)
{
	const struct unique_ids *u = node_state(n);
	json_t *time = shape_hybrid(u->clock.time);

	return json_pack("{s:o, s:I, s:o}", "time", time, "counter", (json_int_t)(u->clock.time % HYBRID_MS),
	    "incarnation", shape_digest(u->incarnation));
}

static const struct route routes[] = {{"generate", handle_generate}, {"time", handle_time}, {}};

static const struct option_spec options[] = {
    {.name = "gossip-ms",
	.help = "how long after an id to send the time to the other nodes; longer means fewer messages",
	.type = OPTION_INT,
	.offset = offsetof(struct unique_ids, gossip_ms),
	.initial = 100,
	.min = 1,
	.max = 2000},
    {},
};

const struct program unique_ids_hlc_program = {
    .name = "unique-ids-hlc",
    .summary = "a hybrid logical clock and a random incarnation: unique ids in the order of time",
    .state_size = sizeof(struct unique_ids),
    .start = start,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("unique-ids-hlc"),
};
