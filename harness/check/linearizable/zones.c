/* Links operations into clusters, sorts these, and tries the one order that results. */
#include "zones.h"

#include <stdlib.h>

#include "array.h"

#define NONE SIZE_MAX

/* A value of the register. */
struct version {
	size_t writers; /* being the first value counts as one */
	size_t writer;  /* the operation, if there is just one */
	size_t reads;   /* the first of a list in the order of invocation */
	size_t cas;     /* a compare-and-set that replaced it */
	bool is_seen;
};

struct cluster {
	size_t begin, end; /* in `members` */
	size_t middle;     /* of its zone, doubled */
};

struct zones {
	const struct register_ops *all;
	struct version *versions;
	size_t *next_read; /* by operation */
	size_t *members;   /* operations, cluster by cluster */
	size_t member_count;
	size_t needed; /* so many operations must be members */
	struct cluster *clusters;
	size_t cluster_count, cluster_capacity;
	bool is_relaxed; /* some operation needs more than is asked here */
};

/* ---- who saw what --------------------------------------------------------------------- */

static void
count_writers(struct zones *z)
{
	uint32_t count = operations_value_count(z->all);

	z->versions = memory_alloc(count * sizeof(*z->versions));
	for (uint32_t value = 0; value < count; value++)
		z->versions[value] =
		    (struct version){.writers = value == REGISTER_INITIAL, .writer = NONE, .reads = NONE, .cas = NONE};
	for (size_t i = 0; i < z->all->count; i++) {
		const struct register_op *op = &z->all->ops[i];

		if (operation_is_pure(NULL, op))
			continue;
		z->versions[op->to].writers++;
		z->versions[op->to].writer = i;
	}
}

/* The version that an operation must follow. NULL: any will do, or several might. */
static struct version *
source_of(const struct zones *z, const struct register_op *op)
{
	return op->from != REGISTER_ANY && !op->differs && z->versions[op->from].writers <= 1 ? &z->versions[op->from]
											      : NULL;
}

/* Marks what an operation saw, what the writer of that saw, and so on. */
static void
mark_seen(struct zones *z, const struct register_op *op)
{
	struct version *source;

	while ((source = source_of(z, op)) != NULL && !source->is_seen) {
		source->is_seen = true;
		if (source->writer == NONE)
			return;
		op = &z->all->ops[source->writer];
	}
}

static bool
took_effect(const struct zones *z, const struct register_op *op)
{
	return !operation_is_crashed(op) || (!operation_is_pure(NULL, op) && z->versions[op->to].is_seen);
}

/* Whether it belongs to no cluster, and can take effect at any moment. */
static bool
is_loose(const struct zones *z, const struct register_op *op)
{
	return operation_is_pure(NULL, op) && source_of(z, op) == NULL;
}

static void
link_to_sources(struct zones *z)
{
	for (size_t i = 0; i < z->all->count; i++)
		if (!operation_is_crashed(&z->all->ops[i]))
			mark_seen(z, &z->all->ops[i]);
	for (size_t i = z->all->count; i-- > 0;) {
		const struct register_op *op = &z->all->ops[i];
		struct version *source = source_of(z, op);

		if (!took_effect(z, op))
			continue;
		z->needed += !is_loose(z, op);
		if (source == NULL) {
			z->is_relaxed = z->is_relaxed || op->from != REGISTER_ANY;
		} else if (operation_is_pure(NULL, op)) {
			z->next_read[i] = source->reads;
			source->reads = i;
		} else {
			source->cas = i;
		}
	}
}

/* ---- clusters --------------------------------------------------------------------------- */

/* Adds all that follows a value to the members. */
static void
add_followers(struct zones *z, uint32_t value)
{
	for (;;) {
		const struct version *version = &z->versions[value];

		for (size_t i = version->reads; i != NONE; i = z->next_read[i])
			z->members[z->member_count++] = i;
		if (version->cas == NONE)
			return;
		z->members[z->member_count++] = version->cas;
		value = z->all->ops[version->cas].to;
	}
}

static void
add_cluster(struct zones *z, size_t write)
{
	size_t begin = z->member_count, first_completion = REGISTER_NEVER, last_invocation = 0;

	z->members[z->member_count++] = write;
	add_followers(z, z->all->ops[write].to);
	for (size_t i = begin; i < z->member_count; i++) {
		const struct register_op *op = &z->all->ops[z->members[i]];

		first_completion = op->completed < first_completion ? op->completed : first_completion;
		last_invocation = op->invoked > last_invocation ? op->invoked : last_invocation;
	}
	ARRAY_GROW(z->clusters, z->cluster_count, z->cluster_capacity);
	z->clusters[z->cluster_count++] =
	    (struct cluster){.begin = begin, .end = z->member_count, .middle = first_completion + last_invocation};
}

static int
by_middle(const void *a, const void *b)
{
	const struct cluster *x = a, *y = b;

	if (x->middle != y->middle)
		return x->middle < y->middle ? -1 : 1;
	return (x->begin > y->begin) - (x->begin < y->begin);
}

/* The cluster of the first value has no write, and comes first. */
static void
list_clusters(struct zones *z)
{
	add_followers(z, REGISTER_INITIAL);
	ARRAY_GROW(z->clusters, z->cluster_count, z->cluster_capacity);
	z->clusters[z->cluster_count++] = (struct cluster){.end = z->member_count};
	for (size_t i = 0; i < z->all->count; i++) {
		const struct register_op *op = &z->all->ops[i];

		if (took_effect(z, op) && !operation_is_pure(NULL, op) && source_of(z, op) == NULL)
			add_cluster(z, i);
	}
	qsort(z->clusters + 1, z->cluster_count - 1, sizeof(*z->clusters), by_middle);
}

/* Lets each member take effect as early as it can. Returns false if that is too late for one. */
static bool
place_clusters(const struct zones *z, struct linearization *order)
{
	size_t now = 0;

	for (size_t c = 0; c < z->cluster_count; c++) {
		for (size_t i = z->clusters[c].begin; i < z->clusters[c].end; i++) {
			const struct register_op *op = &z->all->ops[z->members[i]];

			now = op->invoked > now ? op->invoked : now;
			if (op->completed < now)
				return false;
			linearization_add(order, z->members[i], now);
		}
	}
	return true;
}

static enum verdict
judge(struct zones *z, struct linearization *order)
{
	count_writers(z);
	link_to_sources(z);
	list_clusters(z);
	/* An operation is left over if nobody wrote what it saw, or if another one replaced the same value. */
	if (z->member_count < z->needed || !place_clusters(z, order))
		return VERDICT_INVALID;
	if (z->is_relaxed)
		return VERDICT_UNKNOWN;
	for (size_t i = 0; i < z->all->count; i++)
		if (took_effect(z, &z->all->ops[i]) && is_loose(z, &z->all->ops[i]))
			linearization_add(order, i, z->all->ops[i].invoked);
	linearization_sort(order);
	return VERDICT_VALID;
}

enum verdict
zones_order(const struct register_ops *all, struct linearization *order)
{
	struct zones z = {.all = all};
	enum verdict verdict;

	z.next_read = memory_alloc(all->count * sizeof(*z.next_read));
	z.members = memory_alloc(all->count * sizeof(*z.members));
	verdict = judge(&z, order);
	if (verdict != VERDICT_VALID)
		linearization_free(order);
	free(z.versions);
	free(z.next_read);
	free(z.members);
	free(z.clusters);
	return verdict;
}
