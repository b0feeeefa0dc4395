/* When nodes talk to each other: one timer serves all links. */
#include <stdlib.h>
#include <string.h>

#include "replication_internal.h"

/* After all nodes were asked and had nothing new, the next one is asked after so many times as long. */
#define PAUSE_ROUNDS 8

/* ---- when ----------------------------------------------------------------------------- */

/* Whether an answer is missing: an acknowledgement, or the peer's incarnation. */
static bool
is_unanswered(const struct replication_link *link)
{
	return link->incarnation == 0 || link->doubtful || link->holding || link->acked < link->told;
}

/* Whether news are told to the peer as they come. */
static bool
takes_news(const struct replication_link *link)
{
	return !link->silent && !link->holding;
}

static int64_t
overdue_at(const struct replication *r, const struct replication_link *link)
{
	int64_t probe_ms = r->probe_ms > 0 ? r->probe_ms : REPLICATION_PROBE_MS;

	return link->since + (link->silent ? probe_ms : r->ack_ms + REPLICATION_GRACE_MS);
}

/* Whether there is nothing to say to a peer, and never will be. */
static inline bool
is_unused(const struct replication_link *link)
{
	return link == NULL || (!link->linked && link->ack_due == NEVER);
}

/* Returns when something is to be said to a peer. */
static int64_t
due_of(struct node *n, int peer)
{
	const struct replication *r = replication_of(n);
	struct replication_link *link = r->links[peer];
	int64_t due = link->ack_due;

	if (!link->linked) /* a peer may think otherwise, and wait for our acknowledgement */
		return r->hub == -1 ? due : NEVER;
	if (takes_news(link) && replication_has_news(n, peer)) {
		int64_t earliest = link->last_news + r->pause_ms;

		if (link->news_due == NEVER)
			link->news_due = node_now_ms(n) + r->wait_ms;
		if (link->news_due > earliest)
			earliest = link->news_due;
		if (r->doubt_ms == 0 || link->acked >= link->told || earliest < link->since + r->doubt_ms)
			due = earliest < due ? earliest : due;
	}
	if (is_unanswered(link) && overdue_at(r, link) < due)
		due = overdue_at(r, link);
	return due;
}

/* Whether the hub is silent, so that this node must ask others. */
static bool
is_lost(const struct replication *r)
{
	return r->hub != -1 && r->links[r->hub] != NULL && r->links[r->hub]->silent;
}

static void flush(struct node *, void *);

/* Sees to it that flush() runs at that time, if not earlier. */
static void
arm(struct node *n, int64_t due)
{
	struct replication *r = replication_of(n);
	int64_t now = node_now_ms(n);

	if (due == NEVER || (r->timer != 0 && r->timer_due <= due))
		return;
	node_cancel(n, r->timer);
	r->timer_due = due;
	r->timer = node_after(n, due > now ? due - now : 0, flush, NULL, NULL);
}

void
replication_schedule(struct node *n)
{
	struct replication *r = replication_of(n);
	int64_t due = is_lost(r) ? r->ask_due : NEVER;

	for (int i = 0, count = node_count(n); i < count; i++) {
		int64_t next = is_unused(r->links[i]) ? NEVER : due_of(n, i);

		due = next < due ? next : due;
	}
	arm(n, due);
}

/* ---- links ---------------------------------------------------------------------------- */

void
replication_link(struct node *n, int peer, bool linked)
{
	struct replication_link **link = &replication_of(n)->links[peer];

	if (peer == node_index(n) || (!linked && *link == NULL))
		return;
	replication_link_of(n, peer)->linked = linked;
	if (linked) {
		arm(n, due_of(n, peer));
	} else if ((*link)->incarnation == 0 && (*link)->told == 0 && (*link)->received == 0) {
		free(*link); /* the two have not talked yet */
		*link = NULL;
	}
}

int
replication_star(struct node *n)
{
	struct replication *r = replication_of(n);

	r->hub = 0;
	for (int i = 1; i < node_count(n); i++)
		if (strcmp(node_peer(n, i), node_peer(n, r->hub)) < 0)
			r->hub = i;
	for (int i = 0, count = node_count(n); i < count; i++)
		replication_link(n, i, i == r->hub || node_index(n) == r->hub);
	return r->hub;
}

void
replication_announce(struct node *n, json_t *entry)
{
	const struct replication *r = replication_of(n);

	for (int i = 0; i < node_count(n) && r->program->wait != NULL; i++) {
		struct replication_link *link = r->links[i];
		int64_t wait = link != NULL ? r->program->wait(n, entry, i) : REPLICATION_NEVER;

		if (wait == REPLICATION_AWAITED) {
			if (link->end_await <= link->told_safe)
				link->first_await = r->log->end - 1;
			link->end_await = r->log->end;
		}
		if (wait != REPLICATION_NEVER && node_now_ms(n) + wait < link->news_due)
			link->news_due = node_now_ms(n) + wait;
	}
}

bool
replication_is_silent(struct node *n, int peer)
{
	return replication_of(n)->links[peer] != NULL && replication_of(n)->links[peer]->silent;
}

void
replication_hurry(struct node *n)
{
	const struct replication *r = replication_of(n);

	for (int i = 0, count = node_count(n); i < count; i++)
		if (r->links[i] != NULL && r->links[i]->linked && takes_news(r->links[i]) && replication_has_news(n, i))
			replication_tell(n, i);
	replication_schedule(n);
}

/* ---- what happens then ------------------------------------------------------------------- */

/* A peer has not answered in time. */
static void
miss(struct node *n, int peer)
{
	struct replication_link *link = replication_link_of(n, peer);

	if (!link->silent && (link->asked || link->acked < link->told)) {
		node_log(n, LOG_LEVEL_TRACE, "%s is silent", node_peer(n, peer));
		link->silent = true;
	}
	replication_ask(n, peer);
}

/* Asks the next node that is not the hub. */
static void
ask_next(struct node *n)
{
	struct replication *r = replication_of(n);
	bool all_asked = r->fruitless++ >= node_count(n);

	do
		r->asked = (r->asked + 1) % node_count(n);
	while (r->asked == r->hub);
	if (r->asked != node_index(n))
		replication_ask(n, r->asked);
	r->ask_due = node_now_ms(n) + (all_asked ? PAUSE_ROUNDS : 1) * REPLICATION_ASK_MS;
}

static void
flush(struct node *n, void *arg)
{
	struct replication *r = replication_of(n);
	int64_t now = node_now_ms(n);

	(void)arg;
	r->timer = 0;
	for (int i = 0, count = node_count(n); i < count; i++) {
		if (is_unused(r->links[i]) || due_of(n, i) > now)
			continue;
		if (r->links[i]->linked && is_unanswered(r->links[i]) && overdue_at(r, r->links[i]) <= now)
			miss(n, i);
		else
			replication_tell(n, i);
	}
	if (is_lost(r) && r->ask_due <= now)
		ask_next(n);
	replication_schedule(n);
}
