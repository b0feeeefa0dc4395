/*
 * The leader of a partition. It appends what producers send, and followers fetch it. A fetch also says how much the
 * follower has stored, so the leader knows how far all in-sync replicas have come: the high watermark.
 */
#include <string.h>
#include <sys/param.h>

#include "isr_internal.h"

constexpr size_t FETCH_BYTES = (size_t)1 << 20; /* an answer to a fetch ends with the entry that reaches this size */

static int
replica_count(const struct isr_partition *p)
{
	return (int)p->broker->options.replication_factor;
}

/* Appends the entry of a producer at that node. */
static void
append(struct isr_partition *p, int node, struct isr_entry entry)
{
	json_auto_t *entries = NULL;

	entry.epoch = p->state.leader_epoch;
	entry.node = node;
	entries = json_pack("[o]", isr_entry_encode(p->broker->node, &entry));
	isr_storage_append(p, entries);
}

/* ---- the beginning of an epoch ------------------------------------------- */

/*
 * Entries of earlier epochs are committed only together with one of this epoch, as in Raft (section 5.4.2), because
 * verifies_log() compares logs by their last entries. The marker is such an entry: a commit of no offsets.
 */
static void
append_marker(struct isr_partition *p)
{
	struct isr_broker *b = p->broker;
	json_auto_t *none = json_object();
	struct isr_entry marker = {.producer = b->process, .sequence = ++b->last_sequence, .offsets = none};

	append(p, node_index(b->node), marker);
}

static void
become_leader(struct isr_partition *p)
{
	p->is_unverified = false;
	p->leads = true;
	if (p->log.high_watermark < p->log.end_offset)
		append_marker(p);
	p->epoch_start_offset = p->log.end_offset;
}

/*
 * At most one file is damaged, so this log or that of another member of the ISR has all committed entries. Then the
 * more up-to-date one has them (Raft, section 5.4.1). A member with a new incarnation is the one that lost its file.
 */
static bool
verifies_log(const struct isr_partition *p, int replica, const struct isr_message *fetch)
{
	int64_t last_epoch = isr_log_epoch_before(&p->log, p->log.end_offset);

	if (p->state.isr[replica] == 0)
		return false;
	if (p->state.isr[replica] != fetch->incarnation)
		return true;
	if (last_epoch != fetch->last_fetched_epoch)
		return last_epoch > fetch->last_fetched_epoch;
	return p->log.end_offset >= fetch->fetch_offset;
}

/* Returns whether the ISR has a member besides this node and the given one. */
static bool
has_member_besides(const struct isr_partition *p, int node)
{
	for (int r = 0; r < replica_count(p); r++)
		if (p->state.isr[r] != 0 && r != p->own_replica && isr_replica_node(p, r) != node)
			return true;
	return false;
}

/* If the previous leader wrote this log's last entry, it has stored the whole log. These two may be the whole ISR. */
static bool
is_whole_log_committed(const struct isr_partition *p, int previous_leader)
{
	return isr_is_in_sync(p) && !has_member_besides(p, previous_leader) &&
	       isr_log_epoch_before(&p->log, p->log.end_offset) == p->state.leader_epoch - 1;
}

/* The previous leader counts as lagging. The other members of the ISR have one isr_lag_ms() to find the new one. */
void
isr_on_elected(struct isr_partition *p, int previous_leader)
{
	struct node *n = p->broker->node;

	for (int r = 0; r < replica_count(p); r++) {
		bool is_expected = p->state.isr[r] != 0 && isr_replica_node(p, r) != previous_leader;

		p->followers[r] = (struct isr_follower){
		    .incarnation = p->state.isr[r],
		    .caught_up_ms = is_expected ? node_now_ms(n) : ISR_NEVER,
		    .target_ms = ISR_NEVER,
		};
	}
	for (int node = 0; node < node_count(n); node++)
		if (node != node_index(n))
			isr_message_send(p, node, &(struct isr_message){.type = ISR_NEW_EPOCH});
	if (is_whole_log_committed(p, previous_leader))
		isr_log_commit(p, p->log.end_offset);
	if (!p->is_unverified || !has_member_besides(p, node_index(n)) || p->broker->options.unclean_leader_election)
		become_leader(p);
}

/* ---- the in-sync replicas and the high watermark ------------------------- */

static bool
keeps_up(const struct isr_partition *p, const struct isr_follower *f)
{
	return node_now_ms(p->broker->node) - f->caught_up_ms <= isr_lag_ms(p);
}

