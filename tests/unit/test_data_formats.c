/*
 * What nodes have stored with --data-dir, in each format that there ever was,
 * is read by today's nodes: tests/recorded/data/FORMAT/NODE has the files of a cluster
 * whose nodes were killed, and what its clients must be able to read. Today's
 * nodes are simulated over copies of the files.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <glob.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/runtime/record_file.h"
#include "harness/cluster/disk.h"
#include "harness/cluster/server.h"
#include "harness/cluster/service.h"
#include "harness/run/workload/registry.h"
#include "memory.h"

#define STORES           "tests/recorded/data/*/*/expected.json"
#define STORES_MAX       1000
#define STORED_NODES_MAX 8

/* In virtual time. */
#define ANSWER_MS   5000  /* for one request */
#define PATIENCE_MS 60000 /* for the right answer: leaders are elected first */
#define GOSSIP_MS   20000 /* what nodes have to tell each other is told */

struct stored {
	const char *name;   /* "1/lin-kv" */
	json_t *expected;   /* expected.json */
	char directory[64]; /* with the copies */
	int count;
	const char *ids[STORED_NODES_MAX];
	struct disk *disks[STORED_NODES_MAX];
	struct server *servers[STORED_NODES_MAX];
	bool begun[STORED_NODES_MAX]; /* has got init */
	char option[64];              /* that the store needs */
	char *arguments[4];
	struct node_options options;
	struct server_events events;
	struct loop *loop;
	struct net *net;
	struct services *services;
	int64_t last_id;
	json_t *reply; /* to that request; NULL: none yet */
};

static char data_dir[] = "--data-dir", disk[] = "disk";

/* ---- the client ------------------------------------------------------------------ */

static void
stop(void *loop)
{
	loop_stop(loop);
}

static void
pass(struct stored *c, int64_t ms)
{
	uint64_t end = loop_after(c->loop, ms * MS_NS, stop, c->loop);

	loop_run(c->loop);
	loop_cancel(c->loop, end);
}

static bool
take_reply(void *arg, const struct envelope *envelope)
{
	struct stored *c = arg;
	json_t *body = json_loadb(envelope->body, envelope->length, JSON_ALLOW_NUL, NULL);

	if (json_integer_value(json_object_get(body, "in_reply_to")) != c->last_id) {
		json_decref(body);
		return true;
	}
	json_object_del(body, "in_reply_to");
	if (json_is_string(json_object_get(c->expected, "ignored")))
		json_object_del(body, json_string_value(json_object_get(c->expected, "ignored")));
	json_decref(c->reply);
	c->reply = body;
	loop_stop(c->loop);
	return true;
}

static void
ask(struct stored *c, const char *dest, const json_t *request)
{
	json_t *body = json_copy((json_t *)(uintptr_t)request);
	char *text;

	json_decref(c->reply);
	c->reply = NULL;
	json_object_set_new(body, "msg_id", json_integer(++c->last_id));
	text = json_dumps(body, JSON_COMPACT);
	assert_int_equal(net_send(c->net, "c1", dest, text, strlen(text)), NET_OK);
	free(text);
	json_decref(body);
	pass(c, ANSWER_MS);
}

/* ---- answers ----------------------------------------------------------------------- */

static bool
has(const json_t *array, const json_t *value)
{
	json_t *item;
	size_t i;

	json_array_foreach (array, i, item)
		if (json_equal(item, value))
			return true;
	return false;
}

/* Both have no value twice. */
static bool
is_same_set(const json_t *a, const json_t *b)
{
	json_t *item;
	size_t i;

	json_array_foreach (a, i, item)
		if (!has(b, item))
			return false;
	return json_array_size(a) == json_array_size(b);
}

static bool
is_answer(const struct stored *c, const json_t *answer)
{
	const char *unordered = json_string_value(json_object_get(c->expected, "unordered"));
	const char *grows = json_string_value(json_object_get(c->expected, "grows"));
	json_t *set = unordered != NULL ? json_object_get(answer, unordered) : NULL;

	if (grows != NULL) /* the other members may change with it */
		return json_integer_value(json_object_get(c->reply, grows)) >=
		       json_integer_value(json_object_get(answer, grows));
	if (set == NULL)
		return json_equal(c->reply, answer);
	return json_equal(json_object_get(c->reply, "type"), json_object_get(answer, "type")) &&
	       is_same_set(json_object_get(c->reply, unordered), set);
}

