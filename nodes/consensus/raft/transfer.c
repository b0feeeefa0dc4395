/*
 * Leadership transfer (Raft thesis §3.10): a leader hands over to a peer of its choice, without the silence of a
 * time-out.
 *
 *	1. "The prior leader stops accepting new client requests."		forwarding_is_leader()
 *	2. It "fully updates the target server's log to match its own".	replication.c, as ever
 *	3. It "sends a TimeoutNow request to the target server".		transfer_continue()
 *
 * The target then stands for election, and other nodes vote although they have just heard from the leader: see
 * election_vote().
 */
#include "raft_internal.h"

void
raft_transfer(struct raft *r, int peer)
{
	if (r->role != ROLE_LEADER || peer == r->self || !raft_is_voter(r, peer))
		return;
	raft_trace(r, "hands over to %s", node_peer(r->node, peer));
	r->handover.to = peer;
	r->handover.was_tried = true;
	r->handover.end = raft_now(r) + raft_timeout_ms(r);
	raft_arm(r, r->handover.end);
	transfer_continue(r, peer);
}

/* Sent again with each answer of the target until it stands: a lost message is repeated after the next heartbeat. */
void
transfer_continue(struct raft *r, int peer)
{
	if (r->handover.to == peer && r->peers[peer].match_index == log_last(&r->log))
		raft_send(r, peer, RAFT_TIMEOUT_NOW, &(struct raft_message){.term = r->term});
}

/*
 * "If leadership transfer does not complete after about an election timeout, the prior leader aborts the transfer and
 * resumes accepting client requests." (Raft thesis §3.10) A leader that is no voter any more steps down instead.
 */
void
transfer_tick(struct raft *r)
{
	if (r->handover.to == -1 || raft_now(r) < r->handover.end)
		return;
	raft_trace(r, "gives up the transfer to %s", node_peer(r->node, r->handover.to));
	r->handover.to = -1;
	if (membership_must_step_down(r))
		raft_follow(r, r->term, -1);
	else
		raft_requests_reroute(r);
}

/* "This request has the same effect as the target server's election timer firing" (Raft thesis §3.10) */
void
transfer_timeout_now(struct raft *r, const struct raft_message *m)
{
	if (m->term == r->term && r->role == ROLE_FOLLOWER && r->leader == m->peer)
		election_campaign(r, true);
}
