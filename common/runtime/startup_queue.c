/*
 * Maelstrom cuts a node off for the rest of the test if it sends a message to a
 * node or service that does not exist yet, and it starts them all in parallel.
 * So messages to peers and services wait here until there is a sign that the
 * receiver exists: a message from it, any request of a client, or enough time.
 * A node that eddy has restarted needs no sign.
 */
#include "startup_queue.h"

#include <stdlib.h>
#include <string.h>

#include "core.h"

constexpr int SERVICES_MAX = 16; /* services remembered by name; messages to further ones wait until startup is over */

void
startup_queue_begin(struct node *node)
{
	node->startup_until = node->now_ms + NODE_STARTUP_MS;
	node->heard = memory_zero((size_t)node->count * sizeof(*node->heard));
	node->services = memory_zero(SERVICES_MAX * sizeof(*node->services));
}

/* ---- which nodes and services exist ---------------------------------------- */

static bool
is_heard(const struct node *node, const char *id)
{
	int i = node_find(node, id);

	if (i >= 0)
		return node->heard[i];
	for (size_t k = 0; k < node->services_count; k++)
		if (strcmp(node->services[k], id) == 0)
			return true;
	return false;
}

static void
note(struct node *node, const char *id)
{
	int i = node_find(node, id);

	if (i >= 0)
		node->heard[i] = true;
	else if (node->services_count < SERVICES_MAX && !is_heard(node, id))
		node->services[node->services_count++] = memory_copy(id, strlen(id));
}

/* ---- releasing ------------------------------------------------------------- */

/* Sends what waits for `id`, or everything if `id` is NULL, in the order in which it came. */
static void
release(struct node *node, const char *id)
{
	struct queued *queued, *next;

	TAILQ_FOREACH_SAFE (queued, &node->queued, entry, next) {
		if (id != NULL && strcmp(queued->dest, id) != 0)
			continue;
		TAILQ_REMOVE(&node->queued, queued, entry);
		node->queued_count--;
		buffer_append(&node->output, queued->line, queued->length);
		free(queued->dest);
		free(queued);
	}
}

void
startup_queue_end(struct node *node)
{
	node->startup_over = true;
	release(node, NULL);
}

void
node_skip_startup(struct node *node)
{
	node->startup_over = true;
}

void
startup_queue_heard(struct node *node, const char *src)
{
	if (node->startup_over)
		return;
	if (is_client(src)) {
		startup_queue_end(node);
	} else {
		note(node, src);
		release(node, src);
	}
}

int64_t
startup_queue_due(const struct node *node)
{
	return node->queued_count > 0 ? node->startup_until : INT64_MAX;
}

void
startup_queue_turn(struct node *node)
{
	if (node->id != NULL && !node->startup_over && node->now_ms >= node->startup_until)
		startup_queue_end(node);
}

/* ---- waiting --------------------------------------------------------------- */

bool
startup_queue_wants(const struct node *node, const char *dest)
{
	if (node->startup_over || is_client(dest) || node->id == NULL || strcmp(dest, node->id) == 0)
		return false;
	return !is_heard(node, dest);
}

static void
keep(struct node *node, const char *dest, const char *line, size_t length)
{
	struct queued *queued = memory_alloc(sizeof(*queued) + length);

	queued->dest = memory_copy(dest, strlen(dest));
	queued->length = length;
	memcpy(queued->line, line, length);
	TAILQ_INSERT_TAIL(&node->queued, queued, entry);
	node->queued_count++;
	if (node->queue_watcher != NULL)
		node->queue_watcher(node->host_arg, line, length - 1);
}

void
node_watch_queue(struct node *node, void (*watcher)(void *arg, const char *line, size_t length))
{
	node->queue_watcher = watcher;
}

void
startup_queue_take(struct node *node, const char *dest, size_t start)
{
	struct buffer *output = &node->output;

	if (node->queued_count < node->limits.queued)
		keep(node, dest, output->bytes + start, output->length - start);
	else
		node_log(node, LOG_LEVEL_WARN, "dropped a message to %s: %zu wait in the startup queue already", dest,
		    node->queued_count);
	output->length = start;
}

bool
startup_queue_has(const struct node *node, const char *dest)
{
	const struct queued *queued;

	if (node->startup_over)
		return false;
	TAILQ_FOREACH (queued, &node->queued, entry)
		if (strcmp(queued->dest, dest) == 0)
			return true;
	return false;
}

void
startup_queue_free(struct node *node)
{
	struct queued *queued;

	while ((queued = TAILQ_FIRST(&node->queued)) != NULL) {
		TAILQ_REMOVE(&node->queued, queued, entry);
		free(queued->dest);
		free(queued);
	}
	for (size_t i = 0; i < node->services_count; i++)
		free(node->services[i]);
	free(node->services);
	free(node->heard);
}