static void
expect(struct stored *c, int node, const json_t *request, const json_t *answer)
{
	int64_t end = loop_now(c->loop) + PATIENCE_MS * MS_NS;

	do {
		ask(c, c->ids[node], request);
		if (is_answer(c, answer))
			return;
		pass(c, 100);
	} while (loop_now(c->loop) < end);
	fail_msg("%s: %s answers %s with %s, not %s", c->name, c->ids[node], json_dumps(request, 0),
	    json_dumps(c->reply, JSON_ENCODE_ANY), json_dumps(answer, 0));
}

static void
expect_all(struct stored *c)
{
	json_t *read, *node;
	size_t i, k;

	json_array_foreach (json_object_get(c->expected, "reads"), i, read)
		json_array_foreach (json_object_get(read, "nodes"), k, node)
			for (int n = 0; n < c->count; n++)
				if (strcmp(c->ids[n], json_string_value(node)) == 0 && c->begun[n])
					expect(c, n, json_object_get(read, "ask"), json_object_get(read, "answer"));
}

/* ---- nodes ------------------------------------------------------------------------- */

static void
on_breach(void *arg, struct server *server, const struct breach *breach)
{
	fail_msg("%s: %s: %s", ((struct stored *)arg)->name, server_id(server), breach->cause);
}

static void
on_death(void *arg, struct server *server, const char *how)
{
	struct buffer tail = {0};

	server_tail(server, &tail);
	fail_msg("%s: %s %s\n%s", ((struct stored *)arg)->name, server_id(server), how, buffer_string(&tail));
}

/* Under the name that today's nodes give it. */
static void
load_disk(struct stored *c, int node)
{
	struct storing storing = {.replace = true, .sync = true};
	struct buffer why = {0};
	struct record_file *file = record_file_open(c->directory, c->ids[node], &storing.bytes, &why);

	if (file == NULL)
		fail_msg("%s: %s", c->name, buffer_string(&why));
	record_file_close(file);
	assert_true(storing.bytes.length > 0);
	c->disks[node] = disk_new(1, node);
	disk_store(c->disks[node], &storing);
	buffer_free(&storing.bytes);
}

static void
make_server(struct stored *c, int node)
{
	struct buffer why = {0};

	load_disk(c, node);
	c->servers[node] =
	    server_inproc(c->loop, c->net, &c->options, c->ids[node], 1, node, c->disks[node], NULL, &c->events, &why);
	if (c->servers[node] == NULL)
		fail_msg("%s: %s", c->name, buffer_string(&why));
}

/* With init, a node reads what is stored. */
static void
begin(struct stored *c, int node)
{
	json_t *init = json_pack("{s:s, s:s, s:O}", "type", "init", "node_id", c->ids[node], "node_ids",
	    json_object_get(c->expected, "node_ids"));

	ask(c, c->ids[node], init);
	assert_string_equal(json_string_value(json_object_get(c->reply, "type")), "init_ok");
	c->begun[node] = true;
	json_decref(init);
}

static void
restart_all(struct stored *c)
{
	struct buffer why = {0};

	for (int i = 0; i < c->count; i++)
		server_kill(c->servers[i]);
	for (int i = 0; i < c->count; i++)
		assert_true(server_revive(c->servers[i], &why));
	for (int i = 0; i < c->count; i++)
		begin(c, i);
}

/* ---- a cluster over copies of the files ----------------------------------------------- */

static void
copy_files(struct stored *c)
{
	char command[256];

	strlcpy(c->directory, "/tmp/test_data_formats.XXXXXX", sizeof(c->directory));
	assert_non_null(mkdtemp(c->directory));
	snprintf(command, sizeof(command), "cp tests/recorded/data/%s/*.records %s", c->name, c->directory);
	assert_int_equal(system(command), 0);
}

static void
remove_files(const struct stored *c)
{
	char command[128];

	snprintf(command, sizeof(command), "rm -r %s", c->directory);
	assert_int_equal(system(command), 0);
}

