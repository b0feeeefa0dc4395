/* A node from node_new() to node_free(): its turns, and which handler gets a message. */
#include <err.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "core.h"

constexpr int OMITTED_ITEM_BYTES = 4; /* to look at an item takes about as long as to report so many bytes */

/* ---- making a node --------------------------------------------------------- */

struct node *
node_new(const struct program *program, const struct host *host, void *arg)
{
	struct node *node = memory_zero(sizeof(*node));

	node->program = program;
	node->host = host;
	node->host_arg = arg;
	node->state = memory_zero(program->state_size);
	node->limits = (struct limits){.line = NODE_LINE_MAX,
	    .rpcs = NODE_RPCS_MAX,
	    .timers = NODE_TIMERS_MAX,
	    .requests = NODE_REQUESTS_MAX,
	    .early = NODE_EARLY_MAX,
	    .queued = NODE_STARTUP_QUEUE_MAX,
	    .tasks = NODE_TASKS_MAX,
	    .record = NODE_RECORD_MAX};
	node->log_level = LOG_LEVEL_INFO;
	node->backlog = (struct backlog){
	    .burst_until_ms = INT64_MIN, .recovered_ms = INT64_MIN, .init_id = -1, .answered_ms = INT64_MAX};
	RB_INIT(&node->rpcs);
	STAILQ_INIT(&node->early);
	TAILQ_INIT(&node->queued);
	TAILQ_INIT(&node->requests);
	TAILQ_INIT(&node->tasks);
	node_options_defaults(node);
	return node;
}

/* ---- state, time and randomness -------------------------------------------- */

void *
node_state(struct node *node)
{
	return node->state;
}

int64_t
node_now_ms(const struct node *node)
{
	return node->now_ms;
}

int64_t
node_wall_ms(const struct node *node)
{
	return node->host->wall_ms(node->host_arg);
}

bool
node_claims(const struct node *node)
{
	return node->host->claim != NULL;
}

uint64_t
node_claim(struct node *node, const char *what, int64_t a, int64_t b, uint64_t value)
{
	return node_claims(node) ? node->host->claim(node->host_arg, what, a, b, value) : value;
}

void
node_broken(const char *fmt, ...)
{
	char text[1024];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(text, sizeof(text), fmt, ap);
	va_end(ap);
	warnx("invariant broken: %s", text);
	abort();
}

/* Draws again if the draw is among the lowest 2^64 mod bound numbers: they would make small results more frequent. */
uint64_t
node_random(struct node *node, uint64_t bound)
{
	uint64_t excess, draw;

	if (bound == 0)
		return node->host->random(node->host_arg);
	excess = -bound % bound;
	do
		draw = node->host->random(node->host_arg);
	while (draw < excess);
	return draw % bound;
}

/* ---- messages -------------------------------------------------------------- */

/* Returns NULL for a reply, and for an unknown type. */
static const struct route *
find_route(const struct node *node, const struct message *message)
{
	const struct route *route = message->in_reply_to == -1 ? node->program->routes : NULL;

	while (route != NULL && route->type != NULL &&
	       (route->type[0] != message->type[0] || strcmp(route->type, message->type) != 0))
		route++;
	return route != NULL && route->type != NULL ? route : NULL;
}

static void
handle_unknown(struct node *node, const struct message *message)
{
	if (message->msg_id == -1)
		node_log(
		    node, LOG_LEVEL_WARN, NODE_DROPPED "%s from %s" NODE_UNKNOWN_TYPE, message->type, message->src);
	else
		node_error(node, message, ERROR_NOT_SUPPORTED, "unknown type: %s", message->type);
}

static void
handle_request(struct node *node, const struct message *message, const struct route *route)
{
	node->current = message;
	node->handled = *message;
	node->answered = false;
	if (route != NULL)
		route->handler(node, &node->handled);
	else
		handle_unknown(node, message);
	message_gone_mark(node);
	if (!node->answered && message->msg_id != -1 && is_client(message->src))
		request_forgotten(node, message);
}

static void
dispatch(struct node *node, const struct message *message, const struct route *route)
{
	if (strcmp(message->type, "init") == 0 && message->in_reply_to == -1) {
		init_again(node, message);
		return;
	}
	startup_queue_heard(node, message->src);
	backlog_line(node, message);
	if (message->in_reply_to != -1)
		rpc_answered(node, message);
	else if (!request_is_late(node, message))
		handle_request(node, message, route);
}

void
node_dispatch(struct node *node, const struct message *message)
{
	dispatch(node, message, find_route(node, message));
}

