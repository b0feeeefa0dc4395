/* The client library (section 5.1): it caches the locations of tablets, and talks directly to their servers. */
#include <stdlib.h>

#include "bigtable_internal.h"
#include "canonical.h"
#include "capacity.h"
#include "kv_register.h"

constexpr int TIMEOUT_MS = 1000; /* for a server's reply */
constexpr int ATTEMPTS_MAX = 5;
constexpr int BACKOFF_MS = 50; /* the first retry comes at once, and each further one waits so much longer */

/* A client's request on its way. */
struct call {
	struct bigtable *table;
	struct request *request;
	char *key;
	json_t *command;
};

/* Sends the operation to the server that the cache names. Returns what task_call() does. */
static int
ask_server(struct node *n, const struct call *call, json_t **reply)
{
	struct location tablet;
	json_t *body;

	if (bigtable_metadata_find(n, &call->table->locations, call->key, &tablet) < 0)
		return ERROR_TEMPORARILY_UNAVAILABLE;
	body = json_pack("{s:s, s:s, s:s, s:O}", "type", "apply", "tablet", tablet.start, "key", call->key, "command",
	    call->command);
	return task_call(n, node_peer(n, tablet.server), body, TIMEOUT_MS, reply);
}

/* Reads METADATA into the cache. If that fails, or reads overtake each other, the next miss corrects it. */
static void
refresh_cache(struct node *n, struct kv_cell *cache)
{
	json_t *state;

	if (task_kv_read(n, LIN_KV, cache->key, TIMEOUT_MS, &state) == KV_OK) {
		json_decref(cache->state);
		cache->state = state;
	}
}

/* Tries again after a refusal. It must not do so after a time-out, because the operation may have happened. */
static int
ask_until_served(struct node *n, const struct call *call, json_t **reply)
{
	int outcome = ask_server(n, call, reply);

	for (int i = 1; i < ATTEMPTS_MAX && outcome == ERROR_TEMPORARILY_UNAVAILABLE; i++) {
		if (task_sleep(n, (i - 1) * BACKOFF_MS) != TASK_OK)
			break;
		refresh_cache(n, &call->table->locations);
		outcome = ask_server(n, call, reply);
	}
	return outcome;
}

/* The task of one request. It copies its argument before it first waits. */
static void
run_call(struct node *n, void *arg)
{
	struct call call = *(struct call *)arg;
	json_t *reply = NULL;
	int outcome = ask_until_served(n, &call, &reply);

	if (outcome == TASK_OK) {
		request_reply(call.request, reply);
	} else if (error_is_definite(outcome)) {
		request_error(call.request, outcome, "the operation has changed nothing");
	} else {
		request_error(call.request, ERROR_TIMEOUT, "no answer from the tablet server");
		refresh_cache(n, &call.table->locations);
	}
	free(call.key);
	json_decref(call.command);
}

void
bigtable_request(struct bigtable *table, const struct message *m)
{
	struct node *n = table->node;
	struct call call = {.table = table};
	json_t *key;

	if (!capacity_admits(n, m, REQUEST_BYTES_MAX) || (call.command = register_command(n, m, &key)) == NULL)
		return;
	call.key = canonical_text(key);
	call.request = node_defer(n, m);
	if (!node_task(n, run_call, &call)) {
		request_error(call.request, ERROR_TEMPORARILY_UNAVAILABLE, "too many requests");
		free(call.key);
		json_decref(call.command);
	}
}
