/* Signs with the key of this node, and names signers by their index. */
#include "fingerprint.h"
#include "memory.h"
#include "node.h"

json_t *
node_sign(const struct node *node, json_t *object)
{
	assert(json_is_object(object) && "only objects can be signed");
	json_object_set_new(object, "signer", json_string(node_id(node)));
	fingerprint_sign(object, node_id(node));
	return object;
}

int
node_verify(const struct node *node, json_t *value)
{
	const char *signer = fingerprint_signer(value);

	return signer != NULL ? node_find(node, signer) : -1;
}
