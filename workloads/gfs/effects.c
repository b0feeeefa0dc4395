/* Every file takes records at the survivors, and every chunk can be read. The checker judges the data. */
#include <inttypes.h>

#include "chunks.h"
#include "harness/run/workload/effects.h"

static void
append(struct key_request *request)
{
	struct value *value = value_collection(request->arena, VALUE_MAP);

	value_put_keyword(request->arena, value, "file", request->key);
	value_put_keyword(
	    request->arena, value, "record", value_printf(request->arena, "<%" PRId64 "s>", request->fresh->integer));
	request->f = "append";
	request->value = value;
}

/* Its key is [file chunk]. */
static void
read_chunk(struct key_request *request)
{
	struct value *value = value_collection(request->arena, VALUE_MAP);

	value_put_keyword(request->arena, value, "file", request->key->items[0]);
	value_put_keyword(request->arena, value, "chunk", request->key->items[1]);
	value_put_int(request->arena, value, "replica", 0);
	request->f = "read";
	request->value = value;
}

static const struct key_kind file = {.noun = "file", .write = append};
static const struct key_kind chunk = {.noun = "chunk", .read = read_chunk};

static void
describe(struct effects *e, const struct op *op)
{
	const struct value *name = chunks_text(op->value, "file");

	if (name == NULL || strcmp(op->f, "append") != 0)
		return;
	effects_key(e, &file, name);
	if (op->type == OP_OK)
		effects_key(e, &chunk, value_pair(effects_arena(e), name, value_get(op->value, "chunk")));
}

static void
enumerate(struct effects *e, int64_t number)
{
	effects_key(e, &file, value_printf(effects_arena(e), "f%" PRId64, number));
}

const struct workload_effects gfs_effects = {.describe = describe, .enumerate = enumerate};
