/*
 * Finding a leader, which the paper leaves to an oracle. Nothing here has to be right: a bad choice fails in discovery.
 *
 * A looking node tells all others how recent its history is. If one of them leads, it follows that one. Otherwise it
 * waits until it has heard from a majority, and chooses the one with the most recent history. A node that has chosen
 * itself goes on looking until a majority has chosen it, too.
 */
#include "zab_internal.h"

constexpr int CANDIDATE_MS = 3 * ZAB_TICK_MS; /* a node that has been silent for so long is not looking any more */

bool
zab_is_quorum(const struct zab *z, int count)
{
	return count > node_count(z->node) / 2;
}

bool
zab_is_more_recent(struct zab_recency a, struct zab_recency than)
{
	return a.current_epoch != than.current_epoch ? a.current_epoch > than.current_epoch
						     : a.last_zxid > than.last_zxid;
}

void
zab_send_looking(struct zab *z)
{
	const struct zab_message m = {.accepted_epoch = z->accepted_epoch, .recency = zab_recency(z)};

	for (int i = 0; i < node_count(z->node); i++)
		if (i != node_index(z->node))
			zab_send(z, i, ZAB_LOOKING, &m);
}

/* Chooses a leader if at least so many nodes are looking, this one included. Of equals the first one wins. */
static void
choose(struct zab *z, int needed)
{
	int64_t now = node_now_ms(z->node);
	int self = node_index(z->node), best = -1, count = 0;

	z->candidates[self] = (struct zab_candidate){.heard_ms = now, .recency = zab_recency(z)};
	for (int i = 0; i < node_count(z->node); i++) {
		if (z->candidates[i].heard_ms == -1 || now - z->candidates[i].heard_ms > CANDIDATE_MS)
			continue;
		count++;
		if (best == -1 || zab_is_more_recent(z->candidates[i].recency, z->candidates[best].recency))
			best = i;
	}
	if (count >= needed && best == self)
		zab_lead(z);
	else if (count >= needed)
		zab_follow(z, best);
}

static void
forget_role(struct zab *z)
{
	zab_close_link(&z->link);
	for (int i = 0; i < node_count(z->node); i++) {
		zab_drop_follower(&z->followers[i]);
		z->followers[i].link = 0;
		z->candidates[i].heard_ms = -1;
	}
	z->role = ROLE_LOOKING;
	z->phase = PHASE_ASK_EPOCH;
	z->since_ms = node_now_ms(z->node);
}

void
zab_look(struct zab *z, const char *reason)
{
	bool was_serving = z->phase == PHASE_BROADCAST;

	node_log(z->node, LOG_LEVEL_DEBUG, "looks for a leader: %s", reason);
	forget_role(z);
	if (was_serving)
		z->program.on_service(z->program.arg, ZAB_NOT_SERVING);
	zab_send_looking(z);
	choose(z, node_count(z->node));
}

void
zab_note_candidate(struct zab *z, const struct zab_message *m)
{
	assert(z->role == ROLE_LOOKING);
	z->candidates[m->from] = (struct zab_candidate){.heard_ms = node_now_ms(z->node), .recency = m->recency};
	choose(z, node_count(z->node));
}

/* The epoch tells whether the message is from after the time when its sender became this node's leader. */
static bool
has_resigned(const struct zab *z, const struct zab_message *m)
{
	return z->role == ROLE_FOLLOWING && m->from == z->link.leader && z->phase > PHASE_ASK_EPOCH &&
	       m->accepted_epoch >= z->accepted_epoch;
}

void
zab_on_looking(struct zab *z, const struct zab_message *m)
{
	if (has_resigned(z, m))
		zab_look(z, "its leader has resigned");
	if (z->role == ROLE_LOOKING)
		zab_note_candidate(z, m);
	else if (z->role == ROLE_LEADING && z->phase > PHASE_ASK_EPOCH)
		zab_send(z, m->from, ZAB_LEADING, &(struct zab_message){});
}

/* A node whose own choice has led to nothing yet changes its mind. */
void
zab_on_leading(struct zab *z, const struct zab_message *m)
{
	if (z->phase != PHASE_ASK_EPOCH || (z->role == ROLE_FOLLOWING && z->link.leader == m->from))
		return;
	forget_role(z);
	zab_follow(z, m->from);
}

/* A majority is enough once the others have had a tick to be heard. */
void
zab_looking_tick(struct zab *z)
{
	zab_send_looking(z);
	if (node_now_ms(z->node) - z->since_ms >= ZAB_TICK_MS)
		choose(z, node_count(z->node) / 2 + 1);
}
