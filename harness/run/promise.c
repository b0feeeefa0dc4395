/* Looks up what a node promises, and fills in what its entry leaves out. */
#include "promise.h"

#include <string.h>

#include "workload.h"

const struct promise promise_unlisted = {
    .faults = "partition",
    .reach = {.nodes = NODES_LISTED, .latency_ms = LATENCY_LISTED_MS, .random_ms = LATENCY_LISTED_MS},
};

const struct promise *
promise_find(const struct workload *workload, const char *node)
{
	for (const struct promise *p = workload->faults.promises; p != NULL && p->node != NULL; p++)
		if (strcmp(p->node, node) == 0)
			return p;
	return &promise_unlisted;
}

struct reach
promise_reach(const struct promise *promise)
{
	struct reach reach = REACH_USUAL, own = promise->reach;

	reach.nodes = own.nodes > 0 ? own.nodes : reach.nodes;
	reach.latency_ms = own.latency_ms > 0 ? own.latency_ms : reach.latency_ms;
	reach.random_ms = own.random_ms > 0 ? own.random_ms : reach.random_ms;
	reach.random_nodes = own.random_nodes > 0 ? own.random_nodes : reach.nodes;
	reach.path_ms = own.path_ms > 0 ? own.path_ms : reach.nodes * reach.latency_ms;
	return reach;
}

bool
promise_includes(const struct promise *promise, const char *fault)
{
	size_t length = strlen(fault);

	for (const char *at = promise->faults; (at = strstr(at, fault)) != NULL; at += length)
		if ((at == promise->faults || at[-1] == ',') && (at[length] == ',' || at[length] == '\0'))
			return true;
	return false;
}
