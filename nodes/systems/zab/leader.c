/*
 * The leader's side of the three phases. The leader counts as one of its own followers. Each phase ends when a majority
 * has done its step. A node that comes later goes through the same steps alone, while the others go on.
 */
#include <inttypes.h>
#include <sys/param.h>

#include "zab_internal.h"

constexpr int ESTABLISH_MS = 2 * ZAB_SILENCE_MS; /* for the first two phases */

/* Returns the sender of a message, or NULL unless the message belongs to the link with it. */
static struct zab_follower *
hear_follower(struct zab *z, const struct zab_message *m)
{
	struct zab_follower *f = &z->followers[m->from];

	if (z->role != ROLE_LEADING || f->link != m->link || f->phase == PHASE_ASK_EPOCH)
		return NULL;
	f->heard_ms = node_now_ms(z->node);
	return f;
}

/* Returns whether a majority has come so far. */
static bool
has_quorum(const struct zab *z, enum zab_phase phase, bool needs_promise)
{
	int count = 1;

	for (const struct zab_follower *f = z->followers; f < z->followers + node_count(z->node); f++)
		count += f->phase >= phase && (f->has_promised || !needs_promise);
	return zab_is_quorum(z, count);
}

static void
send_commit(struct zab *z, int i, enum zab_type type)
{
	const struct zab_follower *f = &z->followers[i];

	zab_send(z, i, type, &(struct zab_message){.link = f->link, .zxid = z->history.delivered, .number = f->taken});
}

/* Sends a follower what it needs for its next step, if the leader has come so far itself. */
static void
answer(struct zab *z, int i)
{
	const struct zab_follower *f = &z->followers[i];
	struct zab_message m = {.link = f->link, .accepted_epoch = z->accepted_epoch};

	if (f->phase > z->phase || f->phase == PHASE_ASK_EPOCH)
		return;
	if (f->phase == PHASE_ACCEPT_EPOCH) {
		zab_send(z, i, ZAB_NEW_EPOCH, &m);
	} else if (f->phase == PHASE_SYNCHRONIZATION) {
		m.tail = zab_tail_after(z, f->delivered);
		zab_send(z, i, ZAB_NEW_LEADER, &m);
		json_decref(m.tail.snapshot);
		json_decref(m.tail.entries);
	} else {
		send_commit(z, i, ZAB_COMMIT);
	}
}

/* ---- from phase to phase -------------------------------------------------------- */

static void
propose_epoch(struct zab *z)
{
	int64_t highest = z->accepted_epoch;

	for (int i = 0; i < node_count(z->node); i++)
		highest = MAX(highest, z->followers[i].accepted_epoch);
	zab_accept_epoch(z, highest + 1);
}

/* The leader's own history is the initial history of the epoch. */
static void
begin_epoch(struct zab *z)
{
	uint64_t self = (uint64_t)node_index(z->node) + 1;
	json_auto_t *nothing = json_array();

	if (node_claim(z->node, "leader of epoch", z->accepted_epoch, 0, self) != self)
		node_broken("an epoch has two leaders (%" PRId64 ")", z->accepted_epoch);
	(void)zab_adopt(
	    z, &(struct zab_tail){.epoch = z->accepted_epoch, .after = zab_last_zxid(z), .entries = nothing});
}

static void
begin_broadcast(struct zab *z)
{
	node_log(z->node, LOG_LEVEL_INFO, "leads epoch %" PRId64, z->current_epoch);
	zab_deliver(z, zab_last_zxid(z));
	z->program.on_service(z->program.arg, ZAB_SERVING_AS_LEADER);
}

/* Goes through the phases for which there is a majority. */
static void
advance(struct zab *z)
{
	while (z->phase != PHASE_BROADCAST && has_quorum(z, z->phase + 1, z->phase == PHASE_ACCEPT_EPOCH)) {
		z->phase++;
		if (z->phase == PHASE_ACCEPT_EPOCH)
			propose_epoch(z);
		else if (z->phase == PHASE_SYNCHRONIZATION)
			begin_epoch(z);
		else
			begin_broadcast(z);
		for (int i = 0; i < node_count(z->node); i++)
			if (z->followers[i].phase == z->phase)
				answer(z, i);
	}
}

