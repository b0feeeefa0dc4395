/* When nodes talk to each other: one timer serves all links. */
#include <sys/param.h>

#include <stdlib.h>
#include <string.h>

#include "replication_internal.h"

#define ROUND_MS   3200 /* a node that suspects a peer asks all others within this time, ... */
#define ASK_MIN_MS 100  /* ... unless it would have to ask more often than this */

/* ---- when ----------------------------------------------------------------------------- */

static int64_t
earlier(int64_t a, int64_t b)
{
	return a < b ? a : b;
}

/* Whether an answer is missing: an acknowledgement, or the peer's incarnation. */
static bool
is_unanswered(const struct replication_link *link)
{
	return link->incarnation == 0 || link->doubtful || link->holding || link->silent || link->acked < link->told;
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

/* Other programs choose their own links, and pass on every entry over all of them. A suspicion would change nothing. */
static bool
has_fallback(const struct replication *r)
{
	return r->hub != -1 || r->program->copies;
}

/* Returns when a peer gets its next heartbeat. The hub needs none, as it has nobody else to ask. */
static int64_t
heartbeat_at(const struct replication *r, int peer)
{
	const struct replication_link *link = r->links[peer];

	if (!has_fallback(r) || !link->linked || peer == r->hub || is_unanswered(link))
		return NEVER;
	return link->last_sent + REPLICATION_HEARTBEAT_MS;
}

/* Returns from when on a peer is suspected, unless it is heard before. */
static int64_t
suspected_at(const struct replication *r, int peer)
{
	const struct replication_link *link = r->links[peer];

	if (!has_fallback(r) || link == NULL || !link->linked || (r->hub != -1 && peer != r->hub))
		return NEVER;
	return link->last_heard + (link->silent ? 0 : REPLICATION_HEARTBEAT_MS + REPLICATION_GRACE_MS);
}

bool
replication_suspects(struct node *n, int peer)
{
	return suspected_at(replication_of(n), peer) <= node_now_ms(n);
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
	int64_t due = NEVER, suspicion = NEVER;

	for (int i = 0, count = node_count(n); i < count; i++) {
		if (is_unused(r->links[i]))
			continue;
		due = earlier(due, earlier(due_of(n, i), heartbeat_at(r, i)));
		suspicion = earlier(suspicion, suspected_at(r, i));
	}
	arm(n, earlier(due, MAX(suspicion, r->ask_due)));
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
		arm(n, earlier(due_of(n, peer), suspected_at(replication_of(n), peer)));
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

/* Asks the next node for what a suspected peer would have told us. A linked node tells its own log anyway. */
static void
ask_next(struct node *n)
{
	struct replication *r = replication_of(n);
	int64_t pause_ms = MAX(ASK_MIN_MS, ROUND_MS / node_count(n));

	if (r->fruitless < node_count(n)) { /* a small cluster can afford to hurry while there are news */
		r->fruitless++;
		pause_ms = MIN(pause_ms, REPLICATION_ASK_MS);
	}
	do
		r->asked = (r->asked + 1) % node_count(n);
	while (r->asked == r->hub);
	r->ask_due = node_now_ms(n) + pause_ms;
	if (r->asked == node_index(n) || replication_suspects(n, r->asked))
		return;
	if (r->program->copies)
		replication_ask_relay(n, r->asked);
	if (r->links[r->asked] == NULL || !r->links[r->asked]->linked)
		replication_ask(n, r->asked);
}

/* Sends a peer the message that is due, if any. */
static void
serve(struct node *n, int peer)
{
	const struct replication *r = replication_of(n);
	const struct replication_link *link = r->links[peer];
	int64_t now = node_now_ms(n);

	if (link->linked && is_unanswered(link) && overdue_at(r, link) <= now)
		miss(n, peer);
	else if (due_of(n, peer) <= now)
		replication_tell(n, peer);
	else if (heartbeat_at(r, peer) <= now)
		replication_heartbeat(n, peer);
}

static void
flush(struct node *n, void *arg)
{
	struct replication *r = replication_of(n);
	bool suspects = false;

	(void)arg;
	r->timer = 0;
	for (int i = 0, count = node_count(n); i < count; i++) {
		if (is_unused(r->links[i]))
			continue;
		serve(n, i);
		suspects = suspects || replication_suspects(n, i);
	}
	if (suspects && r->ask_due <= node_now_ms(n))
		ask_next(n);
	replication_schedule(n);
}
