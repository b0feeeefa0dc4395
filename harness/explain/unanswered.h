/*
 * Requests of clients that a node has never answered. The client's time-out is no answer, and neither is the error that
 * our runtime sends at a request's deadline. An error whose code the program has chosen is one, and so is a reply
 * that came after the time-out.
 */
#ifndef UNANSWERED_H
#define UNANSWERED_H

#include "harness/check/fault_free.h"

struct trace_message;

enum unanswered_way {
	UNANSWERED_NOT,
	UNANSWERED_TIMED_OUT, /* the client gave up; no more is known */
	UNANSWERED_DEFERRED,  /* on our runtime: the program had deferred it, and the deadline came first */
	UNANSWERED_FORGOTTEN, /* on our runtime: the handler neither replied nor deferred it */
};

/* Returns in which way the completion of an operation lacks an answer. */
enum unanswered_way unanswered_way_of(const struct op *);
/* The same for a request with this reply, which may be NULL. */
enum unanswered_way unanswered_way_of_reply(const struct trace_message *reply);
/* The same for the body of a reply. NULL counts as an answer. */
enum unanswered_way unanswered_way_of_body(const struct value *);

/* Goes through a history. Use unanswered_begin(). */
struct unanswered_walk {
	const struct history *history;
	const struct value *results;
	size_t next;
	struct fault_free fault_free;
};

/* Begins a walk. It borrows the history and the results of a run. The options may be NULL. */
struct unanswered_walk unanswered_begin(
    const struct history *, const struct value *results, const struct check_options *);
/*
 * Returns the next completion that lacks an answer without an excuse, or NULL.
 *
 * A fault may leave a cluster stuck for good, and is then a part of the cause. So any earlier fault excuses a request,
 * unless its handler forgot it after the nodes had time to recover. A node whose replies came late, were malformed or
 * were ignored is not silent either.
 */
const struct op *unanswered_next(struct unanswered_walk *);
/* Returns the one of all these completions that was invoked first, or NULL. */
const struct op *unanswered_first(struct unanswered_walk);

#endif
