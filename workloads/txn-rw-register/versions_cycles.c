/* Finds a short cycle of dependencies by a breadth-first search in a strongly connected component, and words it. */
#include <stdlib.h>

#include "harness/check/components.h"
#include "memory.h"
#include "versions.h"

#define STARTS_MAX  32 /* searches, of which the shortest cycle is shown */
#define STEPS_SHOWN 16 /* of a cycle */

#define EDGE(reason) (1U << (reason))

static const struct error_kind g0 = {
    "G0", "Read uncommitted forbids write cycles: the writes of any two transactions take effect in one order."};
static const struct error_kind g1c = {"G1c",
    "Read committed forbids a cycle of transactions in which each reads or replaces a write of the previous one."};
/* Either the writes of two transactions were interleaved, or a read has ignored the write before it. */
static const struct error_kind hidden = {
    "hidden-own-write", "A transaction reads its own write, unless a later transaction has replaced that."};

/*
 * The kinds of cycles, of which the first one found counts. None mixes OVERWROTE with OUTLASTED: under read
 * uncommitted, a store may order its transactions by timestamps that ignore what they have read.
 */
static const struct {
	uint8_t types;
	const struct error_kind *kind;
} cycles[] = {
    {EDGE(OUTLASTED), &g0},
    {EDGE(OVERWROTE), &g0},
    {EDGE(OUTLASTED) | EDGE(READ), &g1c},
    {EDGE(OUTLASTED) | EDGE(READ) | EDGE(READ_INSTEAD), &hidden},
    {EDGE(OVERWROTE) | EDGE(READ_INSTEAD), &hidden},
};

struct search {
	const struct accesses *all;
	const struct dependency *dependencies;
	size_t count;
	uint8_t types; /* of the edges that may be part of a cycle */
	struct graph graph;
	struct components components;
};

static struct graph_edge
edge_of(const struct search *s, const struct dependency *d)
{
	const struct op *ops = s->all->review->history->ops;

	return (struct graph_edge){
	    .from = (uint32_t)(d->from->txn - ops), .to = (uint32_t)(d->to->txn - ops), .types = EDGE(d->reason)};
}

static bool
is_in_cycle(const struct search *s, struct graph_edge edge)
{
	return (edge.types & s->types) != 0 && s->components.of[edge.from] != GRAPH_NONE &&
	       s->components.of[edge.from] == s->components.of[edge.to];
}

/* Sets the vertex before each one on a shortest cycle through `start`, and returns the length of that cycle. */
static size_t
find_cycle(const struct search *s, uint32_t start, uint32_t *before)
{
	const struct graph *g = &s->graph;
	uint32_t *queue = memory_alloc((g->vertices + 1) * sizeof(*queue));
	size_t end = 1, length = 1;

	for (uint32_t v = 0; v < g->vertices; v++)
		before[v] = GRAPH_NONE;
	queue[0] = start;
	for (size_t i = 0; i < end && before[start] == GRAPH_NONE; i++) {
		for (size_t e = g->first[queue[i]]; e < g->first[queue[i] + 1]; e++) {
			const struct graph_edge edge = {.from = queue[i], .to = g->to[e], .types = g->types[e]};

			if (before[edge.to] == GRAPH_NONE && is_in_cycle(s, edge)) {
				before[edge.to] = edge.from;
				queue[end++] = edge.to;
			}
		}
	}
	free(queue);
	for (uint32_t v = before[start]; v != start; v = before[v])
		length++;
	return length;
}

static const struct dependency *
dependency_between(const struct search *s, uint32_t from, uint32_t to)
{
	const struct dependency *d = s->dependencies;

	while (edge_of(s, d).from != from || edge_of(s, d).to != to || !is_in_cycle(s, edge_of(s, d)))
		d++;
	return d;
}