/*
 * A follower may join only with all committed entries. A new leader's high watermark may be behind that of the old
 * one, so anything before the start of its epoch may be committed.
 */
static bool
has_all_committed(const struct isr_partition *p, const struct isr_follower *f)
{
	return f->end_offset >= p->log.high_watermark && f->end_offset >= p->epoch_start_offset;
}

int
isr_wanted(const struct isr_partition *p, int64_t isr[ISR_REPLICAS_MAX])
{
	int size = 0;

	memset(isr, 0, ISR_REPLICAS_MAX * sizeof(*isr));
	for (int r = 0; r < replica_count(p); r++) {
		const struct isr_follower *f = &p->followers[r];

		if (r == p->own_replica)
			isr[r] = p->broker->incarnation;
		else if (keeps_up(p, f) && (f->incarnation == p->state.isr[r] || has_all_committed(p, f)))
			isr[r] = f->incarnation;
		size += isr[r] != 0;
	}
	return size;
}

/* Returns how much this incarnation of a follower is known to have. Incarnation 0 is nobody, and holds nothing back. */
static int64_t
stored_by(const struct isr_follower *f, int64_t incarnation)
{
	if (incarnation == 0)
		return INT64_MAX;
	return incarnation == f->incarnation ? f->end_offset : 0;
}

/*
 * While a change of the ISR has no answer, the service may have the old set or the new one, so both count. The leader
 * also waits for any other follower that keeps up. Under a steady load that one could otherwise never join.
 */
static int64_t
stored_by_all(const struct isr_partition *p)
{
	int64_t offset = p->log.end_offset;

	for (int r = 0; r < replica_count(p); r++) {
		const struct isr_follower *f = &p->followers[r];

		if (r == p->own_replica)
			continue;
		offset = MIN(offset, stored_by(f, p->state.isr[r]));
		offset = MIN(offset, stored_by(f, p->proposed_isr[r]));
		if (keeps_up(p, f))
			offset = MIN(offset, f->end_offset);
	}
	return offset;
}

/* Answers the request that a producer has given this name. Steals the result. */
static void
respond(struct isr_partition *p, int node, const struct isr_entry *name, json_t *result)
{
	isr_message_send(p, node, &(struct isr_message){.type = ISR_RESPONSE, .entry = *name, .result = result});
	json_decref(result);
}

static void
acknowledge(struct isr_partition *p, int64_t offset)
{
	const struct isr_slot *slot = &p->log.slots[offset];
	json_t *result = json_object();

	if (slot->entry.key != NULL)
		json_object_set_new(result, "offset", json_integer(slot->key_offset));
	respond(p, slot->entry.node, &slot->entry, result);
}

/* The first leader, and one that was elected uncleanly, commit nothing until they have made an ISR of their own. */
void
isr_advance_high_watermark(struct isr_partition *p)
{
	int64_t offset = p->log.high_watermark, stored = stored_by_all(p);

	assert(p->leads);
	if (!isr_is_in_sync(p) || stored < p->epoch_start_offset)
		return;
	isr_log_commit(p, stored);
	for (; p->broker->options.acks_all && offset < p->log.high_watermark; offset++)
		acknowledge(p, offset);
}

/* ---- followers ----------------------------------------------------------- */

static void
answer_fetch(struct isr_partition *p, int replica)
{
	struct isr_follower *f = &p->followers[replica];
	size_t bytes = node_limit(p->broker->node, "fetch bytes", FETCH_BYTES, 1000);
	json_auto_t *entries = isr_log_read(&p->log, f->end_offset, bytes);
	struct isr_message answer = {
	    .type = ISR_FETCHED,
	    .fetch_offset = f->end_offset,
	    .last_fetched_epoch = f->last_fetched_epoch,
	    .entries = entries,
	    .high_watermark = p->log.high_watermark,
	    .verified = has_all_committed(p, f) ? f->process : 0,
	    .answered_ms = node_now_ms(p->broker->node),
	    .network_lag_ms = p->network_lag_ms,
	};

	f->waits = false;
	isr_message_send(p, isr_replica_node(p, replica), &answer);
}

static void
answer_waiting_fetches(struct isr_partition *p)
{
	for (int r = 0; r < replica_count(p); r++)
		if (p->followers[r].waits)
			answer_fetch(p, r);
}

