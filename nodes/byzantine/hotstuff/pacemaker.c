/*
 * The pacemaker: Algorithm 5 of the paper (HotStuff §6), and all that it leaves to the application. It brings the
 * honest nodes into one term, and tells the leader when to propose.
 *
 * A commit takes the leaders of four consecutive heights. With a new leader for each height, one dead node of four
 * would be among every such four. So a leader has a term of many heights. A term ends in one of two ways:
 *
 * - Its heights are used up. The votes for the last one go to the next leader, which goes on with their QC.
 * - A quorum wants a later term. Each node then sends its highest QC to the new leader, which extends the highest of a
 *   quorum. That suffices for every honest node's lock, since a quorum knows the QC of a locked block.
 *
 * Nodes tell all others which term they want, and follow f + 1 of them, as in Bracha's reliable broadcast. So if one
 * honest node begins a term, all do, however long a partition has lasted. This takes O(n^2) messages.
 */
#include <sys/param.h>

#include "hotstuff_internal.h"

/* So many QCs count as progress while a request waits. An honest leader needs four: one was under way. */
constexpr int STEPS_MAX = 6;

/* The time-out for a suspect leader. Otherwise a dead or deaf node would cost a full one whenever its turn comes. */
constexpr int SUSPECT_MS = LEADER_TIMEOUT_MIN_MS / 2;

/* ---- terms --------------------------------------------------------------- */

int64_t
hotstuff_term_of(const struct hotstuff *h, int64_t height)
{
	return height / h->term_heights;
}

int
hotstuff_leader(const struct hotstuff *h, int64_t term)
{
	assert(term >= 0);
	return (int)(term % node_count(h->node));
}

int
hotstuff_leader_at(const struct hotstuff *h, int64_t height)
{
	return hotstuff_leader(h, hotstuff_term_of(h, height));
}

static struct hotstuff_peer *
self(const struct hotstuff *h)
{
	return &h->peers[node_index(h->node)];
}

static struct hotstuff_peer *
current_leader(const struct hotstuff *h)
{
	return &h->peers[hotstuff_leader(h, h->pacemaker.term)];
}

/* A leader is suspect if its last term timed out unnoticed by it: a node that hears the others joins their wish. */
static bool
leader_is_suspect(const struct hotstuff *h)
{
	return current_leader(h)->wanted < current_leader(h)->replaced_in;
}

static void
restart_timer(struct hotstuff *h)
{
	h->pacemaker.since_ms = node_now_ms(h->node);
	h->pacemaker.longest_ms = 0;
	h->pacemaker.steps = 0;
}

/* Blocks of the old term may be left behind, so requests are proposed anew. One that comes twice is executed once. */
static void
enter_term(struct hotstuff *h, int64_t term)
{
	assert(term > h->pacemaker.term);
	h->pacemaker.term = term;
	self(h)->wanted = MAX(self(h)->wanted, term);
	pending_propose_anew(&h->pending);
	restart_timer(h);
	hotstuff_store_term(h);
}

void
hotstuff_pass_height(struct hotstuff *h, int64_t height)
{
	if (hotstuff_term_of(h, height + 1) > h->pacemaker.term)
		enter_term(h, hotstuff_term_of(h, height + 1));
}

/* ---- watching the leader ------------------------------------------------- */

/* A new QC gives the leader more time, but not for ever. So it cannot serve some nodes and starve another. */
static void
note_step(struct hotstuff *h)
{
	struct hotstuff_pacemaker *p = &h->pacemaker;
	int64_t now = node_now_ms(h->node);

	if (p->steps == STEPS_MAX)
		return;
	p->steps++;
	p->longest_ms = MAX(p->longest_ms, now - p->since_ms);
	p->since_ms = now;
}

void
hotstuff_update_qc_high(struct hotstuff *h, const struct hotstuff_qc *qc)
{
	if (qc->id.height <= h->qc_high.id.height)
		return;
	hotstuff_qc_set(&h->qc_high, qc);
	note_step(h);
	hotstuff_pass_height(h, qc->id.height);
}

void
hotstuff_oldest_done(struct hotstuff *h)
{
	struct hotstuff_pacemaker *p = &h->pacemaker;

	if (p->steps > 0)
		p->timeout_ms = leader_timeout_learn(p->timeout_ms, p->longest_ms);
	restart_timer(h);
}

/* ---- replacing the leader ------------------------------------------------ */

/* Returns the highest term such that so many nodes want it or a later one. */
static int64_t
wanted_by(const struct hotstuff *h, int enough)
{
	int64_t highest = 0;

	for (int i = 0; i < node_count(h->node); i++) {
		int64_t term = h->peers[i].wanted;
		int count = 0;

		for (int k = 0; k < node_count(h->node); k++)
			if (h->peers[k].wanted >= term)
				count++;
		if (count >= enough)
			highest = MAX(highest, term);
	}
	return highest;
}

