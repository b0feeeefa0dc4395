/*
 * Records what happens to every message: as lines of JSON in messages.jsonl, and on stderr if asked for. Lines with
 * the same id are about the same message:
 *
 *	{"type":"send","time":NS,"id":N,"message":{"src":..,"dest":..,"body":..}}
 *	{"type":"recv", ...}                      its receiver has it; a second time if the network doubled it
 *	{"type":"drop", ..., "why":"partition"}   it is lost: "partition", "loss" and so on (docs/reference/history.md)
 *
 * Once the file has MESSAGE_LOG_FULL_BYTES, a "recv" no longer repeats the "message" of its "send".
 *
 * The log of a flood ends with {"type":"gap","time":NS,"id":N}, in place of the line of that message.
 *
 * "why":"lie" marks the drop of a message that a liar has withheld or altered, and the sending and receiving of one
 * that it has made up. "why":"old" marks the sending of an answer of seq-kv that its newest state would not have given.
 * "why":"sequel" marks each request of an operation but its first, and "why":"retry" a request that is sent again.
 * "why":"socket" marks the sending and receiving of a segment of TCP or UDP (ip.h).
 *
 * Where the simulator knows why a node has sent a message, the line of its sending has "cause":N with the id of the
 * message that woke the node, or "cause":"timer".
 *
 * In a simulation, the line of an arrival has "queued":NS behind its id if the message has waited for its receiver
 * after it was due.
 *
 * A line in the form of a step (step_line.h) is recorded among the messages, but does not count as one of `lines`:
 *
 *	{"type":"step","time":NS,"node":"n0","client":"c3","msg_id":12,"text":"COMMIT"}
 *
 * Times are nanoseconds since operations could begin, as in history.edn. Messages of the set-up before have negative
 * times.
 */
#ifndef MESSAGE_LOG_H
#define MESSAGE_LOG_H

#include <stdio.h>

#include "buffer.h"
#include "net.h"

#define MESSAGE_LOG_FULL_BYTES ((size_t)16 << 20)

/*
 * It is a flood once so much has been stored, and there have been so many messages for each one of a client, or so many
 * bytes between nodes for each byte from or to a client. Large values in a service are usual, and do not count.
 */
#define MESSAGE_LOG_FLOOD_BYTES  ((size_t)36 << 20)
#define MESSAGE_LOG_FLOOD_FACTOR 20

/* Zero-initialise before use, then set what is wanted. */
struct message_log {
	FILE *file; /* borrowed; NULL: no file is written */
	bool show_sent, show_received;
	net_show_fn *show; /* NULL: they are shown on stderr */
	void *show_arg;
	bool old;                 /* see net_mark_old() */
	enum net_request request; /* see net_mark_request() */
	struct net_trigger trigger;
	int64_t delivered; /* the id of the last message that was received */
	int64_t queued_ns; /* of the next one */
	struct buffer line;
	size_t lines; /* in the file and in `early` */
	size_t bytes; /* of those in the file */
	size_t steps;

	bool ends_at_flood, is_ended;
	size_t beside;         /* bytes that are stored in other files of the run */
	size_t sent, requests; /* all messages, and those of clients */
	size_t node_bytes, client_bytes;
	size_t longest; /* of a message between nodes; it does not count, since one message is no flood */

	/* Until it is known when operations begin, lines wait in `early`. */
	bool begun;
	int64_t origin;
	struct buffer early;
};

/*
 * Time is in nanoseconds on the test's clock. Errors in writing are left for the file's owner to
 * find with ferror(3).
 */
void message_log_sent(struct message_log *, int64_t time_ns, const struct envelope *);
void message_log_received(struct message_log *, int64_t time_ns, const struct envelope *);
void message_log_dropped(struct message_log *, int64_t time_ns, const struct envelope *, const char *why);
/* Records a line of a node's stderr if it has the form of a step, and operations have begun. */
void message_log_printed(struct message_log *, int64_t time_ns, const char *node, const char *line, size_t length);
/* Operations can begin at that time. What waited is written; later calls do nothing. */
void message_log_begin(struct message_log *, int64_t time_ns);
void message_log_free(struct message_log *);

#endif
