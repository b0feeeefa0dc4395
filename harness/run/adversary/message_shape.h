/* Tells messages of any protocol apart by their form, whatever numbers and texts they carry. */
#ifndef MESSAGE_SHAPE_H
#define MESSAGE_SHAPE_H

#include <stddef.h>
#include <stdint.h>

/* Two hashes of a body. Messages that play the same part in a protocol have the same ones. */
struct message_shape {
	uint64_t type; /* of its "type" */
	/*
	 * Also of its other keys, and of whether their values are true, false, null or empty: a vote that is granted
	 * differs from one that is refused, and a heartbeat from an append with entries. Objects in the body count as
	 * part of it. Anything deeper is taken for data, and so are keys with digits.
	 */
	uint64_t form;
};

/* The body must be a valid JSON object. Without `by_form` the form is only the type, which is found sooner. */
struct message_shape message_shape(const char *body, size_t length, bool by_form);

#endif
