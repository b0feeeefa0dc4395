/*
 * Kafka's logs without a storage service. Each key has one owner, which decides the
 * order of its messages by giving each the next offset. All nodes know the owner
 * without asking (rendezvous.h). They all keep a copy of the key's log, so any node
 * can answer polls.
 *
 * Read kafka-plain.c first: it has owners and copies and nothing else.
 *
 * Clients make the requests send, poll, commit_offsets and list_committed_offsets.
 * Besides the keys' logs (the partition logs), each node has a replicated log of its own. It
 * sends that log to all other nodes, in order, in messages of type log (replication.h). Nodes
 * exchange no other type of message. A replicated log has three kinds of entries:
 *
 *	append	the owner has put a message at the end of a key's partition log
 *	forward	another node asks the owner to append a message
 *	commit	a client has committed offsets
 *
 * Why it works: all appends to a key are in one replicated log, the owner's, and
 * every node applies each of them once, in that order. So all nodes count the same
 * offsets, and no offset has to be sent. For the same reason a forward needs no
 * reply: its sender sees the append come back, and then knows the offset. Commits
 * merge by taking the maximum, so their order does not matter.
 *
 * Promises: an acknowledged message keeps its offset for ever, and no poll skips an
 * offset. The node that got the send shows the message at once. Every other node
 * shows it after one hop plus the longer of --lag-ms and --batch-ms, or after the
 * partition has healed. With --acks majority, a majority of the nodes has a message
 * before it is acknowledged. A node's committed offsets never decrease.
 *
 * While the owner is silent, a send is refused with error 11, and never takes effect.
 * A send that was already in flight when the owner fell silent gets error 0, and may
 * still take effect later, at most once. No node takes over the keys of an owner that
 * is gone, so they are read-only until it returns. But the other nodes pass its log
 * on to each other. So if one of them shows a message or a committed offset, every
 * node that can talk to that node shows it within about ten seconds.
 *
 * Costs: a message stays in its partition log, but the replicated logs drop an entry
 * once all nodes have it. While a node is gone, every other node keeps the entries that
 * the absent node lacks, except for outdated commits. In kafka-plain.c only
 * the owner keeps them. That takes half the processor time, but no other node can
 * pass them on. The disk keeps all entries.
 *
 * Kills: with --data-dir, all of this holds whichever nodes are killed. Without it, a
 * killed node forgets which offsets it has given out, and its peers may not have the
 * last ones. So a node that starts empty answers with error 11 until more than half
 * of its peers have met it. Any earlier incarnation also had to meet more than half,
 * so at least one peer has met both. If that peer still has its memory, the new
 * incarnation is fenced: it refuses all requests, and counts as gone. A node whose
 * file has lost synced records is fenced, too.
 *
 * So a new cluster cannot start until most of its nodes have met: all of them in a
 * cluster of two or three, and four in a cluster of five. The nodes meet before they
 * answer init.
 *
 * Assumes: all nodes were given the same list of nodes. Without --data-dir, a peer
 * that answers still has its memory. If a node has no peers, or if all nodes were
 * killed, the restarted nodes believe that they are a new cluster, and give out old
 * offsets again.
 *
 * Source: Kreps, Narkhede and Rao, Kafka: a Distributed Messaging System for Log
 * Processing (NetDB 2011). In the paper, logs have no copies and offsets count bytes.
 */
#include <sys/queue.h>

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "memory.h"
#include "partition_log.h"
#include "rendezvous.h"
#include "replication.h"

constexpr int ACK_MS = 500;
constexpr int PROBE_MS = 500;
constexpr int DEADLINE_MS = 3000; /* clients give up after 5 s, and a request may have been delayed on its way */
constexpr int SENDS_MAX = 4096;   /* the most sends that may wait for one owner */

/* A client's send that has not been answered yet. */
struct send {
	TAILQ_ENTRY(send) link;
	struct request *request;
	json_int_t number; /* see struct origin */
	int owner;
	bool appended;  /* this node has applied the owner's append, so `place` and `offset` are set */
	int64_t place;  /* the append's index in the owner's replicated log */
	int64_t offset; /* the message's offset in its partition log */
};

TAILQ_HEAD(sends, send);

/* The sends for one owner, the oldest first. The owner appends them in this order. */
struct waiting {
	struct sends sends;
	size_t count;
};

