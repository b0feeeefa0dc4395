/* A counter in seq-kv that reads the sum and then writes it. Of two adds at the same time, one is lost. */
#include <stdckdint.h>

#include "kv.h"
#include "node.h"
#include "task.h"

#define SERVICE SEQ_KV
#define SUM_KEY "sum"
constexpr int TIMEOUT_MS = 1000;

/* Returns KV_OK or an error. Before the first add there is no key, and the sum is 0. */
static int
read_sum(struct node *n, json_int_t *sum)
{
	json_auto_t *key = json_string(SUM_KEY), *value = NULL;
	int result = task_kv_read(n, SERVICE, key, TIMEOUT_MS, &value);

	*sum = json_integer_value(value);
	return result == ERROR_KEY_DOES_NOT_EXIST ? KV_OK : result;
}

static int
write_sum(struct node *n, json_int_t sum)
{
	json_auto_t *key = json_string(SUM_KEY), *value = json_integer(sum);

	return task_kv_write(n, SERVICE, key, value, TIMEOUT_MS);
}

static json_t *
answer_add(struct node *n, json_t *arg)
{
	json_int_t delta = json_integer_value(arg), sum, new_sum;

	if (read_sum(n, &sum) != KV_OK)
		return node_error_body(ERROR_TEMPORARILY_UNAVAILABLE, "the service did not answer");
	if (ckd_add(&new_sum, sum, delta))
		return node_error_body(ERROR_PRECONDITION_FAILED, "the counter would overflow");
	if (write_sum(n, new_sum) != KV_OK)
		return node_error_body(ERROR_TIMEOUT, "the add may or may not count");
	return json_pack("{s:s}", "type", "add_ok");
}

static json_t *
answer_read(struct node *n, json_t *unused)
{
	json_int_t sum;

	if (read_sum(n, &sum) != KV_OK)
		return node_error_body(ERROR_TEMPORARILY_UNAVAILABLE, "the service did not answer");
	return json_pack("{s:s, s:I}", "type", "read_ok", "value", sum);
}

static void
handle_add(struct node *n, const struct message *m)
{
	json_int_t delta;

	if (!node_unpack(n, m, "{s:I}", "delta", &delta))
		return; /* the client has been sent an error */
	if (delta < 0)
		node_error(n, m, ERROR_MALFORMED_REQUEST, "this counter only grows");
	else
		node_answer_by_task(n, m, answer_add, json_integer(delta));
}

static void
handle_read(struct node *n, const struct message *m)
{
	node_answer_by_task(n, m, answer_read, NULL);
}

/* The state as eddy's pages show it. The node has none of its own. */
static json_t *
describe(struct node *n)
{
	return json_pack("{s:s}", "keeps its sum in", SERVICE);
}

static const struct route routes[] = {
    {"add", handle_add},
    {"read", handle_read},
    {},
};

const struct program g_counter_kv_program = {
    .name = "g-counter-kv",
    .routes = routes,
    .describe = describe,
};
