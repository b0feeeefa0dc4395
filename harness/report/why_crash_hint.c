/*
 * The usual mistakes behind a crash. The messages decide which one it may be, so that this works for any language. The
 * node's error must confirm it, since a handler can crash for any other reason, too.
 */
#include <inttypes.h>
#include <string.h>

#include "harness/cluster/rpc.h"
#include "harness/run/workload.h"
#include "why_crash.h"

static bool
says(const struct crash_scene *s, const char *words)
{
	return traceback_says(&s->traceback, words);
}

/* Returns whether the error is that of a failed look-up of the message's type. */
static bool
misses_handler(const struct crash_scene *s)
{
	static const char *const misses[] = {"KeyError", "handler", "unknown", "unhandled", "unexpected", "unsupported",
	    "not supported", "has no attribute", "undefined method", "is not a function", "No matching clause"};

	for (size_t i = 0; i < sizeof(misses) / sizeof(misses[0]); i++)
		if (says(s, misses[i]) && says(s, s->type))
			return true;
	return says(s, "no handler");
}

/* Returns whether the node has survived a message of this type before. */
static bool
has_handled_before(const struct crash_scene *s)
{
	for (const struct trace_message *m = s->trace->messages; s->certain && s->message != NULL && m < s->message;
	     m++)
		if (m->dest == s->message->dest && m->copies > 0 && strcmp(m->type, s->type) == 0)
			return true;
	return false;
}

static bool
has_integer(const struct value *body, const char *key)
{
	return value_get(body, key) != NULL && value_get(body, key)->type == VALUE_INT;
}

/* ---- a message that the node did not expect ------------------------------------------------ */

static const char *
hint_of_reply(const struct crash_scene *s)
{
	const char *node = s->run->mishap.node, *asked = s->request->type;
	bool definite;

	if (!has_integer(s->request->body, "msg_id"))
		return misses_handler(s) || says(s, "in_reply_to") || says(s, "msg_id") || says(s, "KeyError: None") ||
			       says(s, "KeyError: 0")
			   ? arena_printf(s->arena,
				 "%s sent its %s without a msg_id, so it expects no reply, but %s replied. Send it as "
				 "an RPC, "
				 "with a msg_id and a callback (in Go: RPC(), not Send()), or do not reply to a "
				 "message "
				 "that has no msg_id.",
				 node, asked, s->src)
			   : NULL;
	if (s->message->copies > 1)
		return "The network can deliver a message twice. Ignore a reply that nothing waits for any more.";
	if (strcmp(s->type, "error") == 0 && has_integer(s->body, "code"))
		return arena_printf(s->arena,
		    "%s answered the %s with error %" PRId64 " (%s). Any RPC can end with an error: handle it, and do "
		    "not expect the fields of %s_ok in it.",
		    s->src, asked, value_get(s->body, "code")->integer,
		    error_name(value_get(s->body, "code")->integer, &definite), asked);
	if (misses_handler(s) && !has_handled_before(s))
		return arena_printf(s->arena,
		    "This %s answers the %s that %s sent. Match replies to their requests by in_reply_to before you "
		    "look for a handler, or add a handler for \"%s\".",
		    s->type, asked, node, s->type);
	if (s->certain && !has_handled_before(s))
		return arena_printf(s->arena,
		    "This %s answers the %s that %s sent, and is the first one that it got. Check that the node "
		    "expects "
		    "such replies, and what it does with them.",
		    s->type, asked, node);
	return NULL;
}

static const char *
hint_of_message(const struct crash_scene *s)
{
	const char *hint = s->request != NULL ? hint_of_reply(s) : NULL;

	if (hint != NULL || s->body == NULL)
		return hint;
	if (misses_handler(s) && says(s, s->type) && !has_handled_before(s))
		return arena_printf(s->arena, "The node has no handler for messages of type \"%s\". Add one.", s->type);
	if (value_get(s->body, "msg_id") == NULL && says(s, "msg_id"))
		return arena_printf(s->arena,
		    "This %s has no msg_id, so %s expects no reply. Reply only to messages that have a msg_id%s.",
		    s->type, s->src, s->request != NULL ? "" : ", or give it one when you send it");
	return NULL;
}

