/* Every document can be edited at the survivors, and all read the same text. */
#include <inttypes.h>

#include "documents.h"
#include "harness/run/workload/effects.h"

static struct value *
ask(struct key_request *request, const char *f)
{
	struct value *value = value_collection(request->arena, VALUE_MAP);

	value_put_keyword(request->arena, value, "doc", request->key);
	request->f = f;
	request->value = value;
	return value;
}

static void
read_text(struct key_request *request)
{
	ask(request, "read");
}

/* An insert would need a character that no client types, and there are too few of those. */
static void
edit(struct key_request *request)
{
	value_put_int(request->arena, ask(request, "delete"), "index", 0);
}

static const struct key_kind document = {.noun = "document", .read = read_text, .write = edit};

static void
describe(struct effects *e, const struct op *op)
{
	if (!documents_has_arguments(op))
		return;
	effects_key(e, &document, value_get(op->value, "doc"));
	effects_state(e, value_get(op->value, "result"));
}

static void
enumerate(struct effects *e, int64_t number)
{
	effects_key(e, &document, value_printf(effects_arena(e), "d%" PRId64, number));
}

const struct workload_effects text_effects = {.describe = describe, .enumerate = enumerate};
