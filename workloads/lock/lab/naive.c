/* A naive lock: claims run out, and the printer trusts its clients. README.md shows how it fails. */
#include "node.h"

static int token;
static int64_t free_at;

static void
handle_acquire(struct node *n, const struct message *m)
{
	if (node_now_ms(n) < free_at) {
		node_reply(n, m, json_pack("{s:s, s:i}", "type", "error", "code", 11));
		return;
	}
	token++;
	free_at = node_now_ms(n) + json_integer_value(json_object_get(m->body, "ttl"));
	node_reply(n, m, json_pack("{s:s, s:i}", "type", "acquire_ok", "token", token));
}

static void
handle_write(struct node *n, const struct message *m)
{
	node_reply_type(n, m, "write_ok");
}

static void
handle_release(struct node *n, const struct message *m)
{
	free_at = 0;
	node_reply_type(n, m, "release_ok");
}

static const struct route routes[] = {
    {"acquire", handle_acquire},
    {"write", handle_write},
    {"release", handle_release},
    {},
};

const struct program naive_program = {.name = "naive", .summary = "a naive lock", .routes = routes};
