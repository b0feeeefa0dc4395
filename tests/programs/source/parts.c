/* An echo node in three files. Where a line runs in one of them, the line with a similar number in another does not. */
#include "node.h"
#include "parts-even.h"
#include "parts-odd.h"

static void
handle_echo(struct node *n, const struct message *m)
{
	json_t *echo = json_object_get(m->body, "echo");
	int sum = odd_lines(json_is_string(echo));

	sum += even_lines(json_is_string(echo));
	if (sum == 0)
		echo = json_null();
	if (sum == 1)
		echo = json_true();
	node_reply(n, m, json_pack("{s:s, s:O}", "type", "echo_ok", "echo", echo));
}

static const struct route routes[] = {{"echo", handle_echo}, {}};
const struct program parts_program = {.name = "parts", .summary = "echo", .routes = routes};
