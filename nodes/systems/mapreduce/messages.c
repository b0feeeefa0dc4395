/* The messages as JSON, and their handlers. mapreduce_internal.h says what they mean. */
#include "mapreduce_internal.h"
#include "wire.h"

static bool
is_locations(json_t *locations)
{
	return json_array_size(locations) <= MAPREDUCE_SPLITS_MAX;
}

#define M struct mapreduce_message

static const struct wire_member job[] = {{WIRE_NUMBER(M, job)}, {}};
static const struct wire_member map[] = {{WIRE_ALSO(job)}, {WIRE_NUMBER(M, map)}, {}};
static const struct wire_member run_map[] = {
    {WIRE_ALSO(map)},
    {WIRE_NUMBER(M, ms), .max = MAPREDUCE_TASK_MS_MAX},
    {WIRE_NUMBER(M, reducers), .min = 1, .max = MAPREDUCE_REDUCERS_MAX},
    {WIRE_TEXT(M, split)},
    {},
};
static const struct wire_member run_reduce[] = {
    {WIRE_ALSO(job)},
    {WIRE_NUMBER(M, reduce)},
    {WIRE_NUMBER(M, ms), .max = MAPREDUCE_TASK_MS_MAX},
    {WIRE_ARRAY(M, locations), .check = is_locations},
    {},
};
static const struct wire_member reduce_done[] = {
    {WIRE_ALSO(job)},
    {WIRE_NUMBER(M, reduce)},
    {WIRE_OBJECT(M, output)},
    {},
};
static const struct wire_member fetch_failed[] = {{WIRE_ALSO(map)}, {WIRE_NODE(M, holder)}, {}};
static const struct wire_member fetch[] = {
    {WIRE_NODE(M, coordinator)},
    {WIRE_ALSO(map)},
    {WIRE_NUMBER(M, reduce)},
    {},
};
static const struct wire_member region[] = {{WIRE_ALSO(fetch)}, {WIRE_OBJECT(M, pairs), .optional = true}, {}};

static const struct type {
	struct wire_type wire;
	mapreduce_handler_fn *handle;
} types[] = {
    [RUN_MAP] = {{"run_map", run_map}, mapreduce_on_run_map},
    [MAP_DONE] = {{"map_done", map}, mapreduce_on_map_done},
    [RUN_REDUCE] = {{"run_reduce", run_reduce}, mapreduce_on_run_reduce},
    [REDUCE_DONE] = {{"reduce_done", reduce_done}, mapreduce_on_reduce_done},
    [FETCH_FAILED] = {{"fetch_failed", fetch_failed}, mapreduce_on_fetch_failed},
    [FORGET] = {{"forget", job}, mapreduce_on_forget},
    [PING] = {{"ping", NULL}, mapreduce_on_ping},
    [PONG] = {{"pong", NULL}, mapreduce_on_pong},
    [FETCH] = {{"fetch", fetch}, mapreduce_on_fetch},
    [REGION] = {{"region", region}, mapreduce_on_region},
};

static void
deliver(struct mapreduce *mr, int from, json_t *body)
{
	struct mapreduce_message message = {.from = from};
	const struct type *type = WIRE_READ(mr->node, types, body, &message);

	if (type != NULL)
		type->handle(mr, &message);
}

void
mapreduce_receive(struct mapreduce *mr, const struct message *m)
{
	int from = node_sender(mr->node, m);

	if (from != NOBODY)
		deliver(mr, from, m->body);
}

/* Messages that the handlers send to this node are appended, and so they are delivered here, too. */
static void
deliver_own(struct node *n, void *arg)
{
	struct mapreduce *mr = arg;

	for (size_t i = 0; i < json_array_size(mr->own_messages); i++)
		deliver(mr, node_index(n), json_array_get(mr->own_messages, i));
	json_array_clear(mr->own_messages);
}

void
mapreduce_send(struct mapreduce *mr, int to, enum mapreduce_type type, const struct mapreduce_message *message)
{
	json_t *body = wire_message(mr->node, &types[type].wire, message);

	if (to != node_index(mr->node)) {
		node_send(mr->node, node_peer(mr->node, to), body);
		return;
	}
	if (json_array_size(mr->own_messages) == 0)
		node_after(mr->node, 0, deliver_own, mr, NULL);
	json_array_append_new(mr->own_messages, body);
}
