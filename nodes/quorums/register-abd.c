/*
 * Linearizable registers without a leader, a log or consensus. Every node keeps a
 * version of each key: a value and its stamp. An operation has two rounds:
 *
 *	query	ask a majority for their versions, and take the newest
 *	update	send a version to a majority; each keeps it unless it has a newer one
 *
 * A write sends its own value in the update, with a later stamp. A read sends the
 * version that it found, and then returns it.
 *
 * Why it works: an operation ends only when a majority has its version or a newer
 * one. Any two majorities share a node, so the query of each later operation finds
 * such a version. A later read therefore returns nothing older, and a later write
 * gets a greater stamp: the order of the stamps is the linearization. This is why a
 * read must update, too. The version that it has found may be on a few nodes only,
 * and the next read might miss it.
 *
 * The lesson: with --no-write-back a read skips its update. One read then returns a
 * new value, and a later read the old one:
 *
 *	$ build/bin/eddy sim --replay tests/scenarios/register/new-then-old -- --no-write-back
 *	...
 *	Invalid: a promise was broken.
 *	...
 *
 * Promises: linearizable reads and writes at every node that reaches a majority.
 * Keys and values are any JSON. There is no compare-and-set: that takes consensus.
 *
 * Kills: with --data-dir, the promises hold whichever nodes are killed, since each
 * node syncs before it answers. Without it, nodes must not be restarted.
 *
 * Assumes: all nodes were given the same list of nodes, in the same order.
 *
 * Source: Attiya, Bar-Noy and Dolev, Sharing Memory Robustly in Message-Passing
 * Systems (JACM 1995); for several writers Lynch and Shvartsman (FTCS 1997).
 */
#include <assert.h>
#include <stdlib.h>

#include "canonical.h"
#include "capacity.h"
#include "clocks.h"
#include "quorum.h"
#include "shapes.h"
#include "tables.h"
#include "task.h"

struct abd {
	struct tables tables; /* first; it has the versions */
	bool no_write_back;
};

/* ---- versions ----------------------------------------------------------------------- */

/* In JSON: [time, the writer's index, value]. A key that nobody has written has time 0 and the value NULL. */
struct version {
	struct lamport_stamp stamp;
	json_t *value; /* borrowed */
};

/* Whatever is no version, NULL included, counts as that of an unwritten key. */
static struct version
version_unpack(json_t *json)
{
	const struct version unwritten = {.value = NULL};
	json_int_t time;
	json_t *value;
	int writer;

	if (json_unpack(json, "[I, i, o!]", &time, &writer, &value) == -1)
		return unwritten;
	if (time <= 0 || time > LAMPORT_MAX)
		return unwritten;
	return (struct version){.stamp = {.time = time, .node = writer}, .value = value};
}

static json_t *
version_pack(struct version version)
{
	assert(version.value != NULL);
	return json_pack("[I, i, O]", (json_int_t)version.stamp.time, version.stamp.node, version.value);
}

/* Returns the version in the answer to a query. */
static struct version
version_in(json_t *body)
{
	return version_unpack(json_object_get(body, "version"));
}

static bool
is_older(struct version a, struct version b)
{
	return lamport_before(a.stamp, b.stamp);
}

/* ---- the replica -------------------------------------------------------------------- */

static struct version
stored_version(struct node *n, const char *key)
{
	return version_unpack(tables_get(n, "versions", key));
}

static void
keep_if_newer(struct node *n, const char *key, json_t *version)
{
	if (is_older(stored_version(n, key), version_unpack(version)))
		tables_set(n, "versions", key, json_incref(version));
}

static json_t *
answer_query(struct node *n, json_t *query)
{
	const char *key;

	if (json_unpack(query, "{s:s}", "key", &key) == -1)
		return NULL;
	return json_pack("{s:s, s:O?}", "type", "query_ok", "version", tables_get(n, "versions", key));
}

/* The answer says "I have this version or a newer one". It leaves the node after the version is on the disk. */
static json_t *
answer_update(struct node *n, json_t *update)
{
	const char *key;
	json_t *version;

	if (json_unpack(update, "{s:s, s:o}", "key", &key, "version", &version) == -1)
		return NULL;
	keep_if_newer(n, key, version);
	return json_pack("{s:s}", "type", "update_ok");
}

static void
handle_query(struct node *n, const struct message *m)
{
	quorum_serve(n, m, answer_query);
}

static void
handle_update(struct node *n, const struct message *m)
{
	quorum_serve(n, m, answer_update);
}

/* ---- the two rounds ----------------------------------------------------------------- */

/* The first round. Returns the answers of a majority by node (a new reference), or NULL if too few came in time. */
static json_t *
query_majority(struct node *n, const char *key)
{
	return task_majority(n, answer_query, json_pack("{s:s, s:s}", "type", "query", "key", key));
}

