/* A counter that n0 keeps. The others pass requests on, but n0 sends all its answers for them to n1. */
#include <string.h>

#include "node.h"

static void
on_answer(struct node *n, const struct message *answer, void *request)
{
	(void)n;
	if (answer == NULL)
		request_error(request, ERROR_TIMEOUT, "n0 has not answered");
	else
		request_reply(request, json_deep_copy(answer->body));
}

static void
handle(struct node *n, const struct message *m)
{
	json_int_t *sum = node_state(n);
	struct message asked = *m;

	if (node_index(n) > 0) {
		node_rpc(n, "n0", json_deep_copy(m->body), 1000, on_answer, node_defer(n, m), NULL);
		return;
	}
	if (node_find(n, m->src) > 0)
		asked.src = "n1";
	*sum += json_integer_value(json_object_get(m->body, "delta"));
	if (strcmp(m->type, "add") == 0)
		node_reply_type(n, &asked, "add_ok");
	else
		node_reply(n, &asked, json_pack("{s:s, s:I}", "type", "read_ok", "value", *sum));
}

static const struct route routes[] = {{"add", handle}, {"read", handle}, {NULL, NULL}};

const struct program node_program = {.name = "relays", .state_size = sizeof(json_int_t), .routes = routes};
