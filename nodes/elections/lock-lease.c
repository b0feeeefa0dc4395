/*
 * A lock that expires by itself, and a resource that refuses clients whose time is up.
 *
 * Claims of the lock are numbered, and a claim's number is its token. Raft keeps the last token the same on all nodes.
 * A node whose client wants the lock waits until the last claim is over, and then proposes the next one: "after 7, my
 * client". Only the first such command gets the lock; for the others 7 is no longer the last token. A claim is over
 * when its client has released it, or when its time to live has passed. Each node measures that time on its own clock,
 * from the moment when it learned of the claim. The client asked before that, so no clock is ever compared with
 * another one. A claim that comes too late for its client ends in the same way.
 *
 * The leader's own commands would always win the race. So nodes that have lost a race get a head start in the
 * following races, until each of them has won or none of them uses its head start.
 *
 * A client may believe for too long that it has the lock, for instance because it was paused. So the resource
 * remembers the greatest token that has written, and refuses smaller ones. This is called fencing; in the lock service
 * Chubby such tokens are called sequencers.
 *
 * Nodes exchange only Raft's messages. Raft's log has these commands:
 *
 *	{"after": token, "ttl": ms, "node": index}	claims the lock, if `after` is still the last token
 *	{"release": token}				ends that claim, if it is the last one
 *	{"write": token}				writes to the resource, unless a greater token has
 *
 * Promises: claims never overlap; tokens grow; after a write, smaller tokens are refused. The lock makes progress
 * wherever a majority of the nodes can talk to each other. Error 11 means that the lock was not granted in time, or
 * that another client was faster. Error 22 means that the token is too old to write.
 *
 * Assumes: monotonic clocks are at most 5 % fast (clocks.h). For kills, the assumptions of raft.h apply.
 */
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "clocks.h"
#include "lock_queue.h"
#include "memory.h"
#include "ordinal.h"
#include "raft.h"
#include "shapes.h"

constexpr int LOOK_MS = 50;       /* how often a node looks whether the lock is free */
constexpr int PROPOSED_MS = 1000; /* how long the next proposal waits for the effect of the last one, at least */

/* The state machine: it is the same on all nodes. */
struct replicated {
	json_int_t token;   /* of the last claim */
	json_int_t ttl_ms;  /* of that claim; 0: it was released */
	json_int_t written; /* the greatest token that has written */
};

/* The command that asks for the lock. */
struct claim {
	json_int_t after; /* the token that it wants to follow */
	json_int_t ttl_ms;
	int64_t node; /* that has proposed it; -1 in the commands of older logs */
};

struct lock {
	struct raft *raft;
	struct replicated state;

	/* This node's own: */
	struct lock_queue waiting;
	int64_t free_ms;      /* when the last claim is over, or this node's last proposal has had its time */
	int winner;           /* the node of the last claim */
	bool *has_head_start; /* by node: it has lost a race, and has not won since */
};

/* ---- races between nodes ----------------------------------------------------------- */

/* Returns how long this node leaves a free lock to others: about two round trips, if only they have a head start. */
static int64_t
handicap_ms(struct node *n)
{
	struct lock *lock = node_state(n);

	if (lock->has_head_start[node_index(n)])
		return 0;
	for (int i = 0; i < node_count(n); i++)
		if (lock->has_head_start[i])
			return raft_timeout_ms(lock->raft) * 2 / 3;
	return 0;
}

static bool
is_node(struct node *n, int64_t index)
{
	return index >= 0 && index < node_count(n);
}

/* If a node without a head start wins, the others have not made use of theirs, and lose it. */
static void
note_winner(struct node *n, int64_t node)
{
	struct lock *lock = node_state(n);

	if (!is_node(n, node))
		return;
	if (!lock->has_head_start[node])
		memset(lock->has_head_start, 0, (size_t)node_count(n) * sizeof(*lock->has_head_start));
	lock->has_head_start[node] = false;
	lock->winner = (int)node;
}

