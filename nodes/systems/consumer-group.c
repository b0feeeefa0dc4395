/*
 * A consumer group: its members share the partitions of a topic, and write one result for each record.
 *
 * Clients produce records to the topic "input". The owner of a partition fetches
 * them, and appends each in capitals to the same partition of "output". It also
 * commits its offset, so that the next owner knows where to continue. A member may
 * die between any two steps, so --semantics chooses their order:
 *
 *	at-most-once    commit the offset, then write the results: a death loses them
 *	at-least-once   write the results, then commit the offset: a death repeats them
 *	exactly-once    do both in one transaction (the default)
 *
 * Members send each other heartbeats. The first one that is alive leads. When a
 * member falls silent or returns, the leader rebalances: it begins a generation with
 * a higher number, whose members take the partitions in turn.
 *
 * Why it works: nobody can tell a dead member from a paused one, so an old owner may
 * wake up and continue. Asking whether it still owns the partition would not help,
 * because it may pause right after the answer. So the log itself refuses such a
 * zombie. A new owner first fences the output log with its generation, and learns the
 * committed offset in the same step. From then on the log accepts commits only from
 * that generation. A zombie's transaction therefore either fails as a whole, or comes
 * before the fence, in which case the new owner continues after it. Heartbeats and
 * leaders matter only for progress: even two leaders do no harm.
 *
 * A member that was restarted, or got no answer, does not know whether its last
 * commit has happened or still will. So a generation can fence a log only once, and
 * after any failure the member asks for a new generation, which shuts out its late
 * requests.
 *
 * Messages:
 *	produce {partition, record}              client to node; produce_ok
 *	fetch {partition, offset}                client to node; fetch_ok {results}
 *	heartbeat {generation, members, rejoin}  member to all others
 *
 * Promises: each acknowledged record gets exactly one result, in the order of its
 * partition. Clients are served at any node that reaches the service. Results are
 * written while all members that are alive hear each other and reach the services.
 *
 * Assumes:
 * - The services lose nothing. lin-kv has the logs (kv_log/), and lin-tso numbers the
 *   generations, so a member needs no disk.
 * - Processing a record has no effect other than its result. A zombie still does its
 *   work, so any other effect, such as an e-mail, would happen twice.
 *
 * The lesson: n0 has fetched a record when it is paused. n1 takes over, and writes the
 * result. Then n0 wakes up, and is fenced. Without that check it writes the result again.
 *
 *	$ build/bin/eddy sim --replay tests/scenarios/consumer-group/zombie --transcript | grep -o 'fetch_ok {.*}'
 *	fetch_ok {results: ["R1"]}
 *	$ build/bin/eddy sim --replay tests/scenarios/consumer-group/zombie --node broken:consumer-group-zombie
 *	...
 *	A record has two results
 *
 * Differences from Kafka: there a broker coordinates the group, and waits until the
 * members have given up their partitions. Offsets have a topic of their own, so a
 * transaction spans several logs and needs two phases. Here the offset is in the
 * header of the output log, and a transaction is one append.
 *
 * Sources: Kreps, Narkhede and Rao, Kafka: a Distributed Messaging System for Log
 * Processing (NetDB 2011); Kafka's proposals KIP-98 (transactions) and KIP-447
 * (fencing by the group's generation).
 */
#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "kv_log.h"
#include "node.h"

constexpr int PARTITIONS = 4;
constexpr int RECORD_MAX = 256; /* bytes */
constexpr int POLL_MS = 200;
constexpr int HEARTBEAT_MS = 500;
/* The session time-out. A member counts its own beats, so its own pause evicts nobody. */
constexpr int SESSION_BEATS = 4;

enum semantics { AT_MOST_ONCE, AT_LEAST_ONCE, EXACTLY_ONCE, SEMANTICS };

static const char *const semantics_names[SEMANTICS] = {"at-most-once", "at-least-once", "exactly-once"};

