/*
 * The requests of clients: the schemas that their replies must fit, closed ones
 * as in maelstrom.client/defrpc, and the names of error codes.
 */
#ifndef RPC_H
#define RPC_H

#include <stdint.h>

#include "harness/value/value.h"

enum schema {
	SCHEMA_END,
	SCHEMA_ANY,
	SCHEMA_INT,   /* an integer of any size */
	SCHEMA_ARRAY, /* an array of anything */
	SCHEMA_INTS,  /* a map from anything to integers */
	SCHEMA_LOGS,  /* a map from anything to arrays of [integer, anything] */
};

struct field {
	const char *name;
	enum schema type;
};

#define RPC_FIELDS_MAX 4

/*
 * The type of a request, and the type and fields of its reply. Every reply also has the integer in_reply_to, and may
 * have the integer msg_id. No other key is allowed.
 */
struct rpc {
	const char *request, *reply;
	struct field fields[RPC_FIELDS_MAX]; /* of the reply; all are required */
};

/* Returns the body {"type": rpc->request, ...} with the pairs of `fields`, a map or NULL. */
const struct value *rpc_body(struct arena *, const struct rpc *, const struct value *fields);

/* Returns whether a body fits the schema of the reply. If not, `why` gets the reason in one line. */
bool rpc_fits(const struct rpc *, const struct value *body, struct buffer *why);

#define ERROR_NAME_NOT_A_MEMBER "not-a-member" /* error 40 in a run with the fault `membership` */

/*
 * Returns Maelstrom's name of an error code, "abort" for 14, or "unknown", and sets whether the error is definite: the
 * operation has not happened and never will.
 */
const char *error_name(int64_t code, bool *definite);
/* The same for the body of an error message, whose code may be missing or no integer. */
const char *error_body_name(const struct value *body, bool *definite);
/* Returns whether some code has that name. */
bool error_is_named(const char *name);

#endif
