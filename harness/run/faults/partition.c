/* Draws partitions like Jepsen (jepsen.nemesis, jepsen.nemesis.combined), and two more kinds. */
#include <stdlib.h>
#include <string.h>

#include "memory.h"
#include "partition.h"

const char *
partition_name(enum partition_kind kind)
{
	static const char *const names[PARTITION_KINDS] = {
	    [PARTITION_ONE] = "one",
	    [PARTITION_MINORITY_THIRD] = "minority-third",
	    [PARTITION_MAJORITY] = "majority",
	    [PARTITION_MAJORITIES_RING] = "majorities-ring",
	    [PARTITION_ONE_WAY] = "one-way",
	    [PARTITION_FLAKY] = "flaky",
	};

	return names[kind];
}

struct partition *
partition_new(struct arena *arena, int n)
{
	struct partition *partition = arena_alloc(arena, sizeof(*partition));

	*partition = (struct partition){.n = n, .permille = 1000};
	partition->drops = arena_zero(arena, (size_t)n * (size_t)n * sizeof(*partition->drops));
	return partition;
}

/*
 * Splits the nodes into two groups that receive nothing from each other: the first `count` of the order, and the rest.
 */
static void
split(struct partition *partition, const int *order, int count)
{
	for (int i = 0; i < count; i++) {
		for (int k = count; k < partition->n; k++) {
			partition->drops[order[i] * partition->n + order[k]] = true;
			partition->drops[order[k] * partition->n + order[i]] = true;
		}
	}
}

/* Lets each node receive from a majority around it on a ring; no two nodes have the same majority. */
static void
perfect_ring(struct partition *partition, const int *order)
{
	int n = partition->n, majority = n / 2 + 1;

	for (int start = 0; start < n; start++) {
		bool *row = partition->drops + order[(start + majority / 2) % n] * n;

		memset(row, true, (size_t)n);
		for (int i = 0; i < majority; i++)
			row[order[(start + i) % n]] = false;
	}
}

/*
 * Returns the node with the fewest links, a random one among equals. If `row` is not NULL, only nodes that it marks as
 * not yet linked count.
 */
static int
least_connected(const int *degree, const int *order, int n, const bool *row)
{
	int best = -1;

	for (int i = 0; i < n; i++)
		if ((row == NULL || row[order[i]]) && (best < 0 || degree[order[i]] < degree[best]))
			best = order[i];
	return best;
}

/*
 * For more than five nodes: links the nodes with the fewest links until each is linked to a majority, itself included.
 */
static void
stochastic_ring(struct partition *partition, struct random *random)
{
	int n = partition->n, majority = n / 2 + 1;
	int *degree = memory_alloc((size_t)n * sizeof(*degree));

	memset(partition->drops, true, (size_t)n * (size_t)n);
	for (int i = 0; i < n; i++) {
		partition->drops[i * n + i] = false;
		degree[i] = 1;
	}
	for (;;) {
		int *order = random_order(random, n);
		int a = least_connected(degree, order, n, NULL);
		int b = least_connected(degree, order, n, partition->drops + a * n);

		free(order);
		if (degree[a] >= majority)
			break;
		partition->drops[a * n + b] = partition->drops[b * n + a] = false;
		degree[a]++;
		degree[b]++;
	}
	free(degree);
}

/* Lets some nodes receive nothing from the rest; the rest still receive their messages. */
static void
one_way(struct partition *partition, const int *order, struct random *random)
{
	int n = partition->n, count = n > 1 ? 1 + (int)random_below(random, (uint64_t)n - 1) : 0;

	for (int i = 0; i < count; i++)
		for (int k = count; k < n; k++)
			partition->drops[order[i] * n + order[k]] = true;
}

/* Lets half of the ordered pairs of nodes lose some of their messages. */
static void
flaky(struct partition *partition, struct random *random)
{
	static const int permilles[] = {50, 200, 500, 900};
	int n = partition->n;

	partition->permille = permilles[random_below(random, sizeof(permilles) / sizeof(permilles[0]))];
	for (int dest = 0; dest < n; dest++)
		for (int src = 0; src < n; src++)
			partition->drops[dest * n + src] = dest != src && random_below(random, 2) == 0;
}

void
partition_draw(struct partition *partition, enum partition_kind kind, int n, struct random *random, struct arena *arena)
{
	int *order = random_order(random, n);

	*partition = *partition_new(arena, n);
	if (kind == PARTITION_ONE)
		split(partition, order, 1);
	else if (kind == PARTITION_MINORITY_THIRD)
		split(partition, order, (n - 1) / 3);
	else if (kind == PARTITION_MAJORITY)
		split(partition, order, n / 2);
	else if (kind == PARTITION_ONE_WAY)
		one_way(partition, order, random);
	else if (kind == PARTITION_FLAKY)
		flaky(partition, random);
	else if (n <= 5)
		perfect_ring(partition, order);
	else
		stochastic_ring(partition, random);
	free(order);
}

void
partition_apply(const struct partition *partition, struct net *net, const char *const *nodes)
{
	for (int dest = 0; dest < partition->n; dest++)
		for (int src = 0; src < partition->n; src++)
			if (partition->drops[dest * partition->n + src])
				net_drop(net, nodes[src], nodes[dest], partition->permille);
}

const struct value *
partition_value(const struct partition *partition, struct arena *arena, const char *const *nodes)
{
	struct value *map = value_collection(arena, VALUE_MAP);

	for (int dest = 0; dest < partition->n; dest++) {
		struct value *set = value_collection(arena, VALUE_SET);

		for (int src = 0; src < partition->n; src++)
			if (partition->drops[dest * partition->n + src])
				value_push(arena, set, value_string(arena, nodes[src]));
		value_put_string(arena, map, nodes[dest], set);
	}
	return map;
}
