/*
 * All other spokes have what a spoke lacks that is far behind, and it talks to several of them at a time. Each would
 * send all of it. So a spoke sends another one only a sample of much news. The receiver makes the sender of the first
 * sample its feeder, until that has sent its last part or is overdue. Meanwhile its messages to spokes have a member:
 *
 *	"feed"	true: send me the next part; false: another spoke is feeding me, so keep much news to yourself
 */
#include "replication_internal.h"

#define SAMPLE_BYTES ((size_t)32 << 10)

static bool
is_between_spokes(struct node *n, int peer)
{
	return replication_of(n)->hub != -1 && !link_of(n, peer)->linked;
}

static bool
is_fed(struct node *n)
{
	return node_now_ms(n) < replication_of(n)->fed_until;
}

void
feeder_note(struct node *n, int peer, const struct log_message *m)
{
	struct replication *r = replication_of(n);

	if (!is_between_spokes(n, peer) || m->from == m->to || (is_fed(n) && peer != r->feeder))
		return;
	r->feeder = peer;
	r->fed_until = node_now_ms(n) + (m->to < m->end ? REPLICATION_GRACE_MS : 0);
}

void
feeder_add(struct node *n, int peer, json_t *body)
{
	if (is_between_spokes(n, peer) && is_fed(n))
		json_object_set_new(body, "feed", json_boolean(peer == replication_of(n)->feeder));
}

size_t
feeder_room(struct node *n, int peer)
{
	const struct log_message *m = replication_of(n)->answering;
	const json_t *feed;

	if (!is_between_spokes(n, peer))
		return SIZE_MAX;
	feed = m != NULL ? json_object_get(m->body, "feed") : NULL;
	if (feed == NULL)
		return SAMPLE_BYTES;
	return feed == json_true() ? SIZE_MAX : 0;
}
