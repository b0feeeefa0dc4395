/*
 * A store for lin-kv that performs each request once. It is one JSON object, so that it is easy to store and to send:
 * {"values": {KEY: VALUE}, "last": {CLIENT: [MSG_ID, REPLY]}}.
 */
#ifndef ONCE_H
#define ONCE_H

#include "planted.h"

static inline json_t *
once_new(void)
{
	return json_pack("{s:{}, s:{}}", "values", "last");
}

/* Returns the client's last msg_id and its reply, or NULL. */
static inline json_t *
once_last(const json_t *store, const char *client)
{
	return json_object_get(json_object_get(store, "last"), client);
}

static inline void
once_forget(json_t *store, const char *client)
{
	json_object_del(json_object_get(store, "last"), client);
}

/* Returns the reply (a new reference), or NULL if the request is stale. */
static inline json_t *
once_perform(json_t *store, const char *client, const json_t *request)
{
	const json_t *last = once_last(store, client);
	const json_int_t msg_id = member(request, "msg_id");
	const struct key key = key_of(request);
	json_t *values = json_object_get(store, "values");
	json_t *value = json_object_get(values, key.text);
	json_t *reply;

	if (last != NULL && msg_id <= item(last, 0))
		return msg_id == item(last, 0) ? json_copy(json_array_get(last, 1)) : NULL;
	reply = kv_apply(request, &value);
	if (value != NULL)
		json_object_set(values, key.text, value);
	json_object_set_new(json_object_get(store, "last"), client, json_pack("[I, o]", msg_id, json_copy(reply)));
	return reply;
}

#endif
