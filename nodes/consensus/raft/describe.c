/* What a program shows of Raft to people who step through a run. */
#include "memory.h"
#include "raft_internal.h"
#include "shapes.h"

static json_t *
describe_role(const struct raft *r)
{
	static const char *const roles[] = {
	    [ROLE_FOLLOWER] = "follower",
	    [ROLE_PRE_CANDIDATE] = "pre-candidate",
	    [ROLE_CANDIDATE] = "candidate",
	    [ROLE_LEADER] = "leader",
	};

	return memory_made(json_pack("{s:s, s:I, s:o, s:o, s:I}", "role", roles[r->role], "term", (json_int_t)r->term,
	    "leader", shape_node(r->node, r->leader), "vote", shape_node(r->node, r->voted_for), "committed",
	    (json_int_t)r->commit_index));
}

static json_t *
describe_entry(const struct raft_entry *entry, raft_command_text_fn *text_of)
{
	json_t *command = raft_request_command(entry->command), *text;

	if (command != NULL)
		text = text_of(command);
	else
		text = json_string(configuration_is_entry(entry->command) ? "new voters" : "no-op");
	return json_pack("{s:I, s:o}", "term", (json_int_t)entry->term, "command", text);
}

/* Figure 2, volatile state on leaders. */
static json_t *
describe_followers(const struct raft *r)
{
	json_t *next = json_object(), *match = json_object();

	for (int i = 0; i < r->count; i++) {
		if (!raft_is_peer(r, i))
			continue;
		json_object_set_new(next, node_peer(r->node, i), json_integer(r->peers[i].next_index));
		json_object_set_new(match, node_peer(r->node, i), json_integer(r->peers[i].match_index));
	}
	return json_pack("{s:o, s:o}", "next_index", next, "match_index", match);
}

static json_t *
describe_votes(const struct raft *r)
{
	json_t *votes = json_array();

	for (int i = 0; i < r->count; i++)
		if (i == r->self || r->peers[i].vote_granted)
			json_array_append_new(votes, shape_node(r->node, i));
	return votes;
}

json_t *
raft_describe_consensus(const struct raft *r, raft_command_text_fn *text_of)
{
	json_t *description = describe_role(r), *entries = json_array();
	int64_t first = shape_log_first(r->log.base + 1, log_last(&r->log));

	for (int64_t index = first; index <= log_last(&r->log); index++)
		json_array_append_new(entries, describe_entry(log_at(&r->log, index), text_of));
	json_object_set_new(description, "log", shape_log(entries, first, r->commit_index));
	if (r->role == ROLE_CANDIDATE)
		json_object_set_new(description, "votes", describe_votes(r));
	if (r->role == ROLE_LEADER)
		json_object_update_new(description, describe_followers(r));
	if (r->membership.configuration != NULL)
		json_object_set(description, "configuration", r->membership.configuration);
	return description;
}

json_t *
raft_describe(const struct raft *r)
{
	json_auto_t *state = r->machine->snapshot(r->state);

	return shape_add_values(raft_describe_consensus(r, shape_command), "state", state);
}

int64_t
raft_describe_timer(const struct raft *r)
{
	return r->role == ROLE_LEADER ? INT64_MAX : election_timer_next(r);
}

static json_t *
describe_each(struct raft_groups *groups, json_t *(*describe)(const struct raft *))
{
	json_t *all = json_object();
	struct raft *r;

	RB_FOREACH (r, raft_tree, &groups->tree)
		json_object_set_new(all, r->name, describe(r));
	return all;
}

json_t *
raft_groups_describe(struct raft_groups *groups)
{
	return describe_each(groups, raft_describe);
}

json_t *
raft_groups_describe_roles(struct raft_groups *groups)
{
	return describe_each(groups, describe_role);
}
