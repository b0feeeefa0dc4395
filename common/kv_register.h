/*
 * One register of the lin-kv workload. A replicated node turns each request into
 * a command, agrees with its peers on the order of commands, and applies them.
 */
#ifndef KV_REGISTER_H
#define KV_REGISTER_H

#include "node.h"

/*
 * Turns a "read", "write" or "cas" request into a command (a new reference). *key
 * becomes the request's key (borrowed). Returns NULL if the request is malformed or
 * too long; it has then been answered with an error.
 */
json_t *register_command(struct node *, const struct message *, json_t **key);

/* Returns whether a command only reads. */
bool register_reads(const json_t *command);

/*
 * Applies a command to a value, which is NULL if there is none. Returns the body
 * of the reply (a new reference). *change becomes the new value (a new reference),
 * or NULL if the command changes nothing. All errors are definite.
 */
json_t *register_apply(const json_t *command, json_t *value, json_t **change);

#endif
