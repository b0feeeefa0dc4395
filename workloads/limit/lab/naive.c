/* A naive rate limit: each node counts tokens, and starts counting anew now and then. README.md shows how it fails. */
#include <stdio.h>

#include "node.h"

static json_t *taken; /* tokens, by key and number of the window */

static void
start(struct node *n)
{
	taken = node_keep(n, json_object());
}

static void
handle_take(struct node *n, const struct message *m)
{
	int key, tokens, rate, burst;
	char counter[64];

	if (!node_unpack(n, m, "{s:i, s:i, s:i, s:i}", "key", &key, "tokens", &tokens, "rate", &rate, "burst", &burst))
		return;

	int window_ms = 1000 * burst / rate;

	snprintf(counter, sizeof(counter), "%d in %lld", key, (long long)(node_now_ms(n) / window_ms));

	json_int_t total = json_integer_value(json_object_get(taken, counter)) + tokens;

	if (total <= burst) {
		json_object_set_new(taken, counter, json_integer(total));
		node_reply_type(n, m, "take_ok");
	} else {
		node_reply(n, m, json_pack("{s:s, s:i}", "type", "error", "code", 11));
	}
}

static const struct route routes[] = {
    {"take", handle_take},
    {},
};

const struct program naive_program = {
    .name = "naive", .summary = "a naive rate limit", .start = start, .routes = routes};