/* What a member has for each partition, whether it owns that or not. */
struct consumer {
	struct kv_log input, output;
	json_int_t generation; /* the last one in which this member was the owner */
	json_int_t position;   /* the offset of the next record to process */
};

struct member {
	const char *semantics_name;
	enum semantics semantics;

	json_int_t generation; /* the highest that this member knows of; 0: none yet */
	json_t *members;       /* an array with the ids of that generation's members */
	bool rejoin;           /* one of them has failed, and needs a new generation */
	int *silence;          /* for each node, the beats since its last heartbeat, up to SESSION_BEATS */

	struct consumer consumers[PARTITIONS];
	struct kv_log_producer producers[PARTITIONS];
};

/* ---- the group ---------------------------------------------------------------- */

/* Kafka's round-robin assignor. Returns the id of a member, or NULL before the first generation. */
static const char *
owner_of(const struct member *me, int partition)
{
	const size_t count = json_array_size(me->members);

	return count > 0 ? json_string_value(json_array_get(me->members, (size_t)partition % count)) : NULL;
}

static bool
is_me(const struct node *n, const char *id)
{
	return id != NULL && strcmp(id, node_id(n)) == 0;
}

/* The highest generation wins, so all members agree once they hear each other. */
static void
join(struct member *me, json_int_t generation, json_t *members)
{
	if (generation <= me->generation)
		return;
	me->generation = generation;
	me->rejoin = false;
	json_array_clear(me->members);
	json_array_extend(me->members, members);
}

/* A failure in an earlier generation needs no further rebalance. */
static void
request_rejoin(struct member *me, json_int_t failed_generation)
{
	if (failed_generation == me->generation)
		me->rejoin = true;
}

static void
send_heartbeats(struct node *n)
{
	const struct member *me = node_state(n);

	for (int i = 0; i < node_count(n); i++)
		if (i != node_index(n))
			node_send(n, node_peer(n, i),
			    json_pack("{s:s, s:I, s:o, s:b}", "type", "heartbeat", "generation", me->generation,
				"members", json_copy(me->members), "rejoin", me->rejoin));
}

static void
handle_heartbeat(struct node *n, const struct message *m)
{
	struct member *me = node_state(n);
	int sender = node_sender(n, m), rejoin;
	json_int_t generation;
	json_t *members;

	if (sender == -1)
		return; /* the sender has been sent an error */
	if (!node_unpack(n, m, "{s:I, s:o, s:b}", "generation", &generation, "members", &members, "rejoin", &rejoin))
		return;
	me->silence[sender] = 0;
	join(me, generation, members);
	if (rejoin)
		request_rejoin(me, generation);
}

static void
beat(struct node *n, void *)
{
	struct member *me = node_state(n);

	for (int i = 0; i < node_count(n); i++)
		if (i != node_index(n) && me->silence[i] < SESSION_BEATS)
			me->silence[i]++;
	send_heartbeats(n);
}

/* Does nothing unless this member leads, and the generation is outdated. */
static void
rebalance(struct node *n)
{
	struct member *me = node_state(n);
	json_auto_t *alive = json_array();
	int64_t timestamp;

	for (int i = 0; i < node_count(n); i++)
		if (me->silence[i] < SESSION_BEATS)
			json_array_append_new(alive, json_string(node_peer(n, i)));
	if (!is_me(n, json_string_value(json_array_get(alive, 0))))
		return;
	if (json_equal(alive, me->members) && !me->rejoin)
		return;
	if (task_kv_timestamp(n, KV_LOG_TIMEOUT_MS, &timestamp) != KV_OK)
		return;
	join(me, timestamp + 1, alive); /* lin-tso counts from 0 */
	send_heartbeats(n);
}

static void
run_leader(struct node *n, void *)
{
	do
		rebalance(n);
	while (task_sleep(n, HEARTBEAT_MS) == TASK_OK);
}

/* ---- what the output log checks ----------------------------------------------- */

/*
 * In Kafka a broker does this. The header of an output log is {generation, offset}, and a missing number reads as 0.
 * Each of these guards runs in one atomic step with an append.
 */

