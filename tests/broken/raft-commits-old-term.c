/*
 * Planted: lin-kv-plain.c, in which a leader commits every entry that a majority
 * has, also one of an earlier term. A later leader can overwrite such an entry
 * (Figure 8 of the Raft paper).
 * To be found by the node itself, when it is told to replace a committed entry.
 */
#define lin_kv_plain_program raft_commits_own_term_program

#include "../../nodes/consensus/lin-kv-plain.c"

static void
handle_result_and_count_copies(struct node *n, const struct message *m)
{
	struct server *s = node_state(n);

	handle_append_entries_result(n, m);
	while (s->role == LEADER && s->commit_index < s->last_log_index && is_on_majority(n, s->commit_index + 1))
		commit_up_to(s, s->commit_index + 1);
}

static const struct route planted_routes[] = {
    {"read", handle_command},
    {"write", handle_command},
    {"cas", handle_command},
    {"request_vote", handle_request_vote},
    {"request_vote_result", handle_request_vote_result},
    {"append_entries", handle_append_entries},
    {"append_entries_result", handle_result_and_count_copies},
    {NULL, NULL},
};

const struct program raft_commits_old_term_program = {
    .name = "raft-commits-old-term",
    .summary = "broken: commits an entry of an earlier term by counting its copies",
    .state_size = sizeof(struct server),
    .start = start,
    .stop = stop,
    .routes = planted_routes,
    .describe = describe,
    .describe_timer = describe_timer,
};
