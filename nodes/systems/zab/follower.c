/* The follower's side of the three phases. Until the last one, it repeats its last message at each tick. */
#include <sys/param.h>

#include "zab_internal.h"

/* Returns whether a message belongs to this node's link. If so, the leader is alive. */
static bool
hears_leader(struct zab *z, const struct zab_message *m)
{
	if (z->role != ROLE_FOLLOWING || m->from != z->link.leader || m->link != z->link.number)
		return false;
	z->since_ms = node_now_ms(z->node);
	return true;
}

/* Tells the leader how far this node has come. */
static void
report(struct zab *z)
{
	static const enum zab_type types[] = {
	    [PHASE_ASK_EPOCH] = ZAB_FOLLOWER_INFO,
	    [PHASE_ACCEPT_EPOCH] = ZAB_ACK_EPOCH,
	    [PHASE_SYNCHRONIZATION] = ZAB_ACK,
	    [PHASE_BROADCAST] = ZAB_ACK,
	};
	const struct zab_message m = {
	    .link = z->link.number,
	    .accepted_epoch = z->accepted_epoch,
	    .recency = zab_recency(z),
	    .is_promise = z->link.is_promise,
	    .delivered = z->history.delivered,
	    .zxid = zab_last_zxid(z),
	};

	zab_send(z, z->link.leader, types[z->phase], &m);
}

/* ---- discovery ----------------------------------------------------------- */

void
zab_close_link(struct zab_link *link)
{
	reorder_clear(&link->early);
	json_decref(link->requests);
	*link = (struct zab_link){};
}

void
zab_follow(struct zab *z, int leader)
{
	assert(z->role == ROLE_LOOKING);
	z->link = (struct zab_link){.leader = leader, .number = ++z->links, .requests = json_array()};
	z->role = ROLE_FOLLOWING;
	z->since_ms = node_now_ms(z->node);
	report(z);
}

/*
 * Two leaders may propose the same epoch, and only one may get this node's promise for it. Without a promise the node
 * can still follow a leader that has those of a majority.
 */
void
zab_on_new_epoch(struct zab *z, const struct zab_message *m)
{
	if (m->accepted_epoch < z->accepted_epoch || !hears_leader(z, m) || z->phase != PHASE_ASK_EPOCH)
		return;
	z->link.is_promise = m->accepted_epoch > z->accepted_epoch;
	zab_accept_epoch(z, m->accepted_epoch);
	z->phase = PHASE_ACCEPT_EPOCH;
	report(z);
}

/* ---- synchronization ------------------------------------------------------- */

/* Only the first one of a link counts. A late copy would take away transactions that this node has acknowledged. */
void
zab_on_new_leader(struct zab *z, const struct zab_message *m)
{
	if (!hears_leader(z, m) || z->phase != PHASE_ACCEPT_EPOCH || m->tail.epoch != z->accepted_epoch)
		return;
	if (!zab_adopt(z, &m->tail))
		return;
	z->phase = PHASE_SYNCHRONIZATION;
	report(z);
}

/* ---- broadcast --------------------------------------------------------------- */

/* The history is a prefix of the leader's by now, so the zxids alone tell which entries are new. */
void
zab_on_propose(struct zab *z, const struct zab_message *m)
{
	json_auto_t *next = NULL;
	json_t *entry;
	size_t i;

	if (!hears_leader(z, m) || z->phase < PHASE_SYNCHRONIZATION || !zab_are_entries(m->tail.entries, m->tail.after))
		return;
	if (m->tail.after > zab_last_zxid(z)) {
		reorder_keep(&z->link.early, node_limit(z->node, "zab early", ZAB_EARLY_MAX, 1), m->tail.after,
		    m->tail.after + (int64_t)json_array_size(m->tail.entries), m->body);
		return;
	}
	json_array_foreach (m->tail.entries, i, entry)
		if (zab_zxid_of(entry) > zab_last_zxid(z))
			zab_append(z, entry);
	if ((next = reorder_take(&z->link.early, zab_last_zxid(z))) != NULL) {
		zab_handle(z, m->from, next);
		return;
	}
	report(z);
	zab_deliver(z, z->link.committed);
}

static void
forget_taken(struct zab *z, int64_t taken)
{
	for (; z->link.taken < taken && json_array_size(z->link.requests) > 0; z->link.taken++) {
		json_array_remove(z->link.requests, 0);
		z->link.waiting_ms = node_now_ms(z->node);
	}
}

/* The first one is the paper's COMMIT-LD. */
void
zab_on_commit(struct zab *z, const struct zab_message *m)
{
	if (!hears_leader(z, m) || z->phase < PHASE_SYNCHRONIZATION)
		return;
	forget_taken(z, m->number);
	z->link.committed = MAX(z->link.committed, m->zxid);
	zab_deliver(z, z->link.committed);
	if (z->phase == PHASE_SYNCHRONIZATION) {
		z->phase = PHASE_BROADCAST;
		z->program.on_service(z->program.arg, ZAB_SERVING_AS_FOLLOWER);
	}
}

void
zab_on_ping(struct zab *z, const struct zab_message *m)
{
	zab_on_commit(z, m);
	if (hears_leader(z, m))
		report(z);
}

/* Sends the requests from this index on. */
static void
send_requests(struct zab *z, size_t i)
{
	if (i == 0)
		z->link.waiting_ms = node_now_ms(z->node);
	while (i < json_array_size(z->link.requests)) {
		json_auto_t *batch = json_array();
		const struct zab_message m = {
		    .link = z->link.number, .number = z->link.taken + (int64_t)i, .requests = batch};

		while (i < json_array_size(z->link.requests) && json_array_size(batch) < ZAB_BATCH_MAX)
			json_array_append(batch, json_array_get(z->link.requests, i++));
		zab_send(z, z->link.leader, ZAB_REQUEST, &m);
	}
}

void
zab_forward(struct zab *z, json_t *request)
{
	json_array_append_new(z->link.requests, request);
	send_requests(z, json_array_size(z->link.requests) - 1);
}

void
zab_following_tick(struct zab *z)
{
	int64_t now = node_now_ms(z->node);

	if (now - z->since_ms >= ZAB_SILENCE_MS)
		zab_look(z, "its leader is silent");
	else if (z->phase != PHASE_BROADCAST)
		report(z);
	else if (now - z->link.waiting_ms >= ZAB_RESEND_MS)
		send_requests(z, 0);
}
