/*
 * An announcement has three members. "life" is the sender's incarnation. "known" is the receiver's, as the sender has
 * first met it, or 0. "met" says whether the sender knows that the receiver has met it. If not, the receiver answers
 * with an announcement of its own.
 */
#include "incarnation.h"

#include <stdlib.h>
#include <string.h>

#include "memory.h"
#include "wire_direct.h"

constexpr int AGAIN_MIN_MS = NODE_STARTUP_MS; /* a silent peer is told again, each time after twice as long */
constexpr int AGAIN_MAX_MS = 8000;

void
incarnations_init(
    struct incarnations *all, struct node *node, const char *type, int64_t own, void (*fence)(void *arg), void *arg)
{
	*all = (struct incarnations){
	    .node = node, .type = type, .own = own, .wait_ms = AGAIN_MIN_MS, .fence = fence, .arg = arg};
	all->known = memory_zero((size_t)node_count(node) * sizeof(*all->known));
	all->met = memory_zero((size_t)node_count(node) * sizeof(*all->met));
}

void
incarnations_free(struct incarnations *all)
{
	node_cancel(all->node, all->timer);
	free(all->known);
	free(all->met);
}

static void
tell(struct incarnations *all, int peer)
{
	node_send(all->node, node_peer(all->node, peer),
	    json_pack("{s:s, s:I, s:I, s:b, s:s*}", "type", all->type, "life", (json_int_t)all->own, "known",
		(json_int_t)all->known[peer], "met", (int)all->met[peer], "group", all->group));
}

static void
tell_all(struct node *node, void *arg)
{
	struct incarnations *all = arg;
	bool more = false;

	all->timer = 0;
	for (int i = 0; i < node_count(node); i++) {
		if (i == node_index(node) || all->met[i] || (all->among != NULL && !all->among[i]))
			continue;
		tell(all, i);
		more = true;
	}
	if (!more || all->is_fenced)
		return;
	all->timer = node_after(node, all->wait_ms, tell_all, all, NULL);
	all->wait_ms = all->wait_ms < AGAIN_MAX_MS / 2 ? 2 * all->wait_ms : AGAIN_MAX_MS;
}

int64_t
incarnations_named(const struct incarnations *all)
{
	return all->is_exempt ? 0 : all->own;
}

void
incarnations_announce(struct incarnations *all)
{
	if (all->begun || incarnations_named(all) == 0)
		return;
	all->begun = true;
	tell_all(all->node, all);
}

json_t *
incarnations_add(const struct incarnations *all, json_t *message)
{
	if (incarnations_named(all) != 0)
		json_object_set_new(message, "life", json_integer(all->own));
	return message;
}

/* Returns whether a peer's message with this incarnation counts (0: it names none). If not, tells the peer. */
static bool
accept_from(struct incarnations *all, int peer, int64_t incarnation)
{
	if (all->own == 0 || incarnation <= 0)
		return true;
	if (all->known[peer] == 0)
		all->known[peer] = incarnation;
	if (all->known[peer] == incarnation)
		return true;
	tell(all, peer);
	return false;
}

/* Returns the incarnation that a message names, or 0. */
static int64_t
incarnation_of(const struct incarnations *all, const struct message *m)
{
	return json_integer_value(wire_direct_get(all->node, m, "life"));
}

/* Handles an announcement. */
static void
receive(struct incarnations *all, int peer, const struct message *m)
{
	const json_t *their = wire_direct_get(all->node, m, "known"), *met = wire_direct_get(all->node, m, "met");
	const int64_t incarnation = incarnation_of(all, m), known = json_integer_value(their);

	if (all->own == 0 || !json_is_integer(their) || !json_is_boolean(met) || incarnation <= 0)
		return;
	if (all->is_exempt) {
		(void)accept_from(all, peer, incarnation);
		return;
	}
	if (known != 0 && known != all->own) {
		bool first = !all->is_fenced;

		all->is_fenced = true;
		if (first)
			all->fence(all->arg);
		return;
	}
	if (known == all->own)
		all->met[peer] = true;
	if (accept_from(all, peer, incarnation) && json_is_false(met))
		tell(all, peer);
}

bool
incarnations_admits(struct incarnations *all, int peer, const struct message *m)
{
	incarnations_announce(all);
	if (strcmp(m->type, all->type) == 0) {
		receive(all, peer, m);
		return false;
	}
	return !all->is_fenced && accept_from(all, peer, incarnation_of(all, m));
}
