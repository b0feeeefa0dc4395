/* What a program shows of Raft to people who step through a run. */
#include "memory.h"
#include "raft_internal.h"

json_t *
raft_describe(const struct raft *r)
{
	static const char *const roles[] = {
	    [ROLE_FOLLOWER] = "follower",
	    [ROLE_PRE_CANDIDATE] = "asks whether it would win",
	    [ROLE_CANDIDATE] = "candidate",
	    [ROLE_LEADER] = "leader",
	};

	return memory_made(json_pack("{s:s, s:I, s:s?, s:s?, s:I, s:I, s:O*, s:o}", "role", roles[r->role], "term",
	    (json_int_t)r->term, "leader", r->leader != -1 ? node_peer(r->node, r->leader) : NULL, "vote",
	    r->voted_for != -1 ? node_peer(r->node, r->voted_for) : NULL, "log", (json_int_t)log_last(&r->log),
	    "committed", (json_int_t)r->commit_index, "configuration", r->membership.configuration, "state",
	    r->machine->snapshot(r->state)));
}

json_t *
raft_groups_describe(struct raft_groups *groups)
{
	json_t *all = json_object();
	struct raft *r;

	RB_FOREACH (r, raft_tree, &groups->tree)
		json_object_set_new(all, r->name, raft_describe(r));
	return all;
}
