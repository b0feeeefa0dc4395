/* A naive register: a write waits for a majority, and a read asks nobody. README.md shows how it fails. */
#include <stdio.h>
#include <stdlib.h>

#include "memory.h"
#include "node.h"

static json_t *values; /* by key */

/* A write whose copies are in flight. */
struct write {
	struct request *request;
	int missing; /* the copies that a majority still lacks */
	int waiting; /* the copies that have neither been answered nor timed out */
};

static void
start(struct node *n)
{
	values = node_keep(n, json_object());
}

/* Returns the key of a body as text, which is valid until the next call. */
static const char *
key_of(json_t *body)
{
	static char text[32];

	snprintf(text, sizeof(text), "%lld", (long long)json_integer_value(json_object_get(body, "key")));
	return text;
}

static void
end_copy(void *arg)
{
	struct write *write = arg;

	if (--write->waiting == 0)
		free(write);
}

static void
on_copied(struct node *, const struct message *reply, void *arg)
{
	struct write *write = arg;

	if (message_error(reply) < 0 && --write->missing == 0)
		request_reply_type(write->request, "write_ok");
	end_copy(write);
}

static void
handle_write(struct node *n, const struct message *m)
{
	json_t *key = json_object_get(m->body, "key"), *value = json_object_get(m->body, "value");
	struct write *write = memory_zero(sizeof(*write));

	*write = (struct write){.request = node_defer(n, m), .missing = node_count(n) / 2, .waiting = node_count(n)};
	json_object_set(values, key_of(m->body), value);
	for (int i = 0; i < node_count(n); i++)
		if (i != node_index(n))
			node_rpc(n, node_peer(n, i),
			    json_pack("{s:s, s:O, s:O}", "type", "copy", "key", key, "value", value), 1000, on_copied,
			    write, end_copy);
	end_copy(write); /* this node's own */
}

static void
handle_copy(struct node *n, const struct message *m)
{
	json_object_set(values, key_of(m->body), json_object_get(m->body, "value"));
	node_reply_type(n, m, "copy_ok");
}

static void
handle_read(struct node *n, const struct message *m)
{
	json_t *value = json_object_get(values, key_of(m->body));

	node_reply(n, m, json_pack("{s:s, s:O?}", "type", "read_ok", "value", value));
}

static const struct route routes[] = {
    {"write", handle_write},
    {"copy", handle_copy},
    {"read", handle_read},
    {},
};

const struct program naive_program = {.name = "naive", .summary = "a naive register", .start = start, .routes = routes};