void
zab_lead(struct zab *z)
{
	assert(z->role == ROLE_LOOKING);
	z->role = ROLE_LEADING;
	z->since_ms = node_now_ms(z->node);
	advance(z);
}

void
zab_drop_follower(struct zab_follower *f)
{
	reorder_clear(&f->early);
	*f = (struct zab_follower){.link = f->link};
}

/* ---- discovery ------------------------------------------------------------------- */

/* A node that has accepted a higher epoch can never follow this one. Without a new election it would stay out. */
void
zab_on_follower_info(struct zab *z, const struct zab_message *m)
{
	struct zab_follower *f = &z->followers[m->from];

	if (z->role == ROLE_LEADING && z->phase > PHASE_ASK_EPOCH && m->accepted_epoch > z->accepted_epoch)
		zab_look(z, "a follower has accepted a higher epoch");
	if (z->role == ROLE_LOOKING)
		zab_note_candidate(z, m);
	if (z->role == ROLE_LEADING && m->link > f->link) {
		zab_drop_follower(f);
		*f = (struct zab_follower){
		    .link = m->link, .phase = PHASE_ACCEPT_EPOCH, .accepted_epoch = m->accepted_epoch};
	}
	if (hear_follower(z, m) == NULL || f->phase != PHASE_ACCEPT_EPOCH)
		return;
	answer(z, m->from);
	advance(z);
}

/* The paper's leader would fetch a more recent history. This one leaves the epoch to the node that has it. */
void
zab_on_ack_epoch(struct zab *z, const struct zab_message *m)
{
	struct zab_follower *f = hear_follower(z, m);

	if (f == NULL || z->phase == PHASE_ASK_EPOCH || f->phase == PHASE_BROADCAST)
		return;
	if (m->accepted_epoch != z->accepted_epoch) /* the link is from an earlier time in which this node led */
		return;
	if (zab_is_more_recent(m->recency, zab_recency(z))) {
		zab_look(z, "a follower has a more recent history");
		return;
	}
	f->phase = PHASE_SYNCHRONIZATION;
	f->has_promised = m->is_promise;
	f->delivered = m->delivered;
	answer(z, m->from);
	advance(z);
}

/* ---- broadcast --------------------------------------------------------------------- */

/* Sends the transactions after a zxid. A follower that needs older ones than the history has must link up again. */
static void
propose(struct zab *z, int i, int64_t after)
{
	struct zab_follower *f = &z->followers[i];
	struct zab_message m = {.link = f->link, .tail.after = after};

	if (after == f->acked)
		f->waiting_ms = node_now_ms(z->node);
	if (after < z->history.before) {
		zab_drop_follower(f);
		return;
	}
	while (m.tail.after < zab_last_zxid(z)) {
		json_auto_t *entries = zab_entries_after(z, m.tail.after, ZAB_BATCH_MAX);

		m.tail.entries = entries;
		zab_send(z, i, ZAB_PROPOSE, &m);
		m.tail.after = zab_zxid_of(json_array_get(entries, json_array_size(entries) - 1));
	}
}

/* Commits up to a zxid, if a majority has it. The leader has stored its own copy before any message leaves. */
static void
commit(struct zab *z, int64_t zxid)
{
	int count = 1;

	for (int i = 0; i < node_count(z->node); i++)
		count += z->followers[i].acked >= zxid;
	if (zxid <= z->history.delivered || !zab_is_quorum(z, count))
		return;
	zab_deliver(z, zxid);
	for (int i = 0; i < node_count(z->node); i++)
		if (z->followers[i].phase == PHASE_BROADCAST)
			send_commit(z, i, ZAB_COMMIT);
}

