/*
 * Detours around a cut link. The papers have none, but without them PreVote leaves a gap: a node that has lost only its
 * link with the leader can neither follow that leader nor depose it, since the others are content. Its clients would
 * never be served, although it is part of a connected majority.
 *
 * So a leader looks for another way to a follower that has fallen silent. It sends a probe directly, and one through
 * another follower, and from then on takes the way on which an answer has come. It prefers the direct one, and keeps
 * probing that. The follower answers by the way that its leader has chosen.
 *
 * To the rest of Raft a detour is only a slower link, so safety does not depend on this file. Votes take no detours,
 * and a leader steps down unless it reaches a majority directly (election_timer.c). That majority has a node of every
 * connected majority, so one node in between is always enough.
 *
 * After Alfatafta et al., Toward a Generic Fault Tolerance Technique for Partial Network Partitioning, OSDI 2020.
 */
#include "raft_internal.h"

void
detour_forget(struct raft *r)
{
	for (int i = 0; i < r->count; i++)
		r->peers[i].detour = (struct raft_detour){.via = -1, .direct_ms = raft_now(r)};
}

/* ---- sending ------------------------------------------------------------- */

/* A `via` of -1 is the direct way. */
static void
send_by(struct raft *r, int via, int peer, enum raft_type type, struct raft_message m)
{
	m.from = r->self;
	m.to = peer;
	raft_send(r, via != -1 ? via : peer, type, &m);
}

bool
detour_is_taken(const struct raft *r, int peer)
{
	const struct raft_detour *detour = &r->peers[peer].detour;

	return detour->via != -1 && (r->role == ROLE_LEADER || raft_now(r) < detour->until);
}

void
detour_send(struct raft *r, int peer, json_t *body)
{
	send_by(r, r->peers[peer].detour.via, peer, RAFT_DETOUR, (struct raft_message){.json = body});
	json_decref(body);
}

/* ---- the leader looks for a way ------------------------------------------ */

static bool
is_silent(const struct raft *r, const struct raft_peer *p)
{
	return raft_now(r) >= p->heard_ms + raft_timeout_ms(r);
}

/* Returns the next follower in turn that the leader reaches directly, or -1. */
static int
next_candidate(const struct raft *r, int last)
{
	for (int i = 1; i <= r->count; i++) {
		int peer = (last + i) % r->count;

		if (raft_is_peer(r, peer) && r->peers[peer].detour.via == -1 && !is_silent(r, &r->peers[peer]))
			return peer;
	}
	return -1;
}

void
detour_tick(struct raft *r)
{
	for (int i = 0; i < r->count && !r->limits.patient; i++) {
		struct raft_detour *detour = &r->peers[i].detour;
		bool silent = is_silent(r, &r->peers[i]);

		if (!raft_is_peer(r, i) || raft_now(r) < detour->probe_due || (!silent && detour->via == -1))
			continue;
		detour->probe_due = raft_now(r) + raft_timeout_ms(r);
		if (detour->via != -1)
			send_by(r, -1, i, RAFT_PROBE, (struct raft_message){});
		if (silent && (detour->tried = next_candidate(r, detour->tried)) != -1)
			send_by(r, detour->tried, i, RAFT_PROBE, (struct raft_message){});
	}
}

void
detour_heard(struct raft *r, int peer)
{
	if (r->peers[peer].detour.via == -1)
		r->peers[peer].detour.direct_ms = raft_now(r);
}

/* ---- receiving ----------------------------------------------------------- */

/* Passes on what is meant for another node. Returns whether the message is for this one. */
static bool
has_arrived(struct raft *r, enum raft_type type, const struct raft_message *m)
{
	if (raft_is_peer(r, m->to) && m->from == m->peer)
		raft_send(r, m->to, type, m);
	return m->to == r->self && raft_is_peer(r, m->from);
}

static int
way_of(const struct raft_message *m)
{
	return m->peer != m->from ? m->peer : -1;
}

void
detour_probe(struct raft *r, const struct raft_message *m)
{
	if (has_arrived(r, RAFT_PROBE, m))
		send_by(r, way_of(m), m->from, RAFT_PROBE_OK, (struct raft_message){});
}

void
detour_probe_ok(struct raft *r, const struct raft_message *m)
{
	struct raft_peer *p = &r->peers[m->from];
	int via = way_of(m);

	if (!has_arrived(r, RAFT_PROBE_OK, m) || r->role != ROLE_LEADER || via == p->detour.via ||
	    (via != -1 && !is_silent(r, p)))
		return;
	raft_trace(r, "reaches %s %s%s", node_peer(r->node, m->from), via != -1 ? "through " : "directly",
	    via != -1 ? node_peer(r->node, via) : "");
	p->detour.via = via;
}

/* A node that does not lead takes the detour back for as long as messages keep coming that way. */
void
detour_receive(struct raft *r, const struct raft_message *m)
{
	struct raft_detour *detour = &r->peers[m->from].detour;
	const struct message carried = {
	    .src = node_peer(r->node, m->from),
	    .dest = node_peer(r->node, r->self),
	    .type = json_string_value(json_object_get(m->json, "type")),
	    .msg_id = -1,
	    .in_reply_to = -1,
	    .body = m->json,
	};

	if (!has_arrived(r, RAFT_DETOUR, m) || carried.type == NULL)
		return;
	if (r->role != ROLE_LEADER) {
		detour->via = way_of(m);
		detour->until = raft_now(r) + raft_timeout_ms(r);
	}
	raft_groups_receive(r->groups, &carried);
}