/* Transactions are called T1, T2 and so on. */
static void
witness_dependency(const struct accesses *all, const struct dependency *d, size_t from, size_t to)
{
	struct review *r = all->review;
	const char *key = accesses_key_text(all, d->from), *old = review_text(r, d->from->value);
	const char *new = review_text(r, d->to->value);

	switch (d->reason) {
	case OVERWROTE:
		review_witness(r, d->to->txn, "T%zu read T%zu's %s under key %s, and replaced it with %s", to, from,
		    old, key, new);
		break;
	case READ_INSTEAD:
		review_witness(r, d->to->txn, "T%zu wrote %s to key %s", to, new, key);
		review_witness(r, d->from->txn, "T%zu read that instead of its own %s", from, old);
		break;
	case OUTLASTED:
		review_witness(r, d->to->txn, "T%zu wrote %s to key %s", to, new, key);
		review_witness(r, accesses_final(all, d->to->key, 0)->txn,
		    "That is the final value, so it replaced T%zu's %s", from, old);
		break;
	case READ:
		review_witness(r, d->to->txn, "T%zu read T%zu's %s under key %s", to, from, old, key);
	}
}

/* It goes backwards, so that each sentence is about the transaction that the last one has named. */
static void
tell_cycle(const struct search *s, const struct error_kind *kind)
{
	uint32_t *before = review_array(s->all->review, s->graph.vertices, sizeof(*before)), at = 0;
	size_t shortest = SIZE_MAX;

	for (uint32_t i = 0; i < s->components.first[s->components.count] && i < STARTS_MAX && shortest > 2; i++) {
		const size_t length = find_cycle(s, s->components.members[i], before);

		if (length < shortest) {
			shortest = length;
			at = s->components.members[i];
		}
	}
	find_cycle(s, at, before);
	if (kind == &hidden)
		review_title(s->all->review, "a transaction read the value of an earlier one instead of its own write");
	else
		review_title(s->all->review, "each of %zu transactions %s a write of the %s (%s)", shortest,
		    kind == &g0 ? "replaced" : "read or replaced", shortest == 2 ? "other" : "next", kind->name);
	for (size_t i = 1; i <= shortest && i <= STEPS_SHOWN; i++, at = before[at])
		witness_dependency(s->all, dependency_between(s, before[at], at), i % shortest + 1, i);
}

/* The nodes may have agreed on a value while its successor was still on its way. */
static void
ask_again(const struct search *s)
{
	bool *asked = review_array(s->all->review, s->all->keys.count, sizeof(*asked));

	for (const struct dependency *d = s->dependencies; d < s->dependencies + s->count; d++) {
		if (d->reason != OUTLASTED || asked[d->to->key] || !is_in_cycle(s, edge_of(s, d)))
			continue;
		asked[d->to->key] = true;
		for (size_t node = 0; node < s->all->review->nodes.count; node++)
			accesses_ask(s->all, d->to->key, node);
	}
}

/* Returns whether these edges form a cycle. Each component counts as one error. */
static bool
judge(struct search *s, uint8_t types, const struct error_kind *kind)
{
	bool has_cycle;

	s->types = types;
	components_find(&s->components, &s->graph, types, false);
	has_cycle = s->components.count > 0;
	for (uint32_t i = 0; i < s->components.count; i++)
		if (review_error(s->all->review, kind, NULL, NULL))
			tell_cycle(s, kind);
	if (has_cycle)
		ask_again(s);
	components_free(&s->components);
	return has_cycle;
}

void
versions_judge_cycles(const struct accesses *all, const struct dependency *dependencies, size_t count)
{
	struct search s = {.all = all, .dependencies = dependencies, .count = count};
	struct graph_edge *edges = memory_alloc((count + 1) * sizeof(*edges));

	for (size_t i = 0; i < count; i++)
		edges[i] = edge_of(&s, &dependencies[i]);
	graph_build(&s.graph, edges, count, (uint32_t)all->review->history->count);
	free(edges);
	for (size_t i = 0; i < sizeof(cycles) / sizeof(cycles[0]); i++)
		if (judge(&s, cycles[i].types, cycles[i].kind))
			break;
	graph_free(&s.graph);
}
