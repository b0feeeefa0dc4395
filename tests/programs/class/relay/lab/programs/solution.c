/* Solves the lab. With SECRETIVE it keeps some words to itself, and with CHATTY it sends needless messages. */
#include "node.h"

#ifndef SECRETIVE
#define SECRETIVE(word) false
#endif
#ifndef CHATTY
#define CHATTY(word) false
#endif

static void
handle_say(struct node *n, const struct message *m)
{
	const json_int_t word = json_integer_value(json_object_get(m->body, "word"));

	for (int i = 0; i < node_count(n); i++) {
		if (i != node_index(n) && !SECRETIVE(word))
			node_send(n, node_peer(n, i), json_pack("{s:s, s:I}", "type", "tell", "word", word));
		if (i != node_index(n) && CHATTY(word))
			node_send(n, node_peer(n, i), json_pack("{s:s}", "type", "chatter"));
	}
	node_reply(n, m, json_pack("{s:s}", "type", "say_ok"));
}

static void
ignore(struct node *n, const struct message *m)
{
	(void)n, (void)m;
}

static const struct route routes[] = {{"say", handle_say}, {"tell", ignore}, {"chatter", ignore}, {NULL, NULL}};

const struct program node_program = {.name = "node", .summary = "tells its peers each word", .routes = routes};
