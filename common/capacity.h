/*
 * Limits on what clients may store. A node that lags is sent the whole state, so if the state were too large to
 * send, that node could never catch up. A write that would exceed a limit gets error 14. Sizes are bytes of JSON.
 *
 * A replicated command carries its limit. So all replicas make the same decision, whatever their options, and a
 * stored command has the same outcome every time it is loaded. A command without a limit is never refused.
 */
#ifndef CAPACITY_H
#define CAPACITY_H

#include "node.h"

#define CAPACITY_REQUEST_BYTES (NODE_LINE_MAX - ((size_t)1 << 20)) /* leaves room for a node to forward it */

/* The usual limits on a state; see node_state_limit(). */
#define CAPACITY_MESSAGE_BYTES (NODE_LINE_MAX / 2) /* for data that is sent in one message */
#define CAPACITY_RAFT_BYTES    ((size_t)256 << 20) /* for a state that Raft sends in chunks */

/* Returns the body of the refusal (a new reference). */
json_t *capacity_refusal(size_t limit);
/* Returns whether the body of a request is within a limit. If it is not, the client has been sent the refusal. */
NODE_NODISCARD bool capacity_admits(struct node *, const struct message *, size_t limit);

/* Adds this node's limit to a command, which must be an object. */
void capacity_bound(struct node *, json_t *command, size_t usual);
/* Returns the size of an object's members. */
int64_t capacity_used(json_t *values);
/* Returns how much that size would grow if the key were set to this value. */
int64_t capacity_growth(json_t *values, const char *key, json_t *value);
/* Adds the growth to *used and returns NULL, or returns a refusal if that would exceed the command's limit. */
json_t *capacity_take(const json_t *command, int64_t *used, int64_t growth);

#endif
