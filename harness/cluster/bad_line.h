/*
 * Words the violations of the protocol that one line of a node's stdout can be. The cause of each replaces what the
 * buffer holds, and lives as long as that does.
 */
#ifndef BAD_LINE_H
#define BAD_LINE_H

#include "protocol.h"

enum bad_address {
	BAD_SRC,   /* it does not exist */
	BAD_DEST,  /* the same */
	BAD_GONE,  /* the src is a client that has been closed */
	BAD_SELF,  /* it is a reply whose src is a client, and whose dest is the node itself */
	BAD_LATE,  /* the receiver is a client that has been closed */
	BAD_TWICE, /* it is the client of init, which has had its reply */
	BAD_EARLY, /* it is a node that has not started yet; this is only a warning */
};

/* Returns whether a line has only blanks. */
bool bad_line_is_empty(const char *line, size_t length);
/* For such a line. The violation quotes the line before it, unless that is NULL. */
struct breach bad_line_empty(struct buffer *cause, const char *before, size_t length);
/* For any other line that is no message. `why` is what envelope_parse() has said. */
struct breach bad_line_unreadable(struct buffer *cause, const char *line, size_t length, const char *why);
/*
 * For a line that has more than blanks after its message, which ends after `used` bytes. The rest is lost. That is an
 * error if the rest has another message, and otherwise a warning.
 */
struct breach bad_line_rest(struct buffer *cause, const char *line, size_t length, size_t used);
/*
 * Returns whether a body, which may be NULL, has in_reply_to or the type of a reply. A node may send itself any other
 * message under a client's name, for example to pass on a request.
 */
bool bad_line_is_reply(const struct value *body);
/* For a message with this id as its src or dest. The caller adds the line. */
struct breach bad_line_address(struct buffer *cause, enum bad_address, const char *id, size_t length);

#endif
