/*
 * Which node runs which group. The list of init is cut into groups of three nodes or a few more. The controller runs on
 * the nodes of the first group. Fewer than six nodes are too few for that: there, three groups and the controller all
 * run on every node.
 *
 * A group that has left may be wiped, while old messages to it are still on their way. So it comes back as a new Raft
 * group, whose name has its era: "g1.0", then "g1.1". A node that was not wiped replaces its old group, which has no
 * shards by then. admission.c decides when a node may start its group.
 *
 * A cluster keeps the layout with which it began. The names of a node's stored groups show it, and a node without any
 * asks the others.
 */
#include <sys/param.h>

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "memory.h"
#include "sharding_internal.h"
#include "task.h"

constexpr int GROUP_SIZE = 3;
constexpr int GROUPS_EVERYWHERE = 3;

#define CONTROLLER_NAME "controller" /* of disjoint groups */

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

	if (s->layout == LAYOUT_EVERYWHERE)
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
	const struct raft_options raft_options = {
	    .patience_ms = PATIENCE_MS, .never_wiped = s->layout == LAYOUT_DISJOINT};
	struct raft *raft;
	int *places;

	if (s->layout == LAYOUT_EVERYWHERE)
		return raft_groups_add(s->raft_groups, name, machine, state, &raft_options);
	places = memory_zero((size_t)members.count * sizeof(*places));
	for (int i = 0; i < members.count; i++)
		places[i] = members.first + i;
	raft = raft_groups_add_among(s->raft_groups, name, places, members.count, machine, state, &raft_options);
	free(places);
	return raft;
}

/* Era 0 begins with the shards of the first configuration. */
static void
start_replica(struct sharding *s, int group, int64_t era)
{
	struct replica *replica = &s->replicas[group];
	struct configuration first;
	char name[48];

	if (s->layout == LAYOUT_EVERYWHERE)
		snprintf(name, sizeof(name), "g%d", group);
	else
		snprintf(name, sizeof(name), "g%d.%" PRId64, group, era);
	replica_init(replica, s->node, era);
	owners_begin(&first, &s->to_group);
	for (int shard = 0; era == 0 && shard < SHARDS; shard++)
		replica->shards[shard].serves = first.plans[shard].to == group;
	replica->raft = add_raft(s, group, name, &replica_machine, replica);
}

/* The state machine begins with the first configuration, whatever this node has been told since. */
void
sharding_start_controller(struct sharding *s)
{
	owners_begin(&s->controller.configuration, &s->to_group);
	s->controller.raft = add_raft(s, CONTROLLER, s->layout == LAYOUT_EVERYWHERE ? "config" : CONTROLLER_NAME,
	    &controller_machine, &s->controller);
	node_task(s->node, moves_run, s);
}

/* The new era is on the disk in the same turn in which the old one is deleted. */
void
sharding_enter_era(struct sharding *s, int group, int64_t era)
{
	struct replica *replica = &s->replicas[group];

	if (replica->raft != NULL) {
		raft_groups_remove(replica->raft);
		replica_free(replica);
	}
	start_replica(s, group, era);
	if (group == 0 && s->controller.raft == NULL)
		sharding_start_controller(s);
	raft_store_snapshot(replica->raft);
}

/* ---- the layout ---------------------------------------------------------- */

static void
divide_shards(struct sharding *s, int group_count)
{
	ring_init(&s->to_group, group_count);
	owners_begin(&s->controller.configuration, &s->to_group);
	for (int shard = 0; shard < SHARDS; shard++)
		s->ways[shard] = (struct way){.owner = s->controller.configuration.plans[shard].to};
}

void
sharding_set_layout(struct sharding *s, enum layout layout)
{
	assert(s->layout == LAYOUT_UNKNOWN);
	s->layout = layout;
	if (layout != LAYOUT_EVERYWHERE)
		return;
	ring_free(&s->to_group);
	divide_shards(s, GROUPS_EVERYWHERE);
	for (int g = 0; g < GROUPS_EVERYWHERE; g++)
		start_replica(s, g, 0);
	sharding_start_controller(s);
}

/* ---- beginning and end --------------------------------------------------- */

/* What the names of a node's stored groups say. */
struct stored {
	int64_t era;         /* of its own group; -1: it has none */
	bool has_controller; /* of disjoint groups */
	bool has_others;
};

static struct stored
read_stored(const struct raft_groups *groups)
{
	json_auto_t *names = raft_groups_stored(groups);
	struct stored stored = {.era = -1};
	const json_t *name;
	size_t i;

	json_array_foreach (names, i, name) {
		const char *dot = strchr(json_string_value(name), '.');

		if (dot != NULL)
			stored.era = strtoll(dot + 1, NULL, 10);
		else if (strcmp(json_string_value(name), CONTROLLER_NAME) == 0)
			stored.has_controller = true;
		else
			stored.has_others = true;
	}
	return stored;
}

static void
start_stored_groups(struct sharding *s)
{
	const struct stored stored = read_stored(s->raft_groups);
	int group;

	if (s->options.everywhere || node_count(s->node) < 2 * GROUP_SIZE || stored.has_others) {
		sharding_set_layout(s, LAYOUT_EVERYWHERE);
		return;
	}
	if (stored.era == -1 && !stored.has_controller)
		return;
	sharding_set_layout(s, LAYOUT_DISJOINT);
	group = sharding_group_of(s, node_index(s->node));
	s->knows_controller = stored.era != -1;
	if (stored.era != -1)
		start_replica(s, group, stored.era);
	if (group == 0)
		sharding_start_controller(s);
}

struct sharding *
sharding_new(struct node *n, const struct sharding_options *options)
{
	struct sharding *s = memory_zero(sizeof(*s));

	s->node = n;
	s->options = *options;
	s->raft_groups = raft_groups_new(n);
	s->relay = client_relay_new(n);
	s->first_directories = node_array(n, sizeof(*s->first_directories));
	s->controller = (struct controller){
	    .sharding = s, .seats = node_array(n, sizeof(*s->controller.seats)), .sessions = client_sessions_new(n)};
	ring_init(&s->to_shard, SHARDS);
	divide_shards(s, MIN(MAX(node_count(n) / GROUP_SIZE, 1), GROUPS_MAX));
	for (int g = 0; g <= CONTROLLER; g++)
		s->contacts[g] = node_index(n) % GROUP_SIZE; /* so that callers spread over the members */
	start_stored_groups(s);
	raft_groups_refuse_others(s->raft_groups);
	if (s->layout != LAYOUT_EVERYWHERE)
		node_task(n, admission_run, s);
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
	client_relay_free(s->relay);
	ring_free(&s->to_shard);
	ring_free(&s->to_group);
	free(s);
}
