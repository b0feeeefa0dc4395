/*
 * Configurations (Raft §6, thesis §4.1): which nodes vote, as far as this node's log tells.
 *
 * "Cluster configurations are stored and communicated using special entries in the replicated log" (Raft §6):
 *
 *	{"voters": [ID, ...]}				C_new, or any other simple configuration
 *	{"voters": [ID, ...], "old_voters": [ID, ...]}	C_old,new: the joint configuration on the way there
 *
 * Once a wiped node was added, both also have "identities": {ID: NUMBER, ...} (identity.c).
 *
 * Before the first such entry all members vote. No client can write one, because its command is always wrapped in
 * an array (wrap() in requests.c). A node that does not vote is a learner: it gets the log, and serves its clients as
 * any follower does, but no majority counts it.
 *
 * log.c knows where these entries are, raft_quorum_value() counts the voters, and membership.c changes them.
 */
#include <stdlib.h>

#include "encode.h"
#include "memory.h"
#include "raft_internal.h"

/* ---- sets of nodes ------------------------------------------------------- */

void
configuration_clear(const struct raft *r, struct raft_voters *voters)
{
	free(voters->has);
	*voters = (struct raft_voters){.has = memory_zero((size_t)r->count * sizeof(*voters->has))};
}

bool
configuration_add(const struct raft *r, struct raft_voters *voters, int node)
{
	if (node < 0 || node >= r->count || !r->members.has[node] || voters->has[node])
		return false;
	voters->has[node] = true;
	voters->count++;
	return true;
}

/* Returns whether `ids` names at least one node, only members, and none of them twice. */
static bool
decode_voters(const struct raft *r, const json_t *ids, struct raft_voters *voters)
{
	json_t *id;
	size_t i;

	configuration_clear(r, voters);
	json_array_foreach (ids, i, id)
		if (!json_is_string(id) || !configuration_add(r, voters, node_find(r->node, json_string_value(id))))
			return false;
	return voters->count > 0;
}

static json_t *
encode_voters(const struct raft *r, const struct raft_voters *voters)
{
	json_t *ids = json_array();

	for (int i = 0; i < r->count; i++)
		if (voters->has[i])
			json_array_append_new(ids, json_string(node_peer(r->node, i)));
	return ids;
}

/* ---- identities ---------------------------------------------------------- */

/* A node that becomes a voter is named as the server that has caught up. Returns NULL if all identities are 0. */
static json_t *
encode_identities(const struct raft *r, const struct raft_voters *c_new)
{
	json_auto_t *identities = json_object();

	for (int i = 0; i < r->count; i++) {
		const bool is_added = c_new->has[i] && !raft_is_voter(r, i);
		const int64_t identity = is_added ? r->peers[i].identity : r->membership.identities[i];

		if (identity != 0)
			json_object_set_new(identities, node_peer(r->node, i), json_integer(identity));
	}
	return json_object_size(identities) > 0 ? json_incref(identities) : NULL;
}

static void
use_identities(struct raft *r, const json_t *identities)
{
	for (int i = 0; i < r->count; i++)
		r->membership.identities[i] = json_integer_value(json_object_get(identities, node_peer(r->node, i)));
}

/* ---- entries ------------------------------------------------------------- */

json_t *
configuration_entry(const struct raft *r, const struct raft_voters *c_old, const struct raft_voters *c_new)
{
	json_t *entry =
	    json_pack("{s:o, s:o*}", "voters", encode_voters(r, c_new), "identities", encode_identities(r, c_new));

	if (c_old != NULL)
		json_object_set_new(entry, "old_voters", encode_voters(r, c_old));
	return entry;
}

bool
configuration_is_entry(const json_t *command)
{
	return json_is_object(command) && json_object_get(command, "voters") != NULL;
}

bool
configuration_is_valid(const struct raft *r, const json_t *entry)
{
	const json_t *old_voters = json_object_get(entry, "old_voters");
	struct raft_voters voters = {};
	bool valid = decode_voters(r, json_object_get(entry, "voters"), &voters) &&
		     (old_voters == NULL || decode_voters(r, old_voters, &voters));

	free(voters.has);
	return valid;
}

bool
configuration_voters_at(const struct raft *r, int64_t index, struct raft_voters *voters)
{
	const json_t *entry = log_configuration(&r->log, index);

	if (!decode_voters(r, json_object_get(entry, "voters"), voters))
		for (int i = 0; i < r->count; i++)
			configuration_add(r, voters, i);
	return json_object_get(entry, "old_voters") == NULL;
}

/* ---- the configuration in use -------------------------------------------- */

static void
trace(struct raft *r)
{
	struct buffer text = {};

	if (!node_logs(r->node, LOG_LEVEL_DEBUG))
		return;
	encode_value(&text, r->membership.configuration);
	raft_trace(r, "uses %s", buffer_string(&text));
	buffer_free(&text);
}

void
configuration_begin(struct raft *r)
{
	configuration_clear(r, &r->membership.c_old);
	configuration_clear(r, &r->membership.c_new);
	for (int i = 0; i < r->count; i++)
		configuration_add(r, &r->membership.c_new, i);
	free(r->membership.identities);
	r->membership.identities = memory_zero((size_t)r->count * sizeof(*r->membership.identities));
}

/*
 * "a server always uses the latest configuration in its log, regardless of whether the entry is committed" (Raft §6)
 *
 * So a configuration can be lost with its entry: "in this case, a server must be prepared to fall back to the previous
 * configuration in its log" (Raft thesis §4.1).
 */
void
configuration_update(struct raft *r)
{
	json_t *latest = log_configuration(&r->log, log_last(&r->log));

	if (latest == r->membership.configuration)
		return;
	json_decref(r->membership.configuration);
	r->membership.configuration = json_incref(latest);
	if (latest == NULL) {
		raft_trace(r, "uses all nodes as voters");
		configuration_begin(r);
		return;
	}
	trace(r);
	decode_voters(r, json_object_get(latest, "old_voters"), &r->membership.c_old);
	decode_voters(r, json_object_get(latest, "voters"), &r->membership.c_new);
	use_identities(r, json_object_get(latest, "identities"));
}

void
configuration_end(struct raft *r)
{
	json_decref(r->membership.configuration);
	free(r->membership.c_old.has);
	free(r->membership.c_new.has);
	free(r->membership.identities);
}

bool
configuration_is_joint(const struct raft *r)
{
	return r->membership.c_old.count > 0;
}

bool
configuration_is_committed(const struct raft *r)
{
	return r->log.configuration_index <= r->commit_index;
}

bool
raft_is_voter(const struct raft *r, int node)
{
	return node >= 0 && node < r->count && (r->membership.c_new.has[node] || r->membership.c_old.has[node]);
}
