/*
 * Searches for one cycle of a given kind. The search goes breadth first over the paths that begin at
 * a vertex. Each path has the state of an automaton, which says which edges the path may still take
 * and which it must (elle_state.h, after elle.bfs). There are two ways to search.
 *
 * Elle's way follows every path, from one vertex after the other, in the order in which its graphs
 * list them. In small components this finds the very cycle that Elle finds. In large ones there may
 * be far too many paths.
 *
 * The other way drops a path if another one has already been at the same vertex in the same state.
 * Then the work for each first vertex is linear in the number of edges. But it can miss a cycle that
 * has to cross the other path. This is only possible if some path was dropped because it crossed
 * itself, and if there is a closed walk of the kind. In that case the search follows every path
 * after all.
 */
#include <stdlib.h>
#include <string.h>

#include "array.h"
#include "elle_internal.h"
#include "elle_state.h"
#include "harness/check/champ.h"
#include "harness/check/components.h"

#define NESTED_MAX 32 /* how deeply searches of loops within loops may be nested */

/* ---- paths ------------------------------------------------------------------------------------ */

struct node {
	uint32_t vertex;
	uint32_t parent; /* the node before it on the path; ELLE_NONE: this is the first */
	struct elle_state state;
};

struct search {
	const struct elle_cycle_kind *kind;
	const struct graph *graph; /* edges in the order in which they are followed */
	uint64_t *work;
	struct node *nodes;
	size_t count, capacity;
	uint64_t *seen;  /* for each vertex, the states in which a path has been there */
	uint32_t *marks; /* for each vertex, ELLE_NONE; graph_select() needs it */
	uint32_t *cycle;
	uint32_t length; /* the length of the cycle that was found; 0: none */
	unsigned nested; /* how deeply this search is nested; 1: it is the outermost one */
	bool every_path;
	bool loops; /* if a path runs into a loop, search the loop as well */
	bool cut;   /* a path was dropped because it crossed itself */
};

/* Takes steps from the work that is left. Returns false if that was not enough. */
static bool
spend(struct search *search, uint64_t work)
{
	if (*search->work <= work) {
		*search->work = 0;
		return false;
	}
	*search->work -= work;
	return true;
}

static void
push(struct search *search, uint32_t vertex, uint32_t parent, struct elle_state state)
{
	ARRAY_GROW(search->nodes, search->count, search->capacity);
	search->nodes[search->count++] = (struct node){vertex, parent, state};
	search->seen[vertex] |= elle_state_bit(state);
}

static void
restart(struct search *search, uint32_t start)
{
	for (size_t i = 0; i < search->count; i++)
		search->seen[search->nodes[i].vertex] = 0;
	search->count = 0;
	search->cut = false;
	push(search, start, ELLE_NONE, elle_state_first(search->kind));
}

/* Whether the path to this node goes through the vertex. */
static bool
is_on_path(struct search *search, uint32_t node, uint32_t vertex)
{
	uint32_t steps = 1;

	for (; node != ELLE_NONE && search->nodes[node].vertex != vertex; steps++)
		node = search->nodes[node].parent;
	spend(search, steps);
	return node != ELLE_NONE;
}

/* Fills `path` with the last part of the path to this node, from the given vertex on. Returns its length. */
static uint32_t
path_from(const struct search *search, uint32_t node, uint32_t vertex, uint32_t *path)
{
	uint32_t length = 1, at, i;

	for (at = node; search->nodes[at].vertex != vertex; at = search->nodes[at].parent)
		length++;
	for (at = node, i = length; i > 0; at = search->nodes[at].parent)
		path[--i] = search->nodes[at].vertex;
	return length;
}

/* ---- from a vertex -------------------------------------------------------------------------------- */

static void search_from(struct search *, uint32_t start);

static int
by_number(const void *a, const void *b)
{
	const uint32_t *x = a, *y = b;

	return (*x > *y) - (*x < *y);
}

static void
search_init(struct search *search, const struct search *parent, const struct graph *graph)
{
	*search = (struct search){.kind = parent->kind, .graph = graph, .work = parent->work};
	search->every_path = search->loops = parent->loops;
	search->nested = parent->nested + 1;
	search->seen = memory_zero(graph->vertices * sizeof(*search->seen));
	search->marks = elle_array(graph->vertices, sizeof(*search->marks));
	search->cycle = memory_alloc(graph->vertices * sizeof(*search->cycle));
}

