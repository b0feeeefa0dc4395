/* Every partition takes records at the survivors, and these get their results. */
#include <inttypes.h>

#include "consumer_group.h"
#include "harness/run/workload/effects.h"

static void
fetch(struct key_request *request)
{
	request->f = "fetch";
	request->value = value_pair(request->arena, request->key, value_int(request->arena, request->offset));
}

static void
produce(struct key_request *request)
{
	request->f = "produce";
	request->value = value_pair(
	    request->arena, request->key, value_printf(request->arena, "s%" PRId64, request->fresh->integer));
}

static const struct key_kind partition = {
    .noun = "partition", .item = "result", .cause = "the record for", .read = fetch, .write = produce, .is_log = true};

static void
enumerate(struct effects *e, int64_t number)
{
	effects_key(e, &partition, value_int(effects_arena(e), number % GROUP_PARTITIONS));
}

/* Under at-most-once a fault may cost results, but the harness produces its own records long after the last one. */
static void
describe(struct effects *e, const struct op *op)
{
	struct group_op done;

	if (op->type != OP_OK || !group_op_decode(op, &done))
		return;
	enumerate(e, done.partition);
	if (!done.is_produce) {
		effects_shown_all(e, done.results);
		effects_next(e, done.offset + (int64_t)done.results->count);
	} else if (group_forbids_losses(effects_options(e)) || effects_is_question(op)) {
		effects_acknowledged(e, group_result_of(effects_arena(e), done.record));
	}
}

const struct workload_effects group_effects = {.describe = describe, .enumerate = enumerate};
