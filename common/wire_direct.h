/*
 * Converts declared messages (wire.h) directly between a struct and a line of text, without building a JSON object
 * for the body. The bytes and the checks are the same as with wire_message() and WIRE_READ(). This pays off for
 * the messages that a protocol sends most often.
 */
#ifndef WIRE_DIRECT_H
#define WIRE_DIRECT_H

#include "decode.h"
#include "wire.h"

/*
 * Sends the same line as node_send() would for wire_message(), with the members of a second table and struct added;
 * `more` may be NULL. No name may occur twice, be "type", or need an escape in JSON. Borrows all arguments.
 */
void wire_direct_send(struct node *, const char *dest, const struct wire_type *, const void *from,
    const struct wire_member *more, const void *more_from);

/*
 * Tells the runtime that this handler reads messages only with the two functions below, and does not defer them.
 * From then on, the messages that it gets from other nodes may have a NULL body. A node has one such handler at
 * most.
 */
void wire_direct_handler(struct node *, handler_fn *);

/* Returns a member of a message's body, or NULL. It is borrowed until the handler returns. */
json_t *wire_direct_get(const struct node *, const struct message *, const char *name);

/* Like WIRE_READ(), for a message with or without a body. WIRE_WHOLE and WIRE_EXACTLY work, but build an object. */
#define WIRE_DIRECT_READ(node, rows, message, to) \
	wire_direct_read(node, rows, sizeof(rows) / sizeof((rows)[0]), sizeof((rows)[0]), message, to)
const void *wire_direct_read(
    struct node *, const void *rows, size_t count, size_t row_size, const struct message *, void *to);

/* Like node_next_record(), but makes no object. decoded_get() returns a member, and decoded_body() the whole record. */
struct decoded *wire_direct_next_record(struct node *);
/* Like wire_decode(), for such a record. To pass an object instead, make it the `body` of a zeroed struct decoded. */
bool wire_direct_decode(const struct node *, const struct wire_member *, struct decoded *, void *to);

#endif