static void
search_free(struct search *search)
{
	free(search->nodes);
	free(search->seen);
	free(search->marks);
	free(search->cycle);
}

/*
 * A path has returned to one of its vertices, but not to the first one. It has all the edges that a
 * cycle needs, but some of them may lie before the loop. So this searches the loop by itself.
 */
static void
search_loop(struct search *search, uint32_t node, uint32_t vertex)
{
	uint32_t *loop = memory_alloc(search->graph->vertices * sizeof(*loop)), length, i;
	uint32_t *members = memory_alloc(search->graph->vertices * sizeof(*members));
	struct graph part;
	struct search inner;

	length = path_from(search, node, vertex, loop);
	memcpy(members, loop, length * sizeof(*members));
	qsort(members, length, sizeof(*members), by_number);
	graph_select(&part, search->graph, members, length, search->marks);
	search_init(&inner, search, &part);
	spend(search, 4 * (uint64_t)length + part.first[length]);
	for (i = 0; i < length && inner.length == 0 && *search->work > 0; i++) {
		uint32_t *found = bsearch(&loop[i], members, length, sizeof(*members), by_number);

		search_from(&inner, (uint32_t)(found - members));
	}
	for (i = 0; i < inner.length; i++)
		search->cycle[i] = members[inner.cycle[i]];
	search->length = inner.length;
	search_free(&inner);
	graph_free(&part);
	free(loop);
	free(members);
}

/* Goes from a node to a vertex: closes a cycle, drops the path, or makes it one node longer. */
static void
reach(struct search *search, uint32_t node, uint32_t vertex, struct elle_state state)
{
	uint32_t start = search->nodes[0].vertex;

	if (vertex == start && elle_state_is_final(state)) {
		search->length = path_from(search, node, start, search->cycle);
	} else if (vertex == start) {
		search->cut = true;
	} else if (search->seen[vertex] != 0 && is_on_path(search, node, vertex)) {
		search->cut = true;
		if (search->loops && elle_state_is_final(state) && search->nested < NESTED_MAX)
			search_loop(search, node, vertex);
	} else if (search->every_path || (search->seen[vertex] & elle_state_bit(state)) == 0) {
		push(search, vertex, node, state);
	}
}

/* Follows all edges from a node. */
static void
expand(struct search *search, uint32_t node)
{
	const struct graph *graph = search->graph;
	uint32_t vertex = search->nodes[node].vertex;
	struct elle_state states[ELLE_STATES_MAX];
	size_t e, s, count;

	for (e = graph->first[vertex]; e < graph->first[vertex + 1] && spend(search, 1); e++) {
		count = elle_state_step(search->kind, search->nodes[node].state, graph->types[e], node == 0, states);
		for (s = 0; s < count && search->length == 0; s++)
			reach(search, node, graph->to[e], states[s]);
		if (search->length > 0)
			return;
	}
}

/* Searches all paths from a vertex. */
static void
follow(struct search *search, uint32_t start)
{
	restart(search, start);
	for (uint32_t node = 0; node < search->count && search->length == 0 && *search->work > 0; node++)
		expand(search, node);
}

/* Whether a walk, which may cross itself, can return to its start with all the edges that a cycle needs. */
static bool
walk_returns(struct search *search, uint32_t start)
{
	const struct graph *graph = search->graph;
	struct elle_state states[ELLE_STATES_MAX];
	size_t e, s, count;
	uint32_t vertex;

	restart(search, start);
	for (uint32_t node = 0; node < search->count; node++) {
		vertex = search->nodes[node].vertex;
		for (e = graph->first[vertex]; e < graph->first[vertex + 1] && spend(search, 1); e++) {
			count = elle_state_step(
			    search->kind, search->nodes[node].state, graph->types[e], node == 0, states);
			for (s = 0; s < count; s++) {
				if (graph->to[e] == start && elle_state_is_final(states[s]))
					return true;
				if ((search->seen[graph->to[e]] & elle_state_bit(states[s])) == 0)
					push(search, graph->to[e], node, states[s]);
			}
		}
	}
	return false;
}

/* Searches for a cycle through a vertex, in the two ways described at the top. */
static void
search_from(struct search *search, uint32_t start)
{
	if (search->graph->first[start] == search->graph->first[start + 1])
		return;
	follow(search, start);
	if (search->every_path || search->length > 0 || !search->cut || *search->work == 0 ||
	    !walk_returns(search, start))
		return;
	search->every_path = true;
	follow(search, start);
	search->every_path = false;
}

