/* A first node in C. It answers with the wrong text, and one of its functions has a name that the runtime has, too. */
#include "node.h"

void send_message(struct node *, const struct message *, json_t *);

void
send_message(struct node *n, const struct message *m, json_t *value)
{
	node_reply(n, m, json_pack("{s:s, s:O}", "type", "echo_ok", "echo", value));
}

static void
handle_echo(struct node *n, const struct message *m)
{
	send_message(n, m, json_object_get(m->body, "type"));
}

static const struct route routes[] = {{"echo", handle_echo}, {NULL, NULL}};

const struct program first_program = {.name = "first", .routes = routes};
