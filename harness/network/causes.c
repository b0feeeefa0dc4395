/* Keeps the deliveries in a ring, and ranks them for each new message. */
#include "causes.h"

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
	causes->recent[(causes->first + causes->count++) % CAUSES_MAX] = (struct delivery){.packet = copy,
	    .dest = dest,
	    .time = loop_now(dest->net->loop),
	    .used = -1,
	    .gist = gist_of(body_of(copy))};
}

/* The message whose cause is wanted. */
struct effect {
	struct body_text body;
	struct gist gist;
	const struct endpoint *dest;
	int64_t time;
};

/* A match below `least` is of no use, so it may come out even lower. This saves most comparisons of bodies. */
static enum match
match(const struct delivery *d, const struct effect *e, enum match least)
{
	const bool is_free = d->used == -1 || d->used == e->time, is_fresh = e->time - d->time <= MOMENT_NS;
	const bool is_reply = e->gist.is_reply;

	if (!is_free && !is_fresh)
		return MATCH_NONE;
	/* A reply goes to the sender of its cause. */
	if (d->gist.hash == e->gist.hash && (!is_reply || d->packet->src == e->dest))
		return is_reply ? MATCH_COUNT : MATCH_CONTENT;
	if (least > MATCH_REQUEST)
		return MATCH_NONE;
	if (d->packet->src->is_client && gist_quotes(body_of(d->packet), e->body))
		return MATCH_REQUEST;
	if ((is_reply ? is_free : d->used == -1) && d->packet->src == e->dest && d->gist.is_reply != is_reply)
		return MATCH_SENDER;
	if (least <= MATCH_COUNT && !is_reply && gist_is_passed_on(body_of(d->packet), e->body))
		return MATCH_COUNT;
	return is_fresh || d->packet->src == e->dest ? MATCH_TIME : MATCH_NONE;
}

struct packet *
causes_find(struct causes *causes, const struct packet *packet, const struct endpoint *dest)
{
	const struct effect effect = {
	    .body = body_of(packet), .gist = gist_of(body_of(packet)), .dest = dest, .time = loop_now(dest->net->loop)};
	struct delivery *best = NULL;
	enum match best_match = MATCH_NONE;

	for (size_t i = 0; i < causes->timed_count; i++)
		if (causes->timed[i] == effect.gist.type)
			return NULL;
	forget_old(causes, dest->net);
	for (size_t i = causes->count; i > 0 && best_match != MATCH_CONTENT; i--) {
		struct delivery *d = &causes->recent[(causes->first + i - 1) % CAUSES_MAX];
		const bool wins_tie = best != NULL && best->used != -1 && d->used == -1;
		const enum match least = wins_tie ? best_match : best_match + 1;
		const enum match m = d->dest == packet->src ? match(d, &effect, least) : MATCH_NONE;

		if (m >= least) {
			best = d;
			best_match = m;
		}
	}
	if (best != NULL) {
		best->used = effect.time;
		return best->packet;
	}
	if (causes->timed_count < CAUSES_TYPES)
		causes->timed[causes->timed_count++] = effect.gist.type;
	return NULL;
}

void
causes_clear(struct causes *causes, struct net *net)
{
	while (causes->count > 0)
		forget_first(causes, net);
}
