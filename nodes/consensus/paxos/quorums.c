/*
 * Quorums (Flexible Paxos). Phase 1 must find every value that phase 2 has chosen, so each quorum of one phase must
 * share a node with each quorum of the other. Two quorums of the same phase need not. Majorities for both phases are
 * only one way to get that.
 */
#include <string.h>

#include "memory.h"
#include "paxos_internal.h"

static int
majority(const struct paxos *p)
{
	return node_count(p->node) / 2 + 1;
}

bool
paxos_quorums_meet(const struct paxos *p)
{
	return p->quorums.phase1 + p->quorums.phase2 > node_count(p->node);
}

void
paxos_quorums_init(struct paxos *p, const struct paxos_quorums *given)
{
	int n = node_count(p->node);

	if (given == NULL) {
		p->quorums = (struct paxos_quorums){.phase1 = majority(p), .phase2 = majority(p)};
		return;
	}
	assert(given->phase1 >= 1 && given->phase1 <= n && given->phase2 >= 1 && given->phase2 <= n);
	p->quorums = *given;
	p->first_asked = memory_zero((size_t)n * sizeof(*p->first_asked));
	p->first_asked[node_index(p->node)] = true;
	if (!paxos_quorums_meet(p))
		node_log(p->node, LOG_LEVEL_WARN,
		    "quorums of %d and %d among %d nodes need not meet: writes can be lost", given->phase1,
		    given->phase2, n);
}

/* ---- counting ------------------------------------------------------------ */

static int
count(const struct paxos *p, const bool *nodes)
{
	int members = 0;

	for (int i = 0; i < node_count(p->node); i++)
		if (nodes[i])
			members++;
	return members;
}

bool
paxos_is_quorum1(const struct paxos *p, const bool *nodes)
{
	return count(p, nodes) >= p->quorums.phase1;
}

bool
paxos_is_quorum2(const struct paxos *p, const bool *nodes)
{
	return count(p, nodes) >= p->quorums.phase2;
}

/* ---- a thrifty leader ---------------------------------------------------- */

bool
paxos_is_asked_first(const struct paxos *p, int peer)
{
	return p->first_asked == NULL || p->first_asked[peer] || !paxos_is_quorum2(p, p->first_asked);
}

void
paxos_ask_first(struct paxos *p, const bool *quorum)
{
	assert(paxos_is_quorum2(p, quorum));
	if (p->first_asked != NULL)
		memcpy(p->first_asked, quorum, (size_t)node_count(p->node) * sizeof(*quorum));
}

/* ---- the same at all nodes, and for ever --------------------------------- */

void
paxos_add_quorums(const struct paxos *p, json_t *object)
{
	if (p->quorums.phase1 != majority(p) || p->quorums.phase2 != majority(p))
		json_object_set_new(object, "quorums", json_pack("[i, i]", p->quorums.phase1, p->quorums.phase2));
}

bool
paxos_has_same_quorums(const struct paxos *p, json_t *object, struct paxos_quorums *named)
{
	json_t *sizes = json_object_get(object, "quorums");

	*named = (struct paxos_quorums){.phase1 = majority(p), .phase2 = majority(p)};
	if (sizes != NULL && json_unpack(sizes, "[i, i!]", &named->phase1, &named->phase2) != 0)
		*named = (struct paxos_quorums){};
	return named->phase1 == p->quorums.phase1 && named->phase2 == p->quorums.phase2;
}
