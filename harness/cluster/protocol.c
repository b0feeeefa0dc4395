/* The entries are a short list, searched by node and kind. */
#include "protocol.h"

#include "harness/check/judging.h"

#include <string.h>

static const char *
kind_of(const struct breach *breach)
{
	return breach->kind != NULL ? breach->kind : breach->rule;
}

static bool
is_warning(const struct protocol *protocol, const struct breach *breach)
{
	return !judging_choose(protocol->choice, kind_of(breach), !breach->warning && !protocol->lenient);
}

static struct protocol_entry *
find(struct protocol *protocol, const char *node, const struct breach *breach)
{
	for (size_t i = 0; i < protocol->entry_count; i++) {
		struct protocol_entry *entry = &protocol->entries[i];

		if (strcmp(entry->node, node) == 0 && strcmp(entry->kind, kind_of(breach)) == 0)
			return entry;
	}
	return NULL;
}

static void
describe(struct protocol *protocol, const char *node, const struct breach *breach)
{
	struct protocol_entry *entry = &protocol->entries[protocol->entry_count++];
	size_t length = breach->length < PROTOCOL_LINE_MAX ? breach->length : PROTOCOL_LINE_MAX;

	*entry = (struct protocol_entry){
	    .node = arena_copy(protocol->arena, node, strlen(node)),
	    .rule = arena_copy(protocol->arena, breach->rule, strlen(breach->rule)),
	    .kind = arena_printf(protocol->arena, "%s", kind_of(breach)),
	    .signature =
		arena_printf(protocol->arena, "%s", breach->signature != NULL ? breach->signature : breach->rule),
	    .cause = arena_copy(protocol->arena, breach->cause, strlen(breach->cause)),
	    .line = value_string_n(protocol->arena, breach->line, length),
	    .warning = is_warning(protocol, breach),
	    .excused = !breach->warning && is_warning(protocol, breach),
	    .cuts_off = breach->cuts_off,
	    .follows_stall = breach->follows_stall,
	    .count = 1,
	};
	if (protocol->notice != NULL)
		protocol->notice(protocol->arg, entry);
}

void
protocol_add(struct protocol *protocol, const char *node, const struct breach *breach)
{
	struct protocol_entry *entry;

	if (protocol == NULL)
		return;
	if (is_warning(protocol, breach))
		protocol->warnings++;
	else
		protocol->errors++;
	entry = find(protocol, node, breach);
	if (entry != NULL)
		entry->count++;
	else if (protocol->entry_count < PROTOCOL_ENTRIES_MAX)
		describe(protocol, node, breach);
}

bool
protocol_has_diverged(const struct protocol *protocol)
{
	for (size_t i = 0; i < protocol->entry_count; i++)
		if (protocol->entries[i].follows_stall)
			return true;
	return false;
}

const struct protocol_entry *
protocol_first(const struct protocol *protocol, const char *node)
{
	const struct protocol_entry *first = NULL;

	for (const struct protocol_entry *e = protocol->entries; e < protocol->entries + protocol->entry_count; e++)
		if (strcmp(e->rule, "early") != 0 && (node == NULL || strcmp(e->node, node) == 0) &&
		    (first == NULL || e->time < first->time))
			first = e;
	return first;
}

static struct value *
entry_value(struct arena *arena, const struct protocol_entry *entry)
{
	struct value *map = value_collection(arena, VALUE_MAP);

	value_put_keyword(arena, map, "node", value_string(arena, entry->node));
	value_put_keyword(arena, map, "rule", value_keyword(arena, entry->rule));
	value_put_keyword(arena, map, "cause", value_string(arena, entry->cause));
	value_put_keyword(arena, map, "line", entry->line);
	value_put_int(arena, map, "count", (int64_t)entry->count);
	value_put_int(arena, map, "time", entry->time);
	if (strcmp(entry->kind, entry->rule) != 0)
		value_put_keyword(arena, map, "kind", value_keyword(arena, entry->kind));
	return map;
}

static struct value *
entries(const struct protocol *protocol, bool warnings)
{
	struct value *list = value_collection(protocol->arena, VALUE_VECTOR);

	for (size_t i = 0; i < protocol->entry_count; i++)
		if (protocol->entries[i].warning == warnings)
			value_push(protocol->arena, list, entry_value(protocol->arena, &protocol->entries[i]));
	return list;
}

struct value *
protocol_result(const struct protocol *protocol)
{
	struct value *map = value_collection(protocol->arena, VALUE_MAP);

	value_put_keyword(protocol->arena, map, "valid?", value_bool(protocol->errors == 0));
	value_put_int(protocol->arena, map, "count", (int64_t)protocol->errors);
	value_put_keyword(protocol->arena, map, "errors", entries(protocol, false));
	if (protocol->warnings > 0) {
		value_put_int(protocol->arena, map, "warning-count", (int64_t)protocol->warnings);
		value_put_keyword(protocol->arena, map, "warnings", entries(protocol, true));
	}
	return map;
}
