/* The nemesis: partitions and targets, how often each is drawn, when, and what the history says. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "harness/check/fault_free.h"
#include "harness/run/faults/nemesis.h"

#define N_MAX 12

/* ---- constructions ---------------------------------------------------------------- */

/* Returns of how many nodes `node` drops the messages. */
static int
dropped_by(const struct partition *partition, int node)
{
	int count = 0;

	for (int src = 0; src < partition->n; src++)
		count += partition->drops[node * partition->n + src];
	return count;
}

/* Asserts that no node drops its own messages, and that drops are mutual. */
static void
assert_symmetric(const struct partition *partition)
{
	for (int i = 0; i < partition->n; i++) {
		assert_false(partition->drops[i * partition->n + i]);
		for (int k = 0; k < partition->n; k++)
			assert_int_equal(
			    partition->drops[i * partition->n + k], partition->drops[k * partition->n + i]);
	}
}

/* Asserts that the nodes are split into two groups, one of this size. */
static void
assert_split(const struct partition *partition, int size)
{
	int n = partition->n, small = 0;

	assert_symmetric(partition);
	for (int i = 0; i < n; i++) {
		int dropped = dropped_by(partition, i);

		assert_true(dropped == n - size || dropped == size);
		for (int k = 0; k < n; k++) /* who drops a third one's messages alike is on the same side */
			if (!partition->drops[i * n + k])
				for (int third = 0; third < n; third++)
					assert_int_equal(
					    partition->drops[i * n + third], partition->drops[k * n + third]);
		small += dropped == n - size;
	}
	if (size != n - size)
		assert_int_equal(small, size);
}

static void
each_draw(enum partition_kind kind, int (*size)(int n))
{
	struct random random;

	random_seed(&random, 7, "test", 0);
	for (int n = 1; n <= N_MAX; n++) {
		for (int i = 0; i < 20; i++) {
			struct partition partition;
			struct arena arena = {0};

			partition_draw(&partition, kind, n, &random, &arena);
			assert_int_equal(partition.n, n);
			assert_split(&partition, size(n));
			arena_free(&arena);
		}
	}
}

static int
one(int n)
{
	(void)n;
	return 1;
}

static int
half(int n)
{
	return n / 2;
}

/* The largest integer strictly below a third. */
static int
third(int n)
{
	return (n - 1) / 3;
}

static void
test_splits(void **state)
{
	(void)state;
	each_draw(PARTITION_ONE, one);
	each_draw(PARTITION_MAJORITY, half);
	each_draw(PARTITION_MINORITY_THIRD, third);
}

/* Only one side drops messages, and each size of it is drawn equally often. */
static void
test_one_way(void **state)
{
	int sizes[N_MAX] = {0};
	struct random random;

	(void)state;
	random_seed(&random, 1, "test", 0);
	for (int i = 0; i < 600; i++) {
		struct partition partition;
		struct arena arena = {0};
		int deaf = 0;

		partition_draw(&partition, PARTITION_ONE_WAY, 5, &random, &arena);
		for (int k = 0; k < 5; k++)
			deaf += dropped_by(&partition, k) > 0;
		for (int k = 0; k < 5; k++) {
			assert_true(dropped_by(&partition, k) == 0 || dropped_by(&partition, k) == 5 - deaf);
			for (int other = 0; other < 5; other++)
				assert_false(partition.drops[k * 5 + other] && partition.drops[other * 5 + k]);
		}
		assert_int_equal(partition.permille, 1000);
		sizes[deaf]++;
		arena_free(&arena);
	}
	for (int size = 0; size < N_MAX; size++)
		assert_in_range(sizes[size], size >= 1 && size <= 4 ? 110 : 0, size >= 1 && size <= 4 ? 190 : 0);
}

/* Half of the ordered pairs of nodes lose some of their messages. */
static void
test_flaky(void **state)
{
	int count = 0, least = 1000, most = 0;
	struct random random;

	(void)state;
	random_seed(&random, 1, "test", 0);
	for (int i = 0; i < 200; i++) {
		struct partition partition;
		struct arena arena = {0};

		partition_draw(&partition, PARTITION_FLAKY, 5, &random, &arena);
		assert_in_range(partition.permille, 1, 999);
		least = partition.permille < least ? partition.permille : least;
		most = partition.permille > most ? partition.permille : most;
		for (int k = 0; k < 5; k++) {
			assert_false(partition.drops[k * 5 + k]);
			count += dropped_by(&partition, k);
		}
		arena_free(&arena);
	}
	assert_in_range(count, 200 * 9, 200 * 11);
	assert_true(least < 100 && most >= 900);
}

