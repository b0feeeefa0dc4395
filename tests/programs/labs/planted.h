/*
 * What the references of all labs share. With --bug N a reference has the bug that stage N must find; for a stage of
 * the kind "break" that is the mystery program. The state of each begins with that number, an int64_t.
 */
#ifndef PLANTED_H
#define PLANTED_H

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "memory.h"
#include "node.h"

#define PASS_ON_MS 800  /* clients of lin-kv wait for a second */
#define PEERS_MAX  1000 /* as many as eddy starts */

static const struct option_spec planted_options[] = {
    {.name = "bug", .help = "plants the bug of this stage", .type = OPTION_INT, .max = 20},
    {0},
};

/* The members of a reference's struct program that all have alike. */
#define REFERENCE(state)                                                                                         \
	.name = "reference", .summary = "the reference of a lab", .state_size = sizeof(state), .routes = routes, \
	.options = planted_options

static inline bool
bug(struct node *n, int stage)
{
	return *(int64_t *)node_state(n) == stage;
}

/* Returns a number in an object, or in an array; 0 if there is none. */
static inline json_int_t
member(const json_t *object, const char *key)
{
	return json_integer_value(json_object_get(object, key));
}

static inline json_int_t
item(const json_t *array, size_t index)
{
	return json_integer_value(json_array_get(array, index));
}

/* The integer "key" of a request, as the key of an object. */
struct key {
	char text[24];
};

static inline struct key
key_of(const json_t *body)
{
	struct key key;

	snprintf(key.text, sizeof(key.text), "%" JSON_INTEGER_FORMAT, member(body, "key"));
	return key;
}

static inline json_t *
error_body(enum error code)
{
	return json_pack("{s:s, s:i}", "type", "error", "code", code);
}

/* Applies a request of lin-kv to a value (borrowed; NULL: none), and returns the reply. */
static inline json_t *
kv_apply(const json_t *request, json_t **value)
{
	if (json_object_get(request, "value") != NULL) {
		*value = json_object_get(request, "value");
		return json_pack("{s:s}", "type", "write_ok");
	}
	if (*value == NULL)
		return error_body(ERROR_KEY_DOES_NOT_EXIST);
	if (json_object_get(request, "to") == NULL)
		return json_pack("{s:s, s:O}", "type", "read_ok", "value", *value);
	if (!json_equal(*value, json_object_get(request, "from")))
		return error_body(ERROR_PRECONDITION_FAILED);
	*value = json_object_get(request, "to");
	return json_pack("{s:s}", "type", "cas_ok");
}

static inline void
pass_back(struct node *n, const struct message *reply, void *arg)
{
	(void)n;
	request_reply(arg, reply != NULL ? json_copy(reply->body) : error_body(ERROR_CRASH));
}

/* Lets another node answer a request. */
static inline void
pass_on(struct node *n, const struct message *m, int peer)
{
	node_rpc(n, node_peer(n, peer), json_copy(m->body), PASS_ON_MS, pass_back, node_defer(n, m), NULL);
}

/* Sends a body (stolen) to all other nodes. */
static inline void
tell_all(struct node *n, json_t *body)
{
	for (int i = 0; i < node_count(n); i++)
		if (i != node_index(n))
			node_send(n, node_peer(n, i), json_copy(body));
	json_decref(body);
}

#endif
