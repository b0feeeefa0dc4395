/*
 * A lock without a leader: a node may take it when all others have agreed.
 *
 * A node whose client wants the lock asks all others, with the time of its Lamport clock. They agree at once, unless
 * they asked earlier themselves. In that case they agree when they are done: when their claim is over, or none of
 * their clients waits any more. If two requests have the same time, the request of the node with the lower index
 * counts as earlier. So whenever two nodes ask, exactly one waits for the other, and the waits never form a cycle.
 *
 * Messages between nodes:
 *
 *	ask	{"time"}		may I have the lock? The paper's REQUEST; it is repeated until the answer comes
 *	agree	{"request", "time"}	yes, to your request of that time; the paper's REPLY
 *
 * A claim's token is the Lamport time at which it begins. Whoever has the lock next has heard from this node since, so
 * the next token is greater. The claim's node also guards the resource: it refuses a write once the claim is over, and
 * until then nobody else can have the lock.
 *
 * Promises: claims never overlap; tokens grow; nobody writes after a greater token has. The lock makes progress only
 * while every node can be reached. Error 11 means that it was not granted in time, and error 22 that the claim is
 * over.
 *
 * Assumes: monotonic clocks are at most 5 % fast (clocks.h); clients use a token at the node that gave it to them; no
 * node is restarted, because it would forget to whom it gave the lock.
 *
 * Source: Ricart and Agrawala, An Optimal Algorithm for Mutual Exclusion in Computer Networks (CACM 1981).
 */
#include <stdlib.h>

#include "clocks.h"
#include "lock_queue.h"
#include "memory.h"

constexpr int LOOK_MS = 50;   /* how often a node looks whether a claim is over */
constexpr int AGAIN_MS = 500; /* when it asks those again who have not agreed */

enum phase {
	RELEASED, /* this node agrees to every request */
	WANTED,   /* it has asked, and waits for all others to agree */
	HELD,     /* one of its clients has the lock: the paper's critical section */
};

struct peer {
	bool has_agreed;     /* to this node's request */
	json_int_t deferred; /* the time of its request, if it still waits for our answer; otherwise 0 */
};

struct lock {
	enum phase phase;
	struct lamport clock;      /* the paper's Highest_Sequence_Number */
	int64_t request_time;      /* unless RELEASED: of this node's request; the paper's Our_Sequence_Number */
	int64_t token;             /* while HELD: of the claim ... */
	int64_t over_ms;           /* ... and when that is over */
	struct peer *peers;        /* by index; this node always agrees with itself */
	struct lock_queue waiting; /* its clients */
};

/* ---- getting the lock, and leaving it ------------------------------------------------------ */

static void
send_agree(struct node *n, int peer, json_int_t request_time)
{
	struct lock *lock = node_state(n);
	json_int_t time = lamport_tick(&lock->clock);

	node_send(n, node_peer(n, peer),
	    json_pack("{s:s, s:I, s:I}", "type", "agree", "request", request_time, "time", time));
}

/* Asks the nodes that have not agreed yet. */
static void
send_asks(struct node *n)
{
	struct lock *lock = node_state(n);
	json_int_t time = lock->request_time;

	assert(lock->phase == WANTED);
	for (int i = 0; i < node_count(n); i++)
		if (!lock->peers[i].has_agreed)
			node_send(n, node_peer(n, i), json_pack("{s:s, s:I}", "type", "ask", "time", time));
}

static void
request_lock(struct node *n)
{
	struct lock *lock = node_state(n);

	assert(lock->phase == RELEASED);
	lock->phase = WANTED;
	lock->request_time = lamport_tick(&lock->clock);
	for (int i = 0; i < node_count(n); i++)
		lock->peers[i].has_agreed = false;
	lock->peers[node_index(n)].has_agreed = true;
	send_asks(n);
}

static bool
all_have_agreed(struct node *n)
{
	struct lock *lock = node_state(n);

	for (int i = 0; i < node_count(n); i++)
		if (!lock->peers[i].has_agreed)
			return false;
	return true;
}

/* Gives the lock to a client, if all nodes have agreed. It need not be the client for which this node has asked. */
static void
try_to_enter(struct node *n)
{
	struct lock *lock = node_state(n);
	struct lock_client *client = lock_queue_next(&lock->waiting);
	struct request *request;

	if (lock->phase != WANTED || client == NULL || !all_have_agreed(n))
		return;
	lock->phase = HELD;
	lock->over_ms = client->read_ms + clocks_outlast(client->ttl_ms);
	lock->token = lamport_tick(&lock->clock);
	request = lock_queue_take(&lock->waiting, client);
	request_reply(request, json_pack("{s:s, s:I}", "type", "acquire_ok", "token", (json_int_t)lock->token));
}

/* Lets the others have the lock, and asks anew for the next client. */
static void
leave(struct node *n)
{
	struct lock *lock = node_state(n);

	assert(lock->phase != RELEASED);
	lock->phase = RELEASED;
	for (int i = 0; i < node_count(n); i++) {
		if (lock->peers[i].deferred != 0)
			send_agree(n, i, lock->peers[i].deferred);
		lock->peers[i].deferred = 0;
	}
	if (lock_queue_next(&lock->waiting) != NULL) {
		request_lock(n);
		try_to_enter(n);
	}
}

/* ---- timers ------------------------------------------------------------------------------ */

/* Leaves when the claim's time is up, or when all clients have given up before this node got the lock. */
static void
look(struct node *n, void *)
{
	struct lock *lock = node_state(n);
	bool is_needed = lock_queue_next(&lock->waiting) != NULL;
	bool has_expired = lock->phase == HELD && node_now_ms(n) >= lock->over_ms;

	if (has_expired || (lock->phase == WANTED && !is_needed))
		leave(n);
}

