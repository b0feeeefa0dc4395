/*
 * A snapshot of the whole bank while transfers go on. At its first marker a node notes
 * its balances, and sends a marker on every channel. On each channel it then counts
 * the money that comes before that channel's marker. When all markers have come, the
 * node reports to the initiator.
 *
 * Why the total is right: channels are first in, first out. Money that was sent after
 * the sender's note comes behind its marker, so it is in the sender's balances only.
 * Money that was sent before comes ahead of the marker. It is in the receiver's balances
 * if it came before the receiver's note, and is counted as under way otherwise.
 *
 * Messages on the channels:
 *
 *	marker	{"id", "initiator"}			the sender has noted its balances
 *	report	{"id", "value", "under_way"}		to the initiator: the sender's balances, and what it counted
 *
 * Each node initiates one snapshot at a time. Clients that ask meanwhile share the next.
 *
 * Source: Chandy and Lamport, Distributed Snapshots (TOCS 1985), section 3.
 */
#include <stdlib.h>
#include <string.h>

#include "bank_internal.h"
#include "memory.h"

/* Money that is being added up, until every node has been heard. */
struct tally {
	json_t *balances;  /* the paper's states of processes */
	json_t *under_way; /* and its states of channels */
	int heard_count;
	int heard[]; /* indexes of nodes, in the order in which they were heard */
};

/* This node's part in one snapshot, from its first marker to its last one. */
struct recording {
	TAILQ_ENTRY(recording) entry;
	char *id;
	struct tally *tally; /* a node is heard when its marker comes */
};

TAILQ_HEAD(recordings, recording);

struct branch_snapshots {
	struct recordings recordings; /* the oldest first */
	struct tally *reports;        /* the sum of them, for this node's own snapshot; NULL while it has none */
	json_t *next_id;              /* of its next snapshot; NULL until a client asks for one */
};

static struct branch_snapshots *
snapshots_of(struct node *n)
{
	struct branch *b = node_state(n);

	return b->snapshots;
}

/* ---- tallies ------------------------------------------------------------------------ */

static struct tally *
tally_new(struct node *n)
{
	struct tally *tally = memory_zero(sizeof(*tally) + (size_t)node_count(n) * sizeof(tally->heard[0]));

	tally->balances = json_object();
	tally->under_way = json_object();
	return tally;
}

static void
tally_free(struct tally *tally)
{
	if (tally == NULL)
		return;
	json_decref(tally->balances);
	json_decref(tally->under_way);
	free(tally);
}

static bool
has_heard(const struct tally *tally, int node)
{
	for (int i = 0; i < tally->heard_count; i++)
		if (tally->heard[i] == node)
			return true;
	return false;
}

static void
hear(struct node *n, struct tally *tally, int node)
{
	if (has_heard(tally, node))
		return;
	assert(tally->heard_count < node_count(n));
	tally->heard[tally->heard_count] = node;
	tally->heard_count++;
}

static bool
is_complete(struct node *n, const struct tally *tally)
{
	return tally->heard_count == node_count(n);
}

/* Returns a new object with the money of a tally. Reports, replies and records all begin like this. */
static json_t *
encode_money(const struct tally *tally)
{
	return json_pack("{s:O, s:O}", "value", tally->balances, "under_way", tally->under_way);
}

/* Adds the money in such an object to a tally. */
static void
add_money(struct tally *tally, json_t *encoded)
{
	branch_add(tally->balances, json_object_get(encoded, "value"));
	branch_add(tally->under_way, json_object_get(encoded, "under_way"));
}

/* ---- every node --------------------------------------------------------------------- */

static struct recording *
find_recording(struct node *n, const char *id)
{
	struct recording *recording;

	TAILQ_FOREACH (recording, &snapshots_of(n)->recordings, entry)
		if (strcmp(recording->id, id) == 0)
			return recording;
	return NULL;
}

static struct recording *
add_recording(struct node *n, const char *id)
{
	struct recording *recording = memory_alloc(sizeof(*recording));

	*recording = (struct recording){.id = memory_copy(id, strlen(id)), .tally = tally_new(n)};
	TAILQ_INSERT_TAIL(&snapshots_of(n)->recordings, recording, entry);
	return recording;
}

static void
remove_recording(struct branch_snapshots *snapshots, struct recording *recording)
{
	TAILQ_REMOVE(&snapshots->recordings, recording, entry);
	tally_free(recording->tally);
	free(recording->id);
	free(recording);
}

/* The paper's marker-sending rule. A node has a channel to itself, too. */
static struct recording *
begin_recording(struct node *n, const char *id, int initiator)
{
	struct recording *recording = add_recording(n, id);
	json_auto_t *marker =
	    json_pack("{s:s, s:s, s:s}", "type", "marker", "id", id, "initiator", node_peer(n, initiator));

	branch_add(recording->tally->balances, branch_part(n, "balances"));
	for (int i = 0; i < node_count(n); i++)
		channel_send(n, i, json_incref(marker));
	return recording;
}

static void
end_recording(struct node *n, struct recording *recording, int initiator)
{
	json_t *report = encode_money(recording->tally);

	assert(is_complete(n, recording->tally));
	json_object_set_new(report, "type", json_string("report"));
	json_object_set_new(report, "id", json_string(recording->id));
	channel_send(n, initiator, report);
	remove_recording(snapshots_of(n), recording);
}

