/* Requests are proposed in the order in which they came, so the proposed ones are at the front. */
#include "pending.h"

#include <assert.h>
#include <stdlib.h>

#include "array.h"
#include "encode.h"
#include "signed.h"

constexpr int RELAY_MS = 200; /* well within a client's time-out, however long the nodes wait for a leader */

void
pending_free(struct pending *p)
{
	for (size_t i = 0; i < p->count; i++)
		json_decref(p->requests[i].json);
	free(p->requests);
}

/* ---- as a client --------------------------------------------------------- */

/* This node is one of the replicas. */
static void
send_request(void *arg, json_t *request)
{
	struct pending *p = arg;

	signed_send(p->records, SIGNED_TO_ALL, json_incref(request));
	pending_on_request(p, request);
}

bool
pending_submit(struct pending *p, struct request *client, json_t *command)
{
	struct session *session = sessions_open(p->sessions, client, command);

	if (session == NULL)
		return false;
	json_object_set_new(session->request, "type", json_string(p->type));
	send_request(p, node_sign(p->sessions->node, session->request));
	return true;
}

void
pending_resend(struct pending *p, int64_t ms)
{
	sessions_resend(p->sessions, ms, send_request, p);
}

/* ---- as a replica -------------------------------------------------------- */

/* Refuses a request that is there already, or older than one of its session, or beyond its node's share. */
static bool
admits(const struct pending *p, struct request_id id)
{
	size_t of_owner = 0;

	for (size_t i = 0; i < p->count; i++) {
		struct request_id other = p->requests[i].id;

		if (other.session == id.session && other.sequence >= id.sequence)
			return false;
		if (sessions_owner(other) == sessions_owner(id))
			of_owner++;
	}
	return of_owner < p->share;
}

/* A request that is longer than a batch is dropped: no leader could propose it. */
void
pending_on_request(struct pending *p, json_t *message)
{
	struct pending_request request = {.json = message, .came_ms = node_now_ms(p->sessions->node), .relayed_to = -1};

	if (!signed_read_request(p->sessions, message, p->type, &request.id))
		return;
	if (sessions_done(p->sessions, request.id)) {
		p->answer(p->arg, request.id);
	} else if (admits(p, request.id) && encode_length(message) <= p->bytes_max) {
		json_incref(message);
		ARRAY_GROW(p->requests, p->count, p->capacity);
		p->requests[p->count++] = request;
	}
}

void
pending_relay_oldest(const struct pending *p)
{
	assert(p->count > 0);
	signed_send(p->records, SIGNED_TO_ALL, json_incref(p->requests[0].json));
}

void
pending_relay_to_leader(struct pending *p, int leader)
{
	int self = node_index(p->sessions->node);
	int64_t old_ms = node_now_ms(p->sessions->node) - RELAY_MS;

	for (size_t i = 0; i < p->count && p->requests[i].came_ms <= old_ms && leader != self; i++) {
		struct pending_request *request = &p->requests[i];
		int owner = sessions_owner(request->id);

		if (request->relayed_to != leader && owner != self && owner != leader)
			signed_send(p->records, leader, json_incref(request->json));
		request->relayed_to = leader;
	}
}

bool
pending_is_valid_batch(const struct pending *p, json_t *batch)
{
	struct request_id id;
	size_t i, bytes = 0;
	json_t *request;

	json_array_foreach (batch, i, request) {
		if (!signed_read_request(p->sessions, request, p->type, &id))
			return false;
		bytes += encode_length(request);
	}
	return bytes <= p->bytes_max;
}

void
pending_execute(struct pending *p, json_t *batch)
{
	struct request_id id;
	json_t *request;
	size_t i;

	json_array_foreach (batch, i, request)
		if (sessions_perform(p->sessions, request, &id))
			p->answer(p->arg, id);
}

bool
pending_oldest_is_done(const struct pending *p)
{
	return p->count > 0 && sessions_done(p->sessions, p->requests[0].id);
}

void
pending_forget_done(struct pending *p)
{
	size_t kept = 0;

	for (size_t i = 0; i < p->count; i++) {
		if (sessions_done(p->sessions, p->requests[i].id))
			json_decref(p->requests[i].json);
		else
			p->requests[kept++] = p->requests[i];
	}
	p->count = kept;
}

/* ---- as the leader ------------------------------------------------------- */

bool
pending_has_new(const struct pending *p)
{
	return p->count > 0 && !p->requests[p->count - 1].proposed;
}

json_t *
pending_next_batch(struct pending *p)
{
	json_t *batch = json_array();
	size_t bytes = 0;

	for (size_t i = 0; i < p->count; i++) {
		struct pending_request *request = &p->requests[i];

		if (request->proposed)
			continue;
		bytes += encode_length(request->json);
		if (bytes > p->batch_bytes && json_array_size(batch) > 0)
			break;
		json_array_append(batch, request->json);
		request->proposed = true;
	}
	return batch;
}

void
pending_propose_anew(struct pending *p)
{
	for (size_t i = 0; i < p->count; i++)
		p->requests[i].proposed = false;
}
