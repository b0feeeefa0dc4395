/* When nodes talk to each other: one timer serves all links. */
#include <sys/param.h>

#include <string.h>

#include "replication_internal.h"

constexpr int ROUND_MS = 3200;         /* a node that suspects a peer asks all others within this time, ... */
constexpr int ASK_MIN_MS = 100;        /* ... unless it would have to ask more often than this */
constexpr int HEARTBEAT_LATE_MS = 800; /* how much longer one heartbeat may be under way than the message before it */

/* ---- when ----------------------------------------------------------------------------- */

static int64_t
earlier(int64_t a, int64_t b)
{
	return a < b ? a : b;
}

/* Whether there is nothing to say to a peer, and never will be. */
static inline bool
is_unused(const struct replication_link *link)
{
	return link == NULL || (!link->linked && link->state != LINK_HOLDING && link->time.ack_due == NEVER);
}

/* Other programs choose their own links, and pass on every entry over all of them. A suspicion would change nothing. */
static bool
has_fallback(const struct replication *r)
{
	return r->hub != -1 || r->program->copies;
}

/* Whether we turn to other nodes if we lose this peer. Such a peer sends us heartbeats. */
static bool
relies_on(const struct replication *r, int peer)
{
	return has_fallback(r) && r->links[peer] != NULL && r->links[peer]->linked && (r->hub == -1 || peer == r->hub);
}

bool
schedule_suspects(struct node *n, int peer)
{
	const struct replication *r = replication_of(n);

	return relies_on(r, peer) && link_is_lost(r->links[peer]);
}

/* Returns when the answer that a link waits for is overdue. A peer answers a question at once. */
static int64_t
answer_overdue_at(const struct replication *r, const struct replication_link *link)
{
	if (!link_is_waiting(link) || (!link->linked && link->state != LINK_HOLDING))
		return NEVER;
	if (link->state == LINK_NEW || link->state == LINK_OPEN)
		return link->time.since + r->ack_ms + REPLICATION_GRACE_MS;
	if (link->state == LINK_SILENT)
		return link->time.since + (r->probe_ms > 0 ? r->probe_ms : REPLICATION_PROBE_MS);
	return link->time.since + REPLICATION_GRACE_MS;
}

/* Returns when the peer's next heartbeat is overdue. */
static int64_t
heartbeat_overdue_at(const struct replication *r, int peer)
{
	const struct replication_link *link = r->links[peer];

	if (!relies_on(r, peer) || link_is_lost(link))
		return NEVER;
	return link->time.last_heard + REPLICATION_HEARTBEAT_MS + HEARTBEAT_LATE_MS;
}

/* Returns when a peer gets its next heartbeat. The hub needs none, as it has nobody else to ask. */
static int64_t
heartbeat_at(const struct replication *r, int peer)
{
	const struct replication_link *link = r->links[peer];

	if (!has_fallback(r) || !link->linked || peer == r->hub || link_is_waiting(link))
		return NEVER;
	return link->time.last_sent + REPLICATION_HEARTBEAT_MS;
}

/* Returns when a peer is told news, or gets an acknowledgement. */
static int64_t
news_at(struct node *n, int peer)
{
	const struct replication *r = replication_of(n);
	struct replication_link *link = r->links[peer];
	int64_t due;

	if (!link->linked) /* a peer may think otherwise, and wait for our acknowledgement */
		return r->hub == -1 ? link->time.ack_due : NEVER;
	if (!link_takes_news(link) || !tell_has_news(n, peer))
		return link->time.ack_due;
	if (link->time.news_due == NEVER)
		link->time.news_due = node_now_ms(n) + r->wait_ms;
	due = MAX(link->time.news_due, r->in_step ? r->next_beat : link->time.last_news + r->pause_ms);
	if (r->doubt_ms > 0 && link->acked < link->told && due >= link->time.since + r->doubt_ms)
		return link->time.ack_due;
	return earlier(due, link->time.ack_due);
}