static json_int_t
number_in(const json_t *header, const char *name)
{
	return json_integer_value(json_object_get(header, name));
}

/* Shuts out all earlier owners, and tells the new one where they have stopped. */
static bool
fence(json_t *header, void *arg)
{
	struct consumer *c = arg;

	if (number_in(header, "generation") >= c->generation)
		return false;
	json_object_set_new(header, "generation", json_integer(c->generation));
	c->position = number_in(header, "offset");
	return true;
}

/* Commits the consumer's position, unless it has been fenced. */
static bool
commit(json_t *header, void *arg)
{
	const struct consumer *c = arg;

	if (number_in(header, "generation") != c->generation)
		return false;
	json_object_set_new(header, "offset", json_integer(c->position));
	return true;
}

/* ---- the owner of a partition ------------------------------------------------- */

/* This stands for the application. It returns a new reference. */
static json_t *
result_of(const json_t *record)
{
	char text[RECORD_MAX];
	size_t length = 0;

	for (; length < json_string_length(record) && length < sizeof(text); length++)
		text[length] = (char)toupper((unsigned char)json_string_value(record)[length]);
	return json_stringn(text, length);
}

/* Here are the three orders. An append with the guard commit() commits the offset. */
static int
process(struct node *n, struct consumer *c, json_t *records)
{
	const struct member *me = node_state(n);
	json_auto_t *results = json_array();
	int outcome;

	for (size_t i = 0; i < json_array_size(records); i++)
		json_array_append_new(results, result_of(json_array_get(records, i)));
	c->position += (json_int_t)json_array_size(records);

	switch (me->semantics) {
	case AT_MOST_ONCE:
		outcome = kv_log_append(n, c->output, NULL, commit, c);
		return outcome == KV_OK ? kv_log_append(n, c->output, results, NULL, NULL) : outcome;
	case AT_LEAST_ONCE:
		outcome = kv_log_append(n, c->output, results, NULL, NULL);
		return outcome == KV_OK ? kv_log_append(n, c->output, NULL, commit, c) : outcome;
	default:
		return kv_log_append(n, c->output, results, commit, c);
	}
}

/* Works on a partition until this member learns of a new generation, or anything fails. */
static void
consume(struct node *n, struct consumer *c)
{
	struct member *me = node_state(n);
	int outcome;

	c->generation = me->generation;
	outcome = kv_log_append(n, c->output, NULL, fence, c);
	while (outcome == KV_OK) {
		json_auto_t *records = NULL;

		outcome = kv_log_fetch(n, c->input, c->position, &records);
		if (outcome != KV_OK || c->generation != me->generation)
			break;
		outcome = json_array_size(records) > 0 ? process(n, c, records) : task_sleep(n, POLL_MS);
	}
	request_rejoin(me, c->generation);
}

static void
run_consumer(struct node *n, void *arg)
{
	const struct member *me = node_state(n);
	struct consumer *c = arg;

	do {
		if (c->generation < me->generation && is_me(n, owner_of(me, c->input.partition)))
			consume(n, c);
	} while (task_sleep(n, POLL_MS) == TASK_OK);
}

/* ---- clients ------------------------------------------------------------------ */

/* Returns the partition of a request, or -1 if it has sent the sender an error. */
static int
unpack_partition(struct node *n, const struct message *m)
{
	json_int_t partition;

	if (!node_unpack(n, m, "{s:I}", "partition", &partition))
		return -1;
	if (partition >= 0 && partition < PARTITIONS)
		return (int)partition;
	node_error(n, m, ERROR_MALFORMED_REQUEST, "partition must be from 0 to %d", PARTITIONS - 1);
	return -1;
}

static void
handle_produce(struct node *n, const struct message *m)
{
	struct member *me = node_state(n);
	json_t *record = json_object_get(m->body, "record");
	const int partition = unpack_partition(n, m);

	if (partition == -1)
		return;
	if (!json_is_string(record) || json_string_length(record) > RECORD_MAX)
		node_error(n, m, ERROR_MALFORMED_REQUEST, "record must be a string of at most %d bytes", RECORD_MAX);
	else
		kv_log_produce(n, &me->producers[partition], m, record);
}

