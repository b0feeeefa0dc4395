/* Requests that this node sends: which callback waits for which reply, until when, and when to send a request again. */
#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "core.h"

/*
 * The first msg_id is a random number up to this. So a node that was restarted
 * does not mistake a reply to its earlier incarnation for one to itself. Peers may
 * keep numbers as doubles, which are exact up to 2^53: this leaves enough room to
 * count on.
 */
constexpr uint64_t FIRST_MSG_ID = (uint64_t)1 << 48;

struct rpc {
	struct alarm alarm;
	RB_ENTRY(rpc) entry; /* in node->rpcs, if `sent` */
	uint64_t handle;
	int64_t msg_id, begun_ms;
	bool sent; /* false if there were too many RPCs: then it is only a timer */
	reply_fn *reply;
	void *arg;
	drop_fn *drop;
	int64_t give_up; /* when to give up; INT64_MAX: never */
	char *dest;

	/* For node_rpc_retry(): */
	char *line;              /* to send again */
	int64_t wait_ms, cap_ms; /* the next wait, before it is shortened at random, and the longest */
	size_t length;           /* of the line */
};

static int
by_msg_id(struct rpc *a, struct rpc *b)
{
	return a->msg_id < b->msg_id ? -1 : a->msg_id > b->msg_id;
}

RB_GENERATE_INTERNAL(rpc_tree, rpc, entry, by_msg_id, __attribute__((unused)) static)

void
rpc_begin(struct node *node)
{
	node->next_msg_id = (int64_t)node_random(node, FIRST_MSG_ID) + 1;
}

/* ---- replies, time-outs and cancelling ------------------------------------- */

static void
rpc_free(struct node *node, struct rpc *rpc)
{
	alarm_unset(node, &rpc->alarm);
	handle_end(&node->handles, rpc->handle);
	if (rpc->sent) {
		RB_REMOVE(rpc_tree, &node->rpcs, rpc);
		node->rpc_count--;
	} else {
		node->timer_count--;
	}
	free(rpc->dest);
	free(rpc->line);
	free(rpc);
}

static void
rpc_end(struct node *node, struct rpc *rpc, const struct message *message)
{
	reply_fn *reply = rpc->reply;
	void *arg = rpc->arg;

	rpc_free(node, rpc);
	if (reply != NULL)
		reply(node, message, arg);
}

static void
rpc_cancel(struct node *node, struct alarm *alarm)
{
	struct rpc *rpc = (struct rpc *)alarm;
	drop_fn *drop = rpc->drop;
	void *arg = rpc->arg;

	rpc_free(node, rpc);
	if (drop != NULL)
		drop(arg);
}

static struct rpc *
waiting_for(struct node *node, const struct message *message)
{
	struct rpc key = {.msg_id = message->in_reply_to};
	struct rpc *rpc = RB_FIND(rpc_tree, &node->rpcs, &key);

	return rpc != NULL && strcmp(rpc->dest, message->src) == 0 ? rpc : NULL;
}

int64_t
rpc_begun_ms(struct node *node, const struct message *message)
{
	const struct rpc *rpc = waiting_for(node, message);

	return rpc != NULL ? rpc->begun_ms : INT64_MIN;
}

void
rpc_answered(struct node *node, const struct message *message)
{
	struct rpc *rpc = waiting_for(node, message);

	if (rpc != NULL)
		rpc_end(node, rpc, message);
	else
		node_log(node, LOG_LEVEL_DEBUG, "dropped a reply nobody waits for: %s from %s to %lld", message->type,
		    message->src, (long long)message->in_reply_to);
}

/* ---- attempts -------------------------------------------------------------- */

/* Returns a random wait from half of wait_ms on and below all of it, but at least 1 ms. */
static int64_t
draw_wait(struct node *node, int64_t wait_ms)
{
	int64_t least = wait_ms - wait_ms / 2;

	return least < wait_ms ? least + (int64_t)node_random(node, (uint64_t)(wait_ms - least)) : least;
}

