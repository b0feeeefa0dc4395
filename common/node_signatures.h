/*
 * Where nodes may lie, a signature proves to a third node what another has said.
 * These are for tests and stop no attacker: a node's key is derived from its id.
 * eddy's fault `lie` keeps to the rules, and signs with a liar's key only.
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
 * or in_reply_to later, so there sign an object inside the body.
 */
json_t *node_sign(const struct node *, json_t *object);
/* Returns the index of the node that has signed a value (borrowed; may be NULL), or -1 if none has signed it as it is.
 */
int node_verify(const struct node *, json_t *value);

#endif
