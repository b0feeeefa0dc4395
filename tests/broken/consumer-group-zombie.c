/*
 * Planted: consumer-group.c, in which a commit does not name its generation. A paused member wakes up, and writes for a
 * partition that it has lost.
 * To be found by the checker of consumer groups, under :repeated-result.
 */
#include "kv_log.h"

static int append_unfenced(struct node *, struct kv_log, json_t *, kv_log_guard_fn *, void *);

#define consumer_group_program consumer_group_fenced_program
#define kv_log_append          append_unfenced
#include "../../nodes/systems/consumer-group.c"
#undef kv_log_append

static bool
commit_anyway(json_t *header, void *arg)
{
	const struct consumer *c = arg;

	json_object_set_new(header, "offset", json_integer(c->position));
	return true;
}

static int
append_unfenced(struct node *n, struct kv_log log, json_t *records, kv_log_guard_fn *guard, void *arg)
{
	return kv_log_append(n, log, records, guard == commit ? commit_anyway : guard, arg);
}

const struct program consumer_group_zombie_program = {
    .name = "consumer-group-zombie",
    .summary = "broken: a member commits for a partition that it has lost",
    .state_size = sizeof(struct member),
    .start = start,
    .routes = routes,
    .options = options,
    .describe = describe,
};
