/* A replica as a whole: the quorums and time-outs that all its roles share, and its beginning and end. */
#include <sys/param.h>

#include <inttypes.h>
#include <stdlib.h>

#include "epaxos_internal.h"
#include "memory.h"
#include "ordinal.h"
#include "shapes.h"

constexpr int TICK_MS = 20;
constexpr int TIMEOUT_FIRST_MS = 600; /* until a round trip has been measured */
constexpr int TIMEOUT_MIN_MS = 50;
constexpr int TIMEOUT_MAX_MS = 2000;
constexpr int DOUBLINGS_MAX = 4;

/* ---- quorums ------------------------------------------------------------- */

int
epaxos_majority(const struct epaxos *e)
{
	return e->count / 2 + 1;
}

/* With 2F + 1 replicas this is the 2F of the paper's basic protocol. */
int
epaxos_fast_quorum(const struct epaxos *e)
{
	return MAX(e->count - 1, epaxos_majority(e));
}

/* ---- time ---------------------------------------------------------------- */

int64_t
epaxos_timeout(const struct epaxos *e, int repeats)
{
	int64_t ms = e->round_trips.known ? TIMEOUT_MIN_MS + rtt_bound(&e->round_trips) * 5 / 4 : TIMEOUT_FIRST_MS;

	return MIN(ms << MIN(repeats, DOUBLINGS_MAX), TIMEOUT_MAX_MS);
}

static void
tick(struct node *, void *arg)
{
	struct epaxos *e = arg;

	e->timer = 0;
	epaxos_leader_tick(e);
	epaxos_catch_up_tick(e);
	epaxos_recovery_tick(e);
	epaxos_advance(e);
}

/* There are no heartbeats: a replica that has executed all it knows of has no timer, and is silent. */
void
epaxos_advance(struct epaxos *e)
{
	while (e->learned) {
		e->learned = false;
		epaxos_execute(e);
		epaxos_propose_waiting(e);
	}
	if (e->timer == 0 && !epaxos_covers(e, &e->executed, &e->known))
		e->timer = node_after(e->node, TICK_MS, tick, e, NULL);
}

/* ---- beginning and end --------------------------------------------------- */

/* A peer has met an earlier process of this node, whose answers this one does not know. */
static void
fence(void *arg)
{
	struct epaxos *e = arg;

	node_log(e->node, LOG_LEVEL_WARN, "restarted without --data-dir: takes no part any more");
	node_cancel(e->node, e->timer);
}

struct epaxos *
epaxos_new(struct node *n, epaxos_apply_fn *apply, int64_t keep)
{
	struct epaxos *e = memory_zero(sizeof(*e));
	int64_t incarnation = node_is_durable(n) ? 0 : 1 + (int64_t)node_random(n, ORDINAL_MAX);

	assert(keep >= 0 && keep <= EPAXOS_KEEP_MAX);
	e->node = n;
	e->apply = apply;
	e->registers = json_object();
	TAILQ_INIT(&e->waiting);
	incarnations_init(&e->incarnations, n, "epaxos_life", incarnation, fence, e);
	if (node_count(n) > EPAXOS_NODES_MAX) {
		node_fail(n, "EPaxos serves at most %d nodes", EPAXOS_NODES_MAX);
		e->incarnations.is_fenced = true; /* for the rest of this turn */
		return e;
	}
	e->self = node_index(n);
	e->count = node_count(n);
	e->keep = (int64_t)node_limit(n, "epaxos keep", (size_t)keep, 0);
	e->window = (int64_t)node_limit(n, "epaxos window", EPAXOS_WINDOW, 4);
	e->span = 2 * e->window;
	e->cmds = memory_zero((size_t)(e->count * (e->keep + e->span)) * sizeof(struct epaxos_instance *));
	e->last_heard = (e->self + 1) % e->count;
	epaxos_load(e);
	epaxos_advance(e);
	return e;
}

void
epaxos_free(struct epaxos *e)
{
	struct epaxos_id id = {};
	struct epaxos_instance *instance;

	if (e == NULL)
		return;
	node_cancel(e->node, e->timer);
	while ((instance = epaxos_next_open(e, &id)) != NULL)
		instance->client = NULL; /* the runtime frees it */
	for (int r = 0; r < e->count; r++)
		epaxos_forget(e, r, epaxos_top(e, r));
	free(e->cmds);
	epaxos_free_waiting(e);
	json_decref(e->registers);
	incarnations_free(&e->incarnations);
	free(e);
}

/* ---- for people ---------------------------------------------------------- */

static json_t *
describe_id(const struct epaxos *e, struct epaxos_id id)
{
	return json_sprintf("%s.%" PRId64, node_peer(e->node, id.replica), id.index);
}

static json_t *
describe_instance(const struct epaxos *e, const struct epaxos_instance *instance)
{
	json_t *deps = json_array(), *command = NULL;

	if (instance->is_noop)
		command = json_string("no-op");
	else if (instance->command.json != NULL)
		command = shape_command_at(instance->command.key, instance->command.operation);
	for (int i = 0; i < e->count; i++)
		if (instance->deps.at[i] > 0)
			json_array_append_new(deps, describe_id(e, (struct epaxos_id){i, instance->deps.at[i]}));
	return json_pack("{s:o, s:o?, s:s, s:I, s:o}", "instance", describe_id(e, instance->id), "command", command,
	    "status", epaxos_status_names[instance->status], "ballot", (json_int_t)instance->ballot, "deps", deps);
}

/* Shows of each replica the first instance that is not executed, or else the last one that is. */
static json_t *
describe_instances(const struct epaxos *e)
{
	json_t *rows = json_array();

	for (int i = 0; i < e->count; i++) {
		const struct epaxos_instance *instance = epaxos_find(e, (struct epaxos_id){i, e->executed.at[i] + 1});

		if (instance == NULL)
			instance = epaxos_find(e, (struct epaxos_id){i, e->executed.at[i]});
		if (instance != NULL)
			json_array_append_new(rows, describe_instance(e, instance));
	}
	return rows;
}

json_t *
epaxos_describe(const struct epaxos *e)
{
	json_auto_t *open = json_array(), *registers = epaxos_describe_registers(e);
	json_t *description = json_object();

	for (struct epaxos_id id = {}; epaxos_next_open(e, &id) != NULL;)
		json_array_append_new(open, describe_id(e, id));
	json_object_set_new(description, "fast", json_integer(e->fast_commits));
	json_object_set_new(description, "slow", json_integer(e->slow_commits));
	json_object_set_new(description, "recovered", json_integer(e->recoveries));
	json_object_set_new(description, "instances", describe_instances(e));
	json_object_set_new(description, "executed", shape_vector(e->node, e->executed.at));
	shape_add_set(description, "open", open);
	return shape_add_values(description, "state", registers);
}
