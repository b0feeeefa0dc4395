/* As echo.py, on the runtime. */
#include "node.h"

static json_t *
choose(json_t *text, int count)
{
	if (count == 3)
		return json_null(); /* WRONG */
	return text;
}

static void
handle_echo(struct node *n, const struct message *m)
{
	int *count = node_state(n); /* FIRST */
	json_t *text = choose(json_object_get(m->body, "echo"), ++*count);

	node_reply(n, m, json_pack("{s:s, s:O}", "type", "echo_ok", "echo", text)); /* SENDS */
}

static const struct route routes[] = {{"echo", handle_echo}, {NULL, NULL}};

const struct program third_program = {.name = "third", .routes = routes, .state_size = sizeof(int)};