static void
test_kinds_of_one_node(void **state)
{
	struct random random;

	(void)state;
	random_seed(&random, 1, "test", 0);
	for (int kind = 0; kind < PARTITION_KINDS; kind++) {
		struct partition partition;
		struct arena arena = {0};

		partition_draw(&partition, (enum partition_kind)kind, 1, &random, &arena);
		assert_int_equal(dropped_by(&partition, 0), 0);
		arena_free(&arena);
	}
}

/* Up to five nodes: each one hears exactly a majority, itself included, and no two hear the same one. */
static void
test_perfect_ring(void **state)
{
	struct random random;

	(void)state;
	random_seed(&random, 1, "test", 0);
	for (int n = 1; n <= 5; n++) {
		for (int i = 0; i < 50; i++) {
			struct partition partition;
			struct arena arena = {0};

			partition_draw(&partition, PARTITION_MAJORITIES_RING, n, &random, &arena);
			for (int k = 0; k < n; k++) {
				assert_false(partition.drops[k * n + k]);
				assert_int_equal(n - dropped_by(&partition, k), n / 2 + 1);
				for (int other = 0; n > 2 && other < k; other++)
					assert_memory_not_equal(
					    partition.drops + k * n, partition.drops + other * n, (size_t)n);
			}
			if (n == 5) /* with three, hearing is one-way */
				assert_symmetric(&partition);
			arena_free(&arena);
		}
	}
}

/* More than five nodes: each one hears a majority or slightly more, and hearing is mutual. */
static void
test_stochastic_ring(void **state)
{
	struct random random;

	(void)state;
	random_seed(&random, 1, "test", 0);
	for (int n = 6; n <= 25; n++) {
		for (int i = 0; i < 10; i++) {
			struct partition partition;
			struct arena arena = {0};

			partition_draw(&partition, PARTITION_MAJORITIES_RING, n, &random, &arena);
			assert_symmetric(&partition);
			for (int k = 0; k < n; k++)
				assert_in_range(n - dropped_by(&partition, k), n / 2 + 1, n / 2 + 3);
			arena_free(&arena);
		}
	}
}

static void
test_every_node_is_chosen(void **state)
{
	int alone[5] = {0};
	struct random random;

	(void)state;
	random_seed(&random, 3, "test", 0);
	for (int i = 0; i < 1000; i++) {
		struct partition partition;
		struct arena arena = {0};

		partition_draw(&partition, PARTITION_ONE, 5, &random, &arena);
		for (int k = 0; k < 5; k++)
			alone[k] += dropped_by(&partition, k) == 4;
		arena_free(&arena);
	}
	for (int k = 0; k < 5; k++)
		assert_in_range(alone[k], 150, 250);
}

/* ---- what it does, and when ---------------------------------------------------------- */

static const char *const nodes[] = {"n0", "n1", "n2", "n3", "n4"};

struct world {
	struct loop *loop;
	struct net *net;
	struct nemesis nemesis;
	struct history history;
	int received;
};

static bool
receive(void *arg, const struct envelope *envelope)
{
	(void)envelope;
	((struct world *)arg)->received++;
	return true;
}

static void
init(struct world *world, double interval, unsigned kinds, const struct fault_list *list)
{
	const struct fault_world faulty = {world->net, NULL, nodes, 5};
	const struct nemesis_plan plan = {
	    .faults = kinds, .partitions = PARTITIONS_USUAL, .interval_s = interval, .list = list};

	nemesis_init(&world->nemesis, &faulty, &plan, &world->history, 11);
}

static void
start(struct world *world, double interval)
{
	const struct latency latency = {0, LATENCY_CONSTANT};

	memset(world, 0, sizeof(*world));
	world->loop = loop_new(CLOCK_VIRTUAL);
	world->net = net_new(world->loop, &latency, 1);
	for (int i = 0; i < 5; i++)
		net_add(world->net, nodes[i], receive, world);
	init(world, interval, FAULT_BIT(FAULT_PARTITION), NULL);
}

