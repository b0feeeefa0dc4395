/*
 * Lazy push and repair: IHAVE, and the timer that leads to a GRAFT.
 *
 * The paper announces each value once, to the lazy peers, and trusts its links. Here any message may be lost. So a node
 * announces to all neighbours, the eager ones too, again and again until each has said that it has the values.
 */
#include <sys/param.h>

#include "plumtree_internal.h"

/* ---- missing values ----------------------------------------------------------------------- */

static bool
offers_more(const struct tree *tree, int peer)
{
	return tree->branches[peer].announced && tree->branches[peer].has > plumtree_count(tree);
}

/*
 * Returns a peer that has announced a missing value, or -1. The parent comes first: if it has the value, the tree is
 * sound and only a message was lost. Otherwise peers take turns, so that one that cannot be reached blocks no other.
 */
static int
next_announcer(const struct tree *tree)
{
	int count = node_count(tree->plumtree->node), start = tree->parent != NO_PARENT ? tree->parent : 0;

	for (int i = tree->has_grafted ? 1 : 0; i <= count; i++)
		if (offers_more(tree, (start + i) % count))
			return (start + i) % count;
	return -1;
}

/* The tree may need longer than the link of an announcement, so the wait follows the round trips. */
static int64_t
timeout_ms(const struct plumtree *p)
{
	if (!p->round_trips.known)
		return TIMEOUT_MAX_MS;
	return MIN(MAX(2 * rtt_bound(&p->round_trips), TIMEOUT_MIN_MS), TIMEOUT_MAX_MS);
}

static timer_fn timer_expired;

/* Starts the timer if a value is missing, unless it runs already. */
static void
await_missing(struct tree *tree)
{
	int peer = tree->is_timed ? -1 : next_announcer(tree);

	if (peer == -1)
		return;
	tree->is_timed = true;
	tree->awaited = tree->branches[peer].has;
	node_after(tree->plumtree->node, timeout_ms(tree->plumtree), timer_expired, tree, NULL);
}

/* A graft uses up the announcement. A peer that is alive makes it again. */
static void
timer_expired(struct node *, void *arg)
{
	struct tree *tree = arg;
	int peer = plumtree_count(tree) < tree->awaited ? next_announcer(tree) : -1;

	tree->is_timed = false;
	if (peer != -1) {
		tree->branches[peer].announced = false;
		plumtree_graft(tree, peer);
		tree->has_grafted = true;
	}
	await_missing(tree);
}

/* The paper's Optimize. Repairs make detours, so a peer that is much nearer to the root becomes the parent. */
static void
optimize(struct tree *tree, int peer, const struct announcement *announcement)
{
	int64_t round = plumtree_next_round(announcement->round);

	if (round == ROUND_UNKNOWN || peer == tree->parent || tree->round - round < THRESHOLD)
		return;
	tree->round = round;
	plumtree_graft(tree, peer);
}

/* ---- hearing announcements ------------------------------------------------------------------ */

/*
 * A new incarnation has lost all that the one before it had. But the message may also be an old one, of an incarnation
 * that is gone. So the peer is asked once more.
 */
static void
hear_incarnation(struct link *link, int64_t incarnation)
{
	const struct plumtree *p = link->plumtree;

	if (link->incarnation != 0 && link->incarnation != incarnation) {
		for (size_t i = 0; i < p->tree_count; i++)
			p->trees[i]->branches[link->peer].has = 0;
		link->must_greet = true;
	}
	link->incarnation = incarnation;
}

static void
hear_announcement(struct tree *tree, int peer, const struct announcement *announcement)
{
	struct branch *branch = &tree->branches[peer];

	branch->has = MAX(branch->has, announcement->count);
	branch->announced = branch->has > plumtree_count(tree);
	optimize(tree, peer, announcement);
	await_missing(tree);
}

/* Takes an ihave or its answer. */
static void
hear(struct link *link, const struct plumtree_message *ihave)
{
	struct announcement announcement;
	const char *sender;
	json_t *item;

	hear_incarnation(link, ihave->incarnation);
	json_object_foreach (ihave->have, sender, item)
		if (plumtree_decode_announcement(item, &announcement))
			hear_announcement(plumtree_tree(link->plumtree, sender), link->peer, &announcement);
}

void
plumtree_on_ihave(struct plumtree *p, const struct plumtree_message *ihave)
{
	json_auto_t *own = json_object();
	const struct plumtree_message answer = {.incarnation = p->incarnation, .have = own};
	const char *sender;
	json_t *item;

	hear(&p->links[ihave->from], ihave);
	json_object_foreach (ihave->have, sender, item)
		json_object_set_new(own, sender, plumtree_encode_announcement(plumtree_tree(p, sender)));
	node_reply(p->node, ihave->request, wire_message(p->node, &plumtree_ihave_ok, &answer));
}

/* ---- announcing ------------------------------------------------------------------------------- */

static void
answered(struct node *n, const struct message *reply, void *arg)
{
	struct link *link = arg;
	struct plumtree_message answer;

	link->is_waiting = false;
	if (reply == NULL || !wire_decode(n, plumtree_ihave_ok.members, reply->body, &answer)) {
		link->must_greet = true;
		return;
	}
	hear(link, &answer);
	rtt_sample(&link->plumtree->round_trips, node_now_ms(n) - link->sent_ms);
}

/* LazyPush. There is no lazyQueue: the counts tell what a peer may lack. */
static void
lazy_push(struct link *link)
{
	struct plumtree *p = link->plumtree;
	json_auto_t *have = json_object();
	const struct plumtree_message ihave = {.incarnation = p->incarnation, .have = have};

	for (size_t i = 0; i < p->tree_count && json_object_size(have) < IHAVE_MAX; i++) {
		const struct tree *tree = p->trees[i];

		if (tree->branches[link->peer].has < plumtree_count(tree))
			json_object_set_new(have, tree->sender, plumtree_encode_announcement(tree));
	}
	if (json_object_size(have) == 0 && !link->must_greet)
		return;
	link->must_greet = false;
	link->is_waiting = true;
	link->sent_ms = node_now_ms(p->node);
	node_rpc(
	    p->node, node_peer(p->node, link->peer), plumtree_encode(p, IHAVE, &ihave), IHAVE_MS, answered, link, NULL);
}

void
plumtree_dispatch(struct node *n, void *arg)
{
	struct plumtree *p = arg;

	for (int peer = 0; peer < node_count(n); peer++)
		if (p->links[peer].is_neighbour && !p->links[peer].is_waiting)
			lazy_push(&p->links[peer]);
	node_after(n, DISPATCH_MS, plumtree_dispatch, p, NULL);
}
