/*
 * SWIM's dissemination: what a node believes of the others, and how that spreads (sections 4.1 and 4.2).
 *
 * Updates about a node are ordered, first by incarnation and then by status, and every node keeps the latest one that
 * it has heard. So nodes that have heard the same updates believe the same, in whatever order they came.
 *
 * Two things differ from the paper. There, a dead node must join anew; here the cluster is fixed, so a greater
 * incarnation overrides death as well. And news about others travels on acks only. An ack is never older than its
 * request's time-out. A ping can be of any age, and its news could bring the dead back to life.
 */
#include <assert.h>
#include <string.h>

#include "swim_internal.h"

static const char *const status_names[STATUSES] = {[ALIVE] = "alive", [SUSPECT] = "suspect", [DEAD] = "dead"};

/* ---- believing ---------------------------------------------------------------------- */

static bool
overrides(struct update update, const struct member *known)
{
	if (update.incarnation != known->incarnation)
		return update.incarnation > known->incarnation;
	return update.status > known->status;
}

/* An epidemic needs about log2(nodes) rounds to reach everybody. */
static int
repeats(const struct swim *swim)
{
	int rounds = 0;

	for (int nodes = node_count(swim->node); nodes > 0; nodes /= 2)
		rounds++;
	return REPEATS * rounds;
}

/* A node that was started again learns its old incarnation from such an accusation, so it needs no disk. */
static struct update
refute(struct update accusation)
{
	assert(accusation.incarnation < INT64_MAX);
	return (struct update){.node = accusation.node, .status = ALIVE, .incarnation = accusation.incarnation + 1};
}

void
swim_believe(struct swim *swim, struct update update)
{
	int self = node_index(swim->node);

	assert(update.node >= 0 && update.node < node_count(swim->node));
	if (!overrides(update, &swim->members[update.node]))
		return;
	if (update.node == self && update.status != ALIVE)
		update = refute(update);
	swim->members[update.node] = (struct member){
	    .status = update.status,
	    .incarnation = update.incarnation,
	    .since_ms = node_now_ms(swim->node),
	    .repeats_left = repeats(swim),
	};
	assert(swim->members[self].status == ALIVE);
	/* Tell the suspect at once: gossip might not reach it in time. */
	if (update.status == SUSPECT)
		swim_probe(swim, update.node);
}

/* ---- updates in messages ------------------------------------------------------------ */

static bool
decode_update(const struct swim *swim, json_t *json, struct update *update)
{
	const char *id, *status_name;
	json_int_t incarnation;
	int node;

	if (json_unpack(json, "[s, s, I]", &id, &status_name, &incarnation) == -1)
		return false;
	if (incarnation == INT64_MAX) /* nobody could refute it */
		return false;
	node = node_find(swim->node, id);
	if (node == -1)
		return false;
	for (enum status status = ALIVE; status < STATUSES; status++)
		if (strcmp(status_name, status_names[status]) == 0) {
			*update = (struct update){.node = node, .status = status, .incarnation = incarnation};
			return true;
		}
	return false;
}

void
swim_hear(struct swim *swim, json_t *json)
{
	struct update update;

	if (decode_update(swim, json, &update))
		swim_believe(swim, update);
}

json_t *
swim_encode_member(const struct swim *swim, int i)
{
	const struct member *member = &swim->members[i];

	return json_pack(
	    "[s, s, I]", node_peer(swim->node, i), status_names[member->status], (json_int_t)member->incarnation);
}

/* ---- choosing the news for an ack --------------------------------------------------- */

/* The nodes whose updates have the most repeats left, in that order. */
struct freshest {
	int nodes[NEWS_MAX + 1]; /* the extra place takes the node that drops out */
	int count, limit;
};

/* One step of an insertion sort. Among equally fresh updates, the node that was ranked first stays ahead. */
static void
rank(const struct swim *swim, struct freshest *freshest, int node)
{
	int repeats_left = swim->members[node].repeats_left;
	int place = freshest->count;

	while (place > 0 && swim->members[freshest->nodes[place - 1]].repeats_left < repeats_left) {
		freshest->nodes[place] = freshest->nodes[place - 1];
		place--;
	}
	freshest->nodes[place] = node;
	if (freshest->count < freshest->limit)
		freshest->count++;
}

json_t *
swim_news(struct swim *swim, int subject)
{
	json_t *news = json_pack("[o]", swim_encode_member(swim, subject));
	struct freshest freshest = {.limit = (int)node_limit(swim->node, "swim news", NEWS_MAX, 2)};

	assert(freshest.limit <= NEWS_MAX);
	for (int i = 0; i < node_count(swim->node); i++)
		if (i != subject && swim->members[i].repeats_left > 0)
			rank(swim, &freshest, i);
	for (int place = 0; place < freshest.count; place++) {
		int node = freshest.nodes[place];

		json_array_append_new(news, swim_encode_member(swim, node));
		swim->members[node].repeats_left--;
	}
	return news;
}
