/*
 * What a message says, without what differs each time it is said: msg_id and in_reply_to. A type may also have gained
 * further endings "_ok", as it does where every message is acknowledged. Bodies are compared as text, without a tree.
 */
#ifndef NORMAL_BODY_H
#define NORMAL_BODY_H

#include <stddef.h>
#include <stdint.h>

#include "packet.h"

/* The JSON of a body, or its beginning. */
struct body_text {
	const char *bytes;
	size_t length;
};

static inline struct body_text
body_of(const struct packet *packet)
{
	return (struct body_text){packet_body(packet), packet_body_length(packet)};
}

struct normal_body {
	uint64_t hash;
	uint64_t type; /* the hash of its first "type" alone */
	bool is_reply; /* it has in_reply_to, or its type is error or ends in _ok */
};

struct normal_body normal_body_of(struct body_text);
/* Returns whether a body has the type of a request, or one of its numbers. */
bool normal_body_quotes(struct body_text request, struct body_text body);

#endif
