/* A relay: only n0 makes echoes. A node passes each request on to it with a ticket, by which it knows the answer. */
#include <stdio.h>

#include "node.h"

static json_t *waiting; /* [client, msg_id], by ticket */

static void
start(struct node *)
{
	waiting = json_object();
}

static void
handle_echo(struct node *n, const struct message *m)
{
	json_t *echo = json_object_get(m->body, "echo");
	char ticket[64];

	snprintf(ticket, sizeof(ticket), "ticket %d", (int)m->msg_id);
	json_object_set_new(waiting, ticket, json_pack("[s, i]", m->src, (int)m->msg_id));
	node_send(n, "n0", json_pack("{s:s, s:s, s:O}", "type", "shout", "ticket", ticket, "echo", echo));
}

static void
handle_shout(struct node *n, const struct message *m)
{
	json_t *sound = json_copy(m->body);

	json_object_set_new(sound, "type", json_string("sound"));
	node_send(n, m->src, sound);
}

static void
handle_sound(struct node *n, const struct message *m)
{
	const char *ticket = json_string_value(json_object_get(m->body, "ticket"));
	struct message request = {};
	int msg_id;

	if (json_unpack(json_object_get(waiting, ticket), "[s, i]", &request.src, &msg_id) == -1)
		return;
	request.msg_id = msg_id;
	node_reply(n, &request, json_pack("{s:s, s:O}", "type", "echo_ok", "echo", json_object_get(m->body, "echo")));
	json_object_del(waiting, ticket);
}

static const struct route routes[] = {
    {"echo", handle_echo},
    {"shout", handle_shout},
    {"sound", handle_sound},
    {},
};

const struct program repair_program = {.name = "repair", .summary = "a relay", .start = start, .routes = routes};
