/* How nodes that may lie send and check signed messages (node_sign()). Arguments are borrowed by default. */
#ifndef SIGNED_H
#define SIGNED_H

#include "node.h"
#include "record_log.h"
#include "sessions.h"

#define SIGNED_MEMBERS 3    /* the members of every message: "type", "signer" and "signature" */
#define SIGNED_TO_ALL  (-2) /* in place of a node's index */

/*
 * Sends a signed message (stolen) to the node with index `to`, or to all nodes. Nothing is sent to this node itself.
 * Nothing is sent while its records are being loaded either, so that loading can repeat the steps that the previous
 * process took.
 */
void signed_send(const struct record_log *, int to, json_t *message);

/* Returns whether a message has exactly this type. */
bool signed_has_type(const json_t *message, const char *type);

/* Reads the id of a request. Returns false unless it is a message of that type, signed by the owner of its session. */
bool signed_read_request(const struct sessions *, json_t *message, const char *type, struct request_id *);

/*
 * Returns whether all nodes in `signatures`, an object {node: signature}, have signed this vote. It rebuilds each
 * voter's message in `vote`, so `vote` is modified.
 */
bool signed_by_all(const struct node *, json_t *vote, json_t *signatures);

#endif
