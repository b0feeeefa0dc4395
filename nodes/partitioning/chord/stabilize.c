/*
 * The ring: join, stabilize and rectify as Zave has corrected them, with the names of her Alloy model.
 *
 * Her corrections come down to one rule. A node takes a new successor only from that node's own answer, and takes its
 * whole successor list with it. So it never trades a live successor for a dead one, and its list skips no member that
 * the lists before it did not skip.
 */
#include <assert.h>
#include <stdlib.h>

#include "chord_internal.h"
#include "memory.h"

/* ---- pointers ------------------------------------------------------------------------- */

/* Returns whether node x lies between the nodes a and b. */
static bool
between(const struct chord *c, int a, int x, int b)
{
	return chord_between(chord_id(c, a), chord_id(c, x), chord_id(c, b));
}

enum direction { CLOCKWISE, ANTICLOCKWISE };

/* Appends a node if the list has room, and does not come round to this node by that. So all lists are ordered. */
static void
extend(const struct chord *c, struct node_list *list, enum direction direction, int node)
{
	int last = list->count > 0 ? list->nodes[list->count - 1] : c->self;
	bool is_ordered = direction == CLOCKWISE ? between(c, last, node, c->self) : between(c, c->self, node, last);

	if (list->count < SUCCESSORS && is_ordered)
		list->nodes[list->count++] = node;
}

/* Returns a list of `first` and as much of that node's own list as fits behind it. */
static struct node_list
list_behind(const struct chord *c, enum direction direction, int first, const struct node_list *rest)
{
	struct node_list list = {};

	extend(c, &list, direction, first);
	for (int i = 0; i < rest->count; i++)
		extend(c, &list, direction, rest->nodes[i]);
	return list;
}

static bool
lists_differ(const struct node_list *a, const struct node_list *b)
{
	for (int i = 0; i < a->count && i < b->count; i++)
		if (a->nodes[i] != b->nodes[i])
			return true;
	return a->count != b->count;
}

static void
adopt_successor(struct chord *c, int node, const struct chord_message *state)
{
	c->successors = list_behind(c, CLOCKWISE, node, &state->successors);
	chord_set_neighbour(&c->next, node, state->epoch);
}

/* Zave pads the list with an identifier that skips nobody. A shorter list says the same. */
static void
drop_successor(struct chord *c)
{
	assert(c->successors.count > 0);
	c->successors.count--;
	for (int i = 0; i < c->successors.count; i++)
		c->successors.nodes[i] = c->successors.nodes[i + 1];
	chord_set_neighbour(&c->next, chord_successor(c), 0);
}

static void
adopt_predecessor(struct chord *c, const struct chord_message *notification)
{
	struct node_list old = c->predecessors;

	c->predecessors = list_behind(c, ANTICLOCKWISE, notification->from, &notification->predecessors);
	chord_set_neighbour(&c->previous, notification->from, notification->epoch);
	if (lists_differ(&old, &c->predecessors))
		chord_range_changed(c);
}

/* ---- queries -------------------------------------------------------------------------- */

/* `state` is NULL if the peer is dead: it is silent, or it is no member. */
typedef void queried_fn(struct chord *, int peer, const struct chord_message *state);

struct query {
	struct chord *chord;
	int peer;
	int64_t sent_ms;
	queried_fn *then;
};

static void
query_ended(struct node *n, const struct message *reply, void *arg)
{
	const struct query query = *(struct query *)arg;
	struct chord_message state;
	bool is_live = message_error(reply) == -1 && wire_decode(n, chord_query_ok.members, reply->body, &state);

	free(arg);
	if (is_live)
		chord_replied(query.chord, query.peer, query.sent_ms);
	query.then(query.chord, query.peer, is_live ? &state : NULL);
}

static void
send_query(struct chord *c, int peer, int64_t again_ms, int64_t give_up_ms, queried_fn *then)
{
	const struct retry retry = {.initial_ms = again_ms, .cap_ms = again_ms, .give_up_ms = give_up_ms};
	struct query *query = memory_alloc(sizeof(*query));
	json_t *body = chord_encode(c, QUERY, NULL);

	*query = (struct query){.chord = c, .peer = peer, .sent_ms = node_now_ms(c->node), .then = then};
	node_rpc_retry(c->node, node_peer(c->node, peer), body, &retry, query_ended, query, free);
}

static void
query(struct chord *c, int peer, queried_fn *then)
{
	send_query(c, peer, chord_timeout_ms(c), DEAD_TIMEOUTS * chord_timeout_ms(c), then);
}

void
chord_on_query(struct chord *c, const struct chord_message *m)
{
	const struct chord_message state = {
	    .successors = c->successors, .predecessor = chord_predecessor(c), .epoch = c->epoch};

	node_reply(c->node, m->request, wire_message(c->node, &chord_query_ok, &state));
}

/* ---- the initial ring, and Join --------------------------------------------------------- */

/* Returns the node of init's list that comes next after `from` in that direction. */
static int
next_listed(const struct chord *c, enum direction direction, int from)
{
	int next = from;

	for (int i = 0; i < node_count(c->node); i++)
		if (direction == CLOCKWISE ? between(c, from, i, next) : between(c, next, i, from))
			next = i;
	return next;
}

static struct node_list
ideal_list(const struct chord *c, enum direction direction)
{
	struct node_list list = {};
	int node = c->self;

	for (int i = 0; i < SUCCESSORS; i++) {
		node = next_listed(c, direction, node);
		extend(c, &list, direction, node);
	}
	return list;
}

