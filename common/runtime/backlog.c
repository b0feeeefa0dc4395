/*
 * Estimates how long a client's request may have waited before this node could
 * read it.
 *
 * One thread of Maelstrom writes a node's input. It sleeps until the next
 * message from a peer or service is due, and writes it. Then it writes at once
 * everything that has come in the meantime, the oldest first, clients' requests
 * included. So a request that comes right after such a silence may have been
 * sent at any time during it. Any other request was sent just now.
 *
 * A silence may also mean that nobody had anything to say. The thread cannot
 * have slept on a message before it was sent, so that time bounds the wait. A
 * reply was sent after its request. Other messages tell their time if they may
 * end a long silence; Maelstrom's nodes all share one wall clock.
 */
#include <stdlib.h>

#include "core.h"

#define STAMP "_sent_ms" /* the member of a body that tells node_wall_ms(); handlers never see it */

/* Lines that waited during the same silence come within this many ms of its end. A shorter silence counts as none. */
#define BURST_MS 20

/*
 * Such lines follow each other within GAP_MS, unless the machine is busy. A line after a longer gap has most likely not
 * waited at all. So it counts as at most LOOSE_MS old, which is young enough to be answered.
 */
#define GAP_MS   2
#define LOOSE_MS 3000

void
backlog_begin(struct node *node)
{
	node->backlog = (struct backlog){.line_ms = node->now_ms, .from_ms = node->now_ms, .to_ms = node->now_ms};
	node->backlog.told_ms = memory_alloc((size_t)node->count * sizeof(int64_t));
	for (int i = 0; i < node->count; i++)
		node->backlog.told_ms[i] = node->now_ms;
}

void
backlog_free(struct node *node)
{
	free(node->backlog.told_ms);
}

void
backlog_stamp(struct node *node, const char *dest)
{
	struct buffer *output = &node->output;
	int i = node_find(node, dest);

	if (i < 0)
		return;
	if (node->now_ms - node->backlog.told_ms[i] > LOOSE_MS) {
		output->length -= sizeof("}}\n") - 1;
		buffer_printf(output, "%s\"" STAMP "\":%lld}}\n", output->bytes[output->length - 1] == '{' ? "" : ",",
		    (long long)node_wall_ms(node));
	}
	node->backlog.told_ms[i] = node->now_ms;
}

/* Takes the stamp off a body, and returns its time as node_now_ms(). INT64_MIN: there is none that can be true. */
static int64_t
take_stamp(struct node *node, json_t *body)
{
	const json_t *stamp = json_object_get(body, STAMP);
	int64_t then, now;

	if (stamp == NULL)
		return INT64_MIN;
	then = json_integer_value(stamp);
	now = node_wall_ms(node);
	json_object_del(body, STAMP);
	return then > 0 && then <= now ? node->now_ms - (now - then) : INT64_MIN;
}

void
backlog_line(struct node *node, const struct message *message)
{
	struct backlog *backlog = &node->backlog;
	bool from_server = !is_client(message->src);
	int64_t sent_ms = from_server ? take_stamp(node, message->body) : INT64_MIN;

	if (from_server && node->now_ms - backlog->line_ms > BURST_MS) {
		if (message->in_reply_to != -1)
			sent_ms = rpc_begun_ms(node, message);
		backlog->from_ms = sent_ms > backlog->line_ms ? sent_ms : backlog->line_ms;
		backlog->to_ms = node->now_ms;
		backlog->loose = false;
	} else if (node->now_ms - backlog->line_ms > GAP_MS) {
		backlog->loose = true;
	}
	backlog->line_ms = node->now_ms;
}

int64_t
backlog_sent_ms(const struct node *node)
{
	const struct backlog *backlog = &node->backlog;
	int64_t now = node->now_ms;

	if (now - backlog->to_ms > BURST_MS)
		return now;
	return backlog->loose && now - backlog->from_ms > LOOSE_MS ? now - LOOSE_MS : backlog->from_ms;
}
