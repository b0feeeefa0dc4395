/* Builds graphs from edges, and selects parts of them. */
#include "graph.h"

#include <stdlib.h>

#include "memory.h"

/* ---- building -------------------------------------------------------------------------- */

/* One pass of a radix sort: sorts edges by their end, or by their origin. It is stable. */
static void
sort_by(const struct graph_edge *edges, size_t count, uint32_t vertices, bool by_end, struct graph_edge *sorted)
{
	size_t *place = memory_zero(((size_t)vertices + 1) * sizeof(*place)), i;

	for (i = 0; i < count; i++)
		place[(by_end ? edges[i].to : edges[i].from) + 1]++;
	for (i = 1; i <= vertices; i++)
		place[i] += place[i - 1];
	for (i = 0; i < count; i++)
		sorted[place[by_end ? edges[i].to : edges[i].from]++] = edges[i];
	free(place);
}

/* Merges edges between the same vertices into one with all their types. Returns how many are left. */
static size_t
unite_equals(struct graph_edge *edges, size_t count)
{
	size_t kept = 0, i;

	for (i = 0; i < count; i++)
		if (kept > 0 && edges[kept - 1].from == edges[i].from && edges[kept - 1].to == edges[i].to)
			edges[kept - 1].types |= edges[i].types;
		else
			edges[kept++] = edges[i];
	return kept;
}

static void
graph_alloc(struct graph *graph, uint32_t vertices, size_t edges)
{
	graph->vertices = vertices;
	graph->first = memory_zero(((size_t)vertices + 1) * sizeof(*graph->first));
	graph->to = memory_alloc(edges * sizeof(*graph->to));
	graph->types = memory_alloc(edges * sizeof(*graph->types));
}

void
graph_build(struct graph *graph, struct graph_edge *edges, size_t count, uint32_t vertices)
{
	struct graph_edge *spare = memory_alloc(count * sizeof(*spare));
	size_t i;

	sort_by(edges, count, vertices, true, spare);
	sort_by(spare, count, vertices, false, edges);
	free(spare);
	count = unite_equals(edges, count);
	graph_alloc(graph, vertices, count);
	for (i = 0; i < count; i++) {
		graph->first[edges[i].from + 1]++;
		graph->to[i] = edges[i].to;
		graph->types[i] = (uint8_t)edges[i].types;
	}
	for (i = 1; i <= vertices; i++)
		graph->first[i] += graph->first[i - 1];
}

void
graph_free(struct graph *graph)
{
	free(graph->first);
	free(graph->to);
	free(graph->types);
	*graph = (struct graph){0};
}

void
graph_select(struct graph *part, const struct graph *graph, const uint32_t *members, uint32_t count, uint32_t *local)
{
	size_t edges = 0, e;
	uint32_t i;

	for (i = 0; i < count; i++) {
		local[members[i]] = i;
		edges += graph->first[members[i] + 1] - graph->first[members[i]];
	}
	graph_alloc(part, count, edges);
	for (edges = 0, i = 0; i < count; i++) {
		for (e = graph->first[members[i]]; e < graph->first[members[i] + 1]; e++) {
			if (local[graph->to[e]] == GRAPH_NONE)
				continue;
			part->to[edges] = local[graph->to[e]];
			part->types[edges++] = graph->types[e];
		}
		part->first[i + 1] = edges;
	}
	for (i = 0; i < count; i++)
		local[members[i]] = GRAPH_NONE;
}
