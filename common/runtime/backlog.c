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
 *
 * A request also waits while the node stands still, in the pipe or in
 * Maelstrom's queue. The host reports such a stall. All lines that come right
 * after it may be as old as the stall is long.
 *
 * A restarted node gets requests that were sent while it was down, and cannot
 * know their age. Maelstrom numbers messages in the order of sending, so these
 * have a lower id than init.
 */
#include <stdlib.h>
#include <string.h>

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
	node->backlog.line_ms = node->backlog.from_ms = node->backlog.to_ms = node->now_ms;
	node->backlog.init_id = node->decoded.id;
	node->backlog.told_ms = memory_alloc((size_t)node->count * sizeof(int64_t));
	for (int i = 0; i < node->count; i++)
		node->backlog.told_ms[i] = node->now_ms;
}

void
backlog_free(struct node *node)
{
	free(node->backlog.told_ms);
}

/* ---- silences -------------------------------------------------------------- */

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

bool
backlog_is_stamped(const struct node *node)
{
	return decoded_get(&node->decoded, STAMP) != NULL;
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

/* Returns the earliest time at which Maelstrom can have written a line that was read at read_ms. */
static int64_t
written_ms(const struct backlog *backlog, int64_t read_ms)
{
	return read_ms <= backlog->recovered_ms && backlog->stalled_ms < read_ms ? backlog->stalled_ms : read_ms;
}

void
backlog_line(struct node *node, const struct message *message)
{
	struct backlog *backlog = &node->backlog;
	bool from_server = !is_client(message->src);
	int64_t sent_ms = from_server ? take_stamp(node, message->body) : INT64_MIN;

	if (from_server && node->now_ms - backlog->line_ms > BURST_MS) {
		int64_t silent_ms = written_ms(backlog, backlog->line_ms);

		if (message->in_reply_to != -1)
			sent_ms = rpc_begun_ms(node, message);
		backlog->from_ms = sent_ms > silent_ms ? sent_ms : silent_ms;
		backlog->to_ms = node->now_ms;
		backlog->loose = false;
	} else if (node->now_ms - backlog->line_ms > GAP_MS) {
		backlog->loose = true;
	}
	backlog->line_ms = node->now_ms;
}

/* Returns the earliest time at which a request that is read now can have been sent, if the node never stood still. */
static int64_t
queued_ms(const struct backlog *backlog, int64_t now)
{
	if (now - backlog->to_ms > BURST_MS)
		return now;
	return backlog->loose && now - backlog->from_ms > LOOSE_MS ? now - LOOSE_MS : backlog->from_ms;
}

int64_t
backlog_sent_ms(const struct node *node)
{
	int64_t queued = queued_ms(&node->backlog, node->now_ms), written = written_ms(&node->backlog, node->now_ms);

	return queued < written ? queued : written;
}

/* ---- restarts and stalls --------------------------------------------------- */

bool
backlog_is_inherited(const struct node *node)
{
	return node->decoded.id >= 0 && node->decoded.id < node->backlog.init_id;
}

void
node_stood_still(struct node *node, int64_t from_ms, int64_t to_ms)
{
	if (from_ms > node->backlog.recovered_ms)
		node->backlog.stalled_ms = from_ms;
	node->backlog.recovered_ms = to_ms < INT64_MAX - NODE_RESUME_MS ? to_ms + NODE_RESUME_MS : INT64_MAX;
}

void
backlog_answered(struct node *node, int64_t sent_ms)
{
	if (sent_ms < node->backlog.answered_ms)
		node->backlog.answered_ms = sent_ms;
}

/* Takes a line of send_write(), where no key can be part of a string. The client of init waits longer than others. */
static bool
is_withdrawn(const char *line)
{
	static const char dest[] = ",\"dest\":\"", init_ok[] = ",\"body\":{\"type\":\"init_ok\"";

	return is_client(strstr(line, dest) + strlen(dest)) &&
	       strncmp(strstr(line, ",\"body\":{"), init_ok, strlen(init_ok)) != 0;
}

void
node_withdraw_replies(struct node *node, int64_t now_ms, size_t from)
{
	struct buffer *output = &node->output;
	size_t kept = from, count = 0;

	if (node->backlog.answered_ms > now_ms - NODE_SILENCE_MS)
		return;
	for (size_t at = from, length; at < output->length; at += length) {
		const char *line = buffer_string(output) + at;

		length = strcspn(line, "\n") + 1;
		if (is_withdrawn(line)) {
			count++;
		} else {
			memmove(output->bytes + kept, line, length);
			kept += length;
		}
	}
	output->length = kept;
	node->backlog.answered_ms = INT64_MAX;
	if (count > 0)
		node_log(node, LOG_LEVEL_WARN, "stood still before it could write: dropped %zu replies", count);
}
