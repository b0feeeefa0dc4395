/*
 * Stable storage (Raft Figure 2; thesis §3.8): what of a node's state outlives its process.
 *
 * "Persistent state on all servers: (Updated on stable storage before responding to RPCs)" (Raft Figure 2)
 *
 * The node's records are of the four kinds that the tables below declare. All but the first also have the name of their
 * group, "group", unless it has none.
 *
 * At the end of each turn, storage_save() compares the state with what is stored and writes the difference. The runtime
 * syncs it before the turn's messages leave. So no vote, acknowledgement or entry is sent before it is durable, and no
 * other module has to think of that.
 *
 * Some memory is not stored, for these reasons:
 *
 * - The end of a promise not to vote (Raft thesis §4.2.3, §6.4.1). The length of the longest promise is stored. A
 *   node that starts again keeps such a promise from its start on.
 * - Which forwarded commands this node has performed as leader. It only leads in terms after its start, and ignores
 *   what was forwarded to it in an earlier one. It must not refuse them: a refused command is forwarded again, and this
 *   one may have been performed.
 * - Which commands it has forwarded itself. The numbers of a later incarnation are higher. So nobody takes a late copy
 *   of an old command for a new one, or the answer to an old one for the answer to a new one.
 * - The commit index: "Other state variables are safe to lose on a restart, as they can all be recreated."
 *   (Raft thesis §3.8)
 */
#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

#include "raft_internal.h"
#include "wire_direct.h"

constexpr int64_t INCARNATIONS_MAX = (int64_t)1 << 30;
constexpr int INCARNATION_SHIFT = 32; /* one incarnation forwards fewer than 2^32 requests */
constexpr int PROMISE_MIN_MS = 256;   /* the shortest promise that is stored */

/* ---- records ------------------------------------------------------------- */

struct record {
	int64_t starts, identity, directory, index, term, promise_ms;
	int voted_for;
	json_t *command, *configuration, *state, *sessions;
};

#define R struct record

/* This node was started for the Nth time. It may have an identity (identity.c) and a directory id. */
static const struct wire_member start[] = {
    {WIRE_NUMBER(R, starts), .as = "life", .max = INCARNATIONS_MAX - 1},
    {WIRE_INTEGER(R, identity), .optional = true},
    {WIRE_INTEGER(R, directory), .optional = true},
    {},
};

/* The current term and vote, which is null if there is none, and the longest promise not to vote. */
static const struct wire_member vote[] = {
    {WIRE_NUMBER(R, term)},
    {WIRE_NODE(R, voted_for), .as = "vote", .lenient = true},
    {WIRE_NUMBER(R, promise_ms), .as = "promise", .max = 2 * RAFT_TIMEOUT_MAX_MS},
    {},
};

/* The state machine, the sessions and the configuration after an entry. It stands for all entries up to there. */
static const struct wire_member snapshot[] = {
    {WIRE_NUMBER(R, index), .as = "snapshot", .min = 1},
    {WIRE_NUMBER(R, term), .min = 1},
    {WIRE_JSON(R, configuration), .optional = true},
    {WIRE_JSON(R, state)},
    {WIRE_JSON(R, sessions), .optional = true},
    {},
};

/* An entry, whose command may be a configuration. An older entry with its index is gone, with all that followed. */
static const struct wire_member append[] = {
    {WIRE_NUMBER(R, index), .as = "append"},
    {WIRE_NUMBER(R, term), .min = 1},
    {WIRE_JSON(R, command), .optional = true},
    {},
};

static json_t *
incarnation_record(const struct raft_groups *groups)
{
	const struct record record = {
	    .starts = groups->starts,
	    .identity = groups->identity != 0 ? groups->identity : -1,
	    .directory = groups->directory != 0 ? groups->directory : -1,
	};

	return wire_encode(groups->node, start, &record);
}

/* Returns a record of this group, as new JSON. */
static json_t *
encode(const struct raft *r, const struct wire_member *members, const struct record *record)
{
	json_t *json = wire_encode(r->node, members, record);

	if (r->name[0] != '\0')
		json_object_set_new(json, "group", json_string(r->name));
	return json;
}

static json_t *
vote_record(const struct raft *r)
{
	return encode(
	    r, vote, &(struct record){.term = r->term, .voted_for = r->voted_for, .promise_ms = r->storage.promise_ms});
}

