/* The reference of the lab echo: each request has a task of its own, which sleeps. */
#include "../perform.h"

#define DELAY_MS 100

enum { BUG_AT_ONCE = 2, BUG_ONE_AT_A_TIME = 3 };

struct valley {
	int64_t bug;
	int64_t due; /* of the latest echo */
};

static json_t *
perform(struct node *n, json_t *request)
{
	struct valley *v = node_state(n);

	v->due = MAX(node_now_ms(n), bug(n, BUG_ONE_AT_A_TIME) ? v->due : 0) + DELAY_MS;
	if (!bug(n, BUG_AT_ONCE))
		task_sleep(n, v->due - node_now_ms(n));
	return json_pack("{s:s, s:O?}", "type", "echo_ok", "echo", json_object_get(request, "echo"));
}

static const struct route routes[] = {{"echo", handle_in_task}, {NULL, NULL}};

const struct program node_program = {REFERENCE(struct valley)};
