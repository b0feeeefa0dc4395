/*
 * Which node runs which group. The list of init is cut into groups of three nodes or a few more. The controller runs on
 * the nodes of the first group. Fewer than six nodes are too few for that: there, three groups and the controller all
 * run on every node.
 *
 * A group that has left may be wiped, while old messages to it are still on their way. So it comes back as a new Raft
 * group, whose name has its era: "g1.0", then "g1.1". Its nodes ask the controller which era to run. A wiped node runs
 * none until it has an answer, and the others replace their old group, which has no shards by then.
 */
#include <sys/param.h>

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "memory.h"
#include "sharding_internal.h"
#include "task.h"

constexpr int GROUP_SIZE = 3;
constexpr int GROUPS_EVERYWHERE = 3;
constexpr int ASK_SOON_MS = 200;    /* between questions to the controller, if a change is expected */
constexpr int ASK_ANYWAY_MS = 2000; /* ... and otherwise */

static const struct raft_options raft_options = {.patience_ms = PATIENCE_MS};

/* ---- members ------------------------------------------------------------- */

static int
first_member(const struct sharding *s, int group)
{
	return group * node_count(s->node) / s->to_group.members;
}

struct members
sharding_members(const struct sharding *s, int group)
{
	const int g = group == CONTROLLER ? 0 : group;

	if (s->options.everywhere)
		return (struct members){.first = 0, .count = node_count(s->node)};
	return (struct members){.first = first_member(s, g), .count = first_member(s, g + 1) - first_member(s, g)};
}

int
sharding_group_of(const struct sharding *s, int node)
{
	int group = 0;

	while (first_member(s, group + 1) <= node)
		group++;
	return group;
}

struct raft *
sharding_raft(const struct sharding *s, int group)
{
	return group == CONTROLLER ? s->controller.raft : s->replicas[group].raft;
}

/* ---- starting groups ----------------------------------------------------- */

static struct raft *
add_raft(struct sharding *s, int group, const char *name, const struct raft_group_machine *machine, void *state)
{
	const struct members members = sharding_members(s, group);
	struct raft *raft;
	int *places;

	if (s->options.everywhere)
		return raft_groups_add(s->raft_groups, name, machine, state, &raft_options);
	places = memory_zero((size_t)members.count * sizeof(*places));
	for (int i = 0; i < members.count; i++)
		places[i] = members.first + i;
	raft = raft_groups_add_among(s->raft_groups, name, places, members.count, machine, state, &raft_options);
	free(places);
	return raft;
}

/* Era 0 serves the shards of the first configuration. It starts before the controller can change this node's copy. */
static void
start_replica(struct sharding *s, int group, int64_t era)
{
	struct replica *replica = &s->replicas[group];
	char name[48];

	if (s->options.everywhere)
		snprintf(name, sizeof(name), "g%d", group);
	else
		snprintf(name, sizeof(name), "g%d.%" PRId64, group, era);
	replica_init(replica, s->node, era);
	for (int shard = 0; era == 0 && shard < SHARDS; shard++)
		replica->shards[shard].serves = s->controller.configuration.plans[shard].to == group;
	replica->raft = add_raft(s, group, name, &replica_machine, replica);
}

/* The new era is on the disk in the same turn in which the old one is deleted. */
static void
enter_era(struct sharding *s, int group, int64_t era)
{
	struct replica *replica = &s->replicas[group];

	if (replica->raft != NULL) {
		raft_groups_remove(replica->raft);
		replica_free(replica);
	}
	start_replica(s, group, era);
	raft_store_snapshot(replica->raft);
}

/* ---- following the controller -------------------------------------------- */

/* The query is linearizable. So a wiped node cannot learn of an era that had ended before it was wiped. */
static void
ask_controller(struct sharding *s, int group)
{
	const struct configuration *c = &s->controller.configuration;
	json_auto_t *query = json_object();
	json_auto_t *reply = task_sharding_call(
	    s, &(struct call){.group = CONTROLLER, .era = ANY_ERA, .is_query = true, .command = query});

	controller_learn(&s->controller, reply);
	if (c->standings[group] != GROUP_LEFT && c->eras[group] > s->replicas[group].era)
		enter_era(s, group, c->eras[group]);
}

