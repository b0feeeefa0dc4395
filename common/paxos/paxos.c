/* Starts and ends a node's part, and leads each message to its role once the ballots are compared. */
#include <stdlib.h>
#include <string.h>

#include "memory.h"
#include "paxos_internal.h"

int
paxos_leader(const struct paxos *p)
{
	return (int)(p->ballot % node_count(p->node));
}

/* ---- messages ------------------------------------------------------------ */

void
paxos_send(struct paxos *p, int peer, const char *type, json_t *more)
{
	json_t *body = json_pack(
	    "{s:s, s:I, s:I}", "type", type, "ballot", (json_int_t)p->ballot, "applied", (json_int_t)p->applied);

	if (more != NULL)
		json_object_update_new(body, more);
	if (p->incarnations.own != 0)
		json_object_set_new(body, "life", json_integer(p->incarnations.own));
	node_send(p->node, node_peer(p->node, peer), body);
}

static const struct {
	const char *type;
	paxos_handler *handler;
	bool of_leader; /* only the owner of the ballot sends it */
} handlers[] = {
    {"paxos_accept", paxos_on_accept, true},
    {"paxos_accepted", paxos_on_accepted, false},
    {"paxos_request", paxos_on_request, false},
    {"paxos_chosen", paxos_on_chosen, true},
    {"paxos_prepare", paxos_on_prepare, true},
    {"paxos_promise", paxos_on_promise, false},
    {"paxos_fetch", paxos_on_fetch, false},
    {"paxos_missed", paxos_on_missed, true},
};

/* A node promises every higher ballot that it hears of, which is always safe, and refuses all of a lower one. */
void
paxos_receive(struct paxos *p, const struct message *message)
{
	const struct paxos_message m = {node_find(p->node, message->src), ordinal(message->body, "ballot"),
	    ordinal(message->body, "applied"), message->body};

	if (m.peer < 0 || m.peer == node_index(p->node)) {
		node_error(p->node, message, ERROR_NOT_SUPPORTED, "only other nodes may send %s", message->type);
		return;
	}
	if (!incarnations_admits(&p->incarnations, m.peer, message) || m.ballot < 0 || m.applied < 0)
		return;
	if (m.ballot > p->ballot) {
		paxos_promise(p, m.ballot);
		paxos_resend(p, 0);
	}
	if (m.ballot < p->ballot) {
		paxos_send(p, m.peer, "paxos_preempted", NULL);
		return;
	}
	for (size_t i = 0; i < sizeof(handlers) / sizeof(handlers[0]); i++)
		if (strcmp(message->type, handlers[i].type) == 0 &&
		    (!handlers[i].of_leader || (m.ballot > 0 && m.peer == paxos_leader(p))))
			handlers[i].handler(p, &m);
}

/* ---- beginning and end --------------------------------------------------- */

static void
tick(struct node *n, void *arg)
{
	(void)n;
	paxos_replica_tick(arg);
	paxos_leader_tick(arg);
}

static void
retire(void *arg)
{
	struct paxos *p = arg;

	node_log(p->node, LOG_LEVEL_WARN, "restarted without --data-dir: takes no part any more");
	node_cancel(p->node, p->timer);
	paxos_resign(p);
}

struct paxos *
paxos_new(struct node *n, const struct state_machine *machine, int64_t keep)
{
	struct paxos *p = memory_zero(sizeof(*p));

	assert(keep >= 0 && keep <= PAXOS_KEEP_MAX);
	p->node = n;
	p->keep = (int64_t)node_limit(n, "paxos keep", (size_t)keep, 0);
	p->window = (int64_t)node_limit(n, "paxos window", PAXOS_WINDOW, 4);
	p->slots = memory_zero((size_t)(p->keep + p->window) * sizeof(*p->slots));
	p->queue = json_array();
	p->patience_ms = PATIENCE_FIRST_MS;
	p->timer = node_every(n, PATIENCE_TICK_MS, tick, p, NULL);
	lanes_init(&p->lanes, n, machine);
	incarnations_init(&p->incarnations, n, "paxos_life",
	    node_is_durable(n) ? 0 : 1 + (int64_t)node_random(n, ORDINAL_MAX), retire, p);
	paxos_load(p);
	return p;
}

void
paxos_free(struct paxos *p)
{
	node_cancel(p->node, p->timer);
	paxos_resign(p);
	for (int64_t i = 0; i < p->keep + p->window; i++)
		json_decref(p->slots[i].value);
	free(p->slots);
	json_decref(p->queue);
	incarnations_free(&p->incarnations);
	lanes_free(&p->lanes);
	free(p);
}

json_t *
paxos_describe(const struct paxos *p)
{
	static const char *const roles[] = {"follower", "scout", "leader"};

	return json_pack("{s:s, s:I, s:s, s:I, s:o}", "role", roles[p->role], "ballot", (json_int_t)p->ballot, "leader",
	    node_peer(p->node, paxos_leader(p)), "applied", (json_int_t)p->applied, "state",
	    p->lanes.machine.snapshot(p->lanes.machine.state));
}