/* The node goes on voting in its term. If it is alone with its wish, the others lose nothing. */
static void
want_term(struct hotstuff *h, int64_t term)
{
	self(h)->wanted = term;
	hotstuff_store_term(h);
	hotstuff_send(h, SIGNED_TO_ALL, MESSAGE_TIMEOUT, &(struct hotstuff_message){.wanted = term});
}

/* The paper's onNextSyncView(). The time-out grows with each failed term, so in the end it suffices in any network. */
static void
synchronize(struct hotstuff *h)
{
	struct hotstuff_pacemaker *p = &h->pacemaker;
	int64_t term = wanted_by(h, h->faulty + 1);

	if (term > self(h)->wanted)
		want_term(h, term);
	term = wanted_by(h, h->quorum);
	if (term <= p->term)
		return;
	node_log(h->node, LOG_LEVEL_INFO, "term %lld begins after a time-out", (long long)term);
	if (!leader_is_suspect(h))
		p->timeout_ms += MIN(p->timeout_ms, LEADER_TIMEOUT_MAX_MS);
	current_leader(h)->replaced_in = p->term + 1;
	enter_term(h, term);
	hotstuff_send_new_view(h);
}

void
hotstuff_on_timeout(struct hotstuff *h, const struct hotstuff_message *m)
{
	if (m->wanted <= h->peers[m->signer].wanted || m->wanted > hotstuff_term_of(h, ORDINAL_MAX))
		return;
	h->peers[m->signer].wanted = m->wanted;
	synchronize(h);
}

/* A node asks for the next term only, so one that is cut off does not run ahead. */
void
hotstuff_pacemaker_tick(struct hotstuff *h)
{
	const struct hotstuff_pacemaker *p = &h->pacemaker;
	int64_t timeout_ms = leader_is_suspect(h) ? SUSPECT_MS : p->timeout_ms;

	if (h->pending.count == 0) {
		restart_timer(h);
	} else if (node_now_ms(h->node) - p->since_ms >= timeout_ms && self(h)->wanted == p->term) {
		want_term(h, p->term + 1);
		synchronize(h);
	}
}

/* ---- the new leader ------------------------------------------------------ */

/* Returns whether the height after b_leaf is in an earlier term, so that the next block must skip heights. */
static bool
has_gap(const struct hotstuff *h)
{
	return hotstuff_term_of(h, h->qc_high.id.height + 1) < h->pacemaker.term;
}

void
hotstuff_send_new_view(struct hotstuff *h)
{
	const struct hotstuff_message m = {.term = h->pacemaker.term, .qc = h->qc_high};

	if (has_gap(h))
		hotstuff_send(h, hotstuff_leader(h, m.term), MESSAGE_NEW_VIEW, &m);
}

/* The paper's onReceiveNewView(). The message may overtake the beginning of its term. */
void
hotstuff_on_new_view(struct hotstuff *h, const struct hotstuff_message *m)
{
	struct hotstuff_peer *peer = &h->peers[m->signer];

	if (m->term < peer->new_view_term || !hotstuff_qc_is_valid(h, SUBJECT_BLOCK, &m->qc))
		return;
	peer->new_view_term = m->term;
	peer->new_view_qc = m->qc.id.height;
	hotstuff_update(h, &m->qc);
}

/* A NEW-VIEW only counts once qc_high has caught up with it: the leader may have to fetch blocks first. */
static bool
has_new_views(const struct hotstuff *h)
{
	int count = 1; /* its own */

	for (int i = 0; i < node_count(h->node); i++)
		if (h->peers[i].new_view_term == h->pacemaker.term && h->peers[i].new_view_qc <= h->qc_high.id.height)
			count++;
	return count >= h->quorum;
}

/* Without requests the leader proposes empty blocks until all nodes can execute the last one. Then it falls silent. */
bool
hotstuff_beat(struct hotstuff *h)
{
	int64_t term = h->pacemaker.term;
	int64_t height = has_gap(h) ? term * h->term_heights : h->qc_high.id.height + 1;
	const struct hotstuff_block *b_leaf;

	if (hotstuff_leader(h, term) != node_index(h->node) || height <= h->voted.height)
		return false;
	b_leaf = hotstuff_find(h, h->qc_high.id);
	if (b_leaf == NULL || (has_gap(h) && !has_new_views(h)))
		return false;
	if (b_leaf->quiet == HOTSTUFF_FLUSH && !pending_has_new(&h->pending))
		return false;
	hotstuff_propose(h, height);
	return true;
}
