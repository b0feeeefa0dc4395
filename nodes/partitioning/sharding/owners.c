/*
 * Which group owns which shard. A ring with bounded load (ring.h) gives each shard its first owner, and its next one
 * when it must move. A group that leaves gives all its shards away. A group that joins takes shards from the fullest
 * groups, until it has an even share. No other shard moves because of them.
 *
 * These functions only look at a configuration. controller.c replicates it, and moves.c carries the moves out.
 */
#include <sys/param.h>

#include <assert.h>

#include "sharding_internal.h"

static const char *const shard_names[SHARDS] = {"0", "1", "2", "3", "4", "5", "6", "7"};

bool
owners_takes_shards(const struct configuration *c, int group)
{
	return c->standings[group] == GROUP_MEMBER || c->standings[group] == GROUP_JOINING;
}

/* The first group never leaves, so there is at least one. */
static int
count_takers(const struct configuration *c)
{
	int count = 1;

	for (int g = 1; g < c->group_count; g++)
		count += owners_takes_shards(c, g);
	return count;
}

static int
load_of(const struct configuration *c, int group)
{
	int load = 0;

	for (int shard = 0; shard < SHARDS; shard++)
		load += c->plans[shard].to == group;
	return load;
}

/* The most shards that a group may get: 1.5 times the mean. */
static int
capacity_of(const struct configuration *c)
{
	return (3 * SHARDS + 2 * count_takers(c) - 1) / (2 * count_takers(c));
}

static bool
lacks_its_share(const struct configuration *c, int group)
{
	return load_of(c, group) < SHARDS / count_takers(c);
}

void
owners_begin(struct configuration *c, const struct ring *to_group)
{
	int load[GROUPS_MAX] = {};

	*c = (struct configuration){.group_count = to_group->members};
	for (int shard = 0; shard < SHARDS; shard++) {
		c->plans[shard].to = ring_place(to_group, shard_names[shard], load, capacity_of(c));
		assert(c->plans[shard].to != -1);
	}
}

int64_t
owners_last_move(const struct configuration *c)
{
	int64_t last = 0;

	for (int shard = 0; shard < SHARDS; shard++)
		last = MAX(last, c->plans[shard].move);
	return last;
}

/* While a move is in progress, its old owner is still needed, and its new owner does not have the shard yet. */
void
owners_settle(struct configuration *c)
{
	if (c->finished < owners_last_move(c))
		return;
	for (int g = 0; g < c->group_count; g++) {
		if (c->standings[g] == GROUP_LEAVING && load_of(c, g) == 0)
			c->standings[g] = GROUP_LEFT;
		else if (c->standings[g] == GROUP_JOINING && !lacks_its_share(c, g))
			c->standings[g] = GROUP_MEMBER;
	}
}

/* ---- the next move ------------------------------------------------------- */

/* Returns the next group on the ring that has room for a shard and does not own it, or -1. */
static int
next_owner(const struct configuration *c, const struct ring *to_group, int shard)
{
	int load[GROUPS_MAX] = {};

	for (int g = 0; g < c->group_count; g++)
		load[g] = owners_takes_shards(c, g) && g != c->plans[shard].to ? load_of(c, g) : capacity_of(c);
	return ring_place(to_group, shard_names[shard], load, capacity_of(c));
}

/* Returns a shard of a group that leaves, or -1. */
static int
abandoned_shard(const struct configuration *c)
{
	for (int shard = 0; shard < SHARDS; shard++)
		if (!owners_takes_shards(c, c->plans[shard].to))
			return shard;
	return -1;
}

/* Returns a shard of the group that has the most. */
static int
spare_shard(const struct configuration *c)
{
	int best = 0;

	for (int shard = 1; shard < SHARDS; shard++)
		if (load_of(c, c->plans[shard].to) > load_of(c, c->plans[best].to))
			best = shard;
	return best;
}

static int
plan_move(const struct configuration *c, int shard, int to, struct plan *plan)
{
	assert(to != -1 && to != c->plans[shard].to);
	*plan = (struct plan){.move = c->finished + 1, .from = c->plans[shard].to, .to = to};
	return shard;
}

int
owners_choose(const struct configuration *c, const struct ring *to_group, bool anyway, struct plan *plan)
{
	const int abandoned = abandoned_shard(c);

	assert(c->finished == owners_last_move(c));
	if (abandoned != -1)
		return plan_move(c, abandoned, next_owner(c, to_group, abandoned), plan);
	for (int g = 0; g < c->group_count; g++)
		if (c->standings[g] == GROUP_JOINING && lacks_its_share(c, g))
			return plan_move(c, spare_shard(c), g, plan);
	for (int i = 1; anyway && i <= SHARDS; i++) {
		const int shard = (int)((c->finished + i) % SHARDS); /* they take turns */
		const int to = next_owner(c, to_group, shard);

		if (to != -1)
			return plan_move(c, shard, to, plan);
	}
	return -1;
}
