/* What a node does with a peer's message: it takes the acknowledgement, then the entries, and then it answers. */
#include <sys/param.h>

#include "replication_internal.h"

/* Returns whether the sender knows our present incarnation. */
static bool
names_us(struct node *n, const struct log_message *m)
{
	return m->receiver == replication_incarnation(n);
}

/* Returns whether the message is meant for a former incarnation of ours. It leaves out what only that one knew. */
static bool
is_mistaken(struct node *n, const struct log_message *m)
{
	return m->receiver != 0 && !names_us(n, m);
}

/*
 * Probes and heartbeats prove nothing, because a peer that hears nobody sends them, too. Not even what they acknowledge
 * does, as a third node may have passed it on.
 */
static bool
hears_us(struct node *n, const struct log_message *m)
{
	return names_us(n, m) && !log_message_is_periodic(m);
}

/* ---- taking ------------------------------------------------------------------------- */

/* Notes the sender's incarnation. Returns whether it has changed: to a new one, or to an old one that came late. */
static bool
meet(struct node *n, int peer, const struct log_message *m)
{
	struct replication_link *link = link_of(n, peer);
	bool has_changed = link->incarnation != 0 && link->incarnation != m->incarnation;

	link->incarnation = m->incarnation;
	if (has_changed)
		link_step(n, peer, LINK_ON_RESTART);
	return has_changed;
}

static void
take_acknowledgement(struct node *n, int peer, const struct log_message *m)
{
	struct replication_link *link = link_of(n, peer);

	if (!names_us(n, m))
		return;
	link_acknowledge(link, m->received);
	link->received = MAX(link->received, m->acked); /* our disk does not say how much we had before a restart */
	prefixes_note_hub(n, peer, m);
}

static void
take_part(struct node *n, int peer, const struct log_message *m)
{
	struct replication_link *link = link_of(n, peer);

	catch_up_note(n, peer, m);
	if (m->from <= link->received) {
		part_take(n, peer, m->to, m->body);
		return;
	}
	reorder_keep(
	    &link->early, node_limit(n, "replication early", REPLICATION_EARLY_MAX, 2), m->from, m->to, m->body);
}

/* ---- answering ---------------------------------------------------------------------- */

/* Returns whether a message is the answer that the link waits for. */
static bool
is_answer(struct node *n, const struct replication_link *link, const struct log_message *m)
{
	if (link->state == LINK_HOLDING)
		return hears_us(n, m) && !link_is_busy(link);
	if (link->state == LINK_SUSPECTED && m->is_heartbeat && names_us(n, m) && link->acked >= link->told)
		return true; /* only this heartbeat was overdue */
	return !log_message_is_periodic(m);
}

static void
acknowledge_within(struct node *n, int peer, int64_t ms)
{
	struct replication_link *link = link_of(n, peer);

	link->time.ack_due = MIN(link->time.ack_due, node_now_ms(n) + ms);
}

/* `has_opened`: news have waited for this message. */
static void
answer(struct node *n, int peer, const struct log_message *m, bool has_opened)
{
	struct replication_link *link = link_of(n, peer);

	if (m->has != NULL) /* we need never look again at the entries before the first one that the peer lacks */
		link_acknowledge(link, part_first_news(n, peer, link->acked));
	if (m->asks || (has_opened && tell_has_news(n, peer))) {
		tell_again(n, peer, hears_us(n, m));
		if (hears_us(n, m) && link->state == LINK_OPEN)
			link_await(n, link);
	} else if (m->has_entries) {
		acknowledge_within(n, peer, forget_is_urgent(n, m) ? 0 : replication_of(n)->ack_ms);
	}
	if (link->early.count > 0 || link->state == LINK_NEW || is_mistaken(n, m))
		acknowledge_within(n, peer, REPLICATION_GAP_MS);
}

/* ---- a whole message ---------------------------------------------------------------- */

static void
hear(struct node *n, int peer, const struct log_message *m)
{
	struct replication_link *link = link_of(n, peer);
	bool has_restarted = meet(n, peer, m), has_opened = false;

	take_acknowledgement(n, peer, m);
	if (!log_message_is_periodic(m) || (m->is_heartbeat && names_us(n, m)))
		link->time.last_heard = node_now_ms(n);
	if (!is_mistaken(n, m))
		take_part(n, peer, m);
	link->majority.safe = MAX(link->majority.safe, m->safe);
	forget_take_everywhere(n, peer, m->body);
	replication_write(n);
	replication_store_acked(n, peer, m->is_heartbeat);
	if (!has_restarted && is_answer(n, link, m)) {
		has_opened = !link_takes_news(link);
		link_step(n, peer, LINK_ON_ANSWER);
		if (link->acked >= link->mark)
			link_await(n, link);
	}
	replication_progress(n);
	replication_of(n)->answering = m;
	answer(n, peer, m, has_opened);
	replication_of(n)->answering = NULL;
	if (names_us(n, m))
		empty_start_note(n, peer, m);
}

/* Returns whether the sender has more of our log than we do. */
static bool
is_ahead_of_us(struct node *n, const struct log_message *m)
{
	return names_us(n, m) && m->received > replication_of(n)->log->end;
}

/*
 * For programs that fence: returns whether both nodes are in their first incarnations, and otherwise fences the one
 * that is not. A fenced node still does that, as it may be the last one that remembers a peer.
 */
static bool
are_both_first(struct node *n, int peer, const struct log_message *m)
{
	const struct replication_link *link = link_of(n, peer);

	if (link->incarnation == 0)
		replication_meet_first(n, peer, m->incarnation);
	if (is_mistaken(n, m) || is_ahead_of_us(n, m))
		empty_start_fence(n, peer);
	else if (link->incarnation != m->incarnation)
		tell_known_incarnation(n, peer);
	return link->incarnation == m->incarnation && !replication_is_retired(n);
}

void
replication_receive(struct node *n, const struct message *message)
{
	int peer = node_find(n, message->src);
	struct log_message m;

	if (peer == -1 || peer == node_index(n))
		return;
	if (!log_message_unpack(message->body, &m)) {
		if (!replication_is_retired(n))
			relay_receive(n, peer, message->body);
		return;
	}
	if (replication_of(n)->program->retires && !are_both_first(n, peer, &m))
		return;
	if (is_ahead_of_us(n, &m)) {
		node_log(n, LOG_LEVEL_ERROR, "%s has more of our log than we: our memory was lost", message->src);
	} else {
		hear(n, peer, &m);
		schedule_all(n);
	}
}
