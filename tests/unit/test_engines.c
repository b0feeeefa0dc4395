/*
 * The conventions that all engines share, as eddy-node(3) states them. One small program, a counter, runs on each of
 * them. It knows an engine only by its header.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "caspaxos.h"
#include "chain.h"
#include "hotstuff.h"
#include "json_set.h"
#include "kv_cell.h"
#include "lock_queue.h"
#include "lru.h"
#include "partition_log.h"
#include "paxos.h"
#include "pbft.h"
#include "raft.h"
#include "ring.h"
#include "swim.h"
#include "tendermint.h"
#include "work_queue.h"
#include "world.h"

#define NODES      4
#define LATENCY_MS 5

enum engine { RAFT, RAFT_GROUPS, PAXOS, PBFT, HOTSTUFF, TENDERMINT, CASPAXOS, CHAIN, ENGINES };

/* The node's state. Only the pointers of one engine are set. */
struct counter {
	json_t *total; /* the state of the machine: an integer */
	int calls;     /* of the machine's functions */
	struct raft *raft, *group;
	struct raft_groups *groups;
	struct paxos *paxos;
	struct pbft *pbft;
	struct hotstuff *hotstuff;
	struct tendermint *tendermint;
	struct caspaxos *caspaxos;
	struct chain *chain;
};

static enum engine engine; /* under test */
static int stops;          /* nodes that have ended, and still had their machine then */

/* ---- the state machine, in the forms that the engines take ----------------- */

static json_t *
added(json_int_t total)
{
	return json_pack("{s:s, s:I}", "type", "add_ok", "total", total);
}

static json_t *
apply(void *state, json_t *command)
{
	struct counter *c = state;

	(void)command;
	c->calls++;
	json_integer_set(c->total, json_integer_value(c->total) + 1);
	return added(json_integer_value(c->total));
}

static json_t *
snapshot(void *state)
{
	struct counter *c = state;

	c->calls++;
	return json_copy(c->total);
}

static bool
restore(void *state, json_t *total)
{
	struct counter *c = state;

	c->calls++;
	return json_integer_set(c->total, json_integer_value(total)) == 0;
}

static json_t *
apply_at_node(struct node *n, json_t *command)
{
	return apply(node_state(n), command);
}

static json_t *
snapshot_at_node(struct node *n)
{
	return snapshot(node_state(n));
}

static bool
restore_at_node(struct node *n, json_t *total)
{
	return restore(node_state(n), total);
}

static json_t *
apply_to_register(const json_t *command, json_t *value, json_t **change)
{
	(void)command;
	*change = json_integer(json_integer_value(value) + 1);
	return added(json_integer_value(*change));
}

/* ---- the program ----------------------------------------------------------- */

static void
start(struct node *n)
{
	static const struct raft_machine of_node = {
	    .apply = apply_at_node, .snapshot = snapshot_at_node, .restore = restore_at_node};
	static const struct raft_group_machine of_group = {.apply = apply, .snapshot = snapshot, .restore = restore};
	const struct raft_options options = {0};
	struct counter *c = node_state(n);
	struct state_machine copied = {.state = c, .apply = apply, .snapshot = snapshot, .restore = restore};

	c->total = json_integer(0);
	switch (engine) {
	case RAFT:
		c->raft = raft_new(n, &of_node, &options);
		break;
	case RAFT_GROUPS:
		c->groups = raft_groups_new(n);
		c->group = raft_groups_add(c->groups, "counter", &of_group, c, &options);
		break;
	case PAXOS:
		c->paxos = paxos_new(n, &copied, 0);
		break;
	case PBFT:
		c->pbft = pbft_new(n, &copied);
		break;
	case HOTSTUFF:
		c->hotstuff = hotstuff_new(n, &copied);
		break;
	case TENDERMINT:
		c->tendermint = tendermint_new(n, &copied, false);
		break;
	case CASPAXOS:
		c->caspaxos = caspaxos_new(n, apply_to_register);
		break;
	default:
		c->chain = chain_new(n, apply_to_register, 200);
	}
	memset(&copied, 0, sizeof(copied)); /* state_machine.h allows that */
}

static void
stop(struct node *n)
{
	struct counter *c = node_state(n);
	int calls = c->calls;

	raft_free(c->raft);
	raft_groups_free(c->groups);
	paxos_free(c->paxos);
	pbft_free(c->pbft);
	hotstuff_free(c->hotstuff);
	tendermint_free(c->tendermint);
	caspaxos_free(c->caspaxos);
	chain_free(c->chain);
	if (c->calls == calls && c->total->refcount == 1)
		stops++;
	json_decref(c->total);
}

static void
handle_add(struct node *n, const struct message *m)
{
	struct counter *c = node_state(n);
	struct request *request = node_defer(n, m);
	json_t *command = json_pack("{s:i}", "add", 1);

	switch (engine) {
	case RAFT:
		raft_propose(c->raft, request, command);
		break;
	case RAFT_GROUPS:
		raft_propose(c->group, request, command);
		break;
	case PAXOS:
		paxos_submit(c->paxos, request, command);
		break;
	case PBFT:
		pbft_submit(c->pbft, request, command);
		break;
	case HOTSTUFF:
		hotstuff_submit(c->hotstuff, request, command);
		break;
	case TENDERMINT:
		tendermint_submit(c->tendermint, request, command);
		break;
	case CASPAXOS:
		caspaxos_submit(c->caspaxos, request, json_null(), command, false);
		break;
	default:
		chain_submit(c->chain, request, json_null(), command, false);
	}
}

