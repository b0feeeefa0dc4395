/* The workloads: their operations, the replies that they accept, and Maelstrom's topologies. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "harness/cluster/client.h"
#include "harness/run/workload/workload.h"
#include "sentence_help.h"

/* ---- generators ---------------------------------------------------------------- */

struct draws {
	int count, reads, adds;
	int64_t sum, min, max, last;
	bool in_order; /* values are 0, 1, 2, ... */
};

static void
draw(const char *name, int count, struct draws *draws)
{
	const struct workload *workload = workload_find(name);
	struct test_options options = {.cluster.node_count = 1};
	struct arena arena = {0};
	struct random random;
	void *state = calloc(1, workload->generator.state_size + 1);

	*draws = (struct draws){.in_order = true, .min = INT64_MAX, .max = INT64_MIN};
	random_seed(&random, 1, name, 0);
	for (int i = 0; i < count; i++) {
		struct op_template next = {0};

		assert_true(workload->generator.generate(state, &random, &arena, &options, &next));
		draws->count++;
		if (next.value == NULL) {
			draws->reads += strcmp(next.f, "read") == 0;
			continue;
		}
		draws->in_order =
		    draws->in_order && next.value->type == VALUE_INT && next.value->integer == draws->adds;
		draws->adds++;
		if (next.value->type != VALUE_INT)
			continue;
		draws->min = next.value->integer < draws->min ? next.value->integer : draws->min;
		draws->max = next.value->integer > draws->max ? next.value->integer : draws->max;
		draws->sum += next.value->integer;
	}
	free(state);
	arena_free(&arena);
}

static void
test_sets_draw_evenly(void **state)
{
	struct draws d;

	(void)state;
	draw("broadcast", 2000, &d);
	assert_true(d.in_order && d.reads + d.adds == 2000);
	assert_in_range(d.reads, 900, 1100);
	draw("g-set", 2000, &d);
	assert_true(d.in_order);
	assert_in_range(d.reads, 900, 1100);
}

/* A PN-counter adds -5 to 4. A G-counter leaves out the negative half, so that two thirds are reads. */
static void
test_counters_draw_deltas(void **state)
{
	struct draws d;

	(void)state;
	draw("pn-counter", 3000, &d);
	assert_true(d.min == -5 && d.max == 4);
	assert_in_range(d.reads, 1350, 1650);
	draw("g-counter", 3000, &d);
	assert_true(d.min == 0 && d.max == 4);
	assert_in_range(d.reads, 1850, 2150);
}

static void
test_simple_draws(void **state)
{
	struct test_options options = {.cluster.node_count = 1};
	struct arena arena = {0};
	struct random random;
	struct op_template next = {0};

	(void)state;
	random_seed(&random, 1, "x", 0);
	assert_true(workload_find("echo")->generator.generate(NULL, &random, &arena, &options, &next));
	assert_string_equal(next.f, "echo");
	assert_int_equal(strncmp(next.value->text, "Please echo ", 12), 0);
	assert_in_range(atoi(next.value->text + 12), 0, 127);
	next.value = NULL;
	assert_true(workload_find("unique-ids")->generator.generate(NULL, &random, &arena, &options, &next));
	assert_string_equal(next.f, "generate");
	assert_null(next.value);
	arena_free(&arena);
}

static void
test_registered_workloads_are_whole(void **state)
{
	(void)state;
	for (const struct workload *const *w = workloads; *w != NULL; w++) {
		assert_ptr_equal(workload_find((*w)->name), *w);
		assert_true((*w)->summary != NULL && (*w)->generator.generate != NULL && (*w)->client.invoke != NULL &&
			    (*w)->checker.check != NULL);
	}
	assert_true(workload_find("broadcast")->generator.final.flagged);
	assert_true(workload_find("g-counter")->generator.final.flagged &&
		    workload_find("pn-counter")->generator.final.flagged);
	assert_string_equal(workload_find("g-set")->generator.final.f, "read");
	assert_true(workload_find("g-set")->generator.final.flagged);
	assert_null(workload_find("echo")->generator.final.f);
	assert_true(workload_find("unique-ids")->client.reusable && !workload_find("echo")->client.reusable);
}

/* ---- topologies ------------------------------------------------------------------- */

