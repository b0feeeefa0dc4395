/*
 * Client requests, from their arrival to their answer (Raft §8, thesis §6.2).
 *
 * A request is in one of four stages: waiting for a leader, forwarded to it, proposed as an entry of the log, or a
 * query that waits for its read to be confirmed. Whenever the leader changes, requests are sent on their way again, if
 * nobody can have performed them.
 *
 * What clients rely on: a definite error (11) means that the command has not happened and never will. A command that
 * may still be committed never gets one; if its outcome stays unknown, it gets error 0.
 *
 * forwarding.c has the way between nodes, commit.c calls raft_requests_applied(), and read.c answers queries.
 */
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

#include "memory.h"
#include "raft_internal.h"

constexpr int TICK_MS = 50; /* how often the age of requests is looked at */

/* ---- answers ------------------------------------------------------------- */

void
raft_request_free(struct raft *r, struct raft_request *request)
{
	TAILQ_REMOVE(&r->clients.requests[request->stage], request, entry);
	r->clients.count--;
	json_decref(request->command);
	json_decref(request->tag);
	free(request);
}

static void
answer_client(struct raft_client client, json_t *body)
{
	if (client.request != NULL)
		request_reply(client.request, body);
	else
		raft_call_answer(client.call, body);
}

void
raft_request_answer(struct raft *r, struct raft_request *request, json_t *body)
{
	assert(body != NULL);
	if (request->peer == -1)
		answer_client(request->client, body);
	else
		forwarding_answer(r, request->peer, request->peer_id, body);
	raft_request_free(r, request);
}

static void
fail(struct raft *r, struct raft_request *request, enum error code, const char *text)
{
	raft_request_answer(r, request, node_error_body(code, "%s", text));
}

/* ---- the way to the leader, and into the log ----------------------------- */

/* Puts the request at the end of the stage's list, or among proposed ones in the order of the log. */
void
raft_request_move(struct raft *r, struct raft_request *request, enum request_stage stage)
{
	struct raft_request *before = TAILQ_LAST(&r->clients.requests[stage], raft_requests);

	TAILQ_REMOVE(&r->clients.requests[request->stage], request, entry);
	request->stage = stage;
	if (stage == REQUEST_PROPOSED)
		while (before != NULL && (before == request || before->index > request->index))
			before = TAILQ_PREV(before, raft_requests, entry);
	else
		before = TAILQ_LAST(&r->clients.requests[stage], raft_requests);
	if (before != NULL)
		TAILQ_INSERT_AFTER(&r->clients.requests[stage], before, request, entry);
	else
		TAILQ_INSERT_HEAD(&r->clients.requests[stage], request, entry);
}

/*
 * What becomes the entry's command: [command] for the leader's own client, or [command, node, incarnation, id] for a
 * forwarded one. With that the other node recognises it when it applies the entry: forwarding_applied().
 * If the request has a tag, that comes last.
 */
static json_t *
wrap(struct raft_request *request)
{
	json_t *entry = json_array();

	json_array_append_new(entry, request->command);
	request->command = NULL;
	if (request->peer != -1) {
		json_array_append_new(entry, json_integer(request->peer));
		json_array_append_new(entry, json_integer(request->peer_incarnation));
		json_array_append_new(entry, json_integer(request->peer_id));
	}
	if (request->tag != NULL)
		json_array_append(entry, request->tag);
	return entry;
}

json_t *
raft_request_tag(const json_t *entry)
{
	const size_t size = json_array_size(entry);

	return size == 2 || size == 5 ? json_array_get(entry, size - 1) : NULL;
}

json_t *
raft_request_command(const json_t *entry)
{
	return json_array_get(entry, 0);
}

/* Where two nodes are a majority, it is enough to send a forwarded command's entry to the node that waits for it. */
static void
propose(struct raft *r, struct raft_request *request)
{
	json_t *command = wrap(request);

	if (!replication_propose(r, command)) {
		fail(r, request, ERROR_TEMPORARILY_UNAVAILABLE, "too much is waiting to be committed");
		return;
	}
	request->index = log_last(&r->log);
	request->term = r->term;
	raft_request_move(r, request, REQUEST_PROPOSED);
	if (request->peer != -1 && thrifty_is_pair_with(r, request->peer))
		r->peers[request->peer].must_send = true;
	else
		r->urgent_index = request->index;
}

void
raft_request_route(struct raft *r, struct raft_request *request)
{
	assert(request->command != NULL); /* otherwise it is in a log, and may be committed */
	if (forwarding_is_leader(r) && request->is_query)
		read_begin(r, request);
	else if (forwarding_is_leader(r))
		propose(r, request);
	else if (r->leader == -1 || r->leader == r->self)
		raft_request_move(r, request, REQUEST_WAITING);
	else if (request->forwards < RAFT_FORWARDS_MAX)
		forwarding_send(r, request);
	else
		fail(r, request, ERROR_TEMPORARILY_UNAVAILABLE, "the leader keeps changing");
}

struct raft_request *
raft_request_new(struct raft *r, bool is_query, json_t *command)
{
	struct raft_request *request = memory_zero(sizeof(*request));

	request->stage = REQUEST_WAITING;
	request->is_query = is_query;
	request->command = command;
	request->born_ms = raft_now(r);
	request->peer = -1;
	TAILQ_INSERT_TAIL(&r->clients.requests[REQUEST_WAITING], request, entry);
	r->clients.count++;
	return request;
}

