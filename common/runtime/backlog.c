/*
 * What a node knows of the time that a client's request has waited before it was
 * read. The request itself does not tell.
 *
 * A request is dropped only on evidence that its client has gone: the node was
 * down, or stood still, for as long as a client waits. Maelstrom numbers messages
 * in the order of sending, so a request with a lower id than init was sent to an
 * earlier incarnation. The host reports a stall, and the lines that come right
 * after it count as sent when it began.
 *
 * A silence is no evidence. Maelstrom sleeps until a peer's message is due, and
 * then writes it and all requests that have come meanwhile. But the silence before
 * that message may as well mean that nobody had anything to say. So these requests
 * are served like all others, only with a somewhat earlier deadline.
 */
#include <sys/param.h>

#include <stdckdint.h>
#include <string.h>

#include "core.h"

/* Lines that have waited together come within this time. A shorter silence counts as none. */
constexpr int BURST_MS = 20;

/* How long a request has waited at most after a silence: most likely, and in any network that a node can work in. */
constexpr int LIKELY_MS = 1000;
constexpr int POSSIBLE_MS = 3000;

static_assert(POSSIBLE_MS + BURST_MS < NODE_LATEST_MS, "a silence could leave a request no time at all");

void
backlog_begin(struct node *node)
{
	node->backlog.line_ms = node->now_ms;
	node->backlog.init_id = node->decoded.id;
}

/* ---- silences -------------------------------------------------------------- */

/* A reply was sent after its request. If that is long ago, the network is slow, and a long wait is likely. */
void
backlog_line(struct node *node, const struct message *message)
{
	struct backlog *backlog = &node->backlog;
	const int64_t now = node->now_ms;

	if (now - backlog->line_ms > BURST_MS && !is_client(message->src)) {
		int64_t from_ms = MAX(backlog->line_ms, now - POSSIBLE_MS);

		if (message->in_reply_to != -1)
			from_ms = MAX(from_ms, rpc_begun_ms(node, message));
		backlog->queued.possible_ms = from_ms;
		backlog->queued.likely_ms = message->in_reply_to != -1 ? from_ms : MAX(from_ms, now - LIKELY_MS);
		backlog->burst_until_ms = now + BURST_MS;
	}
	backlog->line_ms = now;
}

struct queued_since
backlog_queued(const struct node *node)
{
	if (node->now_ms <= node->backlog.burst_until_ms)
		return node->backlog.queued;
	return (struct queued_since){.likely_ms = node->now_ms, .possible_ms = node->now_ms};
}

/* ---- restarts and stalls --------------------------------------------------- */

int64_t
backlog_sent_ms(const struct node *node)
{
	return backlog_queued(node).likely_ms <= node->backlog.recovered_ms ? node->backlog.stalled_ms : node->now_ms;
}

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
	if (ckd_add(&node->backlog.recovered_ms, to_ms, NODE_RESUME_MS))
		node->backlog.recovered_ms = INT64_MAX;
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