/* The service lin-kv gets what it had when the nodes were killed. */
static void
start_services(struct stored *c)
{
	const char *key;
	json_t *value;

	c->services = services_start(c->loop, c->net, 1, 0, NULL, NULL);
	pass(c, 1);
	json_object_foreach (json_object_get(c->expected, "lin-kv"), key, value) {
		json_auto_t *write = json_pack("{s:s, s:s, s:O}", "type", "write", "key", key, "value", value);

		ask(c, "lin-kv", write);
	}
}

static void
open_cluster(struct stored *c, const char *name)
{
	static const struct latency latency = {.mean_ms = 1};
	const char *option;
	char path[256];
	json_t *id;
	size_t i;

	*c = (struct stored){
	    .name = name, .arguments = {data_dir, disk}, .events = {.breach = on_breach, .died = on_death}};
	c->options.args = c->arguments;
	c->events.arg = c;
	c->options.program = registry_find(strchr(name, '/') + 1);
	assert_non_null(c->options.program);
	snprintf(path, sizeof(path), "tests/recorded/data/%s/expected.json", name);
	c->expected = json_load_file(path, JSON_ALLOW_NUL, NULL);
	option = json_string_value(json_object_get(c->expected, "option"));
	if (option != NULL) {
		strlcpy(c->option, option, sizeof(c->option));
		c->arguments[2] = c->option;
	}
	copy_files(c);
	c->loop = loop_new(CLOCK_VIRTUAL);
	c->net = net_new(c->loop, &latency, 1);
	net_add(c->net, "c1", take_reply, c);
	start_services(c);
	json_array_foreach (json_object_get(c->expected, "node_ids"), i, id) {
		c->ids[c->count] = json_string_value(id);
		make_server(c, c->count++);
	}
	remove_files(c);
	assert_true(c->count > 1 && json_array_size(json_object_get(c->expected, "reads")) > 0);
}

static void
close_cluster(struct stored *c)
{
	for (int i = 0; i < c->count; i++) {
		server_stop(c->servers[i]);
		disk_free(c->disks[i]);
	}
	services_stop(c->services);
	net_free(c->net);
	loop_free(c->loop);
	json_decref(c->reply);
	json_decref(c->expected);
}

/* ---- tests ------------------------------------------------------------------------------- */

/* First without one of the nodes (-1: with all), then with all, then with what today's nodes have stored. */
static void
read_back(struct stored *c, int without)
{
	for (int i = 0; i < c->count; i++)
		if (i != without)
			begin(c, i);
	expect_all(c);
	net_heal(c->net);
	if (without != -1)
		begin(c, without);
	pass(c, GOSSIP_MS);
	expect_all(c);
	restart_all(c);
	expect_all(c);
}

static void
cut_off_all(struct stored *c)
{
	for (int i = 0; i < c->count; i++)
		for (int k = 0; k < c->count; k++)
			if (i != k)
				net_drop(c->net, c->ids[i], c->ids[k], 1000);
}

/* Nodes that answer by themselves do it from their own file; of the others any majority has it all, unless they answer
 * only together. */
static void
test_store(void **state)
{
	struct stored cluster;
	bool alone;
	int first, last;

	open_cluster(&cluster, *state);
	alone = json_is_true(json_object_get(cluster.expected, "alone"));
	first = alone || json_is_true(json_object_get(cluster.expected, "together")) ? -1 : 0;
	last = first == -1 ? -1 : cluster.count - 1;
	close_cluster(&cluster);
	for (int without = first; without <= last; without++) {
		open_cluster(&cluster, *state);
		if (alone)
			cut_off_all(&cluster);
		read_back(&cluster, without);
		close_cluster(&cluster);
	}
}

/* One test for each directory. */
int
main(void)
{
	static struct CMUnitTest tests[STORES_MAX];
	glob_t found;
	size_t count = 0;
	int failed;

	if (glob(STORES, 0, NULL, &found) != 0)
		return 1;
	for (; count < found.gl_pathc && count < STORES_MAX; count++) {
		char *name = found.gl_pathv[count] + strlen("tests/recorded/data/");

		*strrchr(name, '/') = '\0';
		tests[count] = (struct CMUnitTest){.name = name, .test_func = test_store, .initial_state = name};
	}
	failed = _cmocka_run_group_tests("data formats", tests, count, NULL, NULL);
	globfree(&found);
	return failed;
}
