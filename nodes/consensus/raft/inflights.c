/*
 * Flow control: the window of what a leader has sent to a follower without knowing yet that it has arrived.
 *
 * The window is limited in entries and in messages. Messages may arrive in any order, so the follower must be able to
 * keep all of them until the first one comes (the stash of follower.c). If the leader sent more, the follower would
 * drop some, and each such gap would cost a time-out. While the window is full, new entries wait and form batches.
 */
#include <assert.h>

#include "raft_internal.h"

bool
inflights_are_full(const struct raft *r, const struct raft_peer *p)
{
	return p->progress == PROGRESS_REPLICATE &&
	       (p->next_index - 1 - p->match_index >= r->limits.window || p->inflights.count >= r->limits.stash);
}

bool
inflights_are_half_full(const struct raft *r, const struct raft_peer *p)
{
	return p->inflights.count >= r->limits.stash / 2;
}

void
inflights_add(struct raft_peer *p)
{
	struct raft_inflights *in = &p->inflights;

	assert(p->progress == PROGRESS_REPLICATE && in->count < RAFT_STASH_MAX);
	in->last_index[(in->first + in->count++) % RAFT_STASH_MAX] = p->next_index - 1;
}

void
inflights_release(struct raft_peer *p)
{
	struct raft_inflights *in = &p->inflights;

	while (in->count > 0 && in->last_index[in->first] <= p->match_index) {
		in->first = (in->first + 1) % RAFT_STASH_MAX;
		in->count--;
	}
}