/* Zave shows that a ring must not begin with one node, as in the original paper, but with r + 1 or more. */
void
chord_initialize(struct chord *c)
{
	c->successors = ideal_list(c, CLOCKWISE);
	c->predecessors = ideal_list(c, ANTICLOCKWISE);
}

/*
 * Join: the node that answers becomes the predecessor, and its successor list becomes ours. That list may still name
 * this node, from before the kill. If nobody answers, all may have been killed, so this node makes a ring of its own.
 */
static void
joined(struct chord *c, const struct chord_message *answer)
{
	if (answer != NULL) {
		for (int i = 0; i < answer->successors.count; i++)
			extend(c, &c->successors, CLOCKWISE, answer->successors.nodes[i]);
		extend(c, &c->predecessors, ANTICLOCKWISE, answer->from);
	}
	chord_become_member(c, 0);
}

void
chord_join(struct chord *c)
{
	assert(!c->member);
	chord_find_predecessor(c, chord_id(c, c->self), joined);
}

/* ---- Stabilize -------------------------------------------------------------------------- */

/* A ring of one node notifies itself, and so forgets a dead predecessor. */
static void
notify(struct chord *c)
{
	const struct chord_message notification = {.predecessors = c->predecessors, .epoch = c->epoch};

	if (chord_successor(c) == c->self)
		chord_rectify(c, &(struct chord_message){.from = c->self});
	else
		node_send(c->node, node_peer(c->node, chord_successor(c)), chord_encode(c, NOTIFY, &notification));
}

static void
end_stabilize(struct chord *c)
{
	c->stabilizing = false;
	notify(c);
}

static bool
is_better_successor(const struct chord *c, int node)
{
	return between(c, c->self, node, chord_successor(c));
}

/* StabilizeFromPredecessor. A merge may have found an even better successor since the query left. */
static void
stabilize_from_predecessor(struct chord *c, int new_successor, const struct chord_message *state)
{
	if (state != NULL && is_better_successor(c, new_successor))
		adopt_successor(c, new_successor, state);
	end_stabilize(c);
}

/* The successor's predecessor may be a better successor. But it may also be dead, so it is asked first. */
static void
consider(struct chord *c, int new_successor)
{
	if (is_better_successor(c, new_successor))
		query(c, new_successor, stabilize_from_predecessor);
	else
		end_stabilize(c);
}

/* StabilizeFromSuccessor. */
static void
stabilize_from_successor(struct chord *c, int successor, const struct chord_message *state)
{
	if (successor != chord_successor(c)) { /* a merge has replaced it */
		end_stabilize(c);
	} else if (state == NULL) {
		drop_successor(c);
		end_stabilize(c);
		chord_stabilize(c);
	} else {
		adopt_successor(c, successor, state);
		consider(c, state->predecessor);
	}
}

void
chord_stabilize(struct chord *c)
{
	assert(c->member);
	if (c->stabilizing)
		return;
	c->stabilizing = true;
	if (chord_successor(c) == c->self)
		consider(c, chord_predecessor(c));
	else
		query(c, chord_successor(c), stabilize_from_successor);
}

/* ---- Rectify ---------------------------------------------------------------------------- */

static void
rectify_from_predecessor(struct chord *c, int predecessor, const struct chord_message *state)
{
	c->rectifying = false;
	if (state == NULL && predecessor == chord_predecessor(c))
		adopt_predecessor(c, &c->saved);
}

/* A nearer node becomes the predecessor at once, a farther one only if the present one is dead. */
void
chord_rectify(struct chord *c, const struct chord_message *notification)
{
	int predecessor = chord_predecessor(c);

	assert(c->member);
	if (notification->from == predecessor || between(c, predecessor, notification->from, c->self)) {
		adopt_predecessor(c, notification);
	} else if (!c->rectifying) {
		c->rectifying = true;
		c->saved = *notification;
		query(c, predecessor, rectify_from_predecessor);
	}
}

/* ---- merging rings, which is in neither paper ------------------------------------------- */

/* This is StabilizeFromPredecessor with a node that was found in another way. */
static void
merge_with(struct chord *c, int node, const struct chord_message *state)
{
	if (state == NULL || !is_better_successor(c, node))
		return;
	adopt_successor(c, node, state);
	notify(c);
}

/* It waits for the longest time-out, so that a node notices if the network has become slower than it believes. */
static void
probe(struct chord *c, int node)
{
	send_query(c, node, 2 * DEAD_TIMEOUTS * TIMEOUT_MAX_MS, DEAD_TIMEOUTS * TIMEOUT_MAX_MS, merge_with);
}

/*
 * After a partition no pointer leads from one ring to the other. So a node asks the nodes of init's list that its
 * successor pointer skips: the nearest, and a random one in case that is dead for good. An ideal ring skips none.
 */
void
chord_merge(struct chord *c)
{
	int nearest = next_listed(c, CLOCKWISE, c->self), other = nearest;
	uint64_t skipped = 0;

	if (!is_better_successor(c, nearest))
		return;
	probe(c, nearest);
	for (int i = 0; i < node_count(c->node); i++)
		if (i != nearest && is_better_successor(c, i) && node_random(c->node, ++skipped) == 0)
			other = i;
	if (other != nearest)
		probe(c, other);
}
