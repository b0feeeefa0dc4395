/*
 * When nodes may lie, a signature proves to a third node what another node has
 * said. These signatures are for tests, and would not stop an attacker, because
 * a node's key is derived from its id. eddy's fault `lie` plays by the rules,
 * and signs only with a liar's key.
 *
 * node.h includes this header.
 */
#ifndef NODE_SIGNATURES_H
#define NODE_SIGNATURES_H

#include <jansson.h>

struct node;

/*
 * Adds "signer" and "signature" to an object, and returns the same object. The
 * signature covers all other members, in any order. RPCs and replies get a msg_id
 * or in_reply_to later, so for those, sign an object inside the body rather than
 * the body itself.
 */
json_t *node_sign(const struct node *, json_t *object);
/*
 * Returns the index of the node that signed a value (borrowed; may be NULL). Returns -1
 * if no node signed the value in its present form.
 */
int node_verify(const struct node *, json_t *value);

#endif
