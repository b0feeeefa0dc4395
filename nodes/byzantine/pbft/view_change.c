/*
 * Replaces a primary (PBFT §4.4). A node that has waited for too long stops voting, and shows what it has prepared.
 * The next primary begins its view by passing on such messages of a quorum. A committed batch was prepared by a
 * quorum, too, so an honest node among these shows it. Every node works out by itself which batches are carried over.
 */
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "memory.h"
#include "pbft_internal.h"

constexpr int64_t VIEW_MAX_MS = (int64_t)1 << 40; /* only so that the number does not overflow */

/* ---- checking proofs ----------------------------------------------------- */

/*
 * Reads and checks a VIEW-CHANGE: its checkpoint and each prepared batch need a valid certificate. The batches must be
 * of earlier views, in the window after that checkpoint, and in the order of their slots.
 */
static bool
read_view_change(const struct pbft *p, const struct pbft_message *m, struct pbft_view_change *change)
{
	int64_t last_slot;

	*change = (struct pbft_view_change){.view = m->view, .json = m->json};
	if (json_array_size(m->prepared) > PBFT_WINDOW)
		return false;
	if (!json_is_null(m->checkpoint) &&
	    !pbft_read_certificate(p, m->checkpoint, VOTE_CHECKPOINT, &change->checkpoint))
		return false;
	last_slot = change->checkpoint.slot;
	for (size_t i = 0; i < json_array_size(m->prepared); i++) {
		struct pbft_certificate *prepared = &change->prepared[change->prepared_count++];

		if (!pbft_read_certificate(p, json_array_get(m->prepared, i), VOTE_PREPARE, prepared))
			return false;
		if (prepared->view >= m->view)
			return false;
		if (prepared->slot <= last_slot || prepared->slot > change->checkpoint.slot + p->window)
			return false;
		last_slot = prepared->slot;
	}
	return true;
}

/*
 * Reads and checks a NEW-VIEW: it needs valid view changes of a quorum, all for its view. They must be in the order of
 * their signers, so that none counts twice. `new_view` has room for one of each node.
 */
static bool
read_new_view(const struct pbft *p, const struct pbft_message *m, struct pbft_new_view *new_view)
{
	struct pbft_message change;
	int last_signer = -1;

	for (size_t i = 0; i < json_array_size(m->changes); i++) {
		if (!pbft_decode(p, MESSAGE_VIEW_CHANGE, json_array_get(m->changes, i), &change))
			return false;
		if (change.signer <= last_signer || change.view != m->view)
			return false;
		if (!read_view_change(p, &change, &new_view->changes[new_view->change_count++]))
			return false;
		last_signer = change.signer;
	}
	return new_view->change_count >= p->quorum;
}

/* ---- what a new view carries over ---------------------------------------- */

/* Returns the latest stable checkpoint in V. Its slot is the paper's min-s. */
static const struct pbft_certificate *
latest_checkpoint(const struct pbft_new_view *m)
{
	const struct pbft_certificate *latest;

	assert(m->change_count > 0);
	latest = &m->changes[0].checkpoint;
	for (int i = 1; i < m->change_count; i++)
		if (m->changes[i].checkpoint.slot > latest->slot)
			latest = &m->changes[i].checkpoint;
	return latest;
}

/* Returns the paper's max-s: the highest slot that is prepared in V, and at least min-s. */
static int64_t
last_prepared_slot(const struct pbft_new_view *m)
{
	int64_t last = latest_checkpoint(m)->slot;

	for (int i = 0; i < m->change_count; i++)
		for (int k = 0; k < m->changes[i].prepared_count; k++)
			last = MAX(last, m->changes[i].prepared[k].slot);
	return last;
}

/* Returns the certificate of the highest view that V has for a slot, or NULL if it has none. */
static const struct pbft_certificate *
highest_prepared(const struct pbft_new_view *m, int64_t slot)
{
	const struct pbft_certificate *highest = NULL;

	for (int i = 0; i < m->change_count; i++) {
		for (int k = 0; k < m->changes[i].prepared_count; k++) {
			const struct pbft_certificate *prepared = &m->changes[i].prepared[k];

			if (prepared->slot == slot && (highest == NULL || prepared->view > highest->view))
				highest = prepared;
		}
	}
	return highest;
}

