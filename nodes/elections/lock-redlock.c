/*
 * Redlock: a client has the lock while a majority of independent Redis instances have its key.
 *
 * Each node is an instance, and also runs the algorithm for its clients. It draws a random value,
 * and asks all instances to set the key to it for the time to live, unless the key exists. If a
 * majority did so before that time is over, the client has the lock. Otherwise the node deletes the
 * keys with its value, and tries again after a random delay.
 *
 * Why it works: any two majorities share an instance, and an instance holds only one value for the
 * key at a time. The keys were set after the attempt began, so they outlast the lock's validity,
 * which is counted from the start of the attempt.
 *
 * The lock guards a file in the service lin-kv, as in Kleppmann's example. For a write, the node
 * checks that the lock is still valid, reads the file, and writes its next version.
 *
 * Messages, besides the workload's acquire, write and release:
 *	set {value, px}  Redis's SET NX PX, for px milliseconds; the reply is set_ok or error 21
 *	delete {value}   deletes the key if it has this value; no reply
 *
 * Promises: claims never overlap, tokens grow, and no update of the file is lost. A free lock is
 * granted in a connected majority, if its time to live outlasts the TIMEOUT_MS for silent
 * instances. Nobody queues, so an unlucky client may lose again and again. Error 11 means that the
 * lock was not granted. Error 22 means that the claim is over or, with --fence, that another write
 * came in between.
 *
 * Assumes: wall clocks do not jump. A round trip takes less than TIMEOUT_MS, and a write reaches
 * the file within WRITE_MS, so nothing pauses or is slow. No node is restarted, because it would
 * forget its key. Clients use a token at the node that gave it to them.
 *
 * The first lesson: keys expire by the wall clock, as in Redis. If that clock jumps at the
 * instance that two majorities share, two clients have the lock. lock-lease.c uses monotonic
 * clocks only.
 *
 *	$ build/bin/eddy sim --replay tests/scenarios/lock/clock-jump
 *	...
 *	Two clients held the lock at the same time
 *	$ build/bin/eddy sim --replay tests/scenarios/lock/clock-jump --node lock-lease -q
 *	Valid: the checkers found no broken promise.
 *
 * The second lesson: a node that pauses after the check overwrites the next holder's work. Another
 * check would not help, since the pause could come after that one. Clients never read the file, so
 * an assertion reports the loss. Only the storage can prevent it, by fencing: it refuses a writer
 * that a later holder has overtaken. --fence does that. lock-lease.c also fences, and checks and
 * writes in one step of its log.
 *
 *	$ build/bin/eddy sim --replay tests/scenarios/lock/pause
 *	...
 *	An assertion of n2 has failed: no update of the file is lost
 *	$ build/bin/eddy sim --replay tests/scenarios/lock/pause --transcript -- --fence | grep -E 'holder|^Valid'
 *	                    error {code: 22, text: "another holder has written"} ...
 *	Valid: the checkers found no broken promise.
 *	$ build/bin/eddy sim --replay tests/scenarios/lock/pause --node lock-lease -q
 *	Valid: the checkers found no broken promise.
 *
 * Differences from the source: Redlock has no tokens, but the workload asks for them. Here a token
 * is the wall time of the grant, so the clocks must also agree. Redlock takes its safety margin off
 * the validity. Our clients count on their whole time to live, so the keys live longer instead.
 *
 * Sources: Sanfilippo, Distributed locks with Redis (the Redis documentation); Kleppmann, How to do
 * distributed locking (2016).
 */
#include <stdlib.h>

#include "assertions.h"
#include "clocks.h"
#include "kv.h"
#include "lock_queue.h"
#include "memory.h"
#include "shapes.h"
#include "task.h"

constexpr int ATTEMPTS = 3;      /* for one acquire */
constexpr int RETRY_MS = 200;    /* the longest delay between them */
constexpr int TIMEOUT_MS = 120;  /* for the answer of an instance */
constexpr int WRITE_MS = 160;    /* keys outlast the validity by this much, so that a last write can finish */
constexpr int STORAGE_MS = 2000; /* the time-out for the storage */
constexpr int TICK_MS = 2;       /* after this long, a clock that counts milliseconds has certainly moved */
constexpr uint64_t VALUES = (uint64_t)1 << 53; /* random values are below this, so any JSON parser keeps them exact */

/* The one key of an instance. */
struct key {
	json_int_t value;
	int64_t expires_ms; /* by the wall clock; 0: it was deleted, or never set */
};

/* The lock, as its holder knows it. */
struct lock {
	json_int_t value, token;
	int64_t valid_until_ms; /* by the monotonic clock */
};

struct redlock {
	bool fence;
	struct key key;
	struct lock held; /* the last lock of one of this node's clients; all 0 after its release */
};

/* One command SET, and its outcome. */
struct set {
	int instance;
	json_int_t value, px;
	bool succeeded;
};

