/*
 * Asking a group, wherever it runs. If it runs on this node, the call goes straight to Raft. Otherwise it goes to a
 * member, which does that for us:
 *
 *	shard_request		{"group", "era", "query", "command"}
 *	shard_request_ok	{"reply"}; after error 11 for a shard also "owner" and "move": the member's way to it
 *
 * A member may be dead, or just slow. So the caller asks the next one after a while, keeps listening to the earlier
 * ones, and takes the first reply. Both that and the network make copies of a command. Sessions and the numbers of
 * steps make them harmless.
 */
#include <sys/param.h>

#include "ordinal.h"
#include "sharding_internal.h"
#include "task.h"

constexpr int NEXT_MEMBER_MS = 200; /* the shortest wait before another member is asked; each one is twice as long */
constexpr int ATTEMPTS_MAX = 5;

static_assert(NEXT_MEMBER_MS * ((1 << ATTEMPTS_MAX) - 1) >= WAIT_MAX_MS, "a call would run out of attempts");

bool
sharding_is_refusal(const json_t *reply)
{
	return ordinal(reply, "code") == ERROR_TEMPORARILY_UNAVAILABLE;
}

/* ---- at a member --------------------------------------------------------- */

/* A call for a later era than this node's shows that its group has come back. */
static json_t *
call_here(struct sharding *s, const struct call *call)
{
	struct raft *raft = sharding_raft(s, call->group);

	if (raft == NULL ||
	    (call->group != CONTROLLER && call->era != ANY_ERA && call->era != s->replicas[call->group].era)) {
		s->is_behind = true;
		return node_error_body(ERROR_TEMPORARILY_UNAVAILABLE, "that group does not run here");
	}
	if (call->is_query)
		return task_raft_query(raft, json_incref(call->command));
	return task_raft_propose(raft, json_incref(call->command));
}

static bool
decode_call(json_t *request, struct call *call)
{
	const int64_t group = ordinal(request, "group");

	*call = (struct call){
	    .group = group <= CONTROLLER ? (int)group : -1,
	    .era = ordinal(request, "era"),
	    .is_query = json_is_true(json_object_get(request, "query")),
	    .command = json_object_get(request, "command"),
	};
	return call->group != -1 && json_is_object(call->command);
}

json_t *
task_sharding_serve(struct sharding *s, json_t *request)
{
	json_t *reply;
	json_t *body;
	struct call call;
	struct way way;

	if (!decode_call(request, &call))
		return node_error_body(ERROR_MALFORMED_REQUEST, "that is no request for a group");
	reply = call_here(s, &call);
	if (reply == NULL)
		return NULL;
	body = json_pack("{s:s, s:o}", "type", "shard_request_ok", "reply", reply);
	if (!sharding_is_refusal(reply) || replica_shard_of(call.command) == -1 || s->layout == LAYOUT_UNKNOWN)
		return body;
	way = routing_find(s, replica_shard_of(call.command));
	json_object_set_new(body, "owner", json_integer(way.owner));
	json_object_set_new(body, "move", json_integer(way.move));
	return body;
}

/* ---- at another node ----------------------------------------------------- */

struct waiting;

struct attempt {
	struct waiting *waiting;
	uint64_t rpc;
	int member; /* from 0, among the group's */
	int64_t sent_ms;
};

/* On the stack of the task that calls. */
struct waiting {
	struct task *task;
	struct attempt attempts[ATTEMPTS_MAX];
	int count;
	json_t *answer;                 /* the first shard_request_ok; owned */
	const struct attempt *answered; /* the attempt that it answers */
};

static void
answered(struct node *, const struct message *m, void *arg)
{
	const struct attempt *attempt = arg;
	struct waiting *waiting = attempt->waiting;

	if (m == NULL || waiting->answer != NULL || !json_is_object(json_object_get(m->body, "reply")))
		return;
	waiting->answer = json_incref(m->body);
	waiting->answered = attempt;
	task_wake(waiting->task);
}