/*
 * The paper's O. Each slot after min-s, up to max-s, gets the batch that was prepared in the highest view. A gap gets
 * an empty batch, the paper's null request. A node that lags accepts more of them each time that its window moves.
 */
void
pbft_carry_over(struct pbft *p)
{
	json_auto_t *empty = NULL;
	int64_t min_s;

	if (p->view == 0)
		return;
	min_s = latest_checkpoint(&p->new_view)->slot;
	p->carried = last_prepared_slot(&p->new_view);
	assert(p->carried <= min_s + p->window);
	empty = json_array();
	for (int64_t slot = min_s + 1; slot <= min_s + p->window; slot++) {
		const struct pbft_certificate *prepared = highest_prepared(&p->new_view, slot);

		pbft_check_carried(p, slot, prepared != NULL ? prepared->digest : 0);
		if (slot <= p->carried)
			pbft_accept(p, slot, prepared != NULL ? prepared->batch : empty);
	}
}

/* ---- entering a view ----------------------------------------------------- */

static void
keep_new_view(struct pbft *p, const struct pbft_new_view *m)
{
	size_t bytes = (size_t)m->change_count * sizeof(*m->changes);

	json_decref(p->new_view.json);
	free(p->new_view.changes);
	p->new_view = *m;
	p->new_view.json = json_incref(m->json);
	p->new_view.changes = memory_alloc(bytes);
	memcpy(p->new_view.changes, m->changes, bytes);
}

/* The pre-prepares of the old view are void. Its certificates stay, for later view changes. */
static void
forget_proposals(struct pbft *p)
{
	for (int i = 0; i < p->window; i++) {
		json_decref(p->slots[i].batch);
		p->slots[i].batch = NULL;
	}
	pending_propose_anew(&p->pending);
}

static void
restart_timers(struct pbft *p)
{
	p->waiting_ms = node_now_ms(p->node);
	p->moved_ms = node_now_ms(p->node);
}

/* A node that wants a still later view enters this one only to listen. */
static void
enter_view(struct pbft *p, const struct pbft_new_view *m)
{
	assert(m->view > p->view);
	p->view = m->view;
	p->wanted = MAX(p->wanted, m->view);
	keep_new_view(p, m);
	forget_proposals(p);
	restart_timers(p);
	node_log(p->node, LOG_LEVEL_INFO, "view %lld has begun", (long long)p->view);
	pbft_store_new_view(p);
	pbft_stabilize(p, latest_checkpoint(m));
	pbft_carry_over(p);
}

void
pbft_on_new_view(struct pbft *p, const struct pbft_message *m)
{
	struct pbft_new_view new_view = {.view = m->view, .json = m->json};

	if (m->view <= p->view || m->signer != pbft_primary(p, m->view))
		return;
	new_view.changes = memory_alloc((size_t)node_count(p->node) * sizeof(*new_view.changes));
	if (read_new_view(p, m, &new_view))
		enter_view(p, &new_view);
	free(new_view.changes);
}

static json_t *
sign_new_view(const struct pbft *p, const struct pbft_new_view *new_view)
{
	json_auto_t *changes = json_array();
	const struct pbft_message m = {.view = new_view->view, .changes = changes};

	for (int i = 0; i < new_view->change_count; i++)
		json_array_append(changes, new_view->changes[i].json);
	return node_sign(p->node, pbft_encode(p, MESSAGE_NEW_VIEW, &m));
}

/* At the primary of the wanted view: begins it, once a quorum wants it. */
static void
try_to_begin_view(struct pbft *p)
{
	struct pbft_new_view m = {.view = p->wanted};

	if (!pbft_has_left(p) || pbft_primary(p, p->wanted) != node_index(p->node))
		return;
	m.changes = memory_alloc((size_t)node_count(p->node) * sizeof(*m.changes));
	for (int i = 0; i < node_count(p->node); i++)
		if (p->peers[i].view_change.view == m.view)
			m.changes[m.change_count++] = p->peers[i].view_change;
	if (m.change_count >= p->quorum) {
		m.json = sign_new_view(p, &m);
		enter_view(p, &m);
		signed_send(&p->records, SIGNED_TO_ALL, m.json);
	}
	free(m.changes);
}

