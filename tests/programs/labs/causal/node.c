/* The reference of the lab causal. It needs no clock: the log of spread.h is in causal order. */
#include "../spread.h"

#define BATCH 8

enum { BUG_SHORTCUT = 2, BUG_NO_DISK = 3, BUG_ALL_AT_ONCE = 4 };

static void
handle_post(struct node *n, const struct message *m)
{
	json_t *post = json_object_get(m->body, "post");

	spread_add(n, post);
	if (bug(n, BUG_SHORTCUT))
		tell_all(n, json_pack("{s:s, s:[O]}", "type", "news", "entries", post));
	node_reply_type(n, m, "post_ok");
}

static void
handle_read(struct node *n, const struct message *m)
{
	node_reply(
	    n, m, json_pack("{s:s, s:O}", "type", "read_ok", "posts", ((struct spread *)node_state(n))->log.items));
}

static void
start(struct node *n)
{
	((struct spread *)node_state(n))->diskless = bug(n, BUG_NO_DISK);
	spread_start(n, bug(n, BUG_ALL_AT_ONCE) ? SIZE_MAX : BATCH);
}

static const struct route routes[] = {
    {"post", handle_post}, {"read", handle_read}, {"news", spread_handle}, {NULL, NULL}};

const struct program node_program = {REFERENCE(struct spread), .start = start, .stop = spread_stop};