static void
stop(struct world *world)
{
	nemesis_free(&world->nemesis);
	history_free(&world->history);
	net_free(world->net);
	loop_free(world->loop);
}

/* Returns the current faults in words, valid until the next call. */
static const char *
active_faults(const struct world *world)
{
	static char text[100];
	struct buffer active = {0};

	nemesis_describe(&world->nemesis, &active);
	strlcpy(text, buffer_string(&active), sizeof(text));
	buffer_free(&active);
	return text;
}

/* Returns how many of the 20 ordered pairs of nodes can exchange messages. */
static int
open_ways(struct world *world)
{
	world->received = 0;
	for (int i = 0; i < 5; i++)
		for (int k = 0; k < 5; k++)
			if (i != k)
				assert_int_equal(net_send(world->net, nodes[i], nodes[k], "{}", 2), NET_OK);
	loop_run(world->loop);
	return world->received;
}

static void
test_start_and_stop(void **state)
{
	struct world world;
	const struct op *ops;

	(void)state;
	start(&world, 2);
	assert_int_equal(nemesis_due(&world.nemesis), 0);
	assert_int_equal(open_ways(&world), 20);
	nemesis_act(&world.nemesis, 5);
	assert_int_equal(strncmp(active_faults(&world), "partition ", 10), 0);
	assert_in_range(nemesis_due(&world.nemesis), 5, 5 + 4 * S_NS);
	assert_true(open_ways(&world) < 20);
	ops = world.history.ops;
	assert_int_equal(world.history.count, 2);
	assert_true(ops[0].type == OP_INFO && ops[0].process == PROCESS_NEMESIS && ops[0].time == 5);
	assert_string_equal(ops[0].f, "start-partition");
	assert_true(value_is_keyword(ops[0].value, strrchr(active_faults(&world), ' ') + 1));
	assert_true(value_is_keyword(ops[1].value->items[0], "isolated"));
	assert_int_equal(ops[1].value->items[1]->count, 10);

	nemesis_act(&world.nemesis, 9);
	assert_string_equal(active_faults(&world), "");
	assert_int_equal(open_ways(&world), 20);
	ops = world.history.ops;
	assert_int_equal(world.history.count, 4);
	assert_string_equal(ops[2].f, "stop-partition");
	assert_int_equal(ops[2].value->type, VALUE_NIL);
	assert_true(value_is_keyword(ops[3].value, "network-healed"));
	stop(&world);
}

static void
test_heal_without_a_partition(void **state)
{
	struct world world;

	(void)state;
	start(&world, 2);
	nemesis_heal(&world.nemesis, ~0u, 1);
	assert_int_equal(world.history.count, 2);
	assert_string_equal(world.history.ops[1].f, "stop-partition");
	stop(&world);
}

/* In each spell of a fault, nodes send messages or stay quiet, as the bits of `busy` say. */
static void
assert_marks(enum fault_kind kind, unsigned busy)
{
	constexpr int SPELLS = 3;
	struct fault_target all[5];
	struct fault_list list = {};
	struct world world;

	start(&world, 1);
	for (int node = 0; node < 5; node++)
		all[node] = (struct fault_target){.node = node, .values = {1000}};
	for (int i = 0; i < 2 * SPELLS; i++)
		fault_list_add(&list, &(struct fault_event){.time = i,
					  .kind = kind,
					  .start = i % 2 == 0,
					  .targets = all,
					  .target_count = i % 2 == 0 ? 5 : 0});
	nemesis_free(&world.nemesis);
	init(&world, 1, 0, kind != FAULT_PARTITION ? &list : NULL);
	world.nemesis.clocked = kind == FAULT_PARTITION ? FAULT_BIT(kind) : 0;
	for (int i = 0; i < 2 * SPELLS; i++) {
		nemesis_act(&world.nemesis, i);
		if (i % 2 == 1 || (busy >> i / 2 & 1) != 0) /* traffic between spells is not theirs */
			open_ways(&world);
	}
	world.nemesis.faults |= FAULT_BIT(kind);
	nemesis_heal(&world.nemesis, ~0u, 2 * SPELLS);
	assert_int_equal(world.history.count, 4 * SPELLS + 2);
	for (size_t i = 0; i < world.history.count; i++) {
		const struct value *acted = value_get(world.history.ops[i].extra, FAULT_ACTED_KEY);

		assert_int_equal(acted == NULL || acted->type == VALUE_INT, busy >> i / 4 & 1);
	}
	assert_int_equal(history_excuses(&world.history, EXCUSE_ERROR), busy != 0);
	stop(&world);
	free(list.events);
}