/* The second round. Returns whether a majority has this version, or a newer one. */
static bool
update_majority(struct node *n, const char *key, struct version version)
{
	json_t *update = json_pack("{s:s, s:s, s:o}", "type", "update", "key", key, "version", version_pack(version));
	json_auto_t *answers = task_majority(n, answer_update, update);

	return answers != NULL;
}

/*
 * Returns the newest version that a query has found. This node's own counts as it is now, not as it was when the query
 * began. The node stores each stamp that it gives out, so two of its writes never get the same one.
 */
static struct version
newest_version(struct node *n, const char *key, json_t *answers)
{
	struct version newest = stored_version(n, key);
	const char *id;
	json_t *answer;

	json_object_foreach (answers, id, answer) {
		struct version found = version_in(answer);

		if (is_older(newest, found))
			newest = found;
	}
	return newest;
}

static bool
all_have(json_t *answers, struct version version)
{
	const char *id;
	json_t *answer;

	json_object_foreach (answers, id, answer)
		if (is_older(version_in(answer), version))
			return false;
	return true;
}

/* ---- writes and reads: each runs in a task, which waits during a round -------------- */

static json_t *
write_register(struct node *n, json_t *operation)
{
	const char *key = json_string_value(json_object_get(operation, "key"));
	json_auto_t *answers = query_majority(n, key);
	struct version next = {.stamp.node = node_index(n), .value = json_object_get(operation, "value")};

	if (answers == NULL) /* no node has stored the value, so the error is definite */
		return node_error_body(ERROR_TEMPORARILY_UNAVAILABLE, "no majority answers");
	next.stamp.time = newest_version(n, key, answers).stamp.time + 1;
	if (!update_majority(n, key, next))
		return node_error_body(ERROR_TIMEOUT, "no majority answers, but some nodes have the value");
	return json_pack("{s:s}", "type", "write_ok");
}

/* If the majority that answered has the newest version already, the second round would change nothing. */
static json_t *
read_register(struct node *n, json_t *operation)
{
	const struct abd *abd = node_state(n);
	const char *key = json_string_value(json_object_get(operation, "key"));
	json_auto_t *answers = query_majority(n, key);
	struct version newest = newest_version(n, key, answers);
	json_auto_t *value = json_incref(newest.value); /* a write may replace it during the second round */

	if (answers == NULL)
		return node_error_body(ERROR_TEMPORARILY_UNAVAILABLE, "no majority answers");
	if (!abd->no_write_back && !all_have(answers, newest) && !update_majority(n, key, newest))
		return node_error_body(ERROR_TEMPORARILY_UNAVAILABLE, "no majority answers");
	return json_pack("{s:s, s:O?}", "type", "read_ok", "value", value);
}

/* Starts the task of an operation, which gets the key as text. `value` is NULL for a read. */
static void
begin(struct node *n, const struct message *m, task_answer_fn *operation, json_t *name, json_t *value)
{
	char *key;

	if (!capacity_admits(n, m, CAPACITY_REQUEST_BYTES))
		return;
	key = canonical_text(name);
	node_answer_by_task(n, m, operation, json_pack("{s:s, s:O*}", "key", key, "value", value));
	free(key);
}

static void
handle_write(struct node *n, const struct message *m)
{
	json_t *key, *value;

	if (node_unpack(n, m, "{s:o, s:o}", "key", &key, "value", &value))
		begin(n, m, write_register, key, value);
}

static void
handle_read(struct node *n, const struct message *m)
{
	json_t *key;

	if (node_unpack(n, m, "{s:o}", "key", &key))
		begin(n, m, read_register, key, NULL);
}

/* ---- the program -------------------------------------------------------------------- */

static json_t *
describe_version(void *n, const char *, json_t *json)
{
	struct version version = version_unpack(json);

	return json_pack("{s:o, s:I, s:o}", "value", shape_brief(version.value), "time", (json_int_t)version.stamp.time,
	    "writer", shape_node(n, version.stamp.node));
}

static json_t *
describe(struct node *n)
{
	const struct tables *tables = node_state(n);
	json_t *versions = json_object_get(tables->all, "versions");

	return shape_add_keys(json_object(), "versions", versions, SHAPE_ROWS, describe_version, n);
}

static const struct route routes[] = {
    {"read", handle_read},
    {"write", handle_write},
    {"query", handle_query},
    {"update", handle_update},
    {},
};

static const struct option_spec options[] = {
    {.name = "no-write-back",
	.help = "a read skips its second round: a later read may return an older value",
	.type = OPTION_FLAG,
	.offset = offsetof(struct abd, no_write_back)},
    {},
};

const struct program register_abd_program = {
    .name = "register-abd",
    .summary = "linearizable registers by majorities, without consensus",
    .state_size = sizeof(struct abd),
    .start = tables_start,
    .stop = tables_stop,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("register-abd"),
};
