/* A liar chooses what it signs. So a signature alone does not make a message fit to be passed on. */
#include "signed.h"

#include <string.h>

void
signed_send(const struct record_log *records, int to, json_t *message)
{
	struct node *n = records->node;

	for (int peer = 0; peer < node_count(n) && !records->loading; peer++)
		if (peer != node_index(n) && (to == peer || to == SIGNED_TO_ALL))
			node_send(n, node_peer(n, peer), json_incref(message));
	json_decref(message);
}

/* The length counts, too: a JSON string may go on after a NUL. */
bool
signed_has_type(const json_t *message, const char *type)
{
	const json_t *member = json_object_get(message, "type");

	return json_string_length(member) == strlen(type) && strcmp(json_string_value(member), type) == 0;
}

static bool
is_deeper_than(json_t *value, int depth)
{
	const char *key;
	json_t *item;
	size_t i;

	if (depth < 0)
		return true;
	json_array_foreach (value, i, item)
		if (is_deeper_than(item, depth - 1))
			return true;
	json_object_foreach (value, key, item)
		if (is_deeper_than(item, depth - 1))
			return true;
	return false;
}

/* A liar could nest a request so deeply that it can be read by itself, but not inside another message. */
bool
signed_read_request(const struct sessions *sessions, json_t *message, const char *type, struct request_id *id)
{
	if (!signed_has_type(message, type) || !sessions_read(sessions, message, id))
		return false;
	if (node_verify(sessions->node, message) != sessions_owner(*id))
		return false;
	return !is_deeper_than(message, NODE_DEPTH_MAX);
}

bool
signed_by_all(const struct node *n, json_t *vote, json_t *signatures)
{
	const char *signer;
	json_t *signature;

	json_object_foreach (signatures, signer, signature) {
		json_object_set_new(vote, "signer", json_string(signer));
		json_object_set(vote, "signature", signature);
		if (node_verify(n, vote) == -1)
			return false;
	}
	return true;
}
