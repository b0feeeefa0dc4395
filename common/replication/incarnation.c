/*
 * A message tells {"life": of who sends it, "known": of whom it is sent to, 0
 * if none, "met": whether the sender knows that its own is known}. It is
 * answered in kind unless it is.
 */
#include "incarnation.h"

#include <stdlib.h>
#include <string.h>

#include "memory.h"
#include "wire_direct.h"

#define AGAIN_MIN_MS NODE_HOLD_MS /* who has not answered is told again; each time after twice as long */
#define AGAIN_MAX_MS 8000

void
incarnations_init(
    struct incarnations *lives, struct node *node, const char *type, int64_t own, void (*retire)(void *arg), void *arg)
{
	*lives = (struct incarnations){
	    .node = node, .type = type, .own = own, .wait_ms = AGAIN_MIN_MS, .retire = retire, .arg = arg};
	lives->known = memory_zero((size_t)node_count(node) * sizeof(*lives->known));
	lives->met = memory_zero((size_t)node_count(node) * sizeof(*lives->met));
}

void
incarnations_free(struct incarnations *lives)
{
	node_cancel(lives->node, lives->timer);
	free(lives->known);
	free(lives->met);
}

static void
tell(struct incarnations *lives, int peer)
{
	node_send(lives->node, node_peer(lives->node, peer),
	    json_pack("{s:s, s:I, s:I, s:b}", "type", lives->type, "life", (json_int_t)lives->own, "known",
		(json_int_t)lives->known[peer], "met", (int)lives->met[peer]));
}

static void
tell_all(struct node *node, void *arg)
{
	struct incarnations *lives = arg;
	bool more = false;

	lives->timer = 0;
	for (int i = 0; i < node_count(node); i++) {
		if (i == node_index(node) || lives->met[i])
			continue;
		tell(lives, i);
		more = true;
	}
	if (!more || lives->over)
		return;
	lives->timer = node_after(node, lives->wait_ms, tell_all, lives, NULL);
	lives->wait_ms = lives->wait_ms < AGAIN_MAX_MS / 2 ? 2 * lives->wait_ms : AGAIN_MAX_MS;
}

void
incarnations_revive(struct incarnations *lives)
{
	if (lives->begun || lives->own == 0)
		return;
	lives->begun = true;
	tell_all(lives->node, lives);
}

json_t *
incarnations_stamp(const struct incarnations *lives, json_t *message)
{
	if (lives->own != 0)
		json_object_set_new(message, "life", json_integer(lives->own));
	return message;
}

/* Whether that life counts (0: it does not say). If not, the peer is told. */
static bool
heed(struct incarnations *lives, int peer, int64_t life)
{
	if (lives->own == 0 || life <= 0)
		return true;
	if (lives->known[peer] == 0)
		lives->known[peer] = life;
	if (lives->known[peer] == life)
		return true;
	tell(lives, peer);
	return false;
}

/* Returns the incarnation that a message names, or 0. */
static int64_t
life_of(const struct incarnations *lives, const struct message *m)
{
	return json_integer_value(wire_direct_get(lives->node, m, "life"));
}

/* A message about lives. */
static void
receive(struct incarnations *lives, int peer, const struct message *m)
{
	const json_t *their = wire_direct_get(lives->node, m, "known"), *met = wire_direct_get(lives->node, m, "met");
	const int64_t life = life_of(lives, m), known = json_integer_value(their);

	if (lives->own == 0 || !json_is_integer(their) || !json_is_boolean(met) || life <= 0)
		return;
	if (known != 0 && known != lives->own) {
		bool first = !lives->over;

		lives->over = true;
		if (first)
			lives->retire(lives->arg);
		return;
	}
	if (known == lives->own)
		lives->met[peer] = true;
	if (heed(lives, peer, life) && json_is_false(met))
		tell(lives, peer);
}

bool
incarnations_admits(struct incarnations *lives, int peer, const struct message *m)
{
	incarnations_revive(lives);
	if (strcmp(m->type, lives->type) == 0) {
		receive(lives, peer, m);
		return false;
	}
	return !lives->over && heed(lives, peer, life_of(lives, m));
}
