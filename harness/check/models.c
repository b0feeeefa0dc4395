/* The table of models, with the clues by which `eddy check` recognises their histories. */
#include "models.h"

#include <string.h>

/* ---- clues ------------------------------------------------------------------------------- */

static bool
appends(const struct history_shape *shape)
{
	return history_shape_has_micro_op(shape, "append");
}

/* Knossos says :read and :write where Elle says :r and :w. */
static bool
has_long_names(const struct history_shape *shape)
{
	return history_shape_has_micro_op(shape, "read") || history_shape_has_micro_op(shape, "write");
}

/* If nobody wrote, the reads tell: a list, or one value. */
static bool
only_reads_lists(const struct history_shape *shape)
{
	return !history_shape_has_micro_op(shape, "w") && history_shape_reads_lists(shape);
}

static bool
has_transactions(const struct history_shape *shape)
{
	return shape->txn != NULL && !history_shape_has(shape, "cas");
}

static bool
only_reads_maps(const struct history_shape *shape)
{
	return shape->functions->count == 1 && shape->read != NULL && shape->read->type == VALUE_MAP;
}

static bool
writes_one_reads_several(const struct history_shape *shape)
{
	if (history_shape_has(shape, "cas") || shape->written == NULL)
		return false;
	return !value_is_sequence(shape->written) && history_shape_reads_several(shape);
}

/* A read returns [key [subkey ...]]. */
static bool
reads_subkeys(const struct history_shape *shape)
{
	const struct value *read = shape->read;

	if (!writes_one_reads_several(shape))
		return false;
	return value_is_sequence(read) && read->count == 2 && value_is_sequence(read->items[1]);
}

/* Reads alone that find an empty set or 0 are as likely those of a set or a counter to which nothing was added. */
static bool
tells_a_register(const struct history_shape *shape)
{
	if (shape->functions->count > 1 || !history_shape_has(shape, "read") || shape->read == NULL)
		return true;
	return !history_shape_reads_several(shape) && !(shape->read->type == VALUE_INT && shape->read->integer == 0);
}

/* ---- the table --------------------------------------------------------------------------- */

