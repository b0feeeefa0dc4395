/* Operations of the final phase have :final? true. */
#include "final_reads.h"

#include "harness/value/value_table.h"

/* Goes through the history backwards, and looks at each process once. */
bool
final_reads_answered(struct arena *arena, const struct history *history)
{
	struct value_table seen = {0};
	bool answered = true;

	for (size_t i = history->count; i-- > 0;) {
		const struct op *op = &history->ops[i];
		size_t before = seen.count;

		if (op_is_client(op) && op->final && value_table_add(&seen, value_int(arena, op->process)) == before)
			answered &= op->type == OP_OK;
	}
	value_table_free(&seen);
	return answered;
}

bool
final_reads_all_failed(const struct history *history)
{
	bool asked = false;

	for (size_t i = 0; i < history->count; i++) {
		const struct op *op = &history->ops[i];

		if (!op_is_client(op) || !op->final)
			continue;
		if (op->type == OP_OK)
			return false;
		asked = true;
	}
	return asked;
}