/* A node that has lost against another client of its own gets no head start. */
static void
note_loser(struct node *n, int64_t node)
{
	struct lock *lock = node_state(n);

	if (is_node(n, node) && node != lock->winner)
		lock->has_head_start[node] = true;
}

/* Proposes a claim for a client that waits, if the last claim is over. */
static void
propose_if_free(struct node *n)
{
	struct lock *lock = node_state(n);
	struct lock_client *client = lock_queue_next(&lock->waiting);
	struct request *request;
	json_t *command;

	if (client == NULL || node_now_ms(n) < lock->free_ms + handicap_ms(n))
		return;
	command = json_pack(
	    "{s:I, s:I, s:i}", "after", lock->state.token, "ttl", (json_int_t)client->ttl_ms, "node", node_index(n));
	lock->free_ms = node_now_ms(n) + MAX(PROPOSED_MS, raft_timeout_ms(lock->raft));
	request = lock_queue_take(&lock->waiting, client);
	request_deadline(request, LOCK_PATIENCE_MS, ERROR_TEMPORARILY_UNAVAILABLE);
	raft_propose(lock->raft, request, command);
}

static void
look(struct node *n, void *)
{
	propose_if_free(n);
}

/* ---- the state machine ------------------------------------------------------------- */

/* The last claim has changed. Its time to live counts from now, by this node's clock. */
static void
restart_countdown(struct node *n)
{
	struct lock *lock = node_state(n);

	assert(lock->state.ttl_ms >= 0 && lock->state.ttl_ms <= LOCK_TTL_MAX_MS);
	lock->free_ms = node_now_ms(n);
	if (lock->state.ttl_ms > 0)
		lock->free_ms += clocks_outlast(lock->state.ttl_ms);
	node_after(n, 0, look, NULL, NULL); /* not at once: Raft is in the middle of applying */
}

static json_t *
apply_claim(struct node *n, const struct claim *claim)
{
	struct lock *lock = node_state(n);

	if (claim->after != lock->state.token) {
		note_loser(n, claim->node);
		return node_error_body(ERROR_TEMPORARILY_UNAVAILABLE, "another client was faster");
	}
	note_winner(n, claim->node);
	lock->state.token++;
	lock->state.ttl_ms = claim->ttl_ms;
	restart_countdown(n);
	return json_pack("{s:s, s:I}", "type", "acquire_ok", "token", lock->state.token);
}

static json_t *
apply_release(struct node *n, json_int_t token)
{
	struct lock *lock = node_state(n);

	if (token == lock->state.token) {
		lock->state.ttl_ms = 0;
		restart_countdown(n);
	}
	return json_pack("{s:s}", "type", "release_ok");
}

static json_t *
apply_write(struct node *n, json_int_t token)
{
	struct lock *lock = node_state(n);
	bool was_granted = token > 0 && token <= lock->state.token;
	bool is_fenced_off = token < lock->state.written;

	if (!was_granted || is_fenced_off)
		return node_error_body(ERROR_PRECONDITION_FAILED, "the token is too old, or nobody has it yet");
	lock->state.written = token;
	return json_pack("{s:s}", "type", "write_ok");
}

static bool
decode_claim(json_t *command, struct claim *claim)
{
	if (json_unpack(command, "{s:I, s:I}", "after", &claim->after, "ttl", &claim->ttl_ms) == -1)
		return false;
	claim->node = ordinal(command, "node");
	return claim->ttl_ms > 0 && claim->ttl_ms <= LOCK_TTL_MAX_MS;
}

static json_t *
apply(struct node *n, json_t *command)
{
	struct claim claim;
	json_int_t token;

	if (decode_claim(command, &claim))
		return apply_claim(n, &claim);
	if (json_unpack(command, "{s:I}", "release", &token) == 0)
		return apply_release(n, token);
	if (json_unpack(command, "{s:I}", "write", &token) == 0)
		return apply_write(n, token);
	return json_pack("{s:s, s:i}", "type", "error", "code", ERROR_MALFORMED_REQUEST);
}

