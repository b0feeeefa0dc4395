/* An echo node that defers each request, and forgets it: in the callback of a timer, or with --ask of a service. */
#include "node.h"

struct defers {
	bool asks;
};

static void
on_timer(struct node *n, void *request)
{
	node_log(n, LOG_LEVEL_DEBUG, "%p is due", request); /* TIMER */
}

static void
on_read(struct node *n, const struct message *reply, void *request)
{
	if (reply != NULL && json_object_get(reply->body, "value") != NULL) /* CALLBACK */
		request_reply_type(request, "echo_ok");
	(void)n;
}

static void
handle_echo(struct node *n, const struct message *m)
{
	const struct defers *d = node_state(n);
	struct request *request = node_defer(n, m); /* DEFERS */

	if (d->asks)
		node_rpc(n, "lin-kv", json_pack("{s:s, s:i}", "type", "read", "key", 0), 1000, on_read, request, NULL);
	else
		node_after(n, 100, on_timer, request, NULL);
}

static const struct route routes[] = {{"echo", handle_echo}, {NULL, NULL}};

static const struct option_spec options[] = {
    {.name = "ask", .help = "read from lin-kv first", .type = OPTION_FLAG, .offset = offsetof(struct defers, asks)},
    {0},
};

const struct program defers_program = {
    .name = "defers",
    .summary = "forgets the requests that it has deferred",
    .state_size = sizeof(struct defers),
    .routes = routes,
    .options = options,
};