/* The paper's marker-receiving rule. */
static void
handle_marker(struct node *n, int from, const char *id, json_t *marker)
{
	struct recording *recording = find_recording(n, id);
	const char *initiator_id;
	int initiator;

	if (json_unpack(marker, "{s:s}", "initiator", &initiator_id) == -1)
		return;
	initiator = node_find(n, initiator_id);
	if (initiator == -1)
		return;
	if (recording == NULL && from == node_index(n)) /* a node's own marker never begins a recording */
		return;
	if (recording == NULL)
		recording = begin_recording(n, id, initiator);
	hear(n, recording->tally, from);
	if (is_complete(n, recording->tally))
		end_recording(n, recording, initiator);
}

/* Money that comes after this node's note, and ahead of the sender's marker, was under way. */
static void
count_money(struct node *n, int from, json_t *money)
{
	struct recording *recording;

	TAILQ_FOREACH (recording, &snapshots_of(n)->recordings, entry)
		if (!has_heard(recording->tally, from))
			branch_add(recording->tally->under_way, money);
}

/* ---- the initiator ------------------------------------------------------------------ */

/* Begins the next snapshot, if a client has asked for it and the last one is done. */
static void
initiate_next(struct node *n)
{
	struct branch_snapshots *snapshots = snapshots_of(n);

	if (snapshots->next_id == NULL || snapshots->reports != NULL)
		return;
	begin_recording(n, json_string_value(snapshots->next_id), node_index(n));
	snapshots->reports = tally_new(n);
	json_decref(snapshots->next_id);
	snapshots->next_id = NULL;
}

static void
handle_report(struct node *n, int from, const char *id, json_t *report)
{
	struct branch_snapshots *snapshots = snapshots_of(n);
	json_t *reply;

	if (snapshots->reports == NULL)
		return;
	add_money(snapshots->reports, report);
	hear(n, snapshots->reports, from);
	if (!is_complete(n, snapshots->reports))
		return;
	reply = encode_money(snapshots->reports);
	json_object_set_new(reply, "type", json_string("snapshot_ok"));
	branch_reply(n, id, reply);
	tally_free(snapshots->reports);
	snapshots->reports = NULL;
	initiate_next(n);
}

/* A snapshot that has begun already may be older than the request, so the client waits for the next one. */
void
branch_snapshot(struct node *n, const struct message *m)
{
	struct branch_snapshots *snapshots = snapshots_of(n);

	if (snapshots->next_id == NULL)
		snapshots->next_id = branch_new_id(n);
	branch_defer(n, m, snapshots->next_id);
	initiate_next(n);
	channel_step(n);
}

void
branch_observe(struct node *n, int from, const char *type, const char *id, json_t *message)
{
	if (strcmp(type, "marker") == 0)
		handle_marker(n, from, id, message);
	else if (strcmp(type, "report") == 0)
		handle_report(n, from, id, message);
	else
		count_money(n, from, json_object_get(message, "money"));
}

/* ---- the stored state --------------------------------------------------------------- */

/*
 * A tally is {"value": money, "under_way": money, "done": {node: true, ...}}. The parts are
 *
 *	"recordings"	{id: tally, ...}
 *	"snapshot"	the tally of the reports, if there is one
 *	"next"		the next id, if there is one
 */

static json_t *
encode_tally(struct node *n, const struct tally *tally)
{
	json_t *encoded = encode_money(tally);
	json_t *done = json_object();

	for (int i = 0; i < tally->heard_count; i++)
		json_object_set_new(done, node_peer(n, tally->heard[i]), json_true());
	json_object_set_new(encoded, "done", done);
	return encoded;
}

void
branch_snapshots_save(struct node *n, json_t *state)
{
	const struct branch_snapshots *snapshots = snapshots_of(n);
	const struct recording *recording;
	json_t *recordings = json_object();

	TAILQ_FOREACH (recording, &snapshots->recordings, entry)
		json_object_set_new(recordings, recording->id, encode_tally(n, recording->tally));
	json_object_set_new(state, "recordings", recordings);
	if (snapshots->reports != NULL)
		json_object_set_new(state, "snapshot", encode_tally(n, snapshots->reports));
	if (snapshots->next_id != NULL)
		json_object_set(state, "next", snapshots->next_id);
}

static void
load_tally(struct node *n, struct tally *tally, json_t *stored)
{
	json_t *done = json_object_get(stored, "done");
	json_t *unused;
	const char *id;

	add_money(tally, stored);
	json_object_foreach (done, id, unused) {
		int node = node_find(n, id);

		if (node != -1)
			hear(n, tally, node);
		else
			node_fail(n, "a stored snapshot names %s, which is no node of this cluster", id);
	}
}

void
branch_snapshots_start(struct node *n)
{
	struct branch *b = node_state(n);
	json_t *recordings = branch_part(n, "recordings");
	json_t *reports = branch_part(n, "snapshot");
	json_t *next_id = branch_part(n, "next");
	json_t *stored;
	const char *id;

	b->snapshots = memory_zero(sizeof(*b->snapshots));
	TAILQ_INIT(&b->snapshots->recordings);
	json_object_foreach (recordings, id, stored)
		load_tally(n, add_recording(n, id)->tally, stored);
	if (reports != NULL) {
		b->snapshots->reports = tally_new(n);
		load_tally(n, b->snapshots->reports, reports);
	}
	if (json_is_string(next_id))
		b->snapshots->next_id = json_incref(next_id);

	/* From now on the structs count, and branch_snapshots_save() makes these parts. */
	json_object_clear(recordings);
	json_object_del(channel_state(n), "snapshot");
	json_object_del(channel_state(n), "next");
}

void
branch_snapshots_stop(struct node *n)
{
	struct branch_snapshots *snapshots = snapshots_of(n);
	struct recording *recording, *next;

	TAILQ_FOREACH_SAFE (recording, &snapshots->recordings, entry, next)
		remove_recording(snapshots, recording);
	tally_free(snapshots->reports);
	json_decref(snapshots->next_id);
	free(snapshots);
}