static json_t *
snapshot_record(struct raft *r)
{
	json_auto_t *state = r->machine->snapshot(r->state);
	json_auto_t *sessions = raft_sessions_snapshot(r);
	const struct record record = {
	    .index = r->last_applied,
	    .term = log_term(&r->log, r->last_applied),
	    .configuration = log_configuration(&r->log, r->last_applied),
	    .state = state,
	    .sessions = sessions,
	};

	return encode(r, snapshot, &record);
}

static json_t *
entry_record(const struct raft *r, int64_t index)
{
	const struct raft_entry *entry = log_at(&r->log, index);

	return encode(r, append, &(struct record){.index = index, .term = entry->term, .command = entry->command});
}

/* ---- loading ------------------------------------------------------------- */

/* Each of these takes one record. False if it is none that this program can have written. */

static bool
take_incarnation(struct raft_groups *groups, struct decoded *stored)
{
	struct record record;

	if (!wire_direct_decode(groups->node, start, stored, &record) || record.starts <= groups->starts)
		return false;
	groups->starts = record.starts;
	groups->identity = record.identity > 0 ? record.identity : 0;
	groups->directory = record.directory > 0 ? record.directory : 0;
	return true;
}

static bool
take_vote(struct raft *r, struct decoded *stored)
{
	struct record record;

	if (!wire_direct_decode(r->node, vote, stored, &record) || record.term < r->term ||
	    record.promise_ms < r->storage.promise_ms)
		return false;
	r->term = record.term;
	r->voted_for = record.voted_for;
	r->storage.promise_ms = record.promise_ms;
	return r->voted_for != -1 || !json_is_string(decoded_get(stored, "vote")); /* else it is of another cluster */
}

static bool
take_snapshot(struct raft *r, struct decoded *stored)
{
	struct record record;

	if (!wire_direct_decode(r->node, snapshot, stored, &record) || record.term > r->term || log_last(&r->log) > 0)
		return false;
	if (record.configuration != NULL && !configuration_is_valid(r, record.configuration))
		return false;
	if (!raft_sessions_restore(r, record.state, record.sessions))
		return false;
	log_reset(&r->log, record.index, record.term, record.configuration);
	r->commit_index = r->last_applied = r->storage.snapshot_index = record.index;
	safety_check_snapshot(r, record.index, record.term);
	return true;
}

static bool
take_entry(struct raft *r, struct decoded *stored)
{
	struct record record;

	if (!wire_direct_decode(r->node, append, stored, &record) || record.index <= r->log.base ||
	    record.index > log_last(&r->log) + 1)
		return false;
	if (record.term > r->term || record.term < log_term(&r->log, record.index - 1))
		return false;
	if (configuration_is_entry(record.command) && !configuration_is_valid(r, record.command))
		return false;
	log_truncate(&r->log, record.index - 1);
	log_append(&r->log, record.term, json_incref(record.command));
	return true;
}

static bool
take(struct raft *r, struct decoded *record)
{
	if (decoded_get(record, "append") != NULL)
		return take_entry(r, record);
	if (decoded_get(record, "snapshot") != NULL)
		return take_snapshot(r, record);
	return take_vote(r, record);
}

/* Keeps a record until its group is added. */
static void
keep(struct raft_groups *groups, const char *name, json_t *record)
{
	if (json_object_get(groups->unclaimed, name) == NULL)
		json_object_set_new(groups->unclaimed, name, json_array());
	json_array_append(json_object_get(groups->unclaimed, name), record);
}

/* Gives a record to its group, if that is there. */
static bool
distribute(struct raft_groups *groups, struct decoded *record)
{
	json_t *group = decoded_get(record, "group");
	const char *name = group != NULL ? json_string_value(group) : "";
	struct raft *r;

	if (decoded_get(record, "life") != NULL)
		return take_incarnation(groups, record);
	if (name == NULL)
		return false;
	r = raft_groups_find(groups, name);
	if (r != NULL)
		return take(r, record);
	if (groups->is_single || !json_is_object(decoded_body(record)))
		return false;
	keep(groups, name, decoded_body(record));
	return true;
}

static void
refuse(struct node *node, json_t *record)
{
	char *text = json_dumps(record, JSON_COMPACT | JSON_ENCODE_ANY);

	node_fail(node, "this record is not one that Raft has written for this cluster: %.200s", text);
	free(text);
}

