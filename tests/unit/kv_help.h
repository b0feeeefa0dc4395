/* A client that may repeat its requests, and an administrator, for a key-value store in a world (world.h). */
#ifndef KV_HELP_H
#define KV_HELP_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "harness/run/workload/registry.h"
#include "world.h"

constexpr int KV_DONE = -1; /* in place of an error's code */

/* A request that can be sent any number of times. */
struct kv_request {
	const char *client;
	int64_t session; /* 0: none */
	int64_t msg_id;
	char body[128];
};

/* Makes a client's next request, in the session with that client's number. Steals the body. */
static inline struct kv_request
kv_request(struct world *w, const char *client, json_t *body)
{
	struct kv_request request = {.client = client, .session = atoi(client + 1), .msg_id = ++w->next_msg_id};

	json_object_set_new(body, "msg_id", json_integer(request.msg_id));
	assert_in_range(json_dumpb(body, request.body, sizeof(request.body) - 1, 0), 1, sizeof(request.body) - 1);
	json_decref(body);
	return request;
}

static inline struct kv_request
kv_writing(struct world *w, const char *client, int key, int value)
{
	return kv_request(w, client, json_pack("{s:s, s:i, s:i}", "type", "write", "key", key, "value", value));
}

static inline struct kv_request
kv_swapping(struct world *w, const char *client, int key, int from, int to)
{
	return kv_request(
	    w, client, json_pack("{s:s, s:i, s:i, s:i}", "type", "cas", "key", key, "from", from, "to", to));
}

static inline struct kv_request
kv_changing(struct world *w, const char *type, int node)
{
	return kv_request(w, "c9", json_pack("{s:s, s:o}", "type", type, "node_id", json_sprintf("n%d", node)));
}

static inline struct kv_request
kv_without_session(struct kv_request request)
{
	request.session = 0;
	return request;
}

/* Sends a request, and forgets the reply to its last copy. */
static inline void
kv_send(struct world *w, int node, struct kv_request request)
{
	json_auto_t *key = json_sprintf("%lld", (long long)request.msg_id);

	json_object_del(w->replies, json_string_value(key));
	net_mark_session(w->net, request.session);
	world_tell(w, request.client, node, json_loads(request.body, 0, NULL));
	net_mark_session(w->net, 0);
}

/* Waits for its reply, and returns the code of the error, or KV_DONE. */
static inline int
kv_await(struct world *w, struct kv_request request)
{
	const json_t *code;

	for (int waited = 0; world_reply(w, request.msg_id) == NULL && waited < 5000; waited += 5)
		world_run(w, 5);
	assert_non_null(world_reply(w, request.msg_id));
	code = json_object_get(world_reply(w, request.msg_id), "code");
	return code != NULL ? (int)json_integer_value(code) : KV_DONE;
}

static inline int
kv_ask(struct world *w, int node, struct kv_request request)
{
	kv_send(w, node, request);
	return kv_await(w, request);
}

/* Returns the value, or minus the error's code. */
static inline int
kv_read(struct world *w, int node, int key)
{
	const struct kv_request request = kv_request(w, "c8", json_pack("{s:s, s:i}", "type", "read", "key", key));
	const int code = kv_ask(w, node, request);

	return code == KV_DONE ? (int)json_integer_value(json_object_get(world_reply(w, request.msg_id), "value"))
			       : -code;
}

static inline void
kv_write(struct world *w, int node, int key, int value)
{
	assert_int_equal(kv_ask(w, node, kv_writing(w, "c1", key, value)), KV_DONE);
}

/* Asks node `at` to add or remove a node, which must succeed. Returns the request. */
static inline struct kv_request
kv_change(struct world *w, int at, const char *type, int node)
{
	const struct kv_request request = kv_changing(w, type, node);

	assert_int_equal(kv_ask(w, at, request), KV_DONE);
	return request;
}

/* Starts a cluster with a latency of 5 ms, and lets it elect its leaders. */
static inline void
kv_begin(struct world *w, const char *program, int count, char *const args[])
{
	world_new(w, registry_find(program), count, 1, args);
	w->latency_min_ms = w->latency_max_ms = 5;
	world_run(w, 4000);
}

#endif