/* ---- an instance ------------------------------------------------------------ */

/* Returns whether the key is set and has not expired. */
static bool
key_exists(struct node *n)
{
	const struct redlock *redlock = node_state(n);

	return node_wall_ms(n) < redlock->key.expires_ms;
}

/* Sets the key unless it exists. */
static void
handle_set(struct node *n, const struct message *m)
{
	struct redlock *redlock = node_state(n);
	json_int_t value, px;

	if (!node_unpack(n, m, "{s:I, s:I}", "value", &value, "px", &px))
		return;
	if (px <= 0 || px > 2 * LOCK_TTL_MAX_MS) {
		node_error(n, m, ERROR_MALFORMED_REQUEST, "px is out of range");
	} else if (key_exists(n)) {
		node_error(n, m, ERROR_KEY_ALREADY_EXISTS, "the key exists");
	} else {
		redlock->key = (struct key){.value = value, .expires_ms = node_wall_ms(n) + px};
		node_reply_type(n, m, "set_ok");
	}
}

/* Deletes the key only if it is the sender's. That one may have expired, and another client may have set a new one. */
static void
handle_delete(struct node *n, const struct message *m)
{
	struct redlock *redlock = node_state(n);
	json_int_t value;

	if (node_unpack(n, m, "{s:I}", "value", &value) && value == redlock->key.value)
		redlock->key = (struct key){};
}

/* ---- the algorithm ---------------------------------------------------------- */

/* Sends a SET to one instance, and waits a short time for the answer. */
static void
lock_instance(struct node *n, void *arg)
{
	struct set *set = arg;
	json_t *command = json_pack("{s:s, s:I, s:I}", "type", "set", "value", set->value, "px", set->px);
	json_auto_t *reply = NULL;

	set->succeeded = task_call(n, node_peer(n, set->instance), command, TIMEOUT_MS, &reply) == TASK_OK;
}

/* Asks all instances at once, and returns whether a majority has set the key. */
static bool
lock_majority(struct node *n, json_int_t value, json_int_t px)
{
	struct set *sets = memory_resize(NULL, (size_t)node_count(n), sizeof(*sets));
	int locked = 0;

	for (int i = 0; i < node_count(n); i++)
		sets[i] = (struct set){.instance = i, .value = value, .px = px};
	task_each(n, lock_instance, sets, (size_t)node_count(n), sizeof(*sets));
	for (int i = 0; i < node_count(n); i++)
		locked += sets[i].succeeded;
	free(sets);
	return locked > node_count(n) / 2;
}

/* Unlocks all instances, because even a silent one may have set the key. */
static void
unlock_all(struct node *n, json_int_t value)
{
	for (int i = 0; i < node_count(n); i++)
		node_send(n, node_peer(n, i), json_pack("{s:s, s:I}", "type", "delete", "value", value));
}

/* Returns whether some of a lock's validity time is left. */
static bool
is_valid(struct node *n, const struct lock *lock)
{
	return lock->token != 0 && node_now_ms(n) <= lock->valid_until_ms;
}

/* Makes one attempt, the source's steps 1 to 5, and returns whether the node now holds the lock. */
static bool
try_lock(struct node *n, json_int_t ttl_ms)
{
	struct redlock *redlock = node_state(n);
	struct lock lock = {.value = (json_int_t)node_random(n, VALUES), .valid_until_ms = node_now_ms(n) + ttl_ms};

	/* The last holder may have got its token in this very millisecond, hence the sleep. */
	if (lock_majority(n, lock.value, clocks_outlast(ttl_ms) + WRITE_MS) && task_sleep(n, TICK_MS) == TASK_OK)
		lock.token = node_wall_ms(n);
	if (!is_valid(n, &lock)) {
		unlock_all(n, lock.value);
		return false;
	}
	redlock->held = lock;
	return true;
}

/* Tries a few times. Clients that ask together may split the instances, and the random delay sets them apart. */
static json_t *
acquire(struct node *n, json_t *ttl)
{
	const struct redlock *redlock = node_state(n);

	for (int attempt = 1; !try_lock(n, json_integer_value(ttl)); attempt++)
		if (attempt == ATTEMPTS || task_sleep(n, (int64_t)node_random(n, RETRY_MS)) == TASK_CANCELLED)
			return node_error_body(ERROR_TEMPORARILY_UNAVAILABLE, "no majority has set the key in time");
	return json_pack("{s:s, s:I}", "type", "acquire_ok", "token", redlock->held.token);
}

/* ---- the file --------------------------------------------------------------- */

/* Asserts, in a simulation, that no other holder has made its update from the same version of the file. */
static void
assert_sole_writer(struct node *n, json_int_t version, json_int_t token)
{
	uint64_t first = node_claim(n, "writer after version", version, 0, (uint64_t)token);

	node_assert(n, first == (uint64_t)token, "no update of the file is lost");
}