static void
set_next_attempt(struct node *node, struct rpc *rpc)
{
	int64_t next = node->now_ms + draw_wait(node, rpc->wait_ms);

	rpc->wait_ms = rpc->wait_ms > rpc->cap_ms / 2 ? rpc->cap_ms : rpc->wait_ms * 2;
	alarm_set(node, &rpc->alarm, next < rpc->give_up ? next : rpc->give_up);
}

/* Adds the RPC to those that wait for a reply, unless there are too many. */
static void
take_place(struct node *node, struct rpc *rpc)
{
	if (rpc->sent || node->rpc_count >= node->limits.rpcs)
		return;
	rpc->sent = true;
	RB_INSERT(rpc_tree, &node->rpcs, rpc);
	node->rpc_count++;
}

/* Sends the line, unless the one of an earlier attempt is still in the startup queue. */
static void
attempt(struct node *node, struct rpc *rpc)
{
	size_t start = node->output.length;

	if (!rpc->sent) {
		take_place(node, rpc);
		if (rpc->sent)
			node->timer_count--;
	}
	if (rpc->sent && !startup_queue_has(node, rpc->dest)) {
		buffer_append(&node->output, rpc->line, rpc->length);
		send_line(node, rpc->dest, start);
	}
	set_next_attempt(node, rpc);
}

static void
rpc_fire(struct node *node, struct alarm *alarm)
{
	struct rpc *rpc = (struct rpc *)alarm;

	if (node->now_ms >= rpc->give_up)
		rpc_end(node, rpc, NULL);
	else
		attempt(node, rpc);
}

static const struct alarm_kind rpc_kind = {rpc_fire, rpc_cancel};

/* ---- sending requests ------------------------------------------------------ */

static struct rpc *
rpc_new(struct node *node, const char *dest, reply_fn *reply, void *arg, drop_fn *drop)
{
	struct rpc *rpc = memory_zero(sizeof(*rpc));

	message_gone_check_arg(node, arg);
	*rpc = (struct rpc){
	    .alarm.kind = &rpc_kind, .msg_id = node->next_msg_id++, .reply = reply, .arg = arg, .drop = drop};
	rpc->begun_ms = node->now_ms;
	rpc->handle = handle_new(&node->handles, &rpc->alarm);
	rpc->dest = memory_copy(dest, strlen(dest));
	take_place(node, rpc);
	if (!rpc->sent) {
		timer_count_one(node);
		node_log(node, LOG_LEVEL_WARN, "%zu RPCs wait for a reply: not sent to %s", node->rpc_count, dest);
	}
	return rpc;
}

uint64_t
node_rpc(
    struct node *node, const char *dest, json_t *body, int64_t timeout_ms, reply_fn *reply, void *arg, drop_fn *drop)
{
	struct rpc *rpc = rpc_new(node, dest, reply, arg, drop);

	rpc->give_up = alarm_time(node, timeout_ms);
	alarm_set(node, &rpc->alarm, rpc->give_up);
	if (rpc->sent)
		send_message(node, NULL, dest, body, "msg_id", rpc->msg_id);
	json_decref(body);
	return rpc->handle;
}

uint64_t
node_rpc_retry(struct node *node, const char *dest, json_t *body, const struct retry *retry, reply_fn *reply, void *arg,
    drop_fn *drop)
{
	struct rpc *rpc = rpc_new(node, dest, reply, arg, drop);
	struct buffer line = {};

	assert(retry->initial_ms > 0 && retry->cap_ms >= retry->initial_ms);
	send_write(node, &line, NULL, dest, body, "msg_id", rpc->msg_id);
	json_decref(body);
	rpc->line = line.bytes;
	rpc->length = line.length;
	rpc->wait_ms = retry->initial_ms;
	rpc->cap_ms = retry->cap_ms;
	rpc->give_up = retry->give_up_ms > 0 ? alarm_time(node, retry->give_up_ms) : INT64_MAX;
	attempt(node, rpc);
	return rpc->handle;
}