/* The task of a node that does not run the controller. */
static void
follow_controller(struct node *n, void *sharding)
{
	struct sharding *s = sharding;
	const int group = sharding_group_of(s, node_index(n));
	int64_t asked_ms = node_now_ms(n);

	while (task_sleep(n, ASK_SOON_MS) == TASK_OK) {
		const bool is_out =
		    s->replicas[group].raft == NULL || s->controller.configuration.standings[group] != GROUP_MEMBER;

		if (!is_out && !s->is_behind && node_now_ms(n) < asked_ms + ASK_ANYWAY_MS)
			continue;
		s->is_behind = false;
		asked_ms = node_now_ms(n);
		ask_controller(s, group);
	}
}

/* ---- beginning and end --------------------------------------------------- */

/* Returns the era in the name of a stored group, or -1 if no name has one. */
static int64_t
stored_era(const json_t *names)
{
	const json_t *name;
	size_t i;

	json_array_foreach (names, i, name) {
		const char *dot = strchr(json_string_value(name), '.');

		if (dot != NULL)
			return strtoll(dot + 1, NULL, 10);
	}
	return -1;
}

/*
 * A cluster keeps the layout with which it began. A node with a group of its own stores its era at its first start,
 * unless it was wiped. So a node that has stored anything else began with groups that are everywhere.
 */
static bool
must_be_everywhere(const struct node *n, const json_t *stored)
{
	if (node_count(n) < 2 * GROUP_SIZE)
		return true;
	return stored != NULL && stored_era(stored) == -1 && (json_array_size(stored) > 0 || !node_is_joining(n));
}

static void
start_everywhere(struct sharding *s)
{
	for (int g = 0; g < GROUPS_EVERYWHERE; g++)
		start_replica(s, g, 0);
	s->controller.raft = add_raft(s, CONTROLLER, "config", &controller_machine, &s->controller);
}

static void
start_own_group(struct sharding *s, int64_t era)
{
	const int group = sharding_group_of(s, node_index(s->node));

	if (era != -1)
		start_replica(s, group, era);
	else if (!node_is_joining(s->node))
		enter_era(s, group, 0);
	if (group == 0)
		s->controller.raft = add_raft(s, CONTROLLER, "controller", &controller_machine, &s->controller);
}

struct sharding *
sharding_new(struct node *n, const struct sharding_options *options)
{
	struct sharding *s = memory_zero(sizeof(*s));
	json_auto_t *stored = NULL;

	s->node = n;
	s->raft_groups = raft_groups_new(n);
	stored = raft_groups_stored(s->raft_groups);
	s->options = *options;
	s->options.everywhere |= must_be_everywhere(n, stored);
	ring_init(&s->to_shard, SHARDS);
	ring_init(
	    &s->to_group, s->options.everywhere ? GROUPS_EVERYWHERE : MIN(node_count(n) / GROUP_SIZE, GROUPS_MAX));
	s->controller = (struct controller){.node = n, .sessions = client_sessions_new(n)};
	owners_begin(&s->controller.configuration, &s->to_group);
	for (int shard = 0; shard < SHARDS; shard++)
		s->ways[shard].owner = s->controller.configuration.plans[shard].to;
	for (int g = 0; g <= CONTROLLER; g++)
		s->contacts[g] = node_index(n) % GROUP_SIZE; /* so that callers spread over the members */
	if (s->options.everywhere)
		start_everywhere(s);
	else
		start_own_group(s, stored_era(stored));
	raft_groups_refuse_others(s->raft_groups);
	node_task(n, s->controller.raft != NULL ? moves_run : follow_controller, s);
	return s;
}

void
sharding_receive(struct sharding *s, const struct message *m)
{
	raft_groups_receive(s->raft_groups, m);
}

void
sharding_free(struct sharding *s)
{
	raft_groups_free(s->raft_groups);
	for (int g = 0; g < GROUPS_MAX; g++)
		if (s->replicas[g].raft != NULL)
			replica_free(&s->replicas[g]);
	client_sessions_free(s->controller.sessions);
	ring_free(&s->to_shard);
	ring_free(&s->to_group);
	free(s);
}