/* ---- what runtimes say --------------------------------------------------------------------- */

static const char *
hint_of_error(const struct crash_scene *s)
{
	if (says(s, "concurrent map"))
		return "Two goroutines used one map at the same time. Each handler runs in a goroutine of its own: "
		       "hold a "
		       "sync.Mutex around every read and write of the map, also while it is encoded as JSON.";
	if (says(s, "changed size during iteration") || says(s, "ConcurrentModificationException"))
		return "A collection changed while a loop went through it, in that loop or in another thread. Loop "
		       "over "
		       "a copy, and hold a lock if threads share it.";
	if (s->run->mishap.ending.kind == ENDING_RACE)
		return "Two threads use this memory, one of them writes, and no lock orders them. Hold the same lock "
		       "in "
		       "both places.";
	if (s->options->cluster.node.no_files && (says(s, "permission denied") || says(s, "file too large")))
		return "In a lab, or with --no-files, a node cannot write files. A lab's TASKS.md shows how to store a "
		       "record, and how to print.";
	return NULL;
}

/* ---- a node that does not answer ----------------------------------------------------------- */

#define FLUSH "flush stdout after each line (in Python: print(..., flush=True))"

static const char *
hint_of_silence(const struct crash_scene *s)
{
	const struct mishap *mishap = &s->run->mishap;
	const char *request = mishap->ending.request;

	if (why_crash_violation(s->run) != NULL || s->traceback.recognised)
		return NULL;
	if (mishap->remains.unfinished > 0)
		return "End each message with a newline, and " FLUSH ".";
	if (request == NULL)
		return mishap->remains.lines > 1 + (s->options->workload->client.setup != NULL)
			   ? NULL
			   : "It answered the set-up, and wrote nothing after that. Does it have handlers for the "
			     "clients' requests, and do they reply? It must " FLUSH ".";
	/* It may be slow, or in a loop: the advice in the report says so. */
	if (mishap->remains.unread > 0)
		return NULL;
	if (mishap->remains.lines == 0)
		return "Read stdin line by line, reply to init with {\"type\": \"init_ok\", \"in_reply_to\": its "
		       "msg_id}, "
		       "and " FLUSH ".";
	return arena_printf(s->arena,
	    "The node needs a handler for \"%s\" that replies with {\"type\": \"%s_ok\", \"in_reply_to\": its msg_id}.",
	    request, request);
}

/* ---- all of it ----------------------------------------------------------------------------- */

const struct protocol_entry *
why_crash_violation(const struct run *run)
{
	for (size_t i = 0; i < run->protocol.entry_count; i++)
		if ((!run->protocol.entries[i].warning || run->protocol.entries[i].excused) &&
		    strcmp(run->protocol.entries[i].node, run->mishap.node) == 0)
			return &run->protocol.entries[i];
	return NULL;
}

const char *
why_crash_hint(const struct crash_scene *s)
{
	const struct ending *ending = &s->run->mishap.ending;
	const char *hint = hint_of_error(s);

	if (hint != NULL)
		return hint;
	if (ending->kind == ENDING_NO_ANSWER || ending->kind == ENDING_SILENT)
		return hint_of_silence(s);
	if (ending->kind != ENDING_EXITED && ending->kind != ENDING_SIGNALLED)
		return NULL;
	if ((hint = hint_of_message(s)) != NULL)
		return hint;
	if (ending->kind == ENDING_EXITED && ending->number == 0 && !s->traceback.recognised &&
	    s->run->mishap.remains.advice[0] == '\0')
		return "A node must not end by itself: read stdin in a loop until it is closed (in Go: call Run()).";
	return NULL;
}
