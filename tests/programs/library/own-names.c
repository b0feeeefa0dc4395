/* A correct echo node that uses names of the library for its own purposes. */
#include <assert.h>
#include <string.h>

#include "node.h"

int node_new = 1;    /* private to the runtime */
int buffer_free = 2; /* public, and the runtime calls it */
int lru_free = 3;    /* public, in a module that this node does not use */

static void
handle_echo(struct node *n, const struct message *m)
{
	assert(node_new == 1 && buffer_free == 2 && lru_free == 3 && *strchrnul(m->src, ' ') == '\0');
	node_reply(n, m, json_pack("{s:s, s:O}", "type", "echo_ok", "echo", json_object_get(m->body, "echo")));
}

static const struct route routes[] = {{"echo", handle_echo}, {NULL, NULL}};
const struct program own_names_program = {.name = "own-names", .routes = routes};
