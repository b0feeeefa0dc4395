/* Keeps the deliveries in a ring, and ranks them for each new message. */
#include "causes.h"

#include "gist.h"

#define RECENT_NS (20 * MS_NS) /* Go's runtime sleeps for up to 10 ms */
#define MOMENT_NS (MS_NS / 4)  /* so soon after a delivery, contents need not match */

enum match { MATCH_NONE, MATCH_TIME, MATCH_COUNT, MATCH_SENDER, MATCH_REQUEST, MATCH_CONTENT };

static void
forget_first(struct causes *causes, struct net *net)
{
	causes->forget(net, causes->recent[causes->first].packet);
	causes->first = (causes->first + 1) % CAUSES_MAX;
	causes->count--;
}

static void
forget_old(struct causes *causes, struct net *net)
{
	while (causes->count > 0 && causes->recent[causes->first].time < loop_now(net->loop) - RECENT_NS)
		forget_first(causes, net);
}

void
causes_add(struct causes *causes, struct packet *copy, const struct endpoint *dest)
{
	forget_old(causes, dest->net);
	if (causes->count == CAUSES_MAX)
		forget_first(causes, dest->net);
	causes->recent[(causes->first + causes->count++) % CAUSES_MAX] =
	    (struct delivery){copy, dest, loop_now(dest->net->loop), -1};
}

static enum match
match(const struct delivery *d, const struct packet *packet, const struct endpoint *dest, int64_t now)
{
	const struct body_text before = body_of(d->packet), after = body_of(packet);
	const bool is_free = d->used == -1 || d->used == now, is_fresh = now - d->time <= MOMENT_NS;
	struct gist a, b;

	if (!is_free && !is_fresh)
		return MATCH_NONE;
	a = gist_of(before);
	b = gist_of(after);
	/* A reply goes to the sender of its cause. */
	if (a.hash == b.hash && (!b.is_reply || d->packet->src == dest))
		return b.is_reply ? MATCH_COUNT : MATCH_CONTENT;
	if (d->packet->src->is_client && gist_quotes(before, after))
		return MATCH_REQUEST;
	if ((b.is_reply ? is_free : d->used == -1) && d->packet->src == dest && a.is_reply != b.is_reply)
		return MATCH_SENDER;
	if (!b.is_reply && gist_is_passed_on(before, after))
		return MATCH_COUNT;
	return is_fresh || d->packet->src == dest ? MATCH_TIME : MATCH_NONE;
}

struct packet *
causes_find(struct causes *causes, const struct packet *packet, const struct endpoint *dest)
{
	const uint64_t type = gist_of(body_of(packet)).type;
	const int64_t now = loop_now(dest->net->loop);
	struct delivery *best = NULL;
	enum match best_match = MATCH_NONE;

	for (size_t i = 0; i < causes->timed_count; i++)
		if (causes->timed[i] == type)
			return NULL;
	forget_old(causes, dest->net);
	for (size_t i = causes->count; i > 0 && best_match != MATCH_CONTENT; i--) {
		struct delivery *d = &causes->recent[(causes->first + i - 1) % CAUSES_MAX];
		const enum match m = d->dest == packet->src ? match(d, packet, dest, now) : MATCH_NONE;

		if (m > best_match || (m == best_match && best != NULL && best->used != -1 && d->used == -1)) {
			best = d;
			best_match = m;
		}
	}
	if (best != NULL) {
		best->used = now;
		return best->packet;
	}
	if (causes->timed_count < CAUSES_TYPES)
		causes->timed[causes->timed_count++] = type;
	return NULL;
}

void
causes_clear(struct causes *causes, struct net *net)
{
	while (causes->count > 0)
		forget_first(causes, net);
}