const struct check_model check_models[] = {
    {
	.name = "register",
	.summary = "one register, with reads and writes",
	.check = check_register,
	.keyed_check = check_linearizable,
	.histories.functions = FUNCTIONS("cas", "read", "write"),
	.histories.flags = FUNCTIONS("initial", "search-budget"),
	.histories.is_one_object = true,
    },
    {
	.name = "cas-register",
	.summary = "one register, also with compare-and-sets",
	.check = check_register,
	.keyed_check = check_linearizable,
	.histories.functions = FUNCTIONS("cas", "read", "write"),
	.histories.clues[0] = {.rank = CLUE_REGISTER + 70,
	    .functions = FUNCTIONS("cas", "read", "write"),
	    .fits = tells_a_register},
	.histories.flags = FUNCTIONS("initial", "search-budget"),
	.histories.is_one_object = true,
    },
    {
	.name = "multi-register",
	.summary = "several registers, read and written in transactions",
	.check = check_multi_register,
	.histories.functions = FUNCTIONS("txn"),
	.histories.clues[0] = {.rank = CLUE_TXN + 20, .functions = FUNCTIONS("txn"), .fits = has_long_names},
	.histories.flags = FUNCTIONS("search-budget"),
    },
    {
	.name = "mutex",
	.summary = "one lock, with acquire and release",
	.check = check_mutex,
	.histories.functions = FUNCTIONS("acquire", "release"),
	.histories.clues[0] = {.rank = CLUE_OWN_FUNCTION + 35, .functions = FUNCTIONS("acquire", "release")},
	.histories.has_no_values = true,
	.histories.flags = FUNCTIONS("search-budget"),
	.histories.is_one_object = true,
    },
    {
	.name = "fifo-queue",
	.summary = "one queue, with enqueue and dequeue",
	.check = check_fifo_queue,
	.histories.functions = FUNCTIONS("dequeue", "enqueue"),
	.histories.clues[0] = {.rank = CLUE_OWN_FUNCTION + 40, .functions = FUNCTIONS("dequeue", "enqueue")},
	.histories.flags = FUNCTIONS("search-budget"),
	.histories.is_one_object = true,
    },
    {
	.name = "total-queue",
	.summary = "one unordered queue, which is drained at the end",
	.check = check_total_queue,
	.histories.functions = FUNCTIONS("dequeue", "drain", "enqueue"),
	.histories.clues[0] = {.rank = CLUE_OWN_FUNCTION + 38, .functions = FUNCTIONS("drain")},
	.histories.is_one_object = true,
    },
    {
	.name = "kv",
	.summary = "strings under keys, with get, put and append (Porcupine)",
	.keyed_check = check_strings,
	.histories.functions = FUNCTIONS("append", "get", "put"),
	.histories.clues[0] = {.rank = CLUE_OWN_FUNCTION + 62, .functions = FUNCTIONS("append")},
	.histories.clues[1] = {.rank = CLUE_OWN_FUNCTION + 70, .functions = FUNCTIONS("get", "put")},
	.histories.flags = FUNCTIONS("initial", "search-budget"),
	.histories.is_one_object = true,
    },
    {
	.name = "list-append",
	.alias = "append",
	.summary = "transactions that append to lists (Elle)",
	.check = check_list_append,
	.histories.clues[0] = {.rank = CLUE_TXN + 10, .functions = FUNCTIONS("txn"), .fits = appends},
	.histories.clues[1] = {.rank = CLUE_TXN + 40, .functions = FUNCTIONS("txn"), .fits = only_reads_lists},
	.histories.flags = FUNCTIONS("anomalies", "consistency-models", "elle"),
    },
    {
	.name = "rw-register",
	.alias = "wr",
	.summary = "transactions that write registers (Elle)",
	.check = check_elle_rw_register,
	.histories.clues[0] = {.rank = CLUE_TXN + 50, .functions = FUNCTIONS("txn")},
	.histories.flags =
	    FUNCTIONS("anomalies", "consistency-models", "elle", "initial", "linearizable-keys", "sequential-keys"),
    },
    {
	.name = "bank",
	.summary = "transfers between accounts; every read must show the same sum",
	.check = check_bank,
	.histories.functions = FUNCTIONS("read", "transfer"),
	.histories.clues[0] = {.rank = CLUE_OWN_FUNCTION + 45, .functions = FUNCTIONS("transfer")},
	.histories.clues[1] = {.rank = CLUE_REGISTER + 20, .functions = FUNCTIONS("read"), .fits = only_reads_maps},
	.histories.flags = FUNCTIONS("allow-negative-balances", "total-amount"),
	.histories.is_one_object = true,
    },
    {
	.name = "counter",
	.summary = "a counter; every read is checked",
	.check = check_bounds,
	.histories.functions = FUNCTIONS("add", "read"),
	.histories.clues[0] = {.rank = CLUE_ADD + 20, .functions = FUNCTIONS("add"), .fits = history_shape_is_sum},
	.histories.flags = FUNCTIONS("initial"),
	.histories.is_one_object = true,
    },
    {
	.name = "set",
	.summary = "a set that is read at the end",
	.check = check_final_set,
	.histories.functions = FUNCTIONS("add", "read"),
	.histories.is_one_object = true,
    },
    {
	.name = "set-full",
	.summary = "a set that is read throughout the test",
	.check = check_set_full,
	.histories.functions = FUNCTIONS("add", "read"),
	.histories.clues[0] = {.rank = CLUE_ADD + 40, .functions = FUNCTIONS("add")},
	.histories.is_one_object = true,
    },
    {
	.name = "long-fork",
	.summary = "groups of keys, each written once: all reads must see the same order",
	.check = check_long_fork,
	.histories.functions = FUNCTIONS("read", "txn", "write"),
	.histories.clues[0] = {.rank = CLUE_REGISTER + 10,
	    .functions = FUNCTIONS("read", "write"),
	    .fits = has_transactions},
	.histories.flags = FUNCTIONS("group-size"),
    },
    {
	.name = "comments",
	.summary = "rows, each written once: a read that sees a row must see all earlier ones",
	.check = check_comments,
	.histories.functions = FUNCTIONS("read", "write"),
	.histories.clues[0] = {.rank = CLUE_REGISTER + 60,
	    .functions = FUNCTIONS("write"),
	    .fits = writes_one_reads_several},
    },
    {
	.name = "sequential",
	.summary = "keys written in order by one client, and read in the reverse order",
	.check = check_sequential,
	.histories.functions = FUNCTIONS("read", "write"),
	.histories.clues[0] = {.rank = CLUE_REGISTER + 50, .functions = FUNCTIONS("write"), .fits = reads_subkeys},
    },
    {0},
};

const struct check_model *
check_model_find(const char *name)
{
	for (const struct check_model *model = check_models; model->name != NULL; model++)
		if (strcmp(model->name, name) == 0 || (model->alias != NULL && strcmp(model->alias, name) == 0))
			return model;
	return NULL;
}

bool
check_judges_all_reads(const struct check_options *options)
{
	return !check_is_eventual(options);
}

bool
check_is_eventual(const struct check_options *options)
{
	const char *const *models = options->consistency_models;

	return models != NULL && models[0] != NULL && strcmp(models[0], "eventual") == 0 && models[1] == NULL;
}
