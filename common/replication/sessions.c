/* A snapshot is {"machine": its state, "lanes": [[session, sequence, result], ...]}. */
#include "sessions.h"

#include <inttypes.h>
#include <stdlib.h>

#include "canonical.h"
#include "encode.h"
#include "fingerprint.h"
#include "memory.h"
#include "shapes.h"

static int
session_count(const struct sessions *l)
{
	return node_count(l->node) * MACHINE_REQUESTS_MAX;
}

static void
free_results(const struct sessions *l, struct session_result *last)
{
	for (int i = session_count(l); i-- > 0;)
		json_decref(last[i].result);
	free(last);
}

void
sessions_init(struct sessions *l, struct node *n, const struct state_machine *machine)
{
	*l = (struct sessions){.node = n, .machine = *machine};
	l->last = memory_zero((size_t)session_count(l) * sizeof(*l->last));
}

void
sessions_free(struct sessions *l)
{
	for (int i = 0; i < MACHINE_REQUESTS_MAX; i++) {
		json_decref(l->own[i].request);
		free(l->own[i].results);
	}
	free_results(l, l->last);
}

void
sessions_start(struct sessions *l, int64_t earlier_starts)
{
	l->sequence = node_is_durable(l->node) ? earlier_starts << 40 : node_wall_ms(l->node) * 1000;
}

/* ---- as a client --------------------------------------------------------- */

struct session *
sessions_open(struct sessions *l, struct request *client, json_t *command)
{
	json_auto_t *stolen = command;
	json_t *limit = json_object_get(command, "limit"); /* of capacity_bound(), not of the client */
	size_t added = json_is_integer(limit) ? encode_member_length("limit", limit) : 0;
	struct session *session = l->own;

	if (encode_length(command) - added > MACHINE_COMMAND_BYTES) {
		request_error(
		    client, ERROR_MALFORMED_REQUEST, "too long: send at most %zu bytes", MACHINE_COMMAND_BYTES);
		return NULL;
	}
	if ((size_t)l->busy == node_limit(l->node, "lanes", MACHINE_REQUESTS_MAX, 3)) {
		request_error(
		    client, ERROR_TEMPORARILY_UNAVAILABLE, "%d requests wait already: try again later", l->busy);
		return NULL;
	}
	while (session->client != NULL)
		session++;
	l->busy++;
	session->client = client;
	session->id =
	    (struct request_id){node_index(l->node) * MACHINE_REQUESTS_MAX + (session - l->own), ++l->sequence};
	session->request =
	    json_pack("{s:I, s:I, s:O}", "lane", session->id.session, "stamp", session->id.sequence, "command", stolen);
	session->opened_ms = session->sent_ms = node_now_ms(l->node);
	session->results = memory_zero((size_t)node_count(l->node) * sizeof(*session->results));
	return session;
}

struct session *
sessions_find(struct sessions *l, struct request_id id)
{
	struct session *session = &l->own[(uint64_t)id.session % MACHINE_REQUESTS_MAX];

	return session->client != NULL && session->id.session == id.session && session->id.sequence == id.sequence
		   ? session
		   : NULL;
}

static void
release(struct sessions *l, struct session *session)
{
	json_decref(session->request);
	free(session->results);
	*session = (struct session){};
	l->busy--;
}

void
sessions_answer(struct sessions *l, struct session *session, json_t *result)
{
	request_reply(session->client, json_incref(result));
	release(l, session);
}

void
sessions_resend(struct sessions *l, int64_t ms, void (*send)(void *, json_t *), void *arg)
{
	for (int i = 0; l->busy > 0 && i < MACHINE_REQUESTS_MAX; i++) {
		struct session *session = &l->own[i];

		if (session->client == NULL)
			continue;
		if (request_closed(session->client)) {
			request_error(session->client, ERROR_TIMEOUT, "no result in time");
			release(l, session);
		} else if (node_now_ms(l->node) - session->sent_ms >= ms) {
			session->sent_ms = node_now_ms(l->node);
			send(arg, session->request);
		}
	}
}

/* ---- as a replica -------------------------------------------------------- */

bool
sessions_read(const struct sessions *l, json_t *request, struct request_id *id)
{
	json_t *command;

	return json_unpack(request, "{s:I, s:I, s:o}", "lane", &id->session, "stamp", &id->sequence, "command",
		   &command) == 0 &&
	       id->session >= 0 && id->session < session_count(l) && json_is_object(command);
}

int
sessions_owner(struct request_id id)
{
	return (int)(id.session / MACHINE_REQUESTS_MAX);
}

bool
sessions_done(const struct sessions *l, struct request_id id)
{
	return id.sequence <= l->last[id.session].sequence;
}

json_t *
sessions_result(const struct sessions *l, struct request_id id)
{
	return id.sequence == l->last[id.session].sequence ? l->last[id.session].result : NULL;
}

bool
sessions_perform(struct sessions *l, json_t *request, struct request_id *id)
{
	if (!sessions_read(l, request, id) || sessions_done(l, *id))
		return false;
	json_decref(l->last[id->session].result);
	l->last[id->session] = (struct session_result){
	    id->sequence, l->machine.apply(l->machine.state, json_object_get(request, "command"))};
	return true;
}

json_t *
sessions_snapshot(const struct sessions *l)
{
	json_t *rows = json_array();

	for (int i = 0, count = session_count(l); i < count; i++)
		if (l->last[i].result != NULL)
			json_array_append_new(
			    rows, json_pack("[i, I, O]", i, (json_int_t)l->last[i].sequence, l->last[i].result));
	return json_pack("{s:o, s:o}", "machine", l->machine.snapshot(l->machine.state), "lanes", rows);
}

bool
sessions_restore(struct sessions *l, json_t *snapshot)
{
	struct session_result *last = memory_zero((size_t)session_count(l) * sizeof(*last));
	json_t *state, *rows, *result;
	json_int_t session, sequence;
	bool good = json_unpack(snapshot, "{s:o, s:o}", "machine", &state, "lanes", &rows) == 0;

	for (size_t i = 0; good && i < json_array_size(rows); i++) {
		good = json_unpack(json_array_get(rows, i), "[I, I, o]", &session, &sequence, &result) == 0 &&
		       session >= 0 && session < session_count(l) && last[session].result == NULL &&
		       json_is_string(json_object_get(result, "type"));
		if (good)
			last[session] = (struct session_result){sequence, json_incref(result)};
	}
	if (!good || !l->machine.restore(l->machine.state, state)) {
		free_results(l, last);
		return false;
	}
	free_results(l, l->last);
	l->last = last;
	return true;
}

json_t *
sessions_snapshot_as_signed(json_t *snapshot, int64_t digest)
{
	json_auto_t *other = json_copy(snapshot);

	json_object_set_new(other, "machine", canonical_other_keys(json_object_get(snapshot, "machine")));
	return json_incref(fingerprint(other) == digest ? other : snapshot);
}

void
sessions_claim(const struct sessions *l, int64_t slot, json_t *value)
{
	uint64_t own = node_claims(l->node) ? (uint64_t)fingerprint(value) : 0;

	if (own == 0 || node_claim(l->node, "value of slot", slot, 0, own) == own)
		return;
	node_broken("value of slot (%" PRId64 ") differs between %s and another node", slot, node_id(l->node));
}

json_t *
sessions_add_state(const struct sessions *l, json_t *description)
{
	json_auto_t *state = l->machine.snapshot(l->machine.state);

	return shape_add_values(description, "state", state);
}