/* Reads the file and writes its next version. To fence, a cas makes sure that the compared token is still the last. */
static json_t *
update_file(struct node *n, json_t *arg)
{
	const struct redlock *redlock = node_state(n);
	json_int_t token = json_integer_value(arg), version = 0, last_token = 0;
	json_auto_t *name = json_string("file"), *file = NULL, *updated = NULL;
	int status = task_kv_read(n, LIN_KV, name, STORAGE_MS, &file);

	if (status == ERROR_KEY_DOES_NOT_EXIST)
		file = json_null();
	else if (status != KV_OK || json_unpack(file, "{s:I, s:I}", "version", &version, "token", &last_token) != 0 ||
		 version == INT64_MAX)
		return node_error_body(ERROR_TEMPORARILY_UNAVAILABLE, "the file cannot be read");

	updated = json_pack("{s:I, s:I}", "version", version + 1, "token", token);
	if (!redlock->fence)
		status = task_kv_write(n, LIN_KV, name, updated, STORAGE_MS);
	else if (token >= last_token)
		status = task_kv_cas(n, LIN_KV, name, file, updated, true, STORAGE_MS);
	else
		status = ERROR_PRECONDITION_FAILED;

	if (status == ERROR_PRECONDITION_FAILED)
		return node_error_body(ERROR_PRECONDITION_FAILED, "another holder has written");
	if (status != KV_OK)
		return node_error_body(ERROR_TIMEOUT, "the storage has not confirmed the write");
	assert_sole_writer(n, version, token);
	return json_pack("{s:s}", "type", "write_ok");
}

/* ---- clients ---------------------------------------------------------------- */

/* Runs the algorithm for a client, in a task of its own. */
static void
handle_acquire(struct node *n, const struct message *m)
{
	json_int_t ttl_ms;

	if (!node_unpack(n, m, "{s:I}", "ttl", &ttl_ms))
		return;
	if (ttl_ms > 0 && ttl_ms <= LOCK_TTL_MAX_MS)
		node_answer_by_task(n, m, acquire, json_integer(ttl_ms));
	else
		node_error(n, m, ERROR_MALFORMED_REQUEST, "ttl is not a number of milliseconds from 1 to 2^40");
}

/* Lets the holder write. The lock is valid now, but nothing ensures that it still is when the write arrives. */
static void
handle_write(struct node *n, const struct message *m)
{
	const struct redlock *redlock = node_state(n);
	json_int_t token;

	if (!node_unpack(n, m, "{s:I}", "token", &token))
		return;
	if (token == redlock->held.token && is_valid(n, &redlock->held))
		node_answer_by_task(n, m, update_file, json_integer(token));
	else
		node_error(n, m, ERROR_PRECONDITION_FAILED, "the claim is over");
}

/* Gives the lock back. If a delete is lost, that key stays until it expires. */
static void
handle_release(struct node *n, const struct message *m)
{
	struct redlock *redlock = node_state(n);
	json_int_t token;

	if (!node_unpack(n, m, "{s:I}", "token", &token))
		return;
	if (token != 0 && token == redlock->held.token) {
		unlock_all(n, redlock->held.value);
		redlock->held = (struct lock){};
	}
	node_reply_type(n, m, "release_ok");
}

/* ---- the program ------------------------------------------------------------ */

/* Returns a random value in short, with the time that it has left. */
static json_t *
describe_value(json_int_t value, json_int_t left_ms)
{
	return json_pack("{s:o, s:I}", "value", shape_digest((uint64_t)value), "ms left", left_ms);
}

static json_t *
describe(struct node *n)
{
	const struct redlock *redlock = node_state(n);
	const struct key *key = &redlock->key;
	const struct lock *held = &redlock->held;
	json_t *state = json_pack("{s:s, s:n}", "role", is_valid(n, held) ? "holder" : "instance", "key");

	if (key_exists(n))
		json_object_set_new(state, "key", describe_value(key->value, key->expires_ms - node_wall_ms(n)));
	if (is_valid(n, held))
		json_object_set_new(state, "lock", describe_value(held->value, held->valid_until_ms - node_now_ms(n)));
	return state;
}

static const struct route routes[] = {
    {"acquire", handle_acquire},
    {"write", handle_write},
    {"release", handle_release},
    {"set", handle_set},
    {"delete", handle_delete},
    {},
};

static const struct option_spec options[] = {
    {.name = "fence",
	.help = "let the storage refuse a writer that a later holder has overtaken",
	.type = OPTION_FLAG,
	.offset = offsetof(struct redlock, fence)},
    {},
};

const struct program lock_redlock_program = {
    .name = "lock-redlock",
    .summary = "Redlock: a lock from keys that expire at a majority of independent instances",
    .state_size = sizeof(struct redlock),
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("lock-redlock", .durable_sibling = "lock-lease"),
};