static void
test_idle_faults_are_marked(void **)
{
	static const enum fault_kind kinds[] = {FAULT_PARTITION, FAULT_LOSS, FAULT_DUPLICATE, FAULT_SLOW};

	for (size_t i = 0; i < sizeof(kinds) / sizeof(*kinds); i++)
		for (unsigned busy = 0; busy < 8; busy++)
			assert_marks(kinds[i], busy);
}

/* Gaps are uniform between 0 and twice the interval, and all kinds of partitions are equally frequent. */
static void
test_timing_and_shares(void **state)
{
	int kinds[PARTITION_KINDS] = {0};
	int64_t now = 0, longest = 0;
	struct world world;

	(void)state;
	start(&world, 3);
	for (int i = 0; i < 2000; i++) {
		const struct fault_event *event;
		int64_t gap;

		nemesis_act(&world.nemesis, now);
		gap = nemesis_due(&world.nemesis) - now;
		longest = gap > longest ? gap : longest;
		now = nemesis_due(&world.nemesis);
		event = world.nemesis.streams[FAULT_PARTITION].event;
		for (int k = 0; k < PARTITION_KINDS; k++)
			kinds[k] += event != NULL && event->spec == partition_name((enum partition_kind)k);
	}
	assert_in_range(now / 2000, 2800 * MS_NS, 3200 * MS_NS);
	assert_in_range(longest, 5900 * MS_NS, 6000 * MS_NS);
	for (int k = 0; k < PARTITION_KINDS; k++)
		assert_in_range(kinds[k], k < PARTITION_ONE_WAY ? 200 : 0, k < PARTITION_ONE_WAY ? 300 : 0);
	stop(&world);
}

/* ---- what is drawn of nodes ------------------------------------------------------------- */

/* Each spec gives sets of the right sizes, equally often, and all nodes are chosen equally often. */
static void
test_targets(void **state)
{
	static const struct {
		const char *spec; /* NULL: any subset */
		int least, most;
	} specs[] = {{NULL, 1, 5}, {"one", 1, 1}, {"minority-third", 1, 1}, {"minority", 2, 2}, {"majority", 3, 3},
	    {"all", 5, 5}};
	int counts[6] = {0}, hits[5] = {0};
	struct arena arena = {0};
	struct random random;

	(void)state;
	random_seed(&random, 2, "test", 0);
	for (int i = 0; i < 3000; i++) {
		struct fault_event event;
		int spec = 0;

		fault_draw(&event, FAULT_KILL, 0, 5, &random, &arena);
		assert_true(event.kind == FAULT_KILL && event.start && event.partition == NULL);
		while (event.spec != NULL && (spec == 0 || strcmp(specs[spec].spec, event.spec) != 0))
			spec++;
		counts[spec]++;
		assert_in_range(event.target_count, specs[spec].least, specs[spec].most);
		for (int k = 0; k < event.target_count; k++) {
			assert_true(k == 0 || event.targets[k - 1].node < event.targets[k].node);
			hits[event.targets[k].node]++;
		}
	}
	for (int i = 0; i < 6; i++)
		assert_in_range(counts[i], 440, 560);
	for (int i = 0; i < 5; i++)
		assert_in_range(hits[i], 1400, 1600); /* half of the nodes, on average */
	arena_free(&arena);
}

/* In small clusters some specs choose no node. In any cluster the targets are nodes of it. */
static void
test_targets_of_any_cluster(void **state)
{
	static const int sizes[] = {1, 2, 3, 4, 1000};
	struct arena arena = {0};
	struct random random;

	(void)state;
	random_seed(&random, 2, "test", 0);
	for (size_t n = 0; n < sizeof(sizes) / sizeof(sizes[0]); n++) {
		for (int i = 0; i < 60; i++) {
			struct fault_event event;
			int size = sizes[n];

			fault_draw(&event, FAULT_KILL, 0, size, &random, &arena);
			assert_in_range(event.target_count, 0, size);
			if (event.spec != NULL && strcmp(event.spec, "minority") == 0)
				assert_int_equal(event.target_count, size / 2);
			if (event.spec != NULL && strcmp(event.spec, "minority-third") == 0)
				assert_int_equal(event.target_count, (size - 1) / 3);
			for (int k = 0; k < event.target_count; k++)
				assert_in_range(event.targets[k].node, 0, size - 1);
		}
	}
	arena_free(&arena);
}