/* Only the handler of wire_direct_handler() does without an object, and only if the runtime needs none either. */
static bool
needs_body(const struct node *node, const struct message *message, const struct route *route)
{
	return route == NULL || route->handler != node->direct || node->phase == PHASE_NEW || is_client(message->src);
}

void
node_receive(struct node *node, const char *line, size_t length)
{
	const struct route *route;
	struct message message;

	if (node->failed)
		return;
	if (node->log_level >= LOG_LEVEL_TRACE)
		node_log(node, LOG_LEVEL_TRACE, "receive %.*s", length < 2000 ? (int)length : 2000, line);
	if (!message_parse(node, line, length, &message))
		return;
	route = find_route(node, &message);
	if (needs_body(node, &message, route))
		message.body = decoded_body(&node->decoded);
	if (node->phase == PHASE_NEW)
		init_receive(node, &message);
	else
		dispatch(node, &message, route);
	decoded_clear(&node->decoded);
}

void
node_receive_oversized(struct node *node, size_t length)
{
	node_log(node, LOG_LEVEL_WARN, "skipped a line of %zu bytes: longer than %zu", length, node->limits.line);
}

/* ---- turns ----------------------------------------------------------------- */

void
node_turn(struct node *node, int64_t now_ms)
{
	int64_t gap = now_ms - node->now_ms;

	if (node->failed)
		return;
	if (gap > 0)
		node->now_ms = now_ms;
	if (node->output.length == 0)
		node->backlog.answered_ms = INT64_MAX;
	if (gap > NODE_STALL_MS)
		requests_stalled(node, gap);
	startup_queue_turn(node);
	alarms_run(node);
}

/* While clients wait, there is a turn at every tick, so that a longer gap shows that the process stood still. */
int64_t
node_due(const struct node *node)
{
	int64_t due = node->alarms.count > 0 ? node->alarms.heap[1]->due : INT64_MAX;

	if (node->open_count > 0 && due > node->now_ms + NODE_TICK_MS)
		due = node->now_ms + NODE_TICK_MS;
	return due < startup_queue_due(node) ? due : startup_queue_due(node);
}

struct buffer *
node_output(struct node *node)
{
	return &node->output;
}

/* ---- failure --------------------------------------------------------------- */

void
node_fail(struct node *node, const char *fmt, ...)
{
	struct buffer text = {};
	va_list ap;

	va_start(ap, fmt);
	buffer_vprintf(&text, fmt, ap);
	va_end(ap);
	node_log(node, LOG_LEVEL_ERROR, "cannot go on: %s", buffer_string(&text));
	buffer_free(&text);
	node->failed = true;
}

bool
node_has_failed(const struct node *node)
{
	return node->failed;
}

/* ---- the end --------------------------------------------------------------- */

/* Tasks end first, because they may own requests and timers. Alarms are cancelled again for those that stop() sets. */
static void
end(struct node *node)
{
	node->phase = PHASE_ENDING;
	tasks_cancel(node);
	alarms_cancel_all(node);
	if (node->started && node->program->stop != NULL)
		node->program->stop(node);
	alarms_cancel_all(node);
}

json_t *
node_describe(struct node *node)
{
	if (!node->started || node->failed || node->program->describe == NULL)
		return NULL; /* a start() that has failed may have set up nothing */
	return node->program->describe(node);
}

int64_t
node_describe_timer(struct node *node)
{
	if (!node->started || node->failed)
		return INT64_MAX;
	if (node->program->describe_timer != NULL)
		return node->program->describe_timer(node);
	return node->alarms.count > 0 ? node->alarms.heap[1]->due : INT64_MAX;
}

int64_t
node_omitted_bytes(json_t *description)
{
	int64_t bytes = 0;
	const char *name;
	json_t *value;

	json_object_foreach (description, name, value) {
		const char *suffix = strrchr(name, '_');
		json_int_t count = json_integer_value(value);

		if (suffix != NULL && strcmp(suffix, "_omitted") == 0 && count > 0 && count <= INT32_MAX)
			bytes += OMITTED_ITEM_BYTES * count;
	}
	return bytes;
}

void
node_free(struct node *node)
{
	if (node == NULL)
		return;
	end(node);
	requests_free(node);
	tasks_free(node);
	kept_free(node);
	startup_queue_free(node);
	storage_free(node);
	node_options_free(node);
	init_free(node);
	decoded_free(&node->decoded);
	free(node->alarms.heap);
	free(node->handles.slots);
	buffer_free(&node->output);
	free(node->state);
	free(node);
}
