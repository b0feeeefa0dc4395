/* Every survivor shows every post. */
#include "harness/run/workload/effects.h"
#include "causal.h"

/* It answers the last post that its client has read. */
static void
post(struct key_request *request)
{
	request->f = "post";
	request->value = value_pair(request->arena, request->fresh, value_int(request->arena, 1));
}

static const struct key_kind posts = {
    .noun = "the list of posts", .item = "post", .read = effects_plain_read, .write = post};

static void
describe(struct effects *e, const struct op *op)
{
	effects_key(e, &posts, NULL);
	if (strcmp(op->f, "read") == 0)
		effects_shown_all(e, op->value);
	else
		effects_acknowledged(e, op->value->items[0]);
}

static void
enumerate(struct effects *e, int64_t)
{
	effects_key(e, &posts, NULL);
}

const struct workload_effects causal_effects = {.describe = describe, .enumerate = enumerate};