/* ---- scripts ----------------------------------------------------------------------------- */

/* The list of past events repeats them, with the same history. */
static void
test_list(void **state)
{
	struct world drawn, done;
	struct fault_list list;
	int64_t now = 0;

	(void)state;
	start(&drawn, 2);
	for (int i = 0; i < 7; i++, now = nemesis_due(&drawn.nemesis))
		nemesis_act(&drawn.nemesis, now);
	list = drawn.nemesis.done;
	assert_int_equal(list.count, 7);

	start(&done, 1);
	nemesis_free(&done.nemesis);
	init(&done, 1, 0, &list);
	while ((now = nemesis_due(&done.nemesis)) < INT64_MAX)
		nemesis_act(&done.nemesis, now);
	nemesis_heal(&drawn.nemesis, ~0u, 100 * S_NS);
	nemesis_heal(&done.nemesis, ~0u, 100 * S_NS);
	assert_int_equal(done.history.count, 16);
	for (size_t i = 0; i < 16; i++)
		assert_true(value_equal(op_value(&done.history.arena, &done.history.ops[i]),
		    op_value(&done.history.arena, &drawn.history.ops[i])));
	stop(&done);
	stop(&drawn);
}

/* A fault without a stop lasts until nemesis_heal(), and a stop without a fault does nothing. */
static void
test_list_with_gaps(void **state)
{
	bool drops[25] = {[1] = true};
	const struct partition partition = {5, drops, 1000};
	struct fault_event events[] = {
	    {.time = 3, .kind = FAULT_PARTITION},
	    {.time = 5, .kind = FAULT_PARTITION, .start = true, .spec = "one", .partition = &partition},
	};
	const struct fault_list list = {.events = events, .count = 2};
	struct world world;

	(void)state;
	start(&world, 1);
	nemesis_free(&world.nemesis);
	init(&world, 1, 0, &list);
	assert_int_equal(nemesis_due(&world.nemesis), 3);
	nemesis_act(&world.nemesis, 3);
	assert_int_equal(nemesis_due(&world.nemesis), 5);
	nemesis_act(&world.nemesis, 5);
	assert_int_equal(nemesis_due(&world.nemesis), INT64_MAX);
	assert_string_equal(active_faults(&world), "partition one");
	assert_int_equal(open_ways(&world), 19);
	nemesis_heal(&world.nemesis, ~0u, 9);
	assert_string_equal(active_faults(&world), "");
	assert_int_equal(open_ways(&world), 20);
	stop(&world);
}

static void
test_value(void **state)
{
	bool drops[] = {false, true, true, true, false, false, false, false, false};
	const struct partition partition = {3, drops, 1000};
	struct arena arena = {0};
	struct buffer text = {0};

	(void)state;
	edn_write(&text, partition_value(&partition, &arena, nodes));
	assert_string_equal(buffer_string(&text), "{\"n0\" #{\"n1\" \"n2\"}, \"n1\" #{\"n0\"}, \"n2\" #{}}");
	buffer_free(&text);
	arena_free(&arena);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_splits),
	    cmocka_unit_test(test_one_way),
	    cmocka_unit_test(test_flaky),
	    cmocka_unit_test(test_kinds_of_one_node),
	    cmocka_unit_test(test_perfect_ring),
	    cmocka_unit_test(test_stochastic_ring),
	    cmocka_unit_test(test_every_node_is_chosen),
	    cmocka_unit_test(test_start_and_stop),
	    cmocka_unit_test(test_heal_without_a_partition),
	    cmocka_unit_test(test_idle_faults_are_marked),
	    cmocka_unit_test(test_timing_and_shares),
	    cmocka_unit_test(test_targets),
	    cmocka_unit_test(test_targets_of_any_cluster),
	    cmocka_unit_test(test_list),
	    cmocka_unit_test(test_list_with_gaps),
	    cmocka_unit_test(test_value),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