void
storage_open(struct raft_groups *groups)
{
	struct decoded *record;

	groups->durable = node_is_durable(groups->node);
	if (!groups->durable)
		return;
	while ((record = wire_direct_next_record(groups->node)) != NULL)
		if (!distribute(groups, record)) {
			refuse(groups->node, decoded_body(record));
			break;
		}
	groups->starts++;
	node_append(groups->node, incarnation_record(groups));
	node_sync(groups->node);
}

void
storage_claim(struct raft *r)
{
	json_t *records = json_object_get(r->groups->unclaimed, r->name), *record;
	size_t i;

	r->groups->has_claimed |= records != NULL;
	json_array_foreach (records, i, record)
		if (!take(r, &(struct decoded){.body = record})) {
			refuse(r->node, record);
			break;
		}
	json_object_del(r->groups->unclaimed, r->name);
}

json_t *
raft_groups_stored(const struct raft_groups *groups)
{
	json_t *names, *records;
	const char *name;

	if (groups->starts <= 1)
		return NULL;
	names = json_array();
	json_object_foreach (groups->unclaimed, name, records)
		json_array_append_new(names, json_string(name));
	return names;
}

void
raft_groups_refuse_others(struct raft_groups *groups)
{
	json_t *records = json_object_iter_value(json_object_iter(groups->unclaimed));

	if (records != NULL && !groups->has_claimed)
		refuse(groups->node, json_array_get(records, 0));
}

/*
 * Keeps the promises of the earlier incarnation.
 *
 * A node that is a cluster of its own wins an election in the turn in which it starts it. If the process died in that
 * turn, the term was never stored. So this incarnation begins in the term after it.
 */
static void
resume(struct raft *r)
{
	r->election.promise_until = raft_now(r) + r->storage.promise_ms;
	if (r->members.count == 1) {
		r->term++;
		r->voted_for = -1;
	}
	raft_trace(r, "is back in term %" PRId64 ", with entries %" PRId64 " to %" PRId64, r->term, r->log.base + 1,
	    log_last(&r->log));
}

/*
 * A wiped node has lost its term and its count of starts. So it ignores what was forwarded to it before the first term
 * in which it leads (become_leader()), and takes the numbers of its own requests from a range that it has drawn.
 */
static void
begin_wiped(struct raft *r, int64_t identity)
{
	r->storage.start_term = RAFT_TERM_MAX;
	r->clients.incarnation = identity;
	r->clients.next_forward += identity % (INCARNATIONS_MAX / 2) << INCARNATION_SHIFT;
}

static void
begin_durable(struct raft *r)
{
	struct raft_storage *s = &r->storage;

	s->start_term = s->term = r->term;
	s->voted_for = r->voted_for;
	if (r->groups->starts > 1)
		resume(r);
	r->clients.next_forward = r->groups->starts << INCARNATION_SHIFT;
	s->written = s->loaded_index = log_last(&r->log);
	r->log.changed = s->written + 1;
	s->syncs = node_syncs(r->node);
}

void
storage_begin(struct raft *r)
{
	if (r->groups->durable)
		begin_durable(r);
	else
		r->clients.incarnation = r->groups->incarnation;
	if (r->peers[r->self].identity != 0)
		begin_wiped(r, r->peers[r->self].identity);
}

/* ---- term and vote ------------------------------------------------------- */

/* Whether a promise not to vote is longer than the stored one. That is rounded up, so that it is seldom stored. */
static bool
has_promised_longer(struct raft *r)
{
	int64_t promise = r->election.promise_until - raft_now(r);

	if (promise <= r->storage.promise_ms)
		return false;
	for (r->storage.promise_ms = PROMISE_MIN_MS; r->storage.promise_ms < promise;)
		r->storage.promise_ms *= 2;
	return true;
}

/*
 * "each server persists its current term and vote; this is necessary to prevent the server from voting twice in the
 * same term or replacing log entries from a newer leader with those from a deposed leader" (Raft thesis §3.8)
 */
static void
store_vote(struct raft *r)
{
	struct raft_storage *s = &r->storage;
	bool longer = has_promised_longer(r);

	assert(r->term >= s->term);
	if (!longer && s->term == r->term && s->voted_for == r->voted_for)
		return;
	node_append(r->node, vote_record(r));
	node_sync(r->node);
	s->term = r->term;
	s->voted_for = r->voted_for;
}

