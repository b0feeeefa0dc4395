/*
 * The final phase. Each worker lists /services. The first worker of each node then reads every znode that may have been
 * created, so a lost change shows even if no recipe has looked at its znode again.
 */
#include "harness/check/final_reads.h"
#include "harness/network/loop.h"
#include "znodes.h"

#define RETRY_NS (2 * S_NS)

struct final_reader {
	size_t done;  /* so many of its reads have succeeded */
	int failures; /* of the next one */
	int64_t due;
};

void
zookeeper_final_begin(void *arg, struct arena *arena, const struct test_options *options)
{
	struct recipes *all = arg;

	all->paths = value_collection(arena, VALUE_VECTOR);
	all->readers = arena_zero(arena, (size_t)options->concurrency * sizeof(*all->readers));
	all->node_count = options->cluster.node_count;
}

static void
note_create(struct recipes *all, struct arena *arena, const struct value *create)
{
	const struct value *path = value_get(create, zookeeper_has_flag(create, "sequential") ? "created" : "path");

	if (path == NULL || path->type != VALUE_STRING || !zookeeper_is_valid_path(path, false))
		return;
	for (size_t i = all->paths->count; i-- > 0;)
		if (value_equal(all->paths->items[i], path))
			return;
	value_push(arena, all->paths, path);
}

void
zookeeper_final_update(struct recipes *all, struct arena *arena, int worker, const struct op *op)
{
	struct final_reader *reader = &all->readers[worker];

	if (zookeeper_kind(op->f) == CREATE)
		note_create(all, arena, op->value);
	if (!op->final)
		return;
	reader->done += op->type == OP_OK;
	reader->failures = op->type == OP_OK ? 0 : reader->failures + 1;
	/* Explanations tell requests apart by their times. */
	reader->due = op->time + (op->type == OP_OK ? MS_NS : RETRY_NS);
}

int64_t
zookeeper_final_due(const void *arg, int worker)
{
	const struct recipes *all = arg;
	const struct final_reader *reader = &all->readers[worker];
	size_t reads = 1 + (worker < all->node_count ? all->paths->count : 0);

	return reader->done < reads && reader->failures < FINAL_READS_FAILURES ? reader->due : INT64_MAX;
}

void
zookeeper_final_generate(void *arg, struct random *, struct arena *arena, int worker, struct op_template *next)
{
	const struct recipes *all = arg;
	size_t done = all->readers[worker].done;
	struct value *value;

	if (done == 0) {
		next->f = "children";
		return;
	}
	value = value_collection(arena, VALUE_MAP);
	value_put_keyword(arena, value, "path", all->paths->items[done - 1]);
	next->f = "get";
	next->value = value;
}
