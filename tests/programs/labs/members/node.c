/* The reference of the lab members: heartbeats without answers, as rare as the promise allows. */
#include "../planted.h"

#define BEAT_MS    7000
#define SILENCE_MS 8500

enum { BUG_TRUSTS = 2, BUG_NEVER_FORGIVES = 3, BUG_WALL_CLOCK = 4, BUG_EAGER = 5 };

struct watch {
	int64_t bug;
	int64_t heard[PEERS_MAX];
};

static int64_t
now(struct node *n)
{
	return bug(n, BUG_WALL_CLOCK) ? node_wall_ms(n) : node_now_ms(n);
}

static bool
is_alive(struct node *n, int peer)
{
	struct watch *w = node_state(n);

	return peer == node_index(n) || now(n) - w->heard[peer] < SILENCE_MS || bug(n, BUG_TRUSTS);
}

static void
handle_members(struct node *n, const struct message *m)
{
	json_t *alive = json_array();

	for (int i = 0; i < node_count(n); i++)
		if (is_alive(n, i))
			json_array_append_new(alive, json_string(node_peer(n, i)));
	node_reply(n, m, json_pack("{s:s, s:o}", "type", "members_ok", "members", alive));
}

static void
handle_beat(struct node *n, const struct message *m)
{
	struct watch *w = node_state(n);
	int peer = node_find(n, m->src);

	if (!bug(n, BUG_NEVER_FORGIVES) || is_alive(n, peer) || strcmp(m->type, "hello") == 0)
		w->heard[peer] = now(n);
}

static void
beat(struct node *n, void *arg)
{
	(void)arg;
	tell_all(n, json_pack("{s:s}", "type", "beat"));
}

static void
start(struct node *n)
{
	struct watch *w = node_state(n);

	for (int i = 0; i < node_count(n); i++)
		w->heard[i] = now(n);
	tell_all(n, json_pack("{s:s}", "type", "hello"));
	node_every(n, bug(n, BUG_EAGER) ? 1000 : BEAT_MS, beat, NULL, NULL);
}

static const struct route routes[] = {
    {"members", handle_members}, {"hello", handle_beat}, {"beat", handle_beat}, {NULL, NULL}};

const struct program node_program = {REFERENCE(struct watch), .start = start};
