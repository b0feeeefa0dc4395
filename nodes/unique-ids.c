/*
 * Unique ids without coordination: an id is a random prefix and a count.
 *
 * A node draws a prefix of 128 random bits when it starts, and then counts the ids
 * that it gives out. A node that is killed and restarted is a new incarnation: it
 * draws a new prefix, and counts from 1 again.
 *
 * Why it works: two ids of one incarnation have different counts. Two ids of
 * different incarnations have different prefixes, unless both drew the same bits.
 * Even among 2^32 incarnations, the chance of such a pair is only about 2^-65.
 *
 * Messages:
 *	generate  client to node; the reply is generate_ok {id}
 *
 * Promises: every node answers at any time, and no id is given out twice. A node
 * needs no peer, disk or clock, so it tolerates partitions, kills and wrong clocks.
 * The ids are not ordered.
 *
 * Assumes: each incarnation gets random bits that are independent of all others.
 *
 * unique-ids-hlc.c also orders the ids by time.
 *
 * Source: Leach, Mealling and Salz, RFC 4122, section 4.4 (random UUIDs).
 */
#include <inttypes.h>
#include <stdio.h>

#include "node.h"

struct unique_ids {
	uint64_t high, low; /* the incarnation's random bits */
	uint64_t count;     /* the number of ids that it has given out */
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

static const struct route routes[] = {{"generate", handle_generate}, {}};

const struct program unique_ids_program = {
    .name = "unique-ids",
    .summary = "random incarnation and a counter: unique without coordination",
    .state_size = sizeof(struct unique_ids),
    .start = start,
    .routes = routes,
    .describe = describe,
    .about = NODE_CATALOGUE("unique-ids"),
};