struct kafka {
	struct replication replication; /* must come first */
	int64_t batch_ms, lag_ms;       /* options */
	const char *acks;               /* option */
	struct partition_logs logs;
	struct waiting *waiting; /* by owner */
	json_int_t incarnation;  /* random, and new at each start, even with --data-dir; 0 while the disk is read */
	json_int_t last_number;  /* the number of this incarnation's latest send */
	json_t *held;            /* entries held back until this node has caught up with its peers (replication.h) */
};

/* ---- entries ------------------------------------------------------------------------ */

/* Identifies a send, so that the node that got it from the client recognises its append. */
struct origin {
	json_t *json; /* [sender, incarnation, number] */
	const char *sender;
	json_int_t incarnation, number;
};

enum entry_kind {
	ENTRY_APPEND,  /* in JSON: [key, message, origin] */
	ENTRY_FORWARD, /* [key, message, origin, owner] */
	ENTRY_COMMIT,  /* {key: offset, ...} */
	ENTRY_MALFORMED,
};

/* An entry of a replicated log. Its kind determines which members are set. They are all borrowed. */
struct entry {
	enum entry_kind kind;
	const char *key;
	json_t *message;
	struct origin origin;
	const char *owner;
	json_t *offsets;
};

static struct entry
entry_unpack(json_t *json)
{
	const struct entry malformed = {.kind = ENTRY_MALFORMED};
	struct entry e = malformed;
	struct origin *origin = &e.origin;

	if (partition_logs_are_offsets(json))
		return (struct entry){.kind = ENTRY_COMMIT, .offsets = json};
	if (json_unpack(json, "[s, o, o!]", &e.key, &e.message, &origin->json) == 0)
		e.kind = ENTRY_APPEND;
	else if (json_unpack(json, "[s, o, o, s!]", &e.key, &e.message, &origin->json, &e.owner) == 0)
		e.kind = ENTRY_FORWARD;
	else
		return malformed;
	if (json_unpack(origin->json, "[s, I, I!]", &origin->sender, &origin->incarnation, &origin->number) == -1)
		return malformed;
	return e;
}

/* Moves the held entries into this node's replicated log, once it has caught up without being fenced. */
static void
log_held_entries(struct node *n)
{
	struct kafka *k = node_state(n);
	json_t *entries = k->held;

	if (json_array_size(entries) == 0 || !replication_is_informed(n))
		return;
	k->held = json_array();
	replication_append(n, entries);
}

/* Adds an entry to this node's replicated log, which hands it to apply(). Takes over the caller's reference. */
static void
log_entry(struct node *n, json_t *entry)
{
	struct kafka *k = node_state(n);

	if (replication_is_informed(n))
		replication_append(n, json_pack("[o]", entry));
	else
		json_array_append_new(k->held, entry);
}

/* These two borrow their arguments. */
static void
log_append(struct node *n, const char *key, json_t *message, json_t *origin)
{
	log_entry(n, json_pack("[s, O, O]", key, message, origin));
}

static void
log_forward(struct node *n, const char *key, json_t *message, json_t *origin, int owner)
{
	log_entry(n, json_pack("[s, O, O, s]", key, message, origin, node_peer(n, owner)));
}

/* Logs only the offsets that have grown. So for each key, at most one commit in our log is still current. */
static void
log_commit(struct node *n, json_t *offsets)
{
	struct kafka *k = node_state(n);
	json_t *grown = json_object(), *offset;
	const char *key;

	json_object_foreach (offsets, key, offset)
		if (json_is_integer(offset) &&
		    json_integer_value(offset) > partition_logs_committed_offset(&k->logs, key))
			json_object_set(grown, key, offset);
	replication_append(n, json_pack("[o]", grown));
}

/* ---- applying entries --------------------------------------------------------------- */

/* Returns the send with this origin if it is waiting at this node, or else NULL. */
static struct send *
find_send(struct node *n, int owner, const struct origin *origin)
{
	struct kafka *k = node_state(n);
	struct send *send;

	if (origin->incarnation != k->incarnation || strcmp(origin->sender, node_id(n)) != 0)
		return NULL;
	TAILQ_FOREACH (send, &k->waiting[owner].sends, link)
		if (send->number == origin->number)
			return send;
	return NULL;
}