/* The topologies that the real Maelstrom gives. */
static const struct {
	enum topology topology;
	int count;
	const char *expected;
} topologies[] = {
    {TOPOLOGY_LINE, 1, "{}"},
    {TOPOLOGY_LINE, 2, "{'n0':['n1'],'n1':['n0']}"},
    {TOPOLOGY_LINE, 3, "{'n0':['n1'],'n1':['n0','n2'],'n2':['n1']}"},
    {TOPOLOGY_GRID, 1, "{'n0':[]}"},
    {TOPOLOGY_GRID, 2, "{'n0':['n1'],'n1':['n0']}"},
    {TOPOLOGY_GRID, 5, "{'n0':['n3','n1'],'n1':['n4','n2','n0'],'n2':['n1'],'n3':['n0','n4'],'n4':['n1','n3']}"},
    {TOPOLOGY_TREE2, 1, "{'n0':[]}"},
    {TOPOLOGY_TREE2, 5, "{'n0':['n1','n2'],'n1':['n0','n3','n4'],'n2':['n0'],'n3':['n1'],'n4':['n1']}"},
    {TOPOLOGY_TREE3, 5, "{'n0':['n1','n2','n3'],'n1':['n0','n4'],'n2':['n0'],'n3':['n0'],'n4':['n1']}"},
    {TOPOLOGY_TREE4, 6,
	"{'n0':['n1','n2','n3','n4'],'n1':['n0','n5'],'n2':['n0'],'n3':['n0'],'n4':['n0'],'n5':['n1']}"},
    {TOPOLOGY_TOTAL, 1, "{'n0':[]}"},
    {TOPOLOGY_TOTAL, 3, "{'n0':['n1','n2'],'n1':['n0','n2'],'n2':['n0','n1']}"},
};

static void
test_topologies(void **state)
{
	const char *const nodes[] = {"n0", "n1", "n2", "n3", "n4", "n5", NULL};
	const struct workload *broadcast = workload_find("broadcast");

	(void)state;
	for (size_t i = 0; i < sizeof(topologies) / sizeof(topologies[0]); i++) {
		struct test_options options = {.cluster.nodes = nodes,
		    .cluster.node_count = topologies[i].count,
		    .topology = topologies[i].topology};
		struct arena arena = {0};
		struct buffer text = {0};
		const struct rpc *rpc = NULL;
		const struct value *body = broadcast->client.setup(&arena, &options, &rpc);

		assert_string_equal(rpc->reply, "topology_ok");
		assert_true(value_is_string(value_get(body, "type"), "topology"));
		json_write(&text, value_get(body, "topology"));
		for (char *c = text.bytes; c < text.bytes + text.length; c++)
			if (*c == '"')
				*c = '\'';
		assert_string_equal(buffer_string(&text), topologies[i].expected);
		buffer_free(&text);
		arena_free(&arena);
	}
}

/* ---- operations ------------------------------------------------------------------- */

/* A client, and a node that answers every request with the same body. */
struct world {
	struct loop *loop;
	struct net *net;
	struct client *client;
	struct arena arena;
	struct buffer asked; /* the last request's body */
	const char *answer;  /* fields of the reply's body; in_reply_to is added */
	struct op completed;
	struct clients clients;
	struct protocol protocol;
	int completions;
};

static bool
answer(void *arg, const struct envelope *envelope)
{
	struct world *world = arg;
	struct buffer body = {0};

	world->asked.length = 0;
	buffer_append(&world->asked, envelope->body, envelope->length);
	buffer_printf(&body, "{%s,\"in_reply_to\":1}", world->answer);
	assert_int_equal(net_send(world->net, "n0", envelope->src, body.bytes, body.length), NET_OK);
	buffer_free(&body);
	return true;
}

static void
completed(void *arg, const struct op *op)
{
	struct world *world = arg;

	world->completed = *op;
	world->completions++;
}

