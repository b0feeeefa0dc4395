/*
 * A wiped node is a new server. "If a server loses any of its persistent state, it cannot safely rejoin the cluster
 * with its prior identity." (Raft thesis §3.8)
 *
 * Its place in the list of init stays the same, and nodes that have missed its removal still take that place for a
 * voter. If they counted its votes or its copies, an old leader could make a majority of wiped nodes. So each server
 * has an identity, which its messages carry: 0 at first, and a random number after a wipe. A configuration names the
 * identity of each node that it adds, and counts no other server at that place (raft_quorum_value()).
 *
 * A wiped node therefore needs few rules of its own. It follows whichever leader it hears, and answers requests for
 * votes as usual. It stands for election only once a configuration in its log names it (prevote.c).
 */
#include "raft_internal.h"

/* If no member has kept its disk, there is nobody to join: the group begins anew, under a new name. */
void
identity_begin(struct raft *r)
{
	if (r->options.never_wiped)
		return;
	for (int i = 0; i < r->count; i++)
		if (r->members.has[i] && node_is_initial_member(r->node, i))
			r->peers[r->self].identity = r->groups->identity;
}

/*
 * What we know of a place is true only of the server that has told us. A late message of the earlier server switches
 * back to that one, which costs a round trip and does no other harm.
 */
void
identity_heard(struct raft *r, int peer, int64_t identity)
{
	struct raft_peer *p = &r->peers[peer];

	if (p->identity == identity)
		return;
	raft_trace(r, "hears another server as %s", node_peer(r->node, peer));
	p->identity = identity;
	p->vote_granted = p->prevote_granted = p->prevote_waits = false;
	if (r->role != ROLE_LEADER)
		return;
	progress_restart(r, peer);
	snapshot_drop(r);
	raft_wake(r);
}
