/*
 * A spoke that is far behind talks to several other spokes at a time. All of them have what it lacks, and each would
 * send all of it. So a spoke that has much news for another one sends only a sample. The receiver makes the sender of
 * the first sample the source of its catch-up, until that source has sent its last part or is overdue. Meanwhile the
 * receiver's messages to spokes have a member:
 *
 *	"feed"	true: send me the next part; false: I have another source, so hold back large parts
 */
#include "replication_internal.h"

constexpr size_t SAMPLE_BYTES = (size_t)32 << 10;

static bool
is_between_spokes(struct node *n, int peer)
{
	return replication_of(n)->hub != -1 && !link_of(n, peer)->linked;
}

static bool
has_source(struct node *n)
{
	return node_now_ms(n) < replication_of(n)->source_until;
}

void
catch_up_note(struct node *n, int peer, const struct log_message *m)
{
	struct replication *r = replication_of(n);

	if (!is_between_spokes(n, peer) || m->from == m->to || (has_source(n) && peer != r->source))
		return;
	r->source = peer;
	r->source_until = node_now_ms(n) + (m->to < m->end ? REPLICATION_GRACE_MS : 0);
}

void
catch_up_add(struct node *n, int peer, json_t *body)
{
	if (is_between_spokes(n, peer) && has_source(n))
		json_object_set_new(body, "feed", json_boolean(peer == replication_of(n)->source));
}

size_t
catch_up_bytes(struct node *n, int peer)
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
