/*
 * Whether a node may run its group. A node without data cannot tell by itself whether the cluster is new, or whether it
 * has served before and has lost what it acknowledged. So it runs nothing until it has asked.
 *
 * Each node has a directory id, which lasts exactly as long as its data (raft_groups_directory()). The controller has a
 * seat for each node, and gives it to the first directory that asks in each era of the node's group. A node runs its
 * group only in an era in which it has that seat. Otherwise it just passes requests on. It may ask again once its group
 * has left and come back.
 *
 * The controller's own nodes may have lost their data, too. So they first ask a majority of all nodes:
 *
 *	shard_layout	{"node", "directory"}
 *	shard_layout_ok	{"layout"}: that of the running cluster, or none if the sender may be a founder
 *
 * A node gives no layout only if it has never heard from a controller, and has met no other directory of the sender. So
 * a second controller cannot be founded while a majority of the nodes remembers the first.
 */
#include "ordinal.h"
#include "quorum.h"
#include "sharding_internal.h"
#include "task.h"

constexpr int ASK_SOON_MS = 200;    /* between questions to the controller, if a change is expected */
constexpr int ASK_ANYWAY_MS = 2000; /* ... and otherwise */

/* ---- founding the controller --------------------------------------------- */

json_t *
sharding_witness(struct sharding *s, const json_t *question)
{
	const int64_t node = ordinal(question, "node");
	const int64_t directory = ordinal(question, "directory");
	json_t *answer;

	if (node == -1 || node >= node_count(s->node) || directory <= 0)
		return NULL;
	if (s->first_directories[node] == 0)
		s->first_directories[node] = directory;
	answer = json_pack("{s:s}", "type", "shard_layout_ok");
	if (s->layout == LAYOUT_EVERYWHERE)
		json_object_set_new(answer, "layout", json_integer(LAYOUT_EVERYWHERE));
	else if (s->knows_controller || s->first_directories[node] != directory)
		json_object_set_new(answer, "layout", json_integer(LAYOUT_DISJOINT));
	return answer;
}

/* A node's own answer is not sent, and says nothing: a node asks only while it knows no layout. */
static json_t *
own_answer(struct node *, json_t *)
{
	return json_object();
}

static void
ask_witnesses(struct sharding *s)
{
	json_auto_t *answers = task_majority(s->node, own_answer,
	    json_pack("{s:s, s:i, s:I}", "type", "shard_layout", "node", node_index(s->node), "directory",
		(json_int_t)raft_groups_directory(s->raft_groups)));
	enum layout layout = LAYOUT_UNKNOWN;
	const json_t *answer;
	const char *witness;

	if (answers == NULL)
		return;
	json_object_foreach (answers, witness, answer) {
		if (ordinal(answer, "layout") == LAYOUT_EVERYWHERE)
			layout = LAYOUT_EVERYWHERE;
		else if (ordinal(answer, "layout") == LAYOUT_DISJOINT && layout == LAYOUT_UNKNOWN)
			layout = LAYOUT_DISJOINT;
	}
	sharding_set_layout(s, layout == LAYOUT_UNKNOWN ? LAYOUT_DISJOINT : layout);
	if (layout == LAYOUT_UNKNOWN)
		sharding_start_controller(s);
}

/* ---- taking a seat ------------------------------------------------------- */

/* Sends a query or a command (stolen), and learns from the reply. Returns who has this node's seat, or SEAT_CLOSED. */
static int64_t
ask_controller(struct sharding *s, bool is_query, json_t *stolen)
{
	json_auto_t *command = stolen;
	json_auto_t *reply = task_sharding_call(
	    s, &(struct call){.group = CONTROLLER, .era = ANY_ERA, .is_query = is_query, .command = command});

	if (json_is_true(json_object_get(reply, "everywhere")) && s->layout == LAYOUT_UNKNOWN)
		sharding_set_layout(s, LAYOUT_EVERYWHERE);
	if (s->layout == LAYOUT_EVERYWHERE || !controller_learn(&s->controller, reply))
		return SEAT_CLOSED;
	s->knows_controller = true;
	if (s->layout == LAYOUT_UNKNOWN)
		sharding_set_layout(s, LAYOUT_DISJOINT);
	return json_integer_value(json_object_get(reply, "seat"));
}

static bool
lacks_era(const struct sharding *s, int group)
{
	const struct configuration *c = &s->controller.configuration;

	return c->standings[group] != GROUP_LEFT &&
	       (s->replicas[group].raft == NULL || c->eras[group] > s->replicas[group].era);
}

/* The query is linearizable. So a wiped node cannot ask for a seat in an era that had ended before it was wiped. */
static void
seek_admission(struct sharding *s, int group)
{
	const int self = node_index(s->node);
	const bool is_founder = s->controller.raft != NULL;
	int64_t seat = is_founder ? SEAT_FREE : ask_controller(s, true, controller_query(self));
	int64_t directory;

	if (seat == SEAT_CLOSED || !lacks_era(s, group))
		return;
	directory = raft_groups_directory(s->raft_groups);
	if (seat == SEAT_FREE)
		seat = ask_controller(
		    s, false, controller_seat(self, s->controller.configuration.eras[group], directory, is_founder));
	if (seat == directory) {
		sharding_enter_era(s, group, s->controller.configuration.eras[group]);
	} else if (seat > 0 && !s->has_warned) {
		node_log(s->node, LOG_LEVEL_WARN,
		    "this node has lost its data, and only passes requests on until its group leaves and joins again");
		s->has_warned = true;
	}
}

/* The first group never changes its era, and its nodes know the configuration first-hand. */
static bool
is_settled(const struct sharding *s, int group)
{
	return s->layout == LAYOUT_EVERYWHERE || (group == 0 && s->replicas[0].raft != NULL);
}

void
admission_run(struct node *n, void *sharding)
{
	struct sharding *s = sharding;
	const int group = sharding_group_of(s, node_index(n));
	int64_t asked_ms = node_now_ms(n);

	do {
		const bool is_out =
		    s->replicas[group].raft == NULL || s->controller.configuration.standings[group] != GROUP_MEMBER;

		if (!is_out && !s->is_behind && node_now_ms(n) < asked_ms + ASK_ANYWAY_MS)
			continue;
		s->is_behind = false;
		asked_ms = node_now_ms(n);
		if (group == 0 && s->layout == LAYOUT_UNKNOWN)
			ask_witnesses(s);
		if (!is_settled(s, group) && (group != 0 || s->layout != LAYOUT_UNKNOWN))
			seek_admission(s, group);
	} while (!is_settled(s, group) && task_sleep(n, ASK_SOON_MS) == TASK_OK);
}