/* ---- entries ------------------------------------------------------------- */

/*
 * "Each server also persists new log entries before they are counted towards the entries' commitment"
 * (Raft thesis §3.8)
 *
 * Entries are written at the end of a turn, and durable once the runtime has synced them after it.
 */
int64_t
storage_synced(const struct raft *r)
{
	const struct raft_storage *s = &r->storage;

	if (!r->groups->durable)
		return log_last(&r->log);
	return node_syncs(r->node) > s->syncs ? s->written : s->synced;
}

/* The whole log is written now, and durable after the next sync. */
static void
mark_written(struct raft *r)
{
	struct raft_storage *s = &r->storage;

	s->synced = storage_synced(r);
	if (s->synced >= r->log.changed)
		s->synced = r->log.changed - 1;
	s->written = log_last(&r->log);
	s->syncs = node_syncs(r->node);
	r->log.changed = s->written + 1;
}

static void
store_entries(struct raft *r)
{
	if (r->log.changed > log_last(&r->log))
		return;
	for (int64_t index = r->log.changed; index <= log_last(&r->log); index++)
		node_append(r->node, entry_record(r, index));
	node_sync(r->node);
	mark_written(r);
}

/* ---- rewriting ----------------------------------------------------------- */

static void
add_records(struct raft *r, json_t *records)
{
	has_promised_longer(r);
	json_array_append_new(records, vote_record(r));
	if (r->last_applied > 0)
		json_array_append_new(records, snapshot_record(r));
	for (int64_t index = r->last_applied + 1; index <= log_last(&r->log); index++)
		json_array_append_new(records, entry_record(r, index));
	r->storage.term = r->term;
	r->storage.voted_for = r->voted_for;
	r->storage.snapshot_index = r->last_applied;
	mark_written(r);
}

/*
 * Replaces all records of the node: in each group, a snapshot of the state machine takes the place of the entries that
 * are applied.
 *
 * "Once a server completes writing a snapshot, it may delete all log entries up through the last included index" (Raft
 * §7)
 */
void
storage_rewrite(struct raft_groups *groups)
{
	json_t *records, *kept;
	const char *name;
	struct raft *r;

	if (!groups->durable)
		return;
	records = json_array();
	json_array_append_new(records, incarnation_record(groups));
	RB_FOREACH (r, raft_tree, &groups->tree)
		add_records(r, records);
	json_object_foreach (groups->unclaimed, name, kept)
		json_array_extend(records, kept);
	node_rewrite(groups->node, records);
}

void
raft_store_snapshot(struct raft *r)
{
	storage_rewrite(r->groups);
}

int64_t
raft_groups_directory(struct raft_groups *groups)
{
	if (groups->directory == 0) {
		groups->directory = groups->incarnation;
		storage_rewrite(groups);
	}
	return groups->directory;
}

/* Whether most of what is stored is out of date: RAFT_STORED_FACTOR, RAFT_STORED_BYTES. */
static bool
is_large(const struct raft *r)
{
	return node_is_overgrown(r->node, RAFT_STORED_FACTOR, 0) &&
	       node_stored(r->node) > RAFT_STORED_FACTOR * r->limits.stored_bytes &&
	       r->last_applied > r->storage.snapshot_index;
}

/*
 * Whether this incarnation has applied a long log that it found at its start. Without a snapshot now, a node that
 * restarts often would apply the same entries each time, and ever more of them.
 */
static bool
has_replayed(const struct raft *r)
{
	const struct raft_storage *s = &r->storage;

	return s->loaded_index >= s->snapshot_index + RAFT_REPLAYED_ENTRIES && r->last_applied >= s->loaded_index;
}

/* Entries that were compacted before they were written, or covered by a snapshot, cannot be appended: that rewrites. */
void
storage_save(struct raft *r)
{
	if (!r->groups->durable)
		return;
	if (r->log.changed <= r->log.base || is_large(r) || has_replayed(r)) {
		raft_trace(r, "stores a snapshot up to %" PRId64, r->last_applied);
		storage_rewrite(r->groups);
		return;
	}
	store_vote(r);
	store_entries(r);
}
