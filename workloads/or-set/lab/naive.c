/* A naive replicated set: a node applies each change, and tells it to all others. README.md shows how it fails. */
#include <assert.h>

#include "node.h"

#define ELEMENTS_MAX 10000

static bool elements[ELEMENTS_MAX]; /* whether each one is in the set */

static int
element_of(const struct message *m)
{
	json_int_t element = json_integer_value(json_object_get(m->body, "element"));

	assert(element >= 0 && element < ELEMENTS_MAX);
	return (int)element;
}

static void
tell_others(struct node *n, const char *type, int element)
{
	for (int i = 0; i < node_count(n); i++)
		if (i != node_index(n))
			node_send(n, node_peer(n, i), json_pack("{s:s, s:i}", "type", type, "element", element));
}

static void
handle_add(struct node *n, const struct message *m)
{
	elements[element_of(m)] = true;
	tell_others(n, "added", element_of(m));
	node_reply_type(n, m, "add_ok");
}

static void
handle_added(struct node *, const struct message *m)
{
	elements[element_of(m)] = true;
}

static void
handle_remove(struct node *n, const struct message *m)
{
	elements[element_of(m)] = false;
	tell_others(n, "removed", element_of(m));
	node_reply_type(n, m, "remove_ok");
}

static void
handle_removed(struct node *, const struct message *m)
{
	elements[element_of(m)] = false;
}

static void
handle_read(struct node *n, const struct message *m)
{
	json_t *value = json_array();

	for (int i = 0; i < ELEMENTS_MAX; i++)
		if (elements[i])
			json_array_append_new(value, json_integer(i));
	node_reply(n, m, json_pack("{s:s, s:o}", "type", "read_ok", "value", value));
}

static const struct route routes[] = {
    {"add", handle_add},
    {"added", handle_added},
    {"remove", handle_remove},
    {"removed", handle_removed},
    {"read", handle_read},
    {},
};

const struct program naive_program = {.name = "naive", .summary = "a naive set", .routes = routes};
