/* The reference of the lab broadcast: the values are the log of spread.h. */
#include "../spread.h"

enum { BUG_ALONE = 2, BUG_SENDS_ONCE = 3, BUG_NO_DISK = 4, BUG_GIVES_UP = 5, BUG_EVERYBODY = 6, BUG_DEAF = 7 };

static void
handle_topology(struct node *n, const struct message *m)
{
	node_reply_type(n, m, "topology_ok");
}

static void
handle_broadcast(struct node *n, const struct message *m)
{
	spread_add(n, json_object_get(m->body, "message"));
	node_reply_type(n, m, "broadcast_ok");
}

static void
handle_read(struct node *n, const struct message *m)
{
	struct spread *s = node_state(n);

	node_reply(n, m, json_pack("{s:s, s:O}", "type", "read_ok", "messages", s->log.items));
}

static void
start(struct node *n)
{
	struct spread *s = node_state(n);

	s->alone = bug(n, BUG_ALONE);
	s->diskless = bug(n, BUG_NO_DISK);
	s->everybody = bug(n, BUG_EVERYBODY);
	s->deaf = bug(n, BUG_DEAF);
	s->patience = bug(n, BUG_SENDS_ONCE) ? 1 : bug(n, BUG_GIVES_UP) ? 20 : 0;
	spread_start(n, SIZE_MAX);
}

static const struct route routes[] = {{"topology", handle_topology}, {"broadcast", handle_broadcast},
    {"read", handle_read}, {"news", spread_handle}, {NULL, NULL}};

const struct program node_program = {REFERENCE(struct spread), .start = start, .stop = spread_stop};