/* `place` is the append's index in the replicated log of the node `writer`. */
static enum replication_outcome
apply_append(struct node *n, const struct entry *append, int writer, int64_t place)
{
	struct kafka *k = node_state(n);
	struct send *send;
	int64_t offset;

	if (writer != rendezvous(n, append->key))
		return REPLICATION_INVALID;
	offset = partition_logs_append_lean(partition_logs_get(&k->logs, append->key), append->message);
	send = find_send(n, writer, &append->origin);
	if (send != NULL) {
		send->appended = true;
		send->place = place;
		send->offset = offset;
	}
	return REPLICATION_NEW;
}

static enum replication_outcome
apply_forward(struct node *n, const struct entry *forward)
{
	const struct kafka *k = node_state(n);
	int owner = rendezvous(n, forward->key);
	bool from_disk = k->incarnation == 0; /* if so, its append is on disk too, or was held and then lost */

	if (node_find(n, forward->owner) != owner)
		return REPLICATION_INVALID;
	if (owner == node_index(n) && !from_disk)
		log_append(n, forward->key, forward->message, forward->origin.json);
	return REPLICATION_NEW;
}

static enum replication_outcome
apply_commit(struct node *n, const struct entry *commit)
{
	struct kafka *k = node_state(n);
	bool grown = partition_logs_commit(&k->logs, commit->offsets);

	return grown ? REPLICATION_NEW : REPLICATION_KNOWN;
}

static enum replication_outcome
apply(struct node *n, const struct replication_entry *logged)
{
	struct entry entry = entry_unpack(logged->json);

	switch (entry.kind) {
	case ENTRY_APPEND:
		return apply_append(n, &entry, logged->writer, logged->place);
	case ENTRY_FORWARD:
		return apply_forward(n, &entry);
	case ENTRY_COMMIT:
		return apply_commit(n, &entry);
	default:
		return REPLICATION_INVALID;
	}
}

/* Returns how long an entry may be delayed for batching before it goes to a peer: not at all if a client is waiting. */
static int64_t
wait_of(struct node *n, json_t *json, int peer)
{
	const struct kafka *k = node_state(n);
	struct entry entry = entry_unpack(json);
	const char *id = node_peer(n, peer);

	if (entry.kind == ENTRY_FORWARD)
		return strcmp(entry.owner, id) == 0 ? 0 : REPLICATION_NEVER;
	if (entry.kind == ENTRY_APPEND && strcmp(entry.origin.sender, id) == 0)
		return REPLICATION_AWAITED;
	return k->replication.majority ? 0 : k->lag_ms;
}

/* A commit is outdated once all its keys have higher committed offsets. Appends and forwards are never outdated. */
static bool
is_outdated(struct node *n, json_t *json)
{
	struct kafka *k = node_state(n);
	struct entry entry = entry_unpack(json);
	const char *key;
	json_t *offset;

	json_object_foreach (entry.offsets, key, offset)
		if (json_integer_value(offset) >= partition_logs_committed_offset(&k->logs, key))
			return false;
	return entry.kind == ENTRY_COMMIT;
}

/* A peer that has missed outdated commits gets this summary instead. */
static json_t *
commit_of_all_keys(struct node *n)
{
	struct kafka *k = node_state(n);

	return partition_logs_all_committed(&k->logs);
}

/* ---- sends -------------------------------------------------------------------------- */

/* Keeps a client's send until answer_sends() finds that it is done. Returns its origin (a new reference). */
static json_t *
send_begin(struct node *n, const struct message *m, int owner)
{
	struct kafka *k = node_state(n);
	struct send *send = memory_alloc(sizeof(*send));

	k->last_number++;
	*send = (struct send){.request = node_defer(n, m), .number = k->last_number, .owner = owner};
	request_deadline(send->request, DEADLINE_MS, ERROR_TIMEOUT);
	TAILQ_INSERT_TAIL(&k->waiting[owner].sends, send, link);
	k->waiting[owner].count++;
	return json_pack("[s, I, I]", node_id(n), k->incarnation, send->number);
}

static void
send_end(struct kafka *k, struct send *send)
{
	struct waiting *waiting = &k->waiting[send->owner];

	assert(waiting->count > 0);
	TAILQ_REMOVE(&waiting->sends, send, link);
	waiting->count--;
	free(send);
}

static bool
send_is_done(struct node *n, const struct send *send)
{
	const struct kafka *k = node_state(n);

	if (!send->appended)
		return false;
	return !k->replication.majority || replication_is_safe(n, send->owner, send->place);
}