/* The first one of a link is the paper's ACK-LD. The history may have grown since the follower got it. */
void
zab_on_ack(struct zab *z, const struct zab_message *m)
{
	struct zab_follower *f = hear_follower(z, m);
	bool is_first;

	if (f == NULL || MIN(z->phase, f->phase) < PHASE_SYNCHRONIZATION || m->zxid > zab_last_zxid(z))
		return;
	is_first = f->phase != PHASE_BROADCAST;
	if (!is_first && m->zxid <= f->acked)
		return;
	f->phase = PHASE_BROADCAST;
	f->acked = m->zxid;
	f->waiting_ms = node_now_ms(z->node);
	if (is_first) {
		propose(z, m->from, f->acked);
		answer(z, m->from);
		advance(z);
	}
	for (int i = 0; i < node_count(z->node) && z->phase == PHASE_BROADCAST; i++)
		commit(z, z->followers[i].acked);
}

static bool
is_epoch_full(const struct zab *z)
{
	return zab_last_zxid(z) + 1 >= (z->current_epoch + 1) * ZAB_EPOCH_SIZE;
}

void
zab_broadcast(struct zab *z, json_t *request)
{
	int64_t after = zab_last_zxid(z), zxid = MAX(after, z->current_epoch * ZAB_EPOCH_SIZE) + 1;
	json_auto_t *entry = NULL;
	json_t *transaction;

	assert(z->role == ROLE_LEADING && z->phase == PHASE_BROADCAST);
	if (is_epoch_full(z) || (transaction = z->program.prepare(z->program.arg, zxid, request)) == NULL)
		return;
	entry = json_pack("[I, o]", (json_int_t)zxid, transaction);
	zab_append(z, entry);
	for (int i = 0; i < node_count(z->node); i++)
		if (z->followers[i].phase == PHASE_BROADCAST)
			propose(z, i, after);
	commit(z, zxid);
}

void
zab_on_request(struct zab *z, const struct zab_message *m)
{
	struct zab_follower *f = hear_follower(z, m);
	int64_t end = m->number + (int64_t)json_array_size(m->requests);
	json_auto_t *next = NULL;

	if (f == NULL || MIN(z->phase, f->phase) != PHASE_BROADCAST)
		return;
	if (m->number > f->taken) {
		reorder_keep(&f->early, node_limit(z->node, "zab early", ZAB_EARLY_MAX, 1), m->number, end, m->body);
		return;
	}
	while (f->phase == PHASE_BROADCAST && f->taken < end)
		zab_broadcast(z, json_array_get(m->requests, (size_t)(f->taken++ - m->number)));
	if ((next = reorder_take(&f->early, f->taken)) != NULL)
		zab_handle(z, m->from, next);
}

/* ---- time ---------------------------------------------------------------------------- */

void
zab_leading_tick(struct zab *z)
{
	int64_t now = node_now_ms(z->node);

	for (int i = 0; i < node_count(z->node); i++) {
		struct zab_follower *f = &z->followers[i];

		if (now - f->heard_ms >= ZAB_SILENCE_MS)
			zab_drop_follower(f);
		if (f->phase == PHASE_BROADCAST && now - f->waiting_ms >= ZAB_RESEND_MS)
			propose(z, i, f->acked);
		if (f->phase == PHASE_BROADCAST && z->phase == PHASE_BROADCAST)
			send_commit(z, i, ZAB_PING);
	}
	if (z->phase == PHASE_ASK_EPOCH)
		zab_send_looking(z);
	if (z->phase != PHASE_BROADCAST && now - z->since_ms >= ESTABLISH_MS)
		zab_look(z, "no majority has followed it");
	else if (z->phase == PHASE_BROADCAST && !has_quorum(z, PHASE_BROADCAST, false))
		zab_look(z, "it has lost its majority");
	else if (z->phase == PHASE_BROADCAST && is_epoch_full(z))
		zab_look(z, "its epoch has no more zxids");
}