/* ---- a whole graph ----------------------------------------------------------------------------------- */

static uint8_t
types_of(const struct elle_cycle_kind *kind)
{
	return kind->legal | kind->required | (kind->rw != ELLE_RW_LEGAL ? ELLE_RW : 0);
}

/* The types of all edges that lead from a vertex to members of its component. */
static uint8_t
types_within(const struct graph *graph, const struct components *components, uint32_t vertex)
{
	uint8_t types = 0;

	for (size_t e = graph->first[vertex]; e < graph->first[vertex + 1]; e++)
		if (components->of[graph->to[e]] == components->of[vertex])
			types |= graph->types[e];
	return types;
}

bool
elle_cycle_is_possible(const struct graph *graph, const struct elle_cycle_kind *kind)
{
	uint8_t needed = kind->required | (kind->rw_wanted > 0 ? ELLE_RW : 0), types;
	struct components components;
	uint32_t c, i;
	bool possible = false;

	components_find(&components, graph, types_of(kind), true);
	for (c = 0; c < components.count && !possible; c++) {
		for (types = 0, i = components.first[c]; i < components.first[c + 1]; i++)
			types |= types_within(graph, &components, components.members[i]);
		possible = (types & needed) == needed;
	}
	components_free(&components);
	return possible;
}

/* Copies the edges of some types, in the order in which Elle follows them. */
static void
project(struct graph *part, const struct graph *graph, const uint64_t *ranks, uint8_t types)
{
	size_t edges = graph->first[graph->vertices], kept = 0, count, e;
	struct clojure_ranked *ends = memory_alloc(edges * sizeof(*ends));

	part->vertices = graph->vertices;
	part->first = memory_zero(((size_t)graph->vertices + 1) * sizeof(*part->first));
	part->to = memory_alloc(edges * sizeof(*part->to));
	part->types = memory_alloc(edges * sizeof(*part->types));
	for (uint32_t v = 0; v < graph->vertices; v++) {
		for (count = 0, e = graph->first[v]; e < graph->first[v + 1]; e++)
			if ((graph->types[e] & types) != 0)
				ends[count++] = (struct clojure_ranked){ranks[graph->to[e]], e};
		champ_sort(ends, count);
		for (e = 0; e < count; e++, kept++) {
			part->to[kept] = graph->to[ends[e].item];
			part->types[kept] = graph->types[ends[e].item] & types;
		}
		part->first[v + 1] = kept;
	}
	free(ends);
}

/* Lists the vertices that have an edge, in Elle's order. Returns how many there are. */
static uint32_t
starts_of(const struct graph *graph, const uint64_t *ranks, struct clojure_ranked *starts)
{
	bool *used = memory_zero(graph->vertices * sizeof(*used));
	uint32_t count = 0, v;

	for (v = 0; v < graph->vertices; v++) {
		if (graph->first[v] < graph->first[v + 1])
			used[v] = true;
		for (size_t e = graph->first[v]; e < graph->first[v + 1]; e++)
			used[graph->to[e]] = true;
	}
	for (v = 0; v < graph->vertices; v++)
		if (used[v])
			starts[count++] = (struct clojure_ranked){ranks[v], v};
	champ_sort(starts, count);
	free(used);
	return count;
}

uint32_t
elle_find_cycle(const struct graph *graph, const uint64_t *ranks, const struct elle_cycle_kind *kind, bool as_elle,
    uint64_t *work, uint32_t *cycle)
{
	struct clojure_ranked *starts = memory_alloc(graph->vertices * sizeof(*starts));
	struct search outside = {.kind = kind, .loops = as_elle};
	struct graph part;
	struct search search;
	uint32_t count, i;

	outside.work = work;
	project(&part, graph, ranks, types_of(kind));
	search_init(&search, &outside, &part);
	count = starts_of(&part, ranks, starts);
	for (i = 0; i < count && search.length == 0 && *work > 0; i++)
		search_from(&search, (uint32_t)starts[i].item);
	memcpy(cycle, search.cycle, search.length * sizeof(*cycle));
	count = search.length;
	search_free(&search);
	graph_free(&part);
	free(starts);
	return count;
}
