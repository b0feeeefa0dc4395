/* A naive forum: a node sends each post to all others, which show it when it arrives. README.md shows how it fails. */
#include "node.h"

static json_t *posts; /* an array */

static void
start(struct node *n)
{
	posts = node_keep(n, json_array());
}

static void
handle_post(struct node *n, const struct message *m)
{
	json_t *post = json_object_get(m->body, "post");

	json_array_append(posts, post);
	for (int i = 0; i < node_count(n); i++)
		if (i != node_index(n))
			node_send(n, node_peer(n, i), json_pack("{s:s, s:O}", "type", "news", "post", post));
	node_reply_type(n, m, "post_ok");
}

static void
handle_news(struct node *, const struct message *m)
{
	json_array_append(posts, json_object_get(m->body, "post"));
}

static void
handle_read(struct node *n, const struct message *m)
{
	node_reply(n, m, json_pack("{s:s, s:O}", "type", "read_ok", "posts", posts));
}

static const struct route routes[] = {
    {"post", handle_post},
    {"news", handle_news},
    {"read", handle_read},
    {},
};

const struct program naive_program = {.name = "naive", .summary = "a naive forum", .start = start, .routes = routes};