/* Does one operation of a workload, which gets this reply. The value is JSON. */
static void
run(struct world *world, const char *workload, const char *f, const char *value, const char *reply)
{
	const struct latency latency = {0, LATENCY_CONSTANT};
	struct op op = {.type = OP_INVOKE, .f = f, .value = &value_nil};
	const char *cursor = value, *error;

	memset(world, 0, sizeof(*world));
	world->loop = loop_new(CLOCK_VIRTUAL);
	world->net = net_new(world->loop, &latency, 1);
	world->answer = reply;
	net_add(world->net, "n0", answer, world);
	world->protocol = (struct protocol){.arena = &world->arena};
	world->clients = (struct clients){.loop = world->loop, .net = world->net, .protocol = &world->protocol};
	world->client = client_open(&world->clients);
	if (value != NULL)
		op.value = json_read(&world->arena, &cursor, value + strlen(value), &error);
	call_start(world->client, workload_find(workload), "n0", &world->arena, &op, completed, world);
	loop_run(world->loop);
	assert_int_equal(world->completions, 1);
}

static void
stop(struct world *world)
{
	client_close(world->client);
	clients_free(&world->clients);
	net_free(world->net);
	loop_free(world->loop);
	buffer_free(&world->asked);
	arena_free(&world->arena);
}

static void
assert_ok(
    const char *workload, const char *f, const char *value, const char *request, const char *reply, const char *result)
{
	struct world world;
	struct buffer text = {0};

	run(&world, workload, f, value, reply);
	assert_string_equal(buffer_string(&world.asked), request);
	assert_int_equal(world.completed.type, OP_OK);
	edn_write(&text, world.completed.value);
	assert_string_equal(buffer_string(&text), result);
	buffer_free(&text);
	stop(&world);
}

/* A reply that breaks the schema ends the operation as :info with an exception. */
static void
assert_malformed(const char *workload, const char *f, const char *value, const char *reply, const char *why)
{
	struct world world;

	run(&world, workload, f, value, reply);
	assert_int_equal(world.completed.type, OP_INFO);
	assert_non_null(world.completed.exception);
	assert_int_equal(strncmp(world.completed.error->text, "indeterminate: Malformed RPC response.", 38), 0);
	if (strstr(world.completed.error->text, why) == NULL)
		fail_msg("'%s' does not say '%s'", world.completed.error->text, why);
	stop(&world);
}

static void
test_answers(void **state)
{
	(void)state;
	assert_ok("echo", "echo", "\"hi\"", "{\"type\":\"echo\",\"echo\":\"hi\",\"msg_id\":1}",
	    "\"type\":\"echo_ok\",\"echo\":{\"a\":1}", "{:type \"echo_ok\", :echo {\"a\" 1}, :in_reply_to 1}");
	assert_ok("unique-ids", "generate", NULL, "{\"type\":\"generate\",\"msg_id\":1}",
	    "\"type\":\"generate_ok\",\"id\":[1,\"a\"]", "[1 \"a\"]");
	assert_ok("broadcast", "broadcast", "7", "{\"type\":\"broadcast\",\"message\":7,\"msg_id\":1}",
	    "\"type\":\"broadcast_ok\",\"msg_id\":3", "7");
	assert_ok("broadcast", "read", NULL, "{\"type\":\"read\",\"msg_id\":1}",
	    "\"type\":\"read_ok\",\"messages\":[1,2]", "[1 2]");
	assert_ok("broadcast", "read", NULL, "{\"type\":\"read\",\"msg_id\":1}",
	    "\"type\":\"read_ok\",\"messages\":null", "nil");
	assert_ok("g-set", "add", "3", "{\"type\":\"add\",\"element\":3,\"msg_id\":1}", "\"type\":\"add_ok\"", "3");
	assert_ok("g-set", "read", NULL, "{\"type\":\"read\",\"msg_id\":1}", "\"type\":\"read_ok\",\"value\":[]", "[]");
	assert_ok("or-set", "add", "3", "{\"type\":\"add\",\"element\":3,\"msg_id\":1}", "\"type\":\"add_ok\"", "3");
	assert_ok(
	    "or-set", "remove", "3", "{\"type\":\"remove\",\"element\":3,\"msg_id\":1}", "\"type\":\"remove_ok\"", "3");
	assert_ok(
	    "or-set", "read", NULL, "{\"type\":\"read\",\"msg_id\":1}", "\"type\":\"read_ok\",\"value\":[]", "[]");
	assert_ok("causal", "post", "[7,2]", "{\"type\":\"post\",\"post\":7,\"answers\":[],\"msg_id\":1}",
	    "\"type\":\"post_ok\"", "[7 2]");
	assert_ok(
	    "causal", "read", NULL, "{\"type\":\"read\",\"msg_id\":1}", "\"type\":\"read_ok\",\"posts\":[]", "[]");
	assert_ok("election", "leader", NULL, "{\"type\":\"leader\",\"msg_id\":1}",
	    "\"type\":\"leader_ok\",\"node\":\"n1\",\"term\":3", "[\"n1\" 3]");
	assert_ok("members", "members", NULL, "{\"type\":\"members\",\"msg_id\":1}",
	    "\"type\":\"members_ok\",\"members\":[\"n1\",\"n0\"]", "[\"n1\" \"n0\"]");
	assert_ok(
	    "pn-counter", "add", "-4", "{\"type\":\"add\",\"delta\":-4,\"msg_id\":1}", "\"type\":\"add_ok\"", "-4");
	assert_ok("g-counter", "read", NULL, "{\"type\":\"read\",\"msg_id\":1}",
	    "\"type\":\"read_ok\",\"value\":9223372036854775807", "9223372036854775807");
}

