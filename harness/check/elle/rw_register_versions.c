/*
 * Infers which versions of a register follow which others (elle.rw-register/version-graphs). It
 * applies one rule after the other, and drops a rule whose links would make a cycle.
 */
#include <stdlib.h>
#include <string.h>

#include "array.h"
#include "harness/check/components.h"
#include "harness/value/bisect.h"
#include "rw_register.h"

void
rw_link(struct rw_links *links, uint32_t from, uint32_t to)
{
	ARRAY_GROW(links->items, links->count, links->capacity);
	links->items[links->count++] = (struct graph_edge){from, to, 1};
}

/* ---- rules ------------------------------------------------------------------------------- */

/* Every version comes after the initial one. */
static void
link_initial_state(const struct rw_register *rw, struct rw_links *links)
{
	uint8_t *linked = memory_zero(rw->versions);
	const struct rw_access *access;
	size_t i, j;

	for (i = 0; i < rw->access_first[rw->elle->txn_count]; i++) {
		access = &rw->accesses[i];
		for (j = 0; j < 2; j++) {
			uint32_t version = j == 0 ? access->write : access->read;

			if (version == ELLE_NONE || rw_is_initial(rw, version) || linked[version])
				continue;
			linked[version] = 1;
			rw_link(links, rw->initial + access->key, version);
		}
	}
	free(linked);
}

/* If a transaction read a key and then wrote it, the new version follows the one that it read. */
static void
link_wfr_keys(const struct rw_register *rw, struct rw_links *links)
{
	const struct rw_access *access;
	size_t i;

	for (i = 0; i < rw->access_first[rw->elle->txn_count]; i++) {
		access = &rw->accesses[i];
		if (access->read == ELLE_NONE || rw_is_initial(rw, access->read))
			continue;
		if (access->write != ELLE_NONE && !rw_is_initial(rw, access->write))
			rw_link(links, access->read, access->write);
	}
}

/* ---- contradictions ---------------------------------------------------------------------- */

/* The names of the rules that led to a cycle. */
static const struct value *
sources_value(struct arena *arena, const char *const *sources, size_t count)
{
	struct value *names = value_collection(arena, VALUE_VECTOR);

	for (size_t i = 0; i < count; i++)
		value_push(arena, names, value_keyword(arena, sources[i]));
	return names;
}

static void
report_cycle(const struct rw_register *rw, const uint32_t *versions, uint32_t count, const struct value *sources)
{
	struct arena *arena = rw->elle->arena;
	struct value *report = value_collection(arena, VALUE_MAP), *scc = value_collection(arena, VALUE_SET);
	uint32_t first = versions[0];
	uint32_t key = rw_is_initial(rw, first) ? first - rw->initial : rw->elle->version_keys[first];

	for (uint32_t i = 0; i < count; i++)
		value_push(arena, scc, rw_version_value(rw, versions[i]));
	value_put_keyword(arena, report, "key", rw->elle->keys[key]);
	value_put_keyword(arena, report, "scc", scc);
	value_put_keyword(arena, report, "sources", sources);
	elle_report(rw->elle, ANOMALY_CYCLIC_VERSIONS, report);
}

/* Returns whether the links have no cycle. Reports each cycle, and sorts the links. */
static bool
is_order(const struct rw_register *rw, struct rw_links *links, const char *const *sources, size_t source_count)
{
	struct components cycles;
	const struct value *names;
	struct graph graph;
	bool good;

	graph_build(&graph, links->items, links->count, rw->versions);
	components_find(&cycles, &graph, 1, false);
	good = cycles.count == 0;
	names = good ? NULL : sources_value(rw->elle->arena, sources, source_count);
	for (uint32_t i = 0; i < cycles.count; i++)
		report_cycle(rw, cycles.members + cycles.first[i], cycles.first[i + 1] - cycles.first[i], names);
	components_free(&cycles);
	graph_free(&graph);
	return good;
}

/* ---- all together -------------------------------------------------------------------------- */

static struct rw_links
links_copy(const struct rw_links *links)
{
	size_t size = links->count * sizeof(*links->items);
	struct rw_links copy = {memory_alloc(size), links->count, links->count};

	if (size > 0)
		memcpy(copy.items, links->items, size);
	return copy;
}

void
rw_order_versions(struct rw_register *rw)
{
	const struct {
		const char *name; /* Elle's */
		void (*link)(const struct rw_register *, struct rw_links *);
		bool used;
	} rules[] = {
	    {"initial-state", link_initial_state, true},
	    {"wfr-keys", link_wfr_keys, true},
	    {"sequential-keys", rw_link_sequential_keys, rw->sequential_keys},
	    {"linearizable-keys", rw_link_linearizable_keys, rw->linearizable_keys},
	};
	const char *sources[sizeof(rules) / sizeof(rules[0])];
	struct rw_links links = {0}, more;
	size_t count = 0;

	for (size_t i = 0; i < sizeof(rules) / sizeof(rules[0]); i++) {
		if (!rules[i].used)
			continue;
		more = links_copy(&links);
		rules[i].link(rw, &more);
		sources[count] = rules[i].name;
		if (is_order(rw, &more, sources, count + 1)) {
			free(links.items);
			links = more;
			count++;
		} else {
			free(more.items);
		}
	}
	graph_build(&rw->order, links.items, links.count, rw->versions);
	free(links.items);
}

bool
rw_is_before(const struct rw_register *rw, uint32_t version, uint32_t other)
{
	size_t end = rw->order.first[version + 1], i;

	BISECT(i, rw->order.first[version], end, rw->order.to[i] >= other);
	return i < end && rw->order.to[i] == other;
}