static void
wake(struct node *, void *waiting)
{
	task_wake(((struct waiting *)waiting)->task);
}

static json_t *
encode_call(const struct call *call)
{
	json_t *body = json_pack("{s:s, s:i, s:b, s:O}", "type", "shard_request", "group", call->group, "query",
	    call->is_query, "command", call->command);

	if (call->era != ANY_ERA)
		json_object_set_new(body, "era", json_integer(call->era));
	return body;
}

/* Asks one more member, and waits for any answer, at most `wait_ms`. Returns as task_wait() does. */
static int
ask_next(struct sharding *s, const struct call *call, struct waiting *waiting, int member, int64_t wait_ms)
{
	struct attempt *attempt = &waiting->attempts[waiting->count++];
	const char *dest = node_peer(s->node, sharding_members(s, call->group).first + member);
	const uint64_t timer = node_after(s->node, wait_ms, wake, waiting, NULL);
	int outcome;

	*attempt = (struct attempt){.waiting = waiting, .member = member, .sent_ms = node_now_ms(s->node)};
	attempt->rpc = node_rpc(s->node, dest, encode_call(call), WAIT_MAX_MS, answered, attempt, NULL);
	outcome = task_wait(s->node, &waiting->task);
	node_cancel(s->node, timer);
	return outcome;
}

/* Asks the members in turn, until one answers or the time is up. Returns false if the node is ending. */
static bool
ask_members(struct sharding *s, const struct call *call, struct waiting *waiting)
{
	const int64_t end_ms = node_now_ms(s->node) + WAIT_MAX_MS;
	const struct members members = sharding_members(s, call->group);
	int64_t wait_ms = MAX(NEXT_MEMBER_MS, rtt_bound(&s->round_trips));
	int member = s->contacts[call->group];
	int outcome = TASK_OK;

	while (outcome == TASK_OK && waiting->answer == NULL && waiting->count < ATTEMPTS_MAX &&
	       node_now_ms(s->node) < end_ms) {
		if (members.first + member == node_index(s->node))
			member = (member + 1) % members.count;
		outcome = ask_next(s, call, waiting, member, MIN(wait_ms, end_ms - node_now_ms(s->node)));
		member = (member + 1) % members.count;
		wait_ms *= 2;
	}
	for (int i = 0; i < waiting->count; i++)
		node_cancel(s->node, waiting->attempts[i].rpc);
	return outcome == TASK_OK;
}

/* The member that has answered is asked first from now on, unless it could not help: it may be cut off from its group.
 */
static json_t *
take_answer(struct sharding *s, const struct call *call, const struct waiting *waiting)
{
	json_t *reply = json_object_get(waiting->answer, "reply");
	const bool has_failed = sharding_is_refusal(reply) || ordinal(reply, "code") == ERROR_TIMEOUT;
	const int64_t owner = ordinal(waiting->answer, "owner");
	const int shard = replica_shard_of(call->command);

	s->contacts[call->group] = (waiting->answered->member + has_failed) % sharding_members(s, call->group).count;
	if (!has_failed)
		rtt_sample(&s->round_trips, node_now_ms(s->node) - waiting->answered->sent_ms);
	if (shard != -1 && owner != -1 && owner < GROUPS_MAX)
		routing_learn(s, shard, (struct way){.move = ordinal(waiting->answer, "move"), .owner = (int)owner});
	return json_incref(reply);
}

static json_t *
call_elsewhere(struct sharding *s, struct call *call)
{
	struct waiting waiting = {};
	json_t *reply = NULL;

	call->has_left = true;
	if (ask_members(s, call, &waiting))
		reply = waiting.answer != NULL ? take_answer(s, call, &waiting)
					       : node_error_body(ERROR_TIMEOUT, "the group did not answer in time");
	json_decref(waiting.answer);
	return reply;
}

json_t *
task_sharding_call(struct sharding *s, struct call *call)
{
	return sharding_raft(s, call->group) != NULL ? call_here(s, call) : call_elsewhere(s, call);
}