/* The history accepts such a reply, as in Maelstrom, but it is reported as a protocol error. */
static void
assert_breach(const char *workload, const char *f, const char *value, const char *reply, const char *why)
{
	struct world world;

	run(&world, workload, f, value, reply);
	assert_int_equal(world.completed.type, OP_OK);
	if (why == NULL) {
		assert_int_equal(world.protocol.errors, 0);
	} else {
		assert_int_equal(world.protocol.errors, 1);
		assert_worded(world.protocol.entries[0].cause, why);
		assert_string_equal(world.protocol.entries[0].node, "n0");
	}
	stop(&world);
}

static void
test_answers_that_are_not_to_the_request(void **state)
{
	static const char txn[] = "[[\"r\",3,null],[\"append\",4,5]]";

	(void)state;
	assert_breach(
	    "txn-list-append", "txn", txn, "\"type\":\"txn_ok\",\"txn\":[[\"r\",3,null],[\"append\",4,5]]", NULL);
	assert_breach("txn-list-append", "txn", txn, "\"type\":\"txn_ok\",\"txn\":[]",
	    "<<txn-other-length sent=0 operations asked=2>>");
	assert_breach("txn-list-append", "txn", txn, "\"type\":\"txn_ok\",\"txn\":[[\"r\",3,[]]]",
	    "<<txn-other-length sent=1 operation asked=2>>");
	assert_breach("txn-list-append", "txn", txn,
	    "\"type\":\"txn_ok\",\"txn\":[[\"r\",\"3\",null],[\"append\",4,5]]",
	    "<<txn-other-key asked=3 answered=\"3\">>");
	assert_breach("txn-list-append", "txn", txn, "\"type\":\"txn_ok\",\"txn\":[[\"append\",3,5],[\"append\",4,5]]",
	    "<<txn-other-operation asked=[\"r\",3,null] answered=[\"append\",3,5]>>");
	assert_breach("txn-list-append", "txn", txn, "\"type\":\"txn_ok\",\"txn\":[[\"r\",3,null],[\"append\",4,6]]",
	    "<<txn-other-write value=5 key=4 answered=6>>");
	assert_breach("txn-rw-register", "txn", "[[\"w\",4,5]]", "\"type\":\"txn_ok\",\"txn\":[[\"w\",4,null]]",
	    "<<txn-other-write value=5 key=4 answered=null>>");
}