static json_t *
answer_fetch(struct node *n, json_t *request)
{
	const struct member *me = node_state(n);
	const struct kv_log output = me->consumers[number_in(request, "partition")].output;
	json_t *results;

	if (kv_log_fetch(n, output, number_in(request, "offset"), &results) != KV_OK)
		return node_error_body(ERROR_TEMPORARILY_UNAVAILABLE, "lin-kv did not answer");
	return json_pack("{s:s, s:o}", "type", "fetch_ok", "results", results);
}

static void
handle_fetch(struct node *n, const struct message *m)
{
	json_int_t offset;

	if (unpack_partition(n, m) == -1 || !node_unpack(n, m, "{s:I}", "offset", &offset))
		return;
	if (offset < 0)
		node_error(n, m, ERROR_MALFORMED_REQUEST, "offset must not be negative");
	else
		node_answer_by_task(n, m, answer_fetch, json_copy(m->body));
}

/* ---- the program -------------------------------------------------------------- */

static void
start(struct node *n)
{
	struct member *me = node_state(n);

	while (me->semantics < SEMANTICS && strcmp(me->semantics_name, semantics_names[me->semantics]) != 0)
		me->semantics++;
	if (me->semantics == SEMANTICS)
		node_fail(n, "--semantics takes at-most-once, at-least-once or exactly-once");
	me->members = node_keep(n, json_array());
	me->silence = node_array(n, sizeof(*me->silence));
	for (int i = 0; i < PARTITIONS; i++) {
		struct consumer *c = &me->consumers[i];

		c->input = (struct kv_log){.topic = "input", .partition = i};
		c->output = (struct kv_log){.topic = "output", .partition = i};
		kv_log_producer_start(n, &me->producers[i], c->input);
		node_task(n, run_consumer, c);
	}
	node_task(n, run_leader, NULL);
	node_every(n, HEARTBEAT_MS, beat, NULL, NULL);
}

/* Returns the index of the first member that seems alive, as in rebalance(). This member itself is never silent. */
static int
leader_of(const struct member *me)
{
	int leader = 0;

	while (me->silence[leader] >= SESSION_BEATS)
		leader++;
	return leader;
}

/* The state as the report of a simulated run shows it. */
static json_t *
describe(struct node *n)
{
	const struct member *me = node_state(n);
	const int leader = leader_of(me);
	json_t *assignment = json_object(), *positions = json_object();

	for (int i = 0; i < PARTITIONS && owner_of(me, i) != NULL; i++) {
		char name[32];

		snprintf(name, sizeof(name), "partition %d", i);
		json_object_set_new(assignment, name, json_string(owner_of(me, i)));
		if (is_me(n, owner_of(me, i)))
			json_object_set_new(positions, name, json_integer(me->consumers[i].position));
	}
	return json_pack("{s:s, s:s, s:I, s:o, s:o, s:o}", "role", leader == node_index(n) ? "leader" : "member",
	    "leader", node_peer(n, leader), "generation", me->generation, "members", json_copy(me->members),
	    "assignment", assignment, "positions", positions);
}

static const struct route routes[] = {
    {"produce", handle_produce},
    {"fetch", handle_fetch},
    {"heartbeat", handle_heartbeat},
    {},
};

static const struct option_spec options[] = {
    {.name = "semantics",
	.help = "how many results a record gets: at-most-once, at-least-once or exactly-once",
	.type = OPTION_TEXT,
	.offset = offsetof(struct member, semantics_name),
	.text = "exactly-once"},
    {},
};

const struct program consumer_group_program = {
    .name = "consumer-group",
    .summary = "members share partitions, and process each record at most, at least or exactly once",
    .state_size = sizeof(struct member),
    .start = start,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("consumer-group"),
};
