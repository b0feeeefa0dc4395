/*
 * Strongly connected components of a graph: the largest groups of vertices in which each can be
 * reached from every other. Every cycle lies within one component, so only components that have a
 * cycle are listed. The algorithm is Tarjan's ("Depth-first search and linear graph algorithms",
 * 1972), without recursion.
 */
#ifndef COMPONENTS_H
#define COMPONENTS_H

#include "graph.h"

/* The members of component c are members[first[c]] ... members[first[c + 1] - 1], in rising order. */
struct components {
	uint32_t count;
	uint32_t *first; /* count + 1 items */
	uint32_t *members;
	uint32_t *of; /* the component of each vertex; GRAPH_NONE: it is in no cycle */
};

/*
 * Finds the components of the graph that has only edges with one of these types. An edge from a
 * vertex to itself counts as a cycle only if `loops` is set.
 */
void components_find(struct components *, const struct graph *, uint8_t types, bool loops);
void components_free(struct components *);

static inline uint32_t
components_size(const struct components *components, uint32_t c)
{
	return components->first[c + 1] - components->first[c];
}

#endif
