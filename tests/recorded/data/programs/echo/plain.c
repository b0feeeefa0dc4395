/* Keeps its statistics in a global variable, and logs them through a buffer of the runtime. */
#include "common/runtime/buffer.h"
#include "node.h"

static int echoes;

static void
on_echo(struct node *n, const struct message *m)
{
	struct buffer line = {0};

	buffer_printf(&line, "echo number %d", ++echoes);
	node_log(n, LOG_LEVEL_INFO, "%s", buffer_string(&line));
	buffer_free(&line);
	node_reply(n, m, json_pack("{s:s, s:O}", "type", "echo_ok", "echo", json_object_get(m->body, "echo")));
}

static const struct route routes[] = {{"echo", on_echo}, {NULL, NULL}};
const struct program node_program = {.name = "node", .routes = routes};