/* ---- leaving a view ------------------------------------------------------ */

static void
keep_view_change(struct pbft *p, int signer, const struct pbft_view_change *m)
{
	struct pbft_view_change *last = &p->peers[signer].view_change;

	assert(m->view > last->view);
	json_decref(last->json);
	*last = *m;
	json_incref(last->json);
}

/* Shows the others what this node has prepared since its stable checkpoint. */
static void
send_view_change(struct pbft *p)
{
	json_auto_t *prepared = json_array();
	const struct pbft_message m = {
	    .view = p->wanted, .checkpoint = p->stable > 0 ? p->checkpoint.json : json_null(), .prepared = prepared};
	struct pbft_view_change own = {.view = p->wanted, .checkpoint = p->checkpoint};

	for (int64_t slot = p->stable + 1; pbft_in_window(p, slot); slot++) {
		const struct pbft_certificate *prepares = &pbft_slot(p, slot)->prepared;

		if (prepares->json != NULL) {
			own.prepared[own.prepared_count++] = *prepares;
			json_array_append(prepared, prepares->json);
		}
	}
	own.json = node_sign(p->node, pbft_encode(p, MESSAGE_VIEW_CHANGE, &m));
	keep_view_change(p, node_index(p->node), &own);
	signed_send(&p->records, SIGNED_TO_ALL, own.json);
}

/* It doubles with each view that executes nothing (PBFT §4.5.2), so in the end it suffices in any network. */
static int64_t
view_timeout_ms(const struct pbft *p)
{
	return p->view_ms > 0 ? p->view_ms : p->timeout_ms;
}

void
pbft_leave(struct pbft *p, int64_t view)
{
	assert(view > p->view && view >= p->wanted);
	p->wanted = view;
	p->view_ms = MIN(2 * view_timeout_ms(p), VIEW_MAX_MS);
	p->timeout_ms = leader_timeout_limit(2 * p->timeout_ms);
	restart_timers(p);
	pbft_store_wanted(p);
	send_view_change(p);
	try_to_begin_view(p);
}

/* Returns how many nodes want that view or a later one. */
static int
count_wanting(const struct pbft *p, int64_t view)
{
	int count = 0;

	for (int i = 0; i < node_count(p->node); i++)
		if (p->peers[i].view_change.view >= view)
			count++;
	return count;
}

/* Returns the highest view that f + 1 nodes want, or this node itself. So liars alone change no view. */
static int64_t
honestly_wanted_view(const struct pbft *p)
{
	int64_t highest = p->wanted;

	for (int i = 0; i < node_count(p->node); i++) {
		int64_t view = p->peers[i].view_change.view;

		if (view > highest && count_wanting(p, view) >= p->faulty + 1)
			highest = view;
	}
	return highest;
}

/* A node follows f + 1 others without waiting for its own time-out, since one of them is honest (PBFT §4.5.2). */
void
pbft_on_view_change(struct pbft *p, const struct pbft_message *m)
{
	struct pbft_view_change change;
	int64_t view;

	if (m->signer == node_index(p->node) || m->view <= p->peers[m->signer].view_change.view)
		return;
	if (!read_view_change(p, m, &change))
		return;
	keep_view_change(p, m->signer, &change);
	view = honestly_wanted_view(p);
	if (view > p->wanted)
		pbft_leave(p, view);
	else
		try_to_begin_view(p);
}

/* The time of a new primary only runs once a quorum wants it. So a node that is cut off does not run ahead. */
static bool
waits_for_primary(const struct pbft *p)
{
	if (pbft_has_left(p))
		return count_wanting(p, p->wanted) >= p->quorum;
	return p->pending.count > 0;
}

void
pbft_view_tick(struct pbft *p)
{
	int64_t now = node_now_ms(p->node);

	if (!waits_for_primary(p))
		p->waiting_ms = now;
	else if (now - p->waiting_ms >= view_timeout_ms(p))
		pbft_leave(p, p->wanted + 1);
}