/*
 * One leader has written all entries of an epoch. So two logs with the same epoch at one offset are equal up to there.
 * If the follower's last entry is not in this log, the answer names the last epoch that both may share (KIP-279).
 */
static bool
refuse_if_diverging(struct isr_partition *p, const struct isr_message *fetch)
{
	struct isr_message answer = *fetch;

	answer.type = ISR_DIVERGING;
	answer.diverging = p->broker->steps.answer_end_of_epoch(&p->log, fetch->last_fetched_epoch);
	if (answer.diverging.epoch == fetch->last_fetched_epoch && answer.diverging.end_offset >= fetch->fetch_offset)
		return false;
	isr_message_send(p, fetch->sender, &answer);
	return true;
}

/*
 * Under a steady load a follower never reaches the end of the log. It is enough to reach where that was at an earlier
 * fetch. This target stays until it is reached, or repeated fetches in a slow network would keep moving it.
 */
static void
note_progress(const struct isr_partition *p, struct isr_follower *f, const struct isr_message *fetch)
{
	int64_t now_ms = node_now_ms(p->broker->node);

	f->end_offset = fetch->fetch_offset;
	f->last_fetched_epoch = fetch->last_fetched_epoch;
	if (f->end_offset < f->target_offset)
		return;
	f->caught_up_ms = f->end_offset == p->log.end_offset ? now_ms : MAX(f->caught_up_ms, f->target_ms);
	f->target_ms = now_ms;
	f->target_offset = p->log.end_offset;
}

/*
 * A fetch that finds nothing new waits for the next entry, or for the next tick. While this log is unverified, a member
 * with a more up-to-date log gets no answer, and so it takes over.
 *
 * If two processes of one follower fetch in an epoch, either may be the dead one, and the living one may have lost what
 * the other had stored. A new epoch settles both, since a dead process never learns of it (the race of KIP-903).
 */
void
isr_on_fetch(struct isr_partition *p, const struct isr_message *m)
{
	int replica = isr_replica_of(p, m->sender);
	struct isr_follower *f;

	if (replica == -1)
		return;
	if (!p->leads && verifies_log(p, replica, m))
		become_leader(p);
	if (!p->leads || refuse_if_diverging(p, m))
		return;
	f = &p->followers[replica];
	if (f->process != 0 && f->process != m->process) {
		isr_resign(p);
		return;
	}
	if (f->incarnation != m->incarnation)
		*f = (struct isr_follower){
		    .incarnation = m->incarnation, .caught_up_ms = ISR_NEVER, .target_ms = ISR_NEVER};
	f->process = m->process;
	isr_lag_measure(p, replica, m);
	if (m->fetch_offset < f->end_offset)
		return; /* a later fetch has overtaken it */
	note_progress(p, f, m);
	isr_advance_high_watermark(p);
	f->waits = true;
	if (f->end_offset < p->log.end_offset)
		answer_fetch(p, replica);
}

void
isr_leader_tick(struct isr_partition *p)
{
	isr_advance_high_watermark(p);
	answer_waiting_fetches(p);
}

/* ---- producers and consumers --------------------------------------------- */

/* A producer repeats an entry until it is acknowledged, also to the next leader. The log has it only once. */
void
isr_on_produce(struct isr_partition *p, const struct isr_message *m)
{
	int64_t offset = isr_log_find(&p->log, &m->entry);

	if (offset == -1) {
		offset = p->log.end_offset;
		append(p, m->sender, m->entry);
		answer_waiting_fetches(p);
	}
	if (offset < p->log.high_watermark || !p->broker->options.acks_all)
		acknowledge(p, offset);
	isr_advance_high_watermark(p);
}

/* A new leader answers no reads while it might show less than the old one did. The reader asks again. */
static bool
may_read(const struct isr_partition *p)
{
	return p->log.high_watermark >= p->epoch_start_offset;
}

void
isr_on_consume(struct isr_partition *p, const struct isr_message *m)
{
	if (may_read(p))
		respond(p, m->sender, &m->entry, p->broker->steps.poll(&p->log, m->entry.offsets));
}

void
isr_on_offset_fetch(struct isr_partition *p, const struct isr_message *m)
{
	json_t *result, *unused;
	const char *key;

	if (!may_read(p))
		return;
	result = json_object();
	json_object_foreach (m->entry.offsets, key, unused) {
		json_t *committed = json_object_get(p->log.group_offsets, key);

		if (committed != NULL)
			json_object_set(result, key, committed);
	}
	respond(p, m->sender, &m->entry, result);
}
