/* Faults that never end: nodes on replication.h that can talk to each other agree, although no client writes. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "harness/run/workload/registry.h"
#include "replication.h"
#include "world.h"

#define AGREE_MS 8000 /* and four hops */
#define SEEDS    60

struct subject {
	const char *name, *type, *member; /* the program, and its request that writes a number */
	const char *shown;                /* the member of a read's reply */
	int64_t extra_ms;                 /* beyond AGREE_MS */
};

static const struct subject subjects[] = {
    {"broadcast", "broadcast", "message", "messages", 0},
    {"broadcast-direct", "broadcast", "message", "messages", 4000},
    {"broadcast-flood", "broadcast", "message", "messages", 0},
    {"g-set", "add", "element", "value", 0},
    {"pn-counter", "add", "delta", "value", 0},
    {"causal-vector", "post", "post", "posts", 0},
    {"kafka", "send", "msg", "msgs", 0},
};
static const struct subject *const kafka = &subjects[6];

enum fault { DEAD, DEAF, MUTE, CUT_FROM, CUT_TO, PARTITION, FAULTS };

static char name[] = "node", data_dir[] = "--data-dir", where[] = "disk";
static char *const disk[] = {name, data_dir, where, NULL};

static void
begin(struct world *w, const struct subject *s, int count, uint64_t seed, int64_t latency_ms)
{
	world_new(w, registry_find(s->name), count, seed, disk);
	w->latency_min_ms = latency_ms / 2;
	w->latency_max_ms = latency_ms;
	world_run(w, 5000);
}

static int
draw(struct world *w, int bound)
{
	return (int)random_below(&w->random, (uint64_t)bound);
}

/* In kafka n0 owns the key "8". */
static void
write_at(struct world *w, const struct subject *s, int node, json_int_t value)
{
	if (w->nodes[node].node != NULL)
		world_ask(w, node, json_pack("{s:s, s:I, s:s}", "type", s->type, s->member, value, "key", "8"));
}

/* Returns the sum of the numbers that a node shows. They are different powers of two. */
static json_int_t
sum_at(struct world *w, const struct subject *s, int node)
{
	int64_t id =
	    world_ask(w, node, json_pack("{s:s, s:{s:i}}", "type", s == kafka ? "poll" : "read", "offsets", "8", 0));
	json_t *shown, *item;
	json_int_t sum;
	size_t i;

	if (world_reply(w, id) == NULL) /* it was restarted before it had stored any entry */
		world_run(w, REPLICATION_INQUIRY_MS);
	shown = json_object_get(world_reply(w, id), s->shown);
	sum = json_integer_value(shown);
	assert_non_null(shown);
	json_array_foreach (s == kafka ? json_object_get(shown, "8") : shown, i, item)
		sum += json_integer_value(s == kafka ? json_array_get(item, 1) : item);
	return sum;
}

static void
inject(struct world *w, enum fault fault, int victim)
{
	int last = w->count - 1;

	if (fault == DEAD)
		world_kill(w, victim);
	if (fault == PARTITION)
		world_partition(w, (uint32_t)random_next(&w->random));
	w->blocked[victim][last] |= fault == CUT_FROM;
	w->blocked[last][victim] |= fault == CUT_TO;
	for (int i = 0; i < w->count; i++) {
		w->blocked[i][victim] |= fault == DEAF;
		w->blocked[victim][i] |= fault == MUTE;
	}
}

static bool
survivors_agree(struct world *w, const struct subject *s)
{
	json_int_t sums[WORLD_NODES_MAX];

	for (int i = 0; i < w->count; i++) {
		sums[i] = w->nodes[i].node != NULL ? sum_at(w, s, i) : -1;
		for (int k = 0; k < i; k++)
			if (sums[i] != -1 && sums[k] != -1 && !w->blocked[i][k] && !w->blocked[k][i] &&
			    sums[i] != sums[k])
				return false;
	}
	return true;
}

/* A fault hits n0 while it has told only some nodes. After the repair n1 dies in the same way. */
static void
run(const struct subject *s, int count, uint64_t seed)
{
	json_int_t value = 1;
	struct world w;

	begin(&w, s, count, seed, seed % 5 == 0 ? 500 : 20);
	for (int victim = 0; victim < 2; victim++) {
		w.loss = 300;
		for (int i = 0; i < 3; i++, value *= 2) {
			write_at(&w, s, draw(&w, 2) == 0 ? victim : draw(&w, count), value);
			world_run(&w, draw(&w, 1000));
		}
		w.loss = 0;
		inject(&w, victim == 0 ? (enum fault)(seed % FAULTS) : DEAD, victim);
		for (int i = draw(&w, 3); i > 0; i--, value *= 2)
			write_at(&w, s, draw(&w, count), value);
		if (draw(&w, 3) == 0)
			world_restart(&w, w.options.program, 2 + draw(&w, count - 2), disk);
		world_run(&w, AGREE_MS + s->extra_ms + 4 * w.latency_max_ms);
		if (!survivors_agree(&w, s))
			fail_msg("%s, %d nodes, seed %d, after the fault of n%d", s->name, count, (int)seed, victim);
	}
	world_free(&w);
}

static void
test_survivors_agree(void **state)
{
	(void)state;
	for (size_t i = 0; i < sizeof(subjects) / sizeof(*subjects); i++)
		for (uint64_t seed = 0; seed < SEEDS; seed++)
			run(&subjects[i], seed < FAULTS ? 25 : 3 + (int)(seed / FAULTS % 4), seed);
}

/* Two nodes find each other within one round of asking, even after a long time without news. */
static void
test_two_survivors_of_many(void **state)
{
	struct world w;

	(void)state;
	begin(&w, &subjects[0], 25, 1, 20);
	world_partition(&w, 1 << 1 | 1 << 13);
	world_run(&w, 30000);
	for (json_int_t value = 1; value < 256; value *= 2) {
		write_at(&w, &subjects[0], 1, value);
		world_run(&w, 3300);
		assert_int_equal(sum_at(&w, &subjects[0], 13), 2 * value - 1);
	}
	world_free(&w);
}

int
main(void)
{
	static const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_survivors_agree),
	    cmocka_unit_test(test_two_survivors_of_many),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