void
raft_request_submit(struct raft *r, bool is_query, struct raft_client client, json_t *command, json_t *tag)
{
	struct raft_request *request;

	assert((client.request != NULL || client.call != NULL) && command != NULL);
	if (r->incarnations->is_fenced) {
		json_decref(command);
		json_decref(tag);
		answer_client(client, node_error_body(ERROR_TEMPORARILY_UNAVAILABLE, RAFT_FENCED));
		return;
	}
	if (r->clients.count >= r->limits.requests) {
		json_decref(command);
		json_decref(tag);
		answer_client(client,
		    node_error_body(ERROR_TEMPORARILY_UNAVAILABLE, "%zu requests are waiting", r->clients.count));
		return;
	}
	request = raft_request_new(r, is_query, command);
	request->client = client;
	request->tag = tag;
	election_timer_wake(r, true);
	raft_request_route(r, request);
}

/* ---- when the leader changes --------------------------------------------- */

/*
 * A query that waited for this node's round of heartbeats. If a peer has forwarded it, that peer asks the next leader.
 */
static void
take_back(struct raft *r, struct raft_request *request)
{
	if (request->peer == -1) {
		raft_request_route(r, request);
		return;
	}
	forwarding_answer(r, request->peer, request->peer_id, NULL);
	raft_request_free(r, request);
}

/*
 * Whether a request was forwarded to a leader of another term, and can be forwarded again. Only queries can: a command
 * may be in that leader's log, and be committed yet.
 */
static bool
is_abandoned(const struct raft *r, const struct raft_request *request)
{
	return request->stage == REQUEST_FORWARDED && request->is_query &&
	       (request->leader != r->leader || request->term != r->term);
}

/* Routing puts some of them back at the end of the same list, so it stops at the one that is the last now. */
static void
reroute(struct raft *r, enum request_stage stage)
{
	struct raft_request *request, *next, *last = TAILQ_LAST(&r->clients.requests[stage], raft_requests);
	bool more = last != NULL;

	for (request = TAILQ_FIRST(&r->clients.requests[stage]); more; request = next) {
		next = TAILQ_NEXT(request, entry);
		more = request != last;
		if (stage == REQUEST_WAITING || is_abandoned(r, request))
			raft_request_route(r, request);
		else if (stage == REQUEST_READING)
			take_back(r, request);
	}
}

void
raft_requests_reroute(struct raft *r)
{
	if (r->role != ROLE_LEADER)
		reroute(r, REQUEST_READING);
	if (r->leader == -1)
		return;
	reroute(r, REQUEST_WAITING);
	reroute(r, REQUEST_FORWARDED);
}

/* ---- when entries are applied -------------------------------------------- */

/*
 * "respond after entry applied to state machine" (Raft Figure 2)
 *
 * A command that was proposed at this index in another term has lost its place for good: Log Matching.
 */
void
raft_requests_applied(struct raft *r, int64_t index, const struct raft_entry *entry, json_t *body)
{
	struct raft_request *request, *next;

	TAILQ_FOREACH_SAFE (request, &r->clients.requests[REQUEST_PROPOSED], entry, next) {
		if (request->index > index)
			break;
		if (request->index != index || request->term != entry->term || body == NULL)
			fail(r, request, ERROR_TEMPORARILY_UNAVAILABLE, "another command was committed instead");
		else if (forwarding_is_known(r, request))
			raft_request_free(r, request);
		else
			raft_request_answer(r, request, json_incref(body));
	}
	forwarding_applied(r, entry->command, body);
	json_decref(body);
}

void
raft_requests_covered(struct raft *r, int64_t index)
{
	struct raft_request *request, *next;

	TAILQ_FOREACH_SAFE (request, &r->clients.requests[REQUEST_PROPOSED], entry, next) {
		if (request->index > index)
			break;
		fail(r, request, ERROR_TIMEOUT, "no longer the leader: it may have been committed");
	}
}

/* ---- when time is up ----------------------------------------------------- */

/* Whether nobody can have performed it: a query changes nothing, and a command that waits was given to nobody. */
static bool
is_undone(const struct raft_request *request)
{
	return request->is_query || request->stage == REQUEST_WAITING;
}

void
raft_requests_fail(struct raft *r, const char *why)
{
	for (int stage = 0; stage < REQUEST_STAGES; stage++) {
		struct raft_request *request, *next;

		TAILQ_FOREACH_SAFE (request, &r->clients.requests[stage], entry, next)
			fail(r, request, is_undone(request) ? ERROR_TEMPORARILY_UNAVAILABLE : ERROR_TIMEOUT, why);
	}
}

int64_t
raft_requests_next(const struct raft *r)
{
	return r->clients.count > 0 ? raft_now(r) + TICK_MS : INT64_MAX;
}

static void
expire(struct raft *r, struct raft_request *request)
{
	int64_t age = raft_now(r) - request->born_ms;

	if (is_undone(request) && age >= raft_patience_ms(r))
		fail(r, request, ERROR_TEMPORARILY_UNAVAILABLE,
		    request->stage == REQUEST_WAITING ? "no leader was found in time"
						      : "the read was not confirmed in time");
	else if (age >= NODE_DEADLINE_MS ||
		 (request->client.request != NULL && request_closed(request->client.request)))
		fail(r, request, ERROR_TIMEOUT, "no majority was found in time");
}

void
raft_requests_tick(struct raft *r)
{
	for (int stage = 0; stage < REQUEST_STAGES; stage++) {
		struct raft_request *request, *next;

		TAILQ_FOREACH_SAFE (request, &r->clients.requests[stage], entry, next)
			expire(r, request);
	}
}

void
raft_requests_free(struct raft *r)
{
	for (int stage = 0; stage < REQUEST_STAGES; stage++) {
		struct raft_request *request, *next;

		TAILQ_FOREACH_SAFE (request, &r->clients.requests[stage], entry, next)
			raft_request_free(r, request);
	}
}
