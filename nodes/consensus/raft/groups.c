/*
 * The groups of a node: each is a Raft cluster of its own, with its own leader, log and state machine.
 *
 * raft_new() makes the only group of a node, which has no name. A program with several groups uses raft_groups_new()
 * and raft_groups_add(). The groups share what belongs to the node as a whole: its incarnation, and its records
 * (storage.c). A group's messages and records carry its name; those of the group without a name do not.
 */
#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "fnv.h"
#include "memory.h"
#include "raft_internal.h"
#include "wire_direct.h"

static int
by_name(const struct raft *a, const struct raft *b)
{
	return strcmp(a->name, b->name);
}

RB_GENERATE(raft_tree, raft, entry, by_name)

struct raft *
raft_groups_find(const struct raft_groups *groups, const char *name)
{
	struct raft *r = RB_ROOT(&groups->tree);

	for (int order; r != NULL && (order = strcmp(name, r->name)) != 0;)
		r = order < 0 ? RB_LEFT(r, entry) : RB_RIGHT(r, entry);
	return r;
}

/* ---- beginning and end --------------------------------------------------- */

/*
 * "If a server loses any of its persistent state, it cannot safely rejoin the cluster with its prior identity." (Raft
 * thesis §3.8)
 *
 * A peer has met an earlier incarnation of this node, which had no disk. What that one promised is forgotten, but
 * others may count on it. So this node takes no part from now on.
 */
static void
fence(void *arg)
{
	struct raft_groups *groups = arg;
	struct raft *r;

	node_log(groups->node, LOG_LEVEL_WARN,
	    "raft: this node was started again without what it had promised, and takes no part any more");
	RB_FOREACH (r, raft_tree, &groups->tree) {
		if (!r->incarnations->is_fenced)
			continue;
		raft_follow(r, r->term, -1);
		raft_requests_fail(r, RAFT_FENCED);
	}
}

/* A wiped node that joins others needs no fence: without a disk, each of its incarnations has a new identity. */
static void
watch_incarnations(struct raft_groups *groups, struct incarnations *incarnations, int64_t identity)
{
	incarnations_init(
	    incarnations, groups->node, "raft_life", groups->durable ? 0 : groups->incarnation, fence, groups);
	incarnations->is_exempt = identity != 0;
}

static struct raft_groups *
create(struct node *node)
{
	struct raft_groups *groups = memory_zero(sizeof(*groups));

	groups->node = node;
	groups->unclaimed = json_object();
	groups->incarnation = (int64_t)node_random(node, (uint64_t)1 << 48) + 1;
	if (node_is_joining(node))
		groups->identity = groups->incarnation; /* unless it has stored one */
	RB_INIT(&groups->tree);
	return groups;
}

static void
load(struct raft_groups *groups)
{
	storage_open(groups);
	watch_incarnations(groups, &groups->incarnations, groups->identity);
}

/* Makes a new group one of this node's. */
static void
add(struct raft_groups *groups, struct raft *r, const char *name, const struct raft_group_machine *machine, void *state)
{
	[[maybe_unused]] struct raft *twin;

	r->groups = groups;
	r->incarnations = &groups->incarnations;
	r->name = memory_copy(name, strlen(name));
	r->hash = name[0] != '\0' ? fnv_text(FNV_BASIS, name) : 0;
	r->machine = machine;
	r->state = state;
	twin = RB_INSERT(raft_tree, &groups->tree, r);
	assert(twin == NULL && "there is a group of that name already");
}

/* ---- the only group of a node -------------------------------------------- */

/* These functions give the machine of the only group its node. */

static json_t *
only_apply(void *state, json_t *command)
{
	const struct raft *r = state;

	return r->only_machine->apply(r->node, command);
}

static json_t *
only_query(void *state, json_t *query)
{
	const struct raft *r = state;

	return r->only_machine->query(r->node, query);
}

static json_t *
only_snapshot(void *state)
{
	const struct raft *r = state;

	return r->only_machine->snapshot(r->node);
}

static bool
only_restore(void *state, json_t *snapshot)
{
	const struct raft *r = state;

	return r->only_machine->restore(r->node, snapshot);
}

static const struct raft_group_machine only = {only_apply, only_query, only_snapshot, only_restore};

struct raft *
raft_new(struct node *node, const struct raft_machine *machine, const struct raft_options *options)
{
	struct raft_groups *groups = create(node);
	struct raft *r = raft_create(node, NULL, 0, options);

	add(groups, r, "", &only, r);
	groups->is_single = true;
	r->only_machine = machine;
	load(groups);
	identity_begin(r);
	raft_begin(r);
	return r;
}

void
raft_free(struct raft *r)
{
	if (r == NULL)
		return;
	assert(r->groups->is_single && "raft_groups_free() frees the groups of a node");
	raft_groups_free(r->groups);
}

void
raft_receive(struct raft *r, const struct message *m)
{
	raft_groups_receive(r->groups, m);
}

/* ---- several groups ------------------------------------------------------ */

struct raft_groups *
raft_groups_new(struct node *node)
{
	struct raft_groups *groups = create(node);

	load(groups);
	return groups;
}

struct raft *
raft_groups_add(struct raft_groups *groups, const char *name, const struct raft_group_machine *machine, void *state,
    const struct raft_options *options)
{
	struct raft *r = raft_create(groups->node, NULL, 0, options);

	add(groups, r, name != NULL ? name : "", machine, state);
	identity_begin(r);
	storage_claim(r);
	raft_begin(r);
	return r;
}

/* Its members meet each other apart from all other nodes, so a group of a new name begins with new incarnations. */
struct raft *
raft_groups_add_among(struct raft_groups *groups, const char *name, const int *members, int count,
    const struct raft_group_machine *machine, void *state, const struct raft_options *options)
{
	struct raft *r = raft_create(groups->node, members, count, options);

	assert(name != NULL && name[0] != '\0' && "such a group needs a name");
	add(groups, r, name, machine, state);
	identity_begin(r);
	r->incarnations = &r->own_incarnations;
	watch_incarnations(groups, r->incarnations, r->peers[r->self].identity);
	r->incarnations->among = r->members.has;
	r->incarnations->group = r->name;
	storage_claim(r);
	raft_begin(r);
	return r;
}

void
raft_groups_remove(struct raft *r)
{
	struct raft_groups *groups = r->groups;

	assert(!groups->is_single);
	raft_requests_fail(r, "this node has left the group");
	RB_REMOVE(raft_tree, &groups->tree, r);
	raft_end(r);
	storage_rewrite(groups);
}

void
raft_groups_receive(struct raft_groups *groups, const struct message *m)
{
	int peer = node_sender(groups->node, m);
	json_t *name = wire_direct_get(groups->node, m, "group");
	struct raft *r;

	if (peer == -1)
		return;
	r = raft_groups_find(groups, json_is_string(name) ? json_string_value(name) : "");
	if (r == NULL && name == NULL) /* an announcement, for all groups of all nodes */
		(void)incarnations_admits(&groups->incarnations, peer, m);
	if (r != NULL && r->members.has[peer] && incarnations_admits(r->incarnations, peer, m))
		raft_take(r, peer, m);
}

void
raft_groups_free(struct raft_groups *groups)
{
	struct raft *r, *next;

	if (groups == NULL)
		return;
	RB_FOREACH_SAFE (r, raft_tree, &groups->tree, next) {
		RB_REMOVE(raft_tree, &groups->tree, r);
		raft_end(r);
	}
	incarnations_free(&groups->incarnations);
	json_decref(groups->unclaimed);
	free(groups);
}
