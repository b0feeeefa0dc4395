/*
 * Planted: of an add and a remove of the same element the later one wins, as the
 * nodes' wall clocks have it. If the clock of a node is ahead, what it has done
 * outlives what was done after it elsewhere.
 * To be found by or-set's checker, under :missing-element, when clocks are
 * disturbed.
 */
#include "memory.h"
#include "replication.h"
#include "shapes.h"

struct or_set {
	struct replication replication; /* first */
	json_t *entries;                /* the newest of each element: [element, is it there?, time] */
	json_int_t count;               /* of changes: it orders those of the same millisecond */
};

static enum replication_outcome
apply(struct node *n, const struct replication_entry *entry)
{
	struct or_set *s = node_state(n);
	json_t *newest = replication_newest(n, entry->json);

	if (newest != NULL &&
	    json_integer_value(json_array_get(newest, 2)) >= json_integer_value(json_array_get(entry->json, 2)))
		return REPLICATION_KNOWN;
	for (size_t i = 0; i < json_array_size(s->entries); i++)
		if (json_array_get(s->entries, i) == newest)
			json_array_remove(s->entries, i);
	json_array_append(s->entries, entry->json);
	return REPLICATION_NEW;
}

static void
handle_change(struct node *n, const struct message *m)
{
	struct or_set *s = node_state(n);
	bool adds = m->type[0] == 'a';
	json_t *element;

	if (!node_unpack(n, m, "{s:o}", "element", &element))
		return;
	replication_append(n, json_pack("[[O, b, I]]", element, adds, node_wall_ms(n) * 1000 + ++s->count % 1000));
	node_reply_type(n, m, adds ? "add_ok" : "remove_ok");
}

static void
handle_read(struct node *n, const struct message *m)
{
	struct or_set *s = node_state(n);
	json_t *list = json_array(), *entry;
	size_t i;

	json_array_foreach (s->entries, i, entry)
		if (json_is_true(json_array_get(entry, 1)))
			json_array_append(list, json_array_get(entry, 0));
	node_reply(n, m, json_pack("{s:s, s:o}", "type", "read_ok", "value", list));
}

static const struct replication_program replicated = {.apply = apply, .key = 1};

static void
start(struct node *n)
{
	struct or_set *s = node_state(n);

	s->entries = memory_made(json_array());
	s->replication.pause_ms = s->replication.ack_ms = 300;
	replication_start(n, &replicated);
}

static void
stop(struct node *n)
{
	replication_stop(n);
	json_decref(((struct or_set *)node_state(n))->entries);
}

static json_t *
describe(struct node *n)
{
	const struct or_set *s = node_state(n);
	json_auto_t *there = json_array(), *removed = json_array();
	json_t *entry;
	size_t i;

	json_array_foreach (s->entries, i, entry)
		json_array_append(json_is_true(json_array_get(entry, 1)) ? there : removed, json_array_get(entry, 0));
	return shape_add_set(shape_add_set(json_object(), "elements", there), "removed", removed);
}

static const struct route routes[] = {
    {"add", handle_change}, {"remove", handle_change}, {"read", handle_read}, REPLICATION_ROUTE, {NULL, NULL}};

const struct program or_set_last_writer_program = {
    .name = "or-set-last-writer",
    .summary = "broken: the last writer by wall clock wins",
    .state_size = sizeof(struct or_set),
    .start = start,
    .stop = stop,
    .routes = routes,
    .describe = describe,
};