static void
handle_peer(struct node *n, const struct message *m)
{
	struct counter *c = node_state(n);

	switch (engine) {
	case RAFT:
		raft_receive(c->raft, m);
		break;
	case RAFT_GROUPS:
		raft_groups_receive(c->groups, m);
		break;
	case PAXOS:
		paxos_receive(c->paxos, m);
		break;
	case PBFT:
		pbft_receive(c->pbft, m);
		break;
	case HOTSTUFF:
		hotstuff_receive(c->hotstuff, m);
		break;
	case TENDERMINT:
		tendermint_receive(c->tendermint, m);
		break;
	case CASPAXOS:
		caspaxos_receive(c->caspaxos, m);
		break;
	default:
		chain_receive(c->chain, m);
	}
}

#define ROUTES_MAX 16

static const struct route routes[ENGINES][ROUTES_MAX] = {
    [RAFT] = {{"add", handle_add}, RAFT_ROUTES(handle_peer)},
    [RAFT_GROUPS] = {{"add", handle_add}, RAFT_ROUTES(handle_peer)},
    [PAXOS] = {{"add", handle_add}, PAXOS_ROUTES(handle_peer)},
    [PBFT] = {{"add", handle_add}, PBFT_ROUTES(handle_peer)},
    [HOTSTUFF] = {{"add", handle_add}, HOTSTUFF_ROUTES(handle_peer)},
    [TENDERMINT] = {{"add", handle_add}, TENDERMINT_ROUTES(handle_peer)},
    [CASPAXOS] = {{"add", handle_add}, CASPAXOS_ROUTES(handle_peer)},
    [CHAIN] = {{"add", handle_add}, CHAIN_ROUTES(handle_peer)},
};

/* ---- a cluster of it ------------------------------------------------------- */

static void
begin(struct world *w)
{
	static struct program program = {
	    .name = "counter", .state_size = sizeof(struct counter), .start = start, .stop = stop};

	program.routes = routes[engine];
	world_new(w, &program, NODES, 1, NULL);
	w->latency_min_ms = LATENCY_MS;
	w->latency_max_ms = LATENCY_MS;
}

/* Fails unless a message is a reply to a call, or has a route. */
static void
assert_routed(struct envelope envelope)
{
	json_auto_t *body = json_loadb(envelope.body, envelope.length, 0, NULL);
	const char *type = json_string_value(json_object_get(body, "type"));

	if (json_object_get(body, "in_reply_to") != NULL)
		return;
	for (const struct route *route = routes[engine]; route->type != NULL; route++)
		if (strcmp(route->type, type) == 0)
			return;
	fail_msg("%s has no route", type);
}

/* Lets time pass, and looks at each message to a node while it is on its way. */
static void
run_and_watch(struct world *w, int64_t ms)
{
	for (int64_t passed = 0; passed < ms; passed += LATENCY_MS) {
		for (size_t place = 0; place < net_held(w->net); place++)
			if (world_find(w, net_held_at(w->net, place).dest) != -1)
				assert_routed(net_held_at(w->net, place));
		world_run(w, LATENCY_MS);
	}
}

/* Returns the total that a node reports after one more addition, or 0 after an error. */
static json_int_t
add(struct world *w, int node)
{
	int64_t id = world_ask(w, node, json_pack("{s:s}", "type", "add"));

	while (world_reply(w, id) == NULL)
		run_and_watch(w, LATENCY_MS);
	return json_integer_value(json_object_get(world_reply(w, id), "total"));
}

/* ---- tests ----------------------------------------------------------------- */

/* stop() above gives NULL to the engines, too. */
static void
freeing_null_does_nothing(void **state)
{
	(void)state;
	caspaxos_free(NULL);
	chain_free(NULL);
	hotstuff_free(NULL);
	json_set_free(NULL);
	kv_cell_free(NULL);
	lock_queue_free(NULL);
	lru_free(NULL);
	partition_logs_free(NULL);
	paxos_free(NULL);
	pbft_free(NULL);
	raft_free(NULL);
	raft_groups_free(NULL);
	ring_free(NULL);
	swim_free(NULL);
	tendermint_free(NULL);
	work_queue_free(NULL);
}

/* n0 is cut off for a while. So there are also the messages that replace a leader, and those that help a laggard. */
static void
the_macro_routes_every_message(void **state)
{
	(void)state;
	for (engine = 0; engine < ENGINES; engine++) {
		json_int_t total = 0;
		struct world w;

		begin(&w);
		run_and_watch(&w, NODE_STARTUP_MS);
		assert_int_equal(add(&w, 0), 1);
		world_partition(&w, 1);
		for (int i = 0; i < 2 * PBFT_CHECKPOINT; i++)
			total = add(&w, 1 + i % (NODES - 1));
		assert_true(total > PBFT_CHECKPOINT);
		world_partition(&w, 0);
		run_and_watch(&w, NODE_STARTUP_MS);
		assert_int_equal(add(&w, 0), total + 1);
		run_and_watch(&w, NODE_STARTUP_MS);
		world_free(&w);
	}
}

/* A request is still open at the end. Freeing the engine must neither perform it nor touch the machine otherwise. */
static void
the_program_owns_the_machine(void **state)
{
	(void)state;
	for (engine = 0; engine < ENGINES; engine++) {
		struct world w;

		begin(&w);
		world_run(&w, NODE_STARTUP_MS);
		assert_int_equal(add(&w, 1), 1);
		assert_int_equal(add(&w, 2), 2);
		world_ask(&w, 3, json_pack("{s:s}", "type", "add"));
		stops = 0;
		world_free(&w);
		assert_int_equal(stops, NODES);
	}
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(freeing_null_does_nothing),
	    cmocka_unit_test(the_macro_routes_every_message),
	    cmocka_unit_test(the_program_owns_the_machine),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