/* The paper's network loses nothing. This one may have lost the request, or the answer. */
static void
ask_again(struct node *n, void *)
{
	struct lock *lock = node_state(n);

	if (lock->phase == WANTED)
		send_asks(n);
}

/* ---- other nodes ------------------------------------------------------------------------- */

/* Reads the sender and the time of a message, and moves the clock on. Returns false if the message is not valid. */
static bool
receive(struct node *n, const struct message *m, struct lamport_stamp *stamp)
{
	struct lock *lock = node_state(n);
	int peer = node_sender(n, m);
	json_int_t time;

	if (peer == -1)
		return false;
	if (!node_unpack(n, m, "{s:I}", "time", &time))
		return false;
	*stamp = (struct lamport_stamp){.time = time, .node = peer};
	return lamport_hear(&lock->clock, time);
}

/*
 * HELD needs no rule of its own. Every peer has agreed to this node's request, so the request that it has now is later.
 * An earlier one can only be a late copy, and the peer ignores the answer to that.
 */
static void
handle_ask(struct node *n, const struct message *m)
{
	struct lock *lock = node_state(n);
	const struct lamport_stamp ours = {.time = lock->request_time, .node = node_index(n)};
	struct lamport_stamp theirs;

	if (!receive(n, m, &theirs))
		return;
	if (lock->phase == RELEASED || lamport_before(theirs, ours))
		send_agree(n, theirs.node, theirs.time);
	else if (theirs.time > lock->peers[theirs.node].deferred)
		lock->peers[theirs.node].deferred = theirs.time;
}

static void
handle_agree(struct node *n, const struct message *m)
{
	struct lock *lock = node_state(n);
	struct lamport_stamp stamp;
	json_int_t request_time;

	if (!receive(n, m, &stamp) || !node_unpack(n, m, "{s:I}", "request", &request_time))
		return;
	if (lock->phase == RELEASED || request_time != lock->request_time)
		return; /* an answer to an earlier request says nothing about the next one */
	lock->peers[stamp.node].has_agreed = true;
	try_to_enter(n);
}

/* ---- clients --------------------------------------------------------------------------- */

static void
handle_acquire(struct node *n, const struct message *m)
{
	struct lock *lock = node_state(n);

	if (!lock_queue_add(n, &lock->waiting, m))
		return;
	if (lock->phase == RELEASED) /* otherwise this node has asked already, or will when it leaves */
		request_lock(n);
	try_to_enter(n);
}

static bool
is_held_with(const struct lock *lock, json_int_t token)
{
	return lock->phase == HELD && token == lock->token;
}

static void
handle_release(struct node *n, const struct message *m)
{
	struct lock *lock = node_state(n);
	json_int_t token;

	if (!node_unpack(n, m, "{s:I}", "token", &token))
		return;
	if (is_held_with(lock, token))
		leave(n);
	node_reply_type(n, m, "release_ok");
}

static void
handle_write(struct node *n, const struct message *m)
{
	struct lock *lock = node_state(n);
	json_int_t token;

	if (!node_unpack(n, m, "{s:I}", "token", &token))
		return;
	if (is_held_with(lock, token))
		node_reply_type(n, m, "write_ok");
	else
		node_error(n, m, ERROR_PRECONDITION_FAILED, "the claim is over");
}

/* ---- the program ----------------------------------------------------------------------- */

static void
start(struct node *n)
{
	struct lock *lock = node_state(n);

	lock->peers = memory_zero((size_t)node_count(n) * sizeof(*lock->peers));
	lock_queue_init(&lock->waiting);
	node_every(n, LOOK_MS, look, NULL, NULL);
	node_every(n, AGAIN_MS, ask_again, NULL, NULL);
}

static void
stop(struct node *n)
{
	struct lock *lock = node_state(n);

	lock_queue_free(&lock->waiting);
	free(lock->peers);
}

static json_t *
describe(struct node *n)
{
	static const char *const phases[] = {[RELEASED] = "released", [WANTED] = "wanted", [HELD] = "held"};
	const struct lock *lock = node_state(n);
	json_t *agreed = json_array(), *deferred = json_object();
	json_t *request = lock->phase != RELEASED ? json_integer(lock->request_time) : json_null();

	for (int i = 0; i < node_count(n); i++) {
		if (lock->phase != RELEASED && lock->peers[i].has_agreed)
			json_array_append_new(agreed, json_string(node_peer(n, i)));
		if (lock->peers[i].deferred != 0)
			json_object_set_new(deferred, node_peer(n, i), json_integer(lock->peers[i].deferred));
	}
	return json_pack("{s:s, s:I, s:o, s:i, s:o, s:o}", "role", phases[lock->phase], "clock",
	    (json_int_t)lock->clock.time, "request", request, "waiting", lock_queue_length(&lock->waiting), "agreed",
	    agreed, "deferred", deferred);
}

static const struct route routes[] = {
    {"acquire", handle_acquire},
    {"release", handle_release},
    {"write", handle_write},
    {"ask", handle_ask},
    {"agree", handle_agree},
    {},
};

const struct program lock_ricart_agrawala_program = {
    .name = "lock-ricart-agrawala",
    .summary = "a lock that a node may take when all others have agreed, by Lamport clocks",
    .state_size = sizeof(struct lock),
    .start = start,
    .stop = stop,
    .routes = routes,
    .describe = describe,
    .about = NODE_CATALOGUE("lock-ricart-agrawala", .durable_sibling = "lock-lease"),
};
