/*
 * A linearizable key-value store on Multi-Paxos (paxos.h). Every request, even a read, gets a slot in one sequence.
 *
 * Clients send read, write and cas. nodes/consensus/paxos/paxos_internal.h explains why it works, and lists the other
 * messages.
 *
 * Promises: linearizability, even if the network loses, delays or repeats messages. The store makes progress wherever
 * a majority of the nodes can talk to each other.
 *
 * With --quorums Q1,Q2 it is Flexible Paxos (Howard, Malkhi and Spiegelman 2016): Q1 nodes must promise before a node
 * leads, and Q2 must accept a value. It is linearizable if Q1 + Q2 exceeds the number of nodes. A leader can continue
 * as long as it reaches Q2 nodes, but a new leader also needs Q1. Unlike in the paper, a quorum is only a count: there
 * are no grids.
 *
 * Assumes: no node lies. With --data-dir, disks keep what they have synced. A node that is restarted without a
 * --data-dir answers with error 11, as soon as a peer that met its earlier incarnation tells it so.
 */
#include <stdlib.h>
#include <string.h>

#include "kv_machine.h"
#include "paxos.h"

struct store {
	struct paxos *paxos;
	struct kv_map map;
	struct state_machine machine; /* over the map */
	int64_t keep;                 /* option */
	const char *quorums;          /* option; NULL: majorities */
};

/* A read, write or cas becomes a command. The engine answers the client once it has ordered and applied it. */
static void
handle_client(struct node *n, const struct message *m)
{
	const struct store *store = node_state(n);
	json_t *command = kv_machine_command(n, m);

	if (command != NULL)
		paxos_submit(store->paxos, node_defer(n, m), command);
}

static void
handle_peer(struct node *n, const struct message *m)
{
	const struct store *store = node_state(n);

	paxos_receive(store->paxos, m);
}

/* Returns the size of a quorum, from a number or "n" for all nodes. Returns 0 if the cluster has no such quorum. */
static int
parse_quorum(const struct node *n, const char *text)
{
	return strcmp(text, "n") == 0 ? node_count(n) : (int)strtonum(text, 1, node_count(n), NULL);
}

/* Reads "Q1,Q2". Returns false if that is not what the text says. */
static bool
parse_quorums(const struct node *n, const char *text, struct paxos_quorums *quorums)
{
	char copy[32], *second = copy;
	const char *first;

	if (strlcpy(copy, text, sizeof(copy)) >= sizeof(copy))
		return false;
	first = strsep(&second, ",");
	if (second == NULL)
		return false;
	*quorums = (struct paxos_quorums){.phase1 = parse_quorum(n, first), .phase2 = parse_quorum(n, second)};
	return quorums->phase1 > 0 && quorums->phase2 > 0;
}

static void
start(struct node *n)
{
	struct store *store = node_state(n);
	struct paxos_quorums quorums;

	if (store->quorums != NULL && !parse_quorums(n, store->quorums, &quorums)) {
		node_fail(n, "--quorums %s: give two sizes as Q1,Q2, each from 1 to %d, or n for all nodes",
		    store->quorums, node_count(n));
		return;
	}
	store->map.values = node_keep(n, json_object());
	store->machine = kv_machine_bounded(&store->map);
	store->paxos = paxos_new_flexible(n, &store->machine, store->keep, store->quorums != NULL ? &quorums : NULL);
}

static void
stop(struct node *n)
{
	const struct store *store = node_state(n);

	paxos_free(store->paxos);
}

static json_t *
describe(struct node *n)
{
	const struct store *store = node_state(n);

	return paxos_describe(store->paxos);
}

static const struct route routes[] = {
    {"read", handle_client},
    {"write", handle_client},
    {"cas", handle_client},
    PAXOS_ROUTES(handle_peer),
    {},
};

static const struct option_spec options[] = {
    {.name = "keep",
	.help = "applied slots that are kept: a node that lags by more is sent the whole state",
	.type = OPTION_INT,
	.offset = offsetof(struct store, keep),
	.initial = 512,
	.max = PAXOS_KEEP_MAX},
    {.name = "quorums",
	.help = "Q1,Q2: so many nodes make a leader, and so many choose a value (default: majorities)",
	.type = OPTION_TEXT,
	.offset = offsetof(struct store, quorums)},
    {},
};

const struct program lin_kv_paxos_program = {
    .name = "lin-kv-paxos",
    .summary = "linearizable key-value store on Multi-Paxos",
    .state_size = sizeof(struct store),
    .start = start,
    .stop = stop,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("lin-kv-paxos"),
};
