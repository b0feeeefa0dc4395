/*
 * In a simulation: checks across replicas what agreement and visibility are there for. Clients seldom notice either at
 * once, since two orders often leave the same value.
 */
#include <inttypes.h>
#include <stdio.h>

#include "assertions.h"
#include "epaxos_internal.h"
#include "fingerprint.h"

static void
claim(const struct epaxos *e, const char *what, struct epaxos_id id, int64_t value)
{
	if (node_claim(e->node, what, id.replica, id.index, (uint64_t)value) != (uint64_t)value)
		node_broken("%s (%s.%" PRId64 ") differs between %s and another node", what,
		    node_peer(e->node, id.replica), id.index, node_id(e->node));
}

void
epaxos_claim_value(const struct epaxos *e, const struct epaxos_instance *instance)
{
	json_t *value;

	if (!node_claims(e->node))
		return;
	value = epaxos_encode(e, epaxos_value_members, instance);
	claim(e, "value of instance", instance->id, fingerprint(value));
	json_decref(value);
}

void
epaxos_claim_order(const struct epaxos *e, const struct epaxos_instance *instance)
{
	if (node_claims(e->node))
		claim(e, "order of instance", instance->id, 1 + epaxos_version(e, instance->command.key));
}

void
epaxos_claim_ballot(const struct epaxos *e, const struct epaxos_instance *instance)
{
	char key[128];

	if (!node_claims(e->node) || !node_is_durable(e->node))
		return;
	snprintf(key, sizeof(key), "ballot (%d.%" PRId64 ")", instance->id.replica, instance->id.index);
	node_assert_durable(e->node, key, instance->ballot);
}
