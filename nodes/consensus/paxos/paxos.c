/* A node's part as a whole: the rule for ballots that all roles share, and its beginning and end. */
#include <stdlib.h>

#include "memory.h"
#include "paxos_internal.h"
#include "shapes.h"

/* ---- ballots ------------------------------------------------------------- */

int
paxos_leader(const struct paxos *p)
{
	return (int)(p->ballot % node_count(p->node));
}

/* A node promises every higher ballot that it hears of, which is always safe, and refuses all of a lower one. */
bool
paxos_compare_ballots(struct paxos *p, const struct paxos_message *sender)
{
	if (sender->ballot > p->ballot) {
		paxos_promise(p, sender->ballot);
		paxos_resend_requests(p);
	}
	if (sender->ballot < p->ballot) {
		paxos_send(p, sender->peer, PAXOS_PREEMPTED, NULL);
		return false;
	}
	return true;
}

/* ---- beginning and end --------------------------------------------------- */

static void
tick(struct node *, void *arg)
{
	struct paxos *p = arg;

	paxos_replica_tick(p);
	paxos_leader_tick(p);
}

/* A node with a disk keeps its promises, and needs no number to tell its processes apart. */
static int64_t
draw_incarnation(struct node *n)
{
	if (node_is_durable(n))
		return 0;
	return 1 + (int64_t)node_random(n, ORDINAL_MAX);
}

/* A peer has met an earlier process of this node, whose promises this one does not know. */
static void
fence(void *arg)
{
	struct paxos *p = arg;

	node_log(p->node, LOG_LEVEL_WARN, "restarted without --data-dir: takes no part any more");
	node_cancel(p->node, p->timer);
	paxos_resign(p);
}

struct paxos *
paxos_new(struct node *n, const struct state_machine *machine, int64_t keep)
{
	return paxos_new_flexible(n, machine, keep, NULL);
}

struct paxos *
paxos_new_flexible(
    struct node *n, const struct state_machine *machine, int64_t keep, const struct paxos_quorums *quorums)
{
	struct paxos *p = memory_zero(sizeof(*p));

	assert(keep >= 0 && keep <= PAXOS_KEEP_MAX);
	p->node = n;
	p->keep = (int64_t)node_limit(n, "paxos keep", (size_t)keep, 0);
	p->window = (int64_t)node_limit(n, "paxos window", PAXOS_WINDOW, 4);
	p->slots = memory_zero((size_t)(p->keep + p->window) * sizeof(*p->slots));
	p->queue = json_array();
	p->applied_at = memory_zero((size_t)node_count(n) * sizeof(*p->applied_at));
	p->timeout_ms = LEADER_TIMEOUT_FIRST_MS;
	p->timer = node_every(n, LEADER_TIMEOUT_TICK_MS, tick, p, NULL);
	paxos_quorums_init(p, quorums);
	sessions_init(&p->sessions, n, machine);
	incarnations_init(&p->incarnations, n, "paxos_life", draw_incarnation(n), fence, p);
	paxos_load(p);
	return p;
}

void
paxos_free(struct paxos *p)
{
	if (p == NULL)
		return;
	node_cancel(p->node, p->timer);
	paxos_resign(p);
	for (int64_t i = 0; i < p->keep + p->window; i++)
		json_decref(p->slots[i].value);
	free(p->slots);
	free(p->first_asked);
	free(p->applied_at);
	json_decref(p->queue);
	incarnations_free(&p->incarnations);
	sessions_free(&p->sessions);
	free(p);
}

/* An applied slot has forgotten its ballot, and shows a tick. */
static json_t *
describe_slot(const struct paxos_slot *slot)
{
	if (slot->value == NULL)
		return json_null();
	return json_pack("{s:o, s:o}", "ballot", slot->ballot > 0 ? json_integer(slot->ballot) : json_string("✓"),
	    "command", shape_command(json_object_get(slot->value, "command")));
}

static json_t *
describe_log(const struct paxos *p)
{
	int64_t last = p->applied + p->window, first;
	json_t *entries = json_array();

	while (last > p->applied && paxos_slot(p, last)->value == NULL)
		last--;
	first = shape_log_first(p->base + 1, last);
	for (int64_t slot = first; slot <= last; slot++)
		json_array_append_new(entries, describe_slot(paxos_slot(p, slot)));
	return shape_log(entries, first, p->applied);
}

json_t *
paxos_describe(const struct paxos *p)
{
	static const char *const roles[] = {
	    [PAXOS_FOLLOWER] = "follower",
	    [PAXOS_SCOUT] = "scout",
	    [PAXOS_LEADER] = "leader",
	};
	json_t *description = json_object();

	json_object_set_new(description, "role", json_string(roles[p->role]));
	json_object_set_new(description, "ballot", json_integer(p->ballot));
	json_object_set_new(description, "leader", json_string(node_peer(p->node, paxos_leader(p))));
	json_object_set_new(description, "applied", json_integer(p->applied));
	json_object_set_new(description, "log", describe_log(p));
	if (p->role == PAXOS_SCOUT)
		json_object_set_new(description, "promises", shape_nodes(p->node, p->scout.promised));
	return sessions_add_state(&p->sessions, description);
}