/* Returns when anything is to be said to a peer. */
static int64_t
due_of(struct node *n, int peer)
{
	const struct replication *r = replication_of(n);
	int64_t due = earlier(news_at(n, peer), answer_overdue_at(r, r->links[peer]));

	return has_fallback(r) ? earlier(due, earlier(heartbeat_overdue_at(r, peer), heartbeat_at(r, peer))) : due;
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
schedule_all(struct node *n)
{
	struct replication *r = replication_of(n);
	int64_t due = NEVER;

	for (int i = 0, count = node_count(n); i < count; i++) {
		if (is_unused(r->links[i]))
			continue;
		due = earlier(due, due_of(n, i));
		if (has_fallback(r) && schedule_suspects(n, i))
			due = earlier(due, r->ask_due);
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
	link_of(n, peer)->linked = linked;
	if (linked) {
		arm(n, due_of(n, peer));
	} else if ((*link)->incarnation == 0 && (*link)->told == 0 && (*link)->received == 0) {
		link_free(*link); /* the two have not talked yet */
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
schedule_entry(struct node *n, json_t *entry)
{
	const struct replication *r = replication_of(n);

	for (int i = 0; i < node_count(n) && r->program->wait != NULL; i++) {
		struct replication_link *link = r->links[i];
		int64_t wait = link != NULL ? r->program->wait(n, entry, i) : REPLICATION_NEVER;

		if (wait == REPLICATION_AWAITED) {
			if (link->majority.end_await <= link->majority.told_safe)
				link->majority.first_await = r->log->end - 1;
			link->majority.end_await = r->log->end;
		}
		if (wait != REPLICATION_NEVER && node_now_ms(n) + wait < link->time.news_due)
			link->time.news_due = node_now_ms(n) + wait;
	}
}

bool
replication_is_silent(struct node *n, int peer)
{
	const struct replication_link *link = replication_of(n)->links[peer];

	return link != NULL && link->state == LINK_SILENT;
}

void
replication_hurry(struct node *n)
{
	struct replication *r = replication_of(n);

	r->next_beat = node_now_ms(n) + r->pause_ms;
	for (int i = 0, count = node_count(n); i < count; i++)
		if (r->links[i] != NULL && r->links[i]->linked && link_takes_news(r->links[i]) && tell_has_news(n, i))
			tell_news(n, i);
	schedule_all(n);
}

/* ---- what happens then ------------------------------------------------------------------- */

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
	if (r->asked == node_index(n) || schedule_suspects(n, r->asked))
		return;
	if (r->program->copies)
		relay_ask(n, r->asked);
	if (!link_of(n, r->asked)->linked && link_of(n, r->asked)->state != LINK_HOLDING)
		tell_question(n, r->asked, LINK_ON_QUESTION);
}

/* Sends a peer the message that is due, if any. */
static void
serve(struct node *n, int peer)
{
	const struct replication *r = replication_of(n);
	const struct replication_link *link = r->links[peer];
	bool owes_nothing = link->state == LINK_NEW && link->acked >= link->told; /* it has merely not spoken yet */
	int64_t now = node_now_ms(n);

	if (heartbeat_overdue_at(r, peer) <= now)
		tell_question(n, peer, LINK_ON_TIMEOUT);
	else if (answer_overdue_at(r, link) <= now)
		tell_question(n, peer, owes_nothing ? LINK_ON_QUESTION : LINK_ON_TIMEOUT);
	else if (news_at(n, peer) <= now)
		tell_news(n, peer);
	else if (heartbeat_at(r, peer) <= now)
		tell_heartbeat(n, peer);
}

/* News that travel with a question, an answer or an acknowledgement do not move the beat. */
static void
flush(struct node *n, void *)
{
	struct replication *r = replication_of(n);
	const int64_t now = node_now_ms(n);
	bool suspects = false, has_told = false;

	r->timer = 0;
	if (replication_is_retired(n))
		return;
	for (int i = 0, count = node_count(n); i < count; i++) {
		if (is_unused(r->links[i]))
			continue;
		serve(n, i);
		suspects = suspects || schedule_suspects(n, i);
		has_told = has_told || r->links[i]->time.last_news == now;
	}
	if (has_told && r->next_beat <= now)
		r->next_beat = now + r->pause_ms;
	if (suspects && r->ask_due <= now)
		ask_next(n);
	schedule_all(n);
}
