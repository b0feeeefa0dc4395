/* Turns a flood into values and words. */
#include "flood_result.h"

#include <inttypes.h>
#include <string.h>

#include "harness/explain/words.h"

static void
put_message(struct arena *arena, struct value *result, const char *key, const struct flood_message *m, int64_t origin)
{
	struct value *map = value_collection(arena, VALUE_MAP);

	value_put_int(arena, map, "id", m->id);
	value_put_int(arena, map, "time", m->time - origin);
	value_put_int(arena, map, "bytes", (int64_t)m->bytes);
	value_put_keyword(arena, result, key, map);
}

const struct value *
flood_result(struct arena *arena, const struct flood *flood, int64_t origin)
{
	struct value *result = value_collection(arena, VALUE_MAP);
	const char *text = flood->type, *error;
	const struct value *type;

	value_put_int(arena, result, "waiting", (int64_t)flood->waiting);
	if (flood->kind != FLOOD_GROWS)
		return result;
	type = json_read(arena, &text, text + strlen(text), &error);
	value_put_keyword(arena, result, "type", type != NULL ? type : &value_nil);
	value_put_keyword(arena, result, "sender", value_string(arena, flood->sender));
	value_put_int(arena, result, "requested-bytes", (int64_t)flood->requested);
	put_message(arena, result, "first", &flood->first, origin);
	put_message(arena, result, "last", &flood->last, origin);
	return result;
}

const char *
flood_subject(struct arena *arena, const struct value *result)
{
	const struct value *last = value_get(result, "last");

	if (last == NULL)
		return arena_printf(arena, "a backlog of %" PRId64 " messages", value_get(result, "waiting")->integer);
	return arena_printf(arena, "a message %s that had grown to %" PRId64 " bytes",
	    words_value(arena, value_get(result, "type")), value_get(last, "bytes")->integer);
}
