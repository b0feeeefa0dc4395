/*
 * What a node sends over a link.
 *
 * A partition may last long, and a node that was restarted does not know what its peers have. Telling all that is not
 * acknowledged would then cost more each time. So a node holds back much news unless it has reason to think that the
 * peer hears it, and only asks. After the answer it sends one large part at a time, each as soon as the one before is
 * acknowledged. The parts double in size, so a long round trip does not slow the peer down much.
 */
#include <sys/param.h>

#include "replication_internal.h"

bool
tell_has_news(struct node *n, int peer)
{
	const struct entry_log *log = replication_of(n)->log;
	struct replication_link *link = link_of(n, peer);

	if (link->next < log->end)
		link->next = part_first_news(n, peer, link->next);
	return link->next < log->end || forget_needs_summary(log, link->sent);
}

/* Puts the next part of our log into a message. */
static void
add_part(struct node *n, int peer, struct log_message *m)
{
	const struct entry_log *log = replication_of(n)->log;
	struct replication_link *link = link_of(n, peer);
	bool begins_wait = (link->state == LINK_NEW || link->state == LINK_OPEN) && link->acked >= link->told;
	size_t room = catch_up_bytes(n, peer), most = room > 0 ? MIN(room, link->part_bytes) : link->part_bytes;
	struct part part = {.to = log->end, .bytes = 0};

	if (tell_has_news(n, peer)) {
		part = part_collect(n, peer, log, link->next, most, m->body);
		forget_add_summary(n, log, link->sent, m->body);
		link->told = MAX(link->told, part.to);
		link->time.last_news = node_now_ms(n);
		if (begins_wait)
			link_await(n, link);
	}
	m->from = link->sent;
	m->to = link->sent = link->next = part.to;
	link->time.news_due = NEVER;
	if (part.to < log->end && most == link->part_bytes)
		link->part_bytes = part_grow(link->part_bytes);
	if (part.to < log->end || part.bytes >= link_first_part_bytes(n)) {
		link_step(n, peer, LINK_ON_MUCH_NEWS);
		m->asks = true;
	}
}

/* Returns whether any message to the peer should ask for an answer. */
static bool
needs_answer(const struct replication_link *link)
{
	if (link_is_busy(link)) /* the large part has asked; two busy nodes would answer each other for ever */
		return false;
	return link->early.count > 0 || !link_takes_news(link) || (link->state == LINK_NEW && link->incarnation != 0);
}

/* Returns whether a message must go without the news. */
static bool
holds_news(struct node *n, int peer)
{
	const struct replication_link *link = link_of(n, peer);

	if (link->state == LINK_HOLDING)
		return true;
	return (link_is_lost(link) || catch_up_bytes(n, peer) == 0) && part_is_much(n, peer, link->next);
}

/* Sends a message with these flags, and with the news unless they are held back. */
static void
send_log(struct node *n, int peer, struct log_message m)
{
	const struct replication *r = replication_of(n);
	struct replication_link *link = link_of(n, peer);

	m.body = log_message_body();
	m.incarnation = r->durable.incarnation;
	m.from = m.to = m.acked = link->acked;
	m.safe = link->majority.told_safe = r->safe;
	m.receiver = link->incarnation;
	m.received = link->received;
	m.end = r->log->end;
	m.asks = m.asks || needs_answer(link);
	if (!holds_news(n, peer))
		add_part(n, peer, &m);
	log_message_pack(&m);
	prefixes_add(n, peer, m.body);
	catch_up_add(n, peer, m.body);
	forget_add_everywhere(n, m.body);
	node_send(n, node_peer(n, peer), m.body);
	link->time.last_sent = node_now_ms(n);
	link->time.ack_due = NEVER;
}

/* For a message that may well be lost: holds the news back if they are too many to send them in vain. */
static void
hold_if_much(struct node *n, int peer)
{
	struct replication_link *link = link_of(n, peer);

	if (link_takes_news(link) && part_is_much(n, peer, link->next)) {
		link_rewind(link);
		link_step(n, peer, LINK_ON_MUCH_NEWS);
	}
}

void
tell_news(struct node *n, int peer)
{
	if (link_of(n, peer)->state != LINK_OPEN)
		hold_if_much(n, peer);
	send_log(n, peer, (struct log_message){.asks = false});
}

void
tell_heartbeat(struct node *n, int peer)
{
	send_log(n, peer, (struct log_message){.is_heartbeat = true});
}

void
tell_inquiry(struct node *n, int peer)
{
	hold_if_much(n, peer);
	send_log(n, peer, (struct log_message){.asks = true, .is_probe = true});
}

void
tell_known_incarnation(struct node *n, int peer)
{
	const struct log_message m = {.body = log_message_body(),
	    .incarnation = replication_incarnation(n),
	    .receiver = link_of(n, peer)->incarnation,
	    .is_probe = true};

	log_message_pack(&m);
	node_send(n, node_peer(n, peer), m.body);
}

void
tell_question(struct node *n, int peer, enum link_event why)
{
	struct replication_link *link = link_of(n, peer);
	bool has_asked = link->state != LINK_NEW && link->state != LINK_OPEN;

	link_step(n, peer, why);
	link_rewind(link);
	hold_if_much(n, peer);
	send_log(n, peer, (struct log_message){.asks = true, .is_probe = has_asked});
	link_await(n, link);
}

void
tell_again(struct node *n, int peer, bool hears_us)
{
	struct replication_link *link = link_of(n, peer);

	if (!link_is_busy(link))
		link_rewind(link);
	if (!hears_us)
		hold_if_much(n, peer);
	send_log(n, peer, (struct log_message){.asks = false});
}
