/*
 * Requests that are answered later. Clients give up after 5 s and may be gone
 * for good by then, and Maelstrom cuts a node off if it answers a client that is
 * gone. So each client's request has a deadline, when it is answered with an
 * error, and soon after it nothing is sent at all. backlog.c says how long a
 * request may have waited before it was read.
 */
#include <sys/param.h>

#include <assert.h>
#include <stdckdint.h>
#include <stdlib.h>
#include <string.h>

#include "core.h"
#include "deadline_text.h"
#include "task.h"

/*
 * A turn may come late for a deadline. If it is late by more than a stall, the request may be dropped. Otherwise the
 * error must still be sent.
 */
static_assert(NODE_DEADLINE_MS + NODE_STALL_MS <= NODE_SILENCE_MS, "a late turn could not send the error any more");
static_assert(NODE_LATEST_MS < NODE_SILENCE_MS, "the error for a request that has waited could not be sent any more");

struct request {
	struct alarm alarm; /* its deadline, if it has one */
	TAILQ_ENTRY(request) entry;
	struct node *node;
	int64_t msg_id, read_ms;
	int64_t sent_ms;   /* see backlog_sent_ms() */
	int64_t oldest_ms; /* the earliest time at which it may have been sent */
	int64_t usual_ms;  /* its deadline, unless the program sets one */
	int64_t latest_ms; /* the latest deadline that the program may set */
	enum error code;   /* the error that is sent at the deadline */
	bool open;         /* it may still be answered */
	bool timed;        /* a client waits for the answer */
	bool forgotten;    /* its handler neither answered nor deferred it: freed at the deadline */
	bool counted;      /* in request_count; false if it came beyond the limit */
	char src[];
};

/* ---- closing and answering ------------------------------------------------- */

static void
request_close(struct request *request)
{
	if (request->open && request->timed)
		request->node->open_count--;
	request->open = false;
	alarm_unset(request->node, &request->alarm);
}

static void
request_free(struct request *request)
{
	struct node *node = request->node;

	request_close(request);
	if (request->counted)
		node->request_count--;
	TAILQ_REMOVE(&node->requests, request, entry);
	free(request);
}

static void
answer(struct request *request, json_t *body)
{
	struct node *node = request->node;

	if (!request->open || (request->timed && node->now_ms - request->sent_ms >= NODE_SILENCE_MS)) {
		node_log(node, LOG_LEVEL_DEBUG, "dropped a late reply to %s's %lld", request->src,
		    (long long)request->msg_id);
		return;
	}
	if (request->timed)
		backlog_answered(node, request->oldest_ms);
	if (request->msg_id != -1)
		send_answer(node, NULL, request->src, body, request->msg_id);
}

static void
request_fire(struct node *node, struct alarm *alarm)
{
	struct request *request = (struct request *)alarm;
	json_t *body = node_error_body(request->code, DEADLINE_TEXT_BEFORE "%lld" DEADLINE_TEXT_AFTER "%s",
	    (long long)(alarm->due - request->read_ms), request->forgotten ? DEADLINE_TEXT_FORGOTTEN : "");

	node_log(node, LOG_LEVEL_DEBUG, "%s's %lld met its deadline", request->src, (long long)request->msg_id);
	answer(request, body);
	json_decref(body);
	request_close(request);
	if (request->forgotten)
		request_free(request);
}

static void
request_cancel(struct node *node, struct alarm *alarm)
{
	alarm_unset(node, alarm);
}

static const struct alarm_kind request_kind = {request_fire, request_cancel};

/* ---- deferring ------------------------------------------------------------- */

bool
request_is_late(struct node *node, const struct message *message)
{
	int64_t waited;

	if (!is_client(message->src) || message->msg_id == -1)
		return false;
	if (backlog_is_inherited(node)) {
		node_log(node, LOG_LEVEL_WARN, "dropped %s's %lld: it was sent before this node started", message->src,
		    (long long)message->msg_id);
		return true;
	}
	waited = node->now_ms - backlog_sent_ms(node);
	if (waited < NODE_SILENCE_MS)
		return false;
	node_log(node, LOG_LEVEL_WARN, "dropped %s's %lld: it may have waited for %lld ms", message->src,
	    (long long)message->msg_id, (long long)waited);
	return true;
}

