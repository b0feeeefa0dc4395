/* A naive echo: the node remembers the request, and answers it 100 ms later. README.md shows how it fails. */
#include "node.h"

static struct request *request;
static json_t *echo;

static void
answer(struct node *, void *)
{
	if (request != NULL)
		request_reply(request, json_pack("{s:s, s:O}", "type", "echo_ok", "echo", echo));
	request = NULL;
}

static void
handle_echo(struct node *n, const struct message *m)
{
	request = node_defer(n, m);
	json_decref(echo);
	echo = json_incref(json_object_get(m->body, "echo"));
	node_after(n, 100, answer, NULL, NULL);
}

static const struct route routes[] = {
    {"echo", handle_echo},
    {},
};

const struct program naive_program = {.name = "naive", .summary = "a naive echo", .routes = routes};