static void
answer_sends(struct node *n)
{
	struct kafka *k = node_state(n);
	struct send *send;

	for (int owner = 0; owner < node_count(n); owner++)
		while ((send = TAILQ_FIRST(&k->waiting[owner].sends)) != NULL && send_is_done(n, send)) {
			json_t *reply = json_pack("{s:s, s:I}", "type", "send_ok", "offset", (json_int_t)send->offset);

			request_reply(send->request, reply);
			send_end(k, send);
		}
}

/* Removes a send's entry from the held entries. Returns false if the entry is already in the log. */
static bool
withdraw(struct node *n, const struct send *send)
{
	struct kafka *k = node_state(n);

	for (size_t i = 0; i < json_array_size(k->held); i++) {
		struct entry entry = entry_unpack(json_array_get(k->held, i));

		assert(entry.origin.sender != NULL); /* only valid forwards are held */
		if (find_send(n, send->owner, &entry.origin) == send)
			return json_array_remove(k->held, i) == 0;
	}
	return false;
}

/*
 * Fails all waiting sends, because this node now refuses requests. A send that was
 * already appended or forwarded may have taken effect, so it gets an indefinite error.
 */
static void
abandon_sends(struct node *n, const char *reason)
{
	struct kafka *k = node_state(n);
	struct send *send;

	for (int owner = 0; owner < node_count(n); owner++)
		while ((send = TAILQ_FIRST(&k->waiting[owner].sends)) != NULL) {
			request_error(send->request, withdraw(n, send) ? ERROR_TEMPORARILY_UNAVAILABLE : ERROR_CRASH,
			    "%s", reason);
			send_end(k, send);
		}
}

/* Called whenever entries or acknowledgements arrive, and when this node catches up or starts to refuse requests. */
static void
progress(struct node *n)
{
	if (replication_refusal(n) != NULL)
		abandon_sends(n, replication_refusal(n));
	log_held_entries(n);
	answer_sends(n);
}

/* Forgets the oldest sends if their deadline has passed. The runtime has already answered them. */
static void
expire_sends(struct node *n)
{
	struct kafka *k = node_state(n);
	struct send *send;

	for (int owner = 0; owner < node_count(n); owner++)
		while ((send = TAILQ_FIRST(&k->waiting[owner].sends)) != NULL && request_closed(send->request)) {
			request_error(send->request, ERROR_TIMEOUT, "the send has timed out");
			send_end(k, send);
		}
}

/* Returns the reason why this node cannot accept a send for that owner now, or NULL if it can. */
static const char *
reason_to_refuse(struct node *n, int owner)
{
	const struct kafka *k = node_state(n);

	if (k->waiting[owner].count >= node_limit(n, "sends", SENDS_MAX, 4))
		return "too many sends are waiting";
	if (replication_is_silent(n, owner))
		return "the owner is cut off";
	if (k->replication.majority && !replication_has_majority(n))
		return "no majority is in sight";
	return NULL;
}

static void
handle_send(struct node *n, const struct message *m)
{
	json_auto_t *origin = NULL;
	const char *key, *reason;
	json_t *message;
	int owner;

	if (!partition_logs_unpack_send(n, m, &key, &message))
		return;
	owner = rendezvous(n, key);
	if (replication_refusal(n) != NULL) {
		node_error(n, m, ERROR_TEMPORARILY_UNAVAILABLE, "%s", replication_refusal(n));
		return;
	}
	expire_sends(n);
	reason = reason_to_refuse(n, owner);
	if (reason != NULL) {
		node_error(n, m, ERROR_TEMPORARILY_UNAVAILABLE, "%s: %s", node_peer(n, owner), reason);
		return;
	}
	origin = send_begin(n, m, owner);
	if (owner == node_index(n))
		log_append(n, key, message, origin);
	else
		log_forward(n, key, message, origin, owner);
}

/* ---- polls and committed offsets: a node that has caught up answers at once --------- */

static json_t *
poll_logs(struct node *n, json_t *offsets)
{
	struct kafka *k = node_state(n);

	return json_pack("{s:s, s:o}", "type", "poll_ok", "msgs", partition_logs_poll(&k->logs, offsets));
}

static void
handle_poll(struct node *n, const struct message *m)
{
	json_t *offsets = partition_logs_unpack_offsets(n, m);

	if (offsets != NULL)
		replication_answer_read(n, m, poll_logs, offsets);
}

static json_t *
commit_offsets(struct node *n, json_t *offsets)
{
	log_commit(n, offsets);
	return json_pack("{s:s}", "type", "commit_offsets_ok");
}

