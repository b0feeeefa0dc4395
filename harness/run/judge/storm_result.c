/* Turns a storm into values and words. */
#include "storm_result.h"

#include <inttypes.h>
#include <string.h>

#include "harness/explain/words.h"

#define SHOWN_MAX 64 /* bytes of a body */

/* Returns a body without spaces between its parts, in printable ASCII, and cut if it is long. */
static const char *
shown(struct arena *arena, const char *body)
{
	char text[SHOWN_MAX];
	size_t length = 0;

	for (; *body != '\0' && length < SHOWN_MAX; body++)
		if (*body != ' ' || length == 0 || strchr(":,", text[length - 1]) == NULL)
			text[length++] = (char)(*body >= ' ' && *body <= '~' ? *body : '?');
	return arena_printf(arena, "%.*s%s", (int)length, text, *body != '\0' ? "..." : "");
}

static void
put_message(struct arena *arena, struct value *result, const char *key, const struct storm_message *m, int64_t origin)
{
	struct value *map = value_collection(arena, VALUE_MAP);

	value_put_int(arena, map, "time", m->time - origin);
	value_put_keyword(arena, map, "src", value_string(arena, m->src));
	value_put_keyword(arena, map, "dest", value_string(arena, m->dest));
	value_put_keyword(arena, map, "body", value_string(arena, shown(arena, m->body)));
	value_put_keyword(arena, result, key, map);
}

const struct value *
storm_result(struct arena *arena, const struct storm *storm, int64_t origin)
{
	static const char *const kinds[STORM_KINDS] = {
	    [STORM_FORWARDS] = "forwards", [STORM_ANSWERS] = "answers", [STORM_RETRIES] = "retries"};
	struct value *result = value_collection(arena, VALUE_MAP), *servers = value_collection(arena, VALUE_VECTOR);

	for (size_t i = 0; i < storm->server_count; i++)
		value_push(arena, servers, value_string(arena, storm->servers[i]));
	value_put_keyword(arena, result, "valid?", &value_false);
	value_put_keyword(arena, result, "kind", value_string(arena, kinds[storm->kind]));
	value_put_keyword(arena, result, "multiplies?", value_bool(storm->multiplies));
	value_put_keyword(arena, result, "from-client?", value_bool(storm->from_client));
	value_put_keyword(arena, result, "answered?", value_bool(storm->answered));
	value_put_keyword(arena, result, "servers", servers);
	value_put_int(arena, result, "sent", (int64_t)storm->sent);
	value_put_int(arena, result, "under-way", (int64_t)storm->under_way);
	value_put_int(arena, result, "cascades", (int64_t)storm->cascades);
	put_message(arena, result, "root", &storm->root, origin);
	put_message(arena, result, "first", &storm->first, origin);
	put_message(arena, result, "cause", &storm->cause, origin);
	put_message(arena, result, "latest", &storm->latest, origin);
	return result;
}

const char *
storm_title(struct arena *arena, const struct value *result)
{
	return arena_printf(
	    arena, "there is a message storm: %s keeps circling", value_get(value_get(result, "latest"), "body")->text);
}

const char *
storm_warning(struct arena *arena, const struct storm *storm)
{
	return arena_printf(arena,
	    "message storm: at the end %" PRIu64
	    " messages were still circling between %s. %s sent %s to %s at least %" PRIu64
	    " times. A simulation explains it",
	    storm->under_way, words_list(arena, storm->servers, storm->server_count), storm->latest.src,
	    shown(arena, storm->latest.body), storm->latest.dest, storm->sent);
}
