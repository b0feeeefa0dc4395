/*
 * Unique ids without coordination: 128 random bits drawn once an incarnation,
 * then a counter.
 *
 * Promises: total availability, also under partitions (no node is ever asked),
 * and ids that differ within an incarnation for certain and between any two
 * incarnations but for a chance of 2^-128 each pair: on other nodes, after a
 * restart, whatever the clocks say, for none is read. By the birthday bound
 * 2^32 incarnations collide with a chance of about 2^-65.
 *
 * Assumes a host whose random bits are independent from one incarnation to the
 * next. The ids are not ordered.
 *
 * Source: Leach, Mealling and Salz, RFC 4122, section 4.4 (random UUIDs).
 */
#include <inttypes.h>
#include <stdio.h>

#include "node.h"

struct unique_ids {
	uint64_t high, low; /* the incarnation's random bits */
	uint64_t count;     /* of the ids that this incarnation has given out */
};

static void
start(struct node *n)
{
	struct unique_ids *u = node_state(n);

	u->high = node_random(n, 0);
	u->low = node_random(n, 0);
}

static void
handle_generate(struct node *n, const struct message *m)
{
	struct unique_ids *u = node_state(n);
	char id[64];

	u->count++;
	snprintf(id, sizeof(id), "%016" PRIx64 "%016" PRIx64 "-%" PRIu64, u->high, u->low, u->count);
	node_reply(n, m, json_pack("{s:s, s:s}", "type", "generate_ok", "id", id));
}

static json_t *
describe(struct node *n)
{
	const struct unique_ids *u = node_state(n);

	return json_pack(
	    "{s:o, s:I}", "prefix", json_sprintf("%06" PRIx64 "…", u->high >> 40), "count", (json_int_t)u->count);
}

static const struct route routes[] = {{"generate", handle_generate}, {NULL, NULL}};

static const struct node_about about = {
    .workload = "unique-ids",
    .faults = NODE_ALL_FAULTS,
    .core = "one",
    .always = true,

    .topic = "The six workloads",
    .order = 110,
    .algorithm = "a random number for each incarnation, and a counter; no coordination",
    .source = "RFC 4122",
    .promise = "no id is given out twice, whatever happens to clocks and processes",
    .play = "--node-count 3",
    .breaks = {{.assumes = "that nobody needs them in order",
	.flags = "--rate 50 --time-limit 10 --ordered-ids 1000",
	.says = "An id is not greater"}},
};

const struct program unique_ids_program = {
    .name = "unique-ids",
    .summary = "random incarnation and a counter: unique without coordination",
    .state_size = sizeof(struct unique_ids),
    .start = start,
    .routes = routes,
    .describe = describe,
    .about = &about,
};
