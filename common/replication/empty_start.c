/*
 * A node that starts with an empty log cannot tell whether the cluster is new, or whether it has lost its memory. Its
 * peers can. So before it first acts on its state it asks them, and waits until it has their logs. It stops waiting
 * for a peer that answers none of its questions, because a new cluster must also start during a partition.
 *
 * The questions begin only when somebody needs the answer. By then the links have often brought it anyway.
 */
#include <stdlib.h>

#include "common/runtime/startup_queue.h"
#include "memory.h"
#include "replication_internal.h"

#define QUESTIONS   5
#define QUESTION_MS (REPLICATION_INQUIRY_MS / QUESTIONS)

/* A client's request that waits for the peers' answers. */
struct held_request {
	STAILQ_ENTRY(held_request) entry;
	struct request *request;
	replication_answer_fn *answer;
	json_t *argument;
};

/* Returns whether the disk had no entry, neither of our own log nor of a copy. */
static bool
is_empty(struct node *n)
{
	const struct replication *r = replication_of(n);

	for (int i = 0; i < node_count(n); i++)
		if (r->links[i] != NULL && r->links[i]->received > 0)
			return false;
	return r->log->end == 0;
}

void
empty_start_begin(struct node *n)
{
	if (!is_empty(n) && !replication_is_retired(n))
		replication_of(n)->standing = REPLICATION_INFORMED;
}

static void
free_first(struct replication *r)
{
	struct held_request *first = STAILQ_FIRST(&r->held);

	STAILQ_REMOVE_HEAD(&r->held, entry);
	json_decref(first->argument);
	free(first);
}

void
empty_start_free(struct node *n)
{
	while (!STAILQ_EMPTY(&replication_of(n)->held))
		free_first(replication_of(n));
}

static json_t *
reply_of(struct node *n, replication_answer_fn *answer, json_t *argument)
{
	if (replication_is_retired(n))
		return node_error_body(ERROR_TEMPORARILY_UNAVAILABLE, REPLICATION_RETIRED_TEXT);
	return answer(n, argument);
}

/* Ends the wait, and answers the requests that have waited. One that has met its deadline is not performed. */
static void
settle(struct node *n, enum replication_standing standing)
{
	struct replication *r = replication_of(n);
	struct held_request *held;

	r->standing = standing;
	node_cancel(n, r->inquiry);
	while ((held = STAILQ_FIRST(&r->held)) != NULL) {
		if (request_closed(held->request))
			request_error(held->request, ERROR_TIMEOUT, "the request has timed out");
		else
			request_reply(held->request, reply_of(n, held->answer, held->argument));
		free_first(r);
	}
	replication_progress(n);
}

/* ---- asking ------------------------------------------------------------------------- */

static bool
is_awaited(const struct replication_link *link)
{
	return link != NULL && link->linked && !link->has_informed;
}

static bool
awaits_any(struct node *n)
{
	for (int i = 0; i < node_count(n); i++)
		if (is_awaited(replication_of(n)->links[i]))
			return true;
	return false;
}

/* It counts questions and not time, so a pause of this node does not use up the wait. */
static void
inquire(struct node *n, void *unused)
{
	struct replication *r = replication_of(n);

	(void)unused;
	if (r->questions++ == QUESTIONS) {
		settle(n, REPLICATION_INFORMED);
		return;
	}
	startup_queue_end(n); /* the request may have come through a peer */
	for (int i = 0; i < node_count(n); i++)
		if (is_awaited(r->links[i]))
			tell_inquiry(n, i);
	r->inquiry = node_after(n, QUESTION_MS, inquire, NULL, NULL);
	schedule_all(n);
}

/* The first question waits for a timer, since a program may call this from apply(), in the middle of a message. */
bool
replication_is_informed(struct node *n)
{
	struct replication *r = replication_of(n);

	if (r->standing == REPLICATION_UNINFORMED && r->inquiry == 0) {
		if (awaits_any(n))
			r->inquiry = node_after(n, 0, inquire, NULL, NULL);
		else
			r->standing = REPLICATION_INFORMED;
	}
	return r->standing == REPLICATION_INFORMED;
}

void
empty_start_note(struct node *n, int peer, const struct log_message *m)
{
	struct replication_link *link = link_of(n, peer);

	if (replication_of(n)->standing != REPLICATION_UNINFORMED || link->received < m->end)
		return;
	link->has_informed = true;
	if (!awaits_any(n))
		settle(n, REPLICATION_INFORMED);
}

void
replication_answer(struct node *n, const struct message *m, replication_answer_fn *answer, json_t *argument)
{
	struct held_request *held;
	struct request *request;

	if (replication_is_informed(n) || replication_is_retired(n)) {
		node_reply(n, m, reply_of(n, answer, argument));
		return;
	}
	request = node_defer(n, m);
	if (request_closed(request)) { /* the runtime has refused it, so its limit on requests also bounds this queue */
		request_error(request, ERROR_TIMEOUT, "the request cannot wait");
		return;
	}
	held = memory_alloc(sizeof(*held));
	*held = (struct held_request){.request = request, .answer = answer, .argument = json_incref(argument)};
	STAILQ_INSERT_TAIL(&replication_of(n)->held, held, entry);
}

/* ---- retiring ----------------------------------------------------------------------- */

void
empty_start_retire(struct node *n, int peer)
{
	if (replication_is_retired(n))
		return;
	node_log(n, LOG_LEVEL_ERROR,
	    "%s remembers what this node has forgotten, so this node refuses all requests. To survive a kill it needs "
	    "the same --data-dir at each start",
	    node_peer(n, peer));
	replication_store(n, json_pack("{s:b}", "retired", true));
	settle(n, REPLICATION_RETIRED);
}

bool
replication_is_retired(struct node *n)
{
	return replication_of(n)->standing == REPLICATION_RETIRED;
}