static json_t *
snapshot(struct node *n)
{
	struct lock *lock = node_state(n);
	const struct replicated *state = &lock->state;

	return json_pack("{s:I, s:I, s:I}", "token", state->token, "ttl", state->ttl_ms, "written", state->written);
}

static bool
restore(struct node *n, json_t *snapshot)
{
	struct lock *lock = node_state(n);
	struct replicated state;

	if (json_unpack(snapshot, "{s:I, s:I, s:I}", "token", &state.token, "ttl", &state.ttl_ms, "written",
		&state.written) == -1)
		return false;
	if (state.token < 0 || state.ttl_ms < 0 || state.ttl_ms > LOCK_TTL_MAX_MS)
		return false;
	lock->state = state;
	restart_countdown(n);
	return true;
}

static const struct raft_machine machine = {.apply = apply, .snapshot = snapshot, .restore = restore};

/* ---- clients --------------------------------------------------------------------------- */

static void
handle_acquire(struct node *n, const struct message *m)
{
	struct lock *lock = node_state(n);

	if (lock_queue_add(n, &lock->waiting, m))
		propose_if_free(n);
}

static void
handle_release(struct node *n, const struct message *m)
{
	struct lock *lock = node_state(n);
	json_int_t token;

	if (node_unpack(n, m, "{s:I}", "token", &token))
		raft_propose(lock->raft, node_defer(n, m), json_pack("{s:I}", "release", token));
}

static void
handle_write(struct node *n, const struct message *m)
{
	struct lock *lock = node_state(n);
	json_int_t token;

	if (node_unpack(n, m, "{s:I}", "token", &token))
		raft_propose(lock->raft, node_defer(n, m), json_pack("{s:I}", "write", token));
}

/* ---- the program ----------------------------------------------------------------------- */

static void
handle_raft(struct node *n, const struct message *m)
{
	struct lock *lock = node_state(n);

	raft_receive(lock->raft, m);
}

static void
start(struct node *n)
{
	struct lock *lock = node_state(n);
	const struct raft_options options = {.patience_ms = LOCK_PATIENCE_MS};

	lock->has_head_start = memory_zero((size_t)node_count(n) * sizeof(*lock->has_head_start));
	lock_queue_init(&lock->waiting);
	lock->raft = raft_new(n, &machine, &options);
	node_every(n, LOOK_MS, look, NULL, NULL);
}

static void
stop(struct node *n)
{
	struct lock *lock = node_state(n);

	raft_free(lock->raft);
	free(lock->has_head_start);
	lock_queue_free(&lock->waiting);
}

/* A claim is shown with the token that it would get. */
static json_t *
describe_command(json_t *command)
{
	json_int_t after;

	if (json_unpack(command, "{s:I}", "after", &after) == 0)
		return json_sprintf("claim %llu", (unsigned long long)after + 1);
	return shape_command(command);
}

static json_t *
describe(struct node *n)
{
	const struct lock *lock = node_state(n);
	json_t *description = raft_describe_consensus(lock->raft, describe_command);

	json_object_update_new(description, snapshot(n));
	json_object_set_new(description, "waiting", json_integer(lock_queue_length(&lock->waiting)));
	return description;
}

static int64_t
describe_timer(struct node *n)
{
	const struct lock *lock = node_state(n);

	return raft_describe_timer(lock->raft);
}

static const struct route routes[] = {
    {"acquire", handle_acquire},
    {"release", handle_release},
    {"write", handle_write},
    RAFT_ROUTES(handle_raft),
    {},
};

const struct program lock_lease_program = {
    .name = "lock-lease",
    .summary = "a lock with a time to live, on Raft, and a resource that refuses old tokens",
    .state_size = sizeof(struct lock),
    .start = start,
    .stop = stop,
    .routes = routes,
    .describe = describe,
    .describe_timer = describe_timer,
    .about = NODE_CATALOGUE("lock-lease"),
};
