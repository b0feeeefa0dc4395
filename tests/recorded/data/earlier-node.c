/*
 * nodes/lin-kv-paxos.c as it once was, and as a copy outside this tree may still be. Never change it. It includes an
 * earlier path, uses kv_machine(), and keeps its struct state_machine in a local variable.
 */
#include "common/state/kv_machine.h"
#include "node.h"
#include "paxos.h"

struct store {
	struct paxos *paxos;
	json_t *values;
	int64_t keep; /* option */
};

static void
handle_client(struct node *n, const struct message *m)
{
	struct store *store = node_state(n);
	json_t *command = kv_machine_command(n, m);

	if (command != NULL)
		paxos_submit(store->paxos, node_defer(n, m), command);
}

static void
handle_peer(struct node *n, const struct message *m)
{
	paxos_receive(((struct store *)node_state(n))->paxos, m);
}

static void
start(struct node *n)
{
	struct store *store = node_state(n);
	struct state_machine machine;

	store->values = json_object();
	machine = kv_machine(store->values);
	store->paxos = paxos_new(n, &machine, store->keep);
}

static void
stop(struct node *n)
{
	struct store *store = node_state(n);

	paxos_free(store->paxos);
	json_decref(store->values);
}

static json_t *
describe(struct node *n)
{
	return paxos_describe(((struct store *)node_state(n))->paxos);
}

static const struct route routes[] = {
    {"read", handle_client},
    {"write", handle_client},
    {"cas", handle_client},
    PAXOS_ROUTES(handle_peer),
    {NULL, NULL},
};

static const struct option_spec options[] = {
    {.name = "keep",
	.help = "applied slots that are kept: a node that lags by more is sent the whole state",
	.type = OPTION_INT,
	.offset = offsetof(struct store, keep),
	.initial = 512,
	.max = PAXOS_KEEP_MAX},
    {.name = NULL},
};

const struct program earlier_node_program = {
    .name = "earlier-node",
    .summary = "linearizable key-value store on Multi-Paxos",
    .state_size = sizeof(struct store),
    .start = start,
    .stop = stop,
    .routes = routes,
    .options = options,
    .describe = describe,
};