static void
handle_commit_offsets(struct node *n, const struct message *m)
{
	json_t *offsets = partition_logs_unpack_offsets(n, m);

	if (offsets != NULL)
		replication_answer(n, m, commit_offsets, offsets);
}

static json_t *
list_committed_offsets(struct node *n, json_t *keys)
{
	struct kafka *k = node_state(n);
	json_t *offsets = partition_logs_committed(&k->logs, keys);

	return json_pack("{s:s, s:o}", "type", "list_committed_offsets_ok", "offsets", offsets);
}

static void
handle_list_committed_offsets(struct node *n, const struct message *m)
{
	json_t *keys = partition_logs_unpack_keys(n, m);

	if (keys != NULL)
		replication_answer_read(n, m, list_committed_offsets, keys);
}

/* ---- the program ------------------------------------------------------------------ */

static const struct replication_forgetting forgetting = {
    .is_outdated = is_outdated,
    .summarise = commit_of_all_keys,
    .adopt = log_commit,
};

static const struct replication_program replicated = {
    .apply = apply,
    .copies = true,
    .retires = true,
    .wait = wait_of,
    .progress = progress,
    .forgetting = &forgetting,
};

static void
start(struct node *n)
{
	struct kafka *k = node_state(n);
	struct replication *r = &k->replication;

	r->majority = strcmp(k->acks, "majority") == 0;
	if (!r->majority && strcmp(k->acks, "owner") != 0)
		node_fail(n, "--acks is owner or majority, not %s", k->acks);
	partition_logs_init(&k->logs);
	k->held = json_array();
	k->waiting = node_array(n, sizeof(*k->waiting));
	for (int i = 0; i < node_count(n); i++)
		TAILQ_INIT(&k->waiting[i].sends);
	r->wait_ms = k->lag_ms;
	r->pause_ms = k->batch_ms;
	r->ack_ms = r->majority ? 0 : ACK_MS;
	r->probe_ms = PROBE_MS;
	replication_start(n, &replicated);
	k->incarnation = (json_int_t)node_random(n, INT64_MAX) + 1;
}

static void
stop(struct node *n)
{
	struct kafka *k = node_state(n);
	struct send *send, *next;

	for (int i = 0; i < node_count(n); i++)
		TAILQ_FOREACH_SAFE (send, &k->waiting[i].sends, link, next)
			send_end(k, send);
	replication_stop(n);
	partition_logs_free(&k->logs);
	json_decref(k->held);
}

static json_t *
describe(struct node *n)
{
	struct kafka *k = node_state(n);
	json_t *description = partition_logs_describe(&k->logs, NULL), *owners = json_object(), *log;
	size_t open_sends = 0;
	const char *key;

	for (int i = 0; i < node_count(n); i++)
		open_sends += k->waiting[i].count;
	json_object_foreach (json_object_get(description, "logs"), key, log)
		json_object_set_new(owners, key, json_string(node_peer(n, rendezvous(n, key))));
	json_object_set_new(description, "owners", owners);
	json_object_set_new(description, "open_sends", json_integer((json_int_t)open_sends));
	return replication_describe(n, description);
}

static const struct route routes[] = {
    {"send", handle_send},
    {"poll", handle_poll},
    {"commit_offsets", handle_commit_offsets},
    {"list_committed_offsets", handle_list_committed_offsets},
    REPLICATION_ROUTE,
    {},
};

static const struct option_spec options[] = {
    {.name = "batch-ms",
	.help = "the minimum time between two messages to the same node; forwarded sends wait about this long",
	.type = OPTION_INT,
	.offset = offsetof(struct kafka, batch_ms),
	.initial = 2,
	.min = 0,
	.max = 1000},
    {.name = "lag-ms",
	.help = "how long to delay replication and commits, so that they can share a message",
	.type = OPTION_INT,
	.offset = offsetof(struct kafka, lag_ms),
	.initial = 100,
	.min = 0,
	.max = 1000},
    {.name = "acks",
	.help = "who must have a message before it is acknowledged: its owner, or a majority",
	.type = OPTION_TEXT,
	.offset = offsetof(struct kafka, acks),
	.text = "owner"},
    {},
};

const struct program kafka_program = {
    .name = "kafka",
    .summary = "logs by key: an owner for each key, a copy of its log on every node, few messages",
    .state_size = sizeof(struct kafka),
    .start = start,
    .stop = stop,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("kafka"),
    .repairs_short_file = durable_has_peers,
};