/* A value that was written only to another key is reported, too. */
static void
test_values_that_nobody_wrote(void **state)
{
	static const char txn[] = "[[\"w\",4,5],[\"r\",4,null],[\"r\",3,null]]";

	(void)state;
	assert_breach("txn-rw-register", "txn", txn,
	    "\"type\":\"txn_ok\",\"txn\":[[\"w\",4,5],[\"r\",4,5],[\"r\",3,null]]", NULL);
	assert_breach("txn-rw-register", "txn", txn,
	    "\"type\":\"txn_ok\",\"txn\":[[\"w\",4,5],[\"r\",4,5],[\"r\",3,5]]",
	    "<<unwritten-value-of-key key=3 value=5 again=5>>");
	assert_breach("txn-list-append", "txn", "[[\"r\",1,null]]", "\"type\":\"txn_ok\",\"txn\":[[\"r\",1,[7]]]",
	    "<<unwritten-value-of-key key=1 value=7 again=7>>");
	assert_breach("lin-kv", "read", "[1,null]", "\"type\":\"read_ok\",\"value\":4",
	    "<<unwritten-value-of-key key=1 value=4 again=4>>");
	assert_breach("lin-kv", "read", "[1,null]", "\"type\":\"read_ok\",\"value\":null", NULL);
	assert_breach("broadcast", "read", NULL, "\"type\":\"read_ok\",\"messages\":[999999999]",
	    "<<unwritten-value value=999999999 again=999999999>>");
	assert_breach("g-set", "read", NULL, "\"type\":\"read_ok\",\"value\":[\"a\"]",
	    "<<unwritten-value value=\"a\" again=\"a\">>");
	assert_breach("g-set", "read", NULL, "\"type\":\"read_ok\",\"value\":[]", NULL);
	assert_breach(
	    "or-set", "read", NULL, "\"type\":\"read_ok\",\"value\":[3]", "<<unwritten-value value=3 again=3>>");
	assert_breach(
	    "causal", "read", NULL, "\"type\":\"read_ok\",\"posts\":[3]", "<<unwritten-value value=3 again=3>>");
}

static void
test_malformed_answers(void **state)
{
	(void)state;
	assert_malformed("echo", "echo", "1", "\"type\":\"echo\",\"echo\":1", "its type is not echo_ok");
	assert_malformed("echo", "echo", "1", "\"echo\":1", "its type is not");
	assert_malformed("echo", "echo", "1", "\"type\":\"echo_ok\"", "the key \"echo\" is missing");
	assert_malformed(
	    "echo", "echo", "1", "\"type\":\"echo_ok\",\"echo\":1,\"x\":2", "the key \"x\" is not allowed");
	assert_malformed(
	    "echo", "echo", "1", "\"type\":\"echo_ok\",\"echo\":1,\"msg_id\":\"2\"", "\"msg_id\" is not an integer");
	assert_malformed(
	    "broadcast", "broadcast", "1", "\"type\":\"broadcast_ok\",\"message\":1", "\"message\" is not allowed");
	assert_malformed(
	    "broadcast", "read", NULL, "\"type\":\"read_ok\",\"messages\":{}", "\"messages\" is not an array");
	assert_malformed("g-set", "read", NULL, "\"type\":\"read_ok\",\"messages\":[]", "\"messages\" is not allowed");
	assert_malformed("members", "members", NULL, "\"type\":\"members_ok\",\"members\":[\"n1\",0]", "ids of nodes");
	assert_malformed(
	    "g-counter", "read", NULL, "\"type\":\"read_ok\",\"value\":1.0", "\"value\" is not an integer");
	assert_malformed(
	    "pn-counter", "read", NULL, "\"type\":\"read_ok\",\"value\":\"1\"", "\"value\" is not an integer");
}

/* The schema accepts any integer, but Maelstrom's client converts it to a long. */
static void
test_counter_beyond_a_long(void **state)
{
	struct world world;

	(void)state;
	run(&world, "pn-counter", "read", NULL, "\"type\":\"read_ok\",\"value\":9223372036854775808");
	assert_int_equal(world.completed.type, OP_INFO);
	assert_string_equal(
	    world.completed.error->text, "indeterminate: Value out of range for long: 9223372036854775808");
	stop(&world);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_sets_draw_evenly),
	    cmocka_unit_test(test_counters_draw_deltas),
	    cmocka_unit_test(test_simple_draws),
	    cmocka_unit_test(test_registered_workloads_are_whole),
	    cmocka_unit_test(test_topologies),
	    cmocka_unit_test(test_answers),
	    cmocka_unit_test(test_answers_that_are_not_to_the_request),
	    cmocka_unit_test(test_values_that_nobody_wrote),
	    cmocka_unit_test(test_malformed_answers),
	    cmocka_unit_test(test_counter_beyond_a_long),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