/* Returns the deadline of the client's request that came last, if that has waited in Maelstrom since then. */
static int64_t
latest(const struct node *node, int64_t queued_ms)
{
	return MIN(node->now_ms + NODE_DEADLINE_MS, MIN(backlog_sent_ms(node), queued_ms) + NODE_LATEST_MS);
}

static struct request *
request_new(struct node *node, const struct message *message)
{
	size_t length = strlen(message->src);
	struct request *request = memory_zero(sizeof(*request) + length + 1);

	request->alarm.kind = &request_kind;
	request->node = node;
	request->msg_id = message->msg_id;
	request->read_ms = node->now_ms;
	request->code = ERROR_TIMEOUT;
	request->timed = is_client(message->src) && message->msg_id != -1;
	request->sent_ms = backlog_sent_ms(node);
	request->oldest_ms = MIN(request->sent_ms, backlog_queued(node).possible_ms);
	request->usual_ms = request->timed ? latest(node, backlog_queued(node).likely_ms) : INT64_MAX;
	request->latest_ms = request->timed ? latest(node, backlog_queued(node).possible_ms) : INT64_MAX;
	memcpy(request->src, message->src, length);
	TAILQ_INSERT_TAIL(&node->requests, request, entry);
	return request;
}

static void
request_open(struct request *request)
{
	struct node *node = request->node;

	request->open = request->counted = true;
	node->request_count++;
	if (!request->timed)
		return;
	node->open_count++;
	alarm_set(node, &request->alarm, request->usual_ms);
}

/* Answers a request that cannot be deferred. The node may act on it all the same, so the error must be indefinite. */
static void
refuse(struct request *request, json_t *body)
{
	request->open = true;
	answer(request, body);
	request->open = false;
	json_decref(body);
}

static struct request *
defer(struct node *node, const struct message *message)
{
	struct request *request = request_new(node, message);

	if (request->usual_ms <= node->now_ms)
		refuse(request, node_error_body(ERROR_TIMEOUT, "it came too late to be answered in time"));
	else if (node->request_count >= node->limits.requests)
		refuse(request, node_error_body(ERROR_TIMEOUT, "%zu requests are waiting", node->request_count));
	else
		request_open(request);
	return request;
}

struct request *
node_defer(struct node *node, const struct message *message)
{
	message_gone_check(node, message);
	return send_mark_answered(node, message) ? defer(node, message) : request_new(node, message);
}

void
request_forgotten(struct node *node, const struct message *message)
{
	struct request *request = defer(node, message);

	request->forgotten = true;
	if (!request->open)
		request_free(request);
}

/* ---- the program's answers ------------------------------------------------- */

void
request_reply(struct request *request, json_t *body)
{
	answer(request, body);
	json_decref(body);
	request_free(request);
}

void
request_reply_type(struct request *request, const char *type)
{
	request_reply(request, type_body(type));
}

void
request_error(struct request *request, enum error code, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	request_reply(request, error_body_v(code, fmt, ap));
	va_end(ap);
}

/* ---- deadlines ------------------------------------------------------------- */

void
request_deadline(struct request *request, int64_t ms, enum error code)
{
	int64_t due;

	if (!request->open || request->msg_id == -1)
		return;
	if (ms < 0)
		ms = 0;
	if (ckd_add(&due, request->read_ms, ms))
		due = INT64_MAX;
	request->code = code;
	alarm_set(request->node, &request->alarm, due < request->latest_ms ? due : request->latest_ms);
}

int64_t
request_latest_deadline(const struct request *request)
{
	return request->latest_ms;
}

bool
request_closed(const struct request *request)
{
	return !request->open;
}

void
requests_stalled(struct node *node, int64_t gap_ms)
{
	const size_t were_open = node->open_count;
	struct request *request, *next;

	if (were_open == 0)
		return;
	TAILQ_FOREACH_SAFE (request, &node->requests, entry, next) {
		if (!request->open || !request->timed || node->now_ms - request->oldest_ms < NODE_SILENCE_MS)
			continue;
		request_close(request);
		if (request->forgotten)
			request_free(request);
	}
	if (node->open_count < were_open)
		node_log(node, LOG_LEVEL_WARN, "stood still for %lld ms: dropped %zu clients' requests",
		    (long long)gap_ms, were_open - node->open_count);
}

void
requests_free(struct node *node)
{
	struct request *request, *next;

	TAILQ_FOREACH_SAFE (request, &node->requests, entry, next)
		request_free(request);
}
