/*
 * The log and the snapshot as keys of lin-kv. Every request here may be repeated, so it is, until the service answers.
 * All attempts have the same msg_id: a slow answer to any of them counts.
 */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "event_store_internal.h"
#include "kv.h"
#include "memory.h"

constexpr int RESEND_MS = 2400;     /* node_rpc_retry() waits at least half of it: a round trip at 500 ms of latency */
constexpr int ERROR_WAIT_MS = 1000; /* after an answer that does not say what happened */

struct call {
	struct event_store *store;
	json_t *body;
	int64_t version;
	found_fn *found; /* for a read */
	bool (*is_valid)(json_t *value);
	swapped_fn *swapped; /* for a compare-and-set */
};

static void send_call(struct node *, void *arg);

static void
call_free(void *arg)
{
	struct call *call = arg;

	json_decref(call->body);
	free(call);
}

/* Each returns false if the reply does not say what happened. */

static bool
finish_read(const struct call *call, const struct message *reply)
{
	json_t *value = json_object_get(reply->body, "value");

	if (message_error(reply) == ERROR_KEY_DOES_NOT_EXIST)
		call->found(call->store, call->version, NULL);
	else if (strcmp(reply->type, "read_ok") == 0 && call->is_valid(value))
		call->found(call->store, call->version, value);
	else
		return false;
	return true;
}

static bool
finish_cas(const struct call *call, const struct message *reply)
{
	bool has_succeeded = strcmp(reply->type, "cas_ok") == 0;

	if (!has_succeeded && message_error(reply) != ERROR_PRECONDITION_FAILED)
		return false;
	call->swapped(call->store, has_succeeded);
	return true;
}

static void
handle_reply(struct node *n, const struct message *reply, void *arg)
{
	struct call *call = arg;

	assert(reply != NULL); /* the call never gives up */
	if (call->found != NULL ? finish_read(call, reply) : finish_cas(call, reply)) {
		call_free(call);
		return;
	}
	node_log(n, LOG_LEVEL_WARN, "%s has sent a malformed value or an unexpected %s", LIN_KV, reply->type);
	node_after(n, ERROR_WAIT_MS, send_call, call, call_free);
}

static void
send_call(struct node *n, void *arg)
{
	static const struct retry forever = {.initial_ms = RESEND_MS, .cap_ms = RESEND_MS};
	struct call *call = arg;

	node_rpc_retry(n, LIN_KV, json_copy(call->body), &forever, handle_reply, call, call_free);
}

/* Steals the call's body. */
static void
begin(const struct call *model)
{
	struct call *call = memory_alloc(sizeof(*call));

	*call = *model;
	send_call(call->store->node, call);
}

/* Each steals the key. */

static json_t *
read_body(json_t *key)
{
	return json_pack("{s:s, s:o}", "type", "read", "key", key);
}

static json_t *
cas_body(json_t *key, json_t *from, json_t *to)
{
	return json_pack(
	    "{s:s, s:o, s:O, s:O, s:b}", "type", "cas", "key", key, "from", from, "to", to, "create_if_not_exists", 1);
}

/* ---- commits ---------------------------------------------------------------------------- */

static json_t *
commit_key(int64_t version)
{
	return json_pack("[s, I]", "commit", (json_int_t)version);
}

static bool
is_commit(json_t *value)
{
	return json_is_array(json_object_get(value, "events"));
}

void
event_store_read_commit(struct event_store *store, int64_t version, found_fn *found)
{
	begin(&(struct call){.store = store,
	    .body = read_body(commit_key(version)),
	    .version = version,
	    .found = found,
	    .is_valid = is_commit});
}

/* The node's name is not enough for an id: its last process may have had the same events under way when it died. */
void
event_store_append(struct event_store *store, int64_t expected_version, json_t *events, swapped_fn *appended)
{
	json_t *id = json_sprintf("%s %016" PRIx64, node_id(store->node), node_random(store->node, 0));
	json_auto_t *commit = json_pack("{s:o, s:O}", "id", id, "events", events);

	begin(&(struct call){
	    .store = store, .body = cas_body(commit_key(expected_version + 1), commit, commit), .swapped = appended});
}

/* ---- the snapshot ----------------------------------------------------------------------- */

static bool
is_snapshot(json_t *value)
{
	json_int_t version;

	if (json_unpack(value, "{s:I, s:{}}", "version", &version, "projection") == -1)
		return false;
	return version >= 0 && version <= VERSION_MAX;
}

void
event_store_read_snapshot(struct event_store *store, found_fn *found)
{
	begin(&(struct call){
	    .store = store, .body = read_body(json_string("snapshot")), .found = found, .is_valid = is_snapshot});
}

void
event_store_swap_snapshot(struct event_store *store, json_t *from, json_t *to, swapped_fn *swapped)
{
	json_t *body = cas_body(json_string("snapshot"), from != NULL ? from : to, to);

	begin(&(struct call){.store = store, .body = body, .swapped = swapped});
}
