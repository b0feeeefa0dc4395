/* A snapshot is {"machine": its state, "lanes": [[lane, stamp, result], ...]}. */
#include "lanes.h"

#include <inttypes.h>
#include <stdlib.h>

#include "common/json/fingerprint.h"
#include "encode.h"
#include "memory.h"
#include "shapes.h"

static int
lane_count(const struct lanes *l)
{
	return node_count(l->node) * MACHINE_REQUESTS_MAX;
}

static void
free_results(const struct lanes *l, struct lane_result *last)
{
	for (int i = lane_count(l); i-- > 0;)
		json_decref(last[i].result);
	free(last);
}

void
lanes_init(struct lanes *l, struct node *n, const struct state_machine *machine)
{
	*l = (struct lanes){.node = n, .machine = *machine};
	l->last = memory_zero((size_t)lane_count(l) * sizeof(*l->last));
}

void
lanes_free(struct lanes *l)
{
	for (int i = 0; i < MACHINE_REQUESTS_MAX; i++) {
		json_decref(l->own[i].request);
		free(l->own[i].results);
	}
	free_results(l, l->last);
}

void
lanes_start(struct lanes *l, int64_t earlier_starts)
{
	l->stamp = node_is_durable(l->node) ? earlier_starts << 40 : node_wall_ms(l->node) * 1000;
}

/* ---- as a client --------------------------------------------------------- */

struct lane *
lanes_open(struct lanes *l, struct request *client, json_t *command)
{
	json_auto_t *stolen = command;
	json_t *limit = json_object_get(command, "limit"); /* of capacity_bound(), not of the client */
	size_t added = json_is_integer(limit) ? encode_member_length("limit", limit) : 0;
	struct lane *lane = l->own;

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
	while (lane->client != NULL)
		lane++;
	l->busy++;
	lane->client = client;
	lane->id = (struct request_id){node_index(l->node) * MACHINE_REQUESTS_MAX + (lane - l->own), ++l->stamp};
	lane->request = json_pack("{s:I, s:I, s:O}", "lane", lane->id.lane, "stamp", lane->id.stamp, "command", stolen);
	lane->opened_ms = lane->sent_ms = node_now_ms(l->node);
	lane->results = memory_zero((size_t)node_count(l->node) * sizeof(*lane->results));
	return lane;
}

struct lane *
lanes_find(struct lanes *l, struct request_id id)
{
	struct lane *lane = &l->own[(uint64_t)id.lane % MACHINE_REQUESTS_MAX];

	return lane->client != NULL && lane->id.lane == id.lane && lane->id.stamp == id.stamp ? lane : NULL;
}

static void
release(struct lanes *l, struct lane *lane)
{
	json_decref(lane->request);
	free(lane->results);
	*lane = (struct lane){0};
	l->busy--;
}

void
lanes_answer(struct lanes *l, struct lane *lane, json_t *result)
{
	request_reply(lane->client, json_incref(result));
	release(l, lane);
}

void
lanes_resend(struct lanes *l, int64_t ms, void (*send)(void *, json_t *), void *arg)
{
	for (int i = 0; l->busy > 0 && i < MACHINE_REQUESTS_MAX; i++) {
		struct lane *lane = &l->own[i];

		if (lane->client == NULL)
			continue;
		if (request_closed(lane->client)) {
			request_error(lane->client, ERROR_TIMEOUT, "no result in time");
			release(l, lane);
		} else if (node_now_ms(l->node) - lane->sent_ms >= ms) {
			lane->sent_ms = node_now_ms(l->node);
			send(arg, lane->request);
		}
	}
}

/* ---- as a replica -------------------------------------------------------- */

bool
lanes_read(const struct lanes *l, json_t *request, struct request_id *id)
{
	json_t *command;

	return json_unpack(request, "{s:I, s:I, s:o}", "lane", &id->lane, "stamp", &id->stamp, "command", &command) ==
		   0 &&
	       id->lane >= 0 && id->lane < lane_count(l) && json_is_object(command);
}

int
lanes_owner(struct request_id id)
{
	return (int)(id.lane / MACHINE_REQUESTS_MAX);
}

bool
lanes_done(const struct lanes *l, struct request_id id)
{
	return id.stamp <= l->last[id.lane].stamp;
}

json_t *
lanes_result(const struct lanes *l, struct request_id id)
{
	return id.stamp == l->last[id.lane].stamp ? l->last[id.lane].result : NULL;
}

bool
lanes_perform(struct lanes *l, json_t *request, struct request_id *id)
{
	if (!lanes_read(l, request, id) || lanes_done(l, *id))
		return false;
	json_decref(l->last[id->lane].result);
	l->last[id->lane] =
	    (struct lane_result){id->stamp, l->machine.apply(l->machine.state, json_object_get(request, "command"))};
	return true;
}

json_t *
lanes_snapshot(const struct lanes *l)
{
	json_t *rows = json_array();

	for (int i = 0, count = lane_count(l); i < count; i++)
		if (l->last[i].result != NULL)
			json_array_append_new(
			    rows, json_pack("[i, I, O]", i, (json_int_t)l->last[i].stamp, l->last[i].result));
	return json_pack("{s:o, s:o}", "machine", l->machine.snapshot(l->machine.state), "lanes", rows);
}

bool
lanes_restore(struct lanes *l, json_t *snapshot)
{
	struct lane_result *last = memory_zero((size_t)lane_count(l) * sizeof(*last));
	json_t *state, *rows, *result;
	json_int_t lane, stamp;
	bool good = json_unpack(snapshot, "{s:o, s:o}", "machine", &state, "lanes", &rows) == 0;

	for (size_t i = 0; good && i < json_array_size(rows); i++) {
		good = json_unpack(json_array_get(rows, i), "[I, I, o]", &lane, &stamp, &result) == 0 && lane >= 0 &&
		       lane < lane_count(l) && last[lane].result == NULL &&
		       json_is_string(json_object_get(result, "type"));
		if (good)
			last[lane] = (struct lane_result){stamp, json_incref(result)};
	}
	if (!good || !l->machine.restore(l->machine.state, state)) {
		free_results(l, last);
		return false;
	}
	free_results(l, l->last);
	l->last = last;
	return true;
}

void
lanes_claim(const struct lanes *l, int64_t slot, json_t *value)
{
	uint64_t own = node_claims(l->node) ? (uint64_t)fingerprint(value) : 0;

	if (own == 0 || node_claim(l->node, "value of slot", slot, 0, own) == own)
		return;
	node_broken("value of slot (%" PRId64 ") differs between %s and another node", slot, node_id(l->node));
}

json_t *
lanes_add_state(const struct lanes *l, json_t *description)
{
	json_auto_t *state = l->machine.snapshot(l->machine.state);

	return shape_add_values(description, "state", state);
}
