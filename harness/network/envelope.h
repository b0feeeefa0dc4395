/*
 * Splits a line that a node printed into sender, receiver and body, and checks it as Maelstrom does
 * (maelstrom.process/parse-msg). It builds no tree: the body is passed on as the bytes in which it
 * came.
 */
#ifndef ENVELOPE_H
#define ENVELOPE_H

#include <stddef.h>
#include <stdint.h>

#include "buffer.h"

/* Zero-initialise once, then reuse it from line to line. */
struct parsed_envelope {
	bool allows_session;     /* set it if a node may pass on a client's "session" (net_has_sessions()) */
	int64_t session;         /* 0: the line has none */
	struct buffer src, dest; /* decoded; buffer_string() ends them with a NUL */
	/* points into the line or into `clean`; "{}" where Maelstrom assumes an empty body */
	const char *body;
	size_t length;
	struct buffer clean; /* a corrected copy of the line, if it could not be passed on as it was */
	size_t dirty_length; /* of the JSON that `clean` was made from; 0: the line needed no correction */
	size_t used;         /* the bytes of the line up to the end of the message */
	struct buffer why;   /* memory for a reason */
};

/*
 * Returns NULL if Maelstrom would accept the line, else the reason in words, for the report.
 * Refused are: text that is not JSON, JSON that is not an object, a key other than id, src, dest
 * and body, a src or dest that is not a string, an id that is not an integer, and a body that is
 * not an object. The whole line must be JSON within Jackson's limits. Anything after the object is
 * left to the caller, and Jackson ignores it.
 *
 * Some text is accepted by Maelstrom but printed differently, and is replaced in the same way here:
 * malformed UTF-8 by U+FFFD, a lone surrogate by '?', a bare control character in a string by its
 * escape. A carriage return ends a line for Maelstrom, so it is refused. So is an array
 * of pairs, which needs envelope_fold_pairs().
 *
 * The line must stay in memory as long as `body` is used. A reason lasts until the next call.
 */
const char *envelope_parse(struct parsed_envelope *, const char *line, size_t length);
/* For a line that has just been accepted: gives the body its lone surrogates back. */
void envelope_restore_surrogates(struct parsed_envelope *, const char *line);
/*
 * Maelstrom takes an array of [key, value] pairs for an object, as a message and as its body. This appends the line
 * with objects in their place. Returns false if the line begins with neither an object nor such an array.
 */
bool envelope_fold_pairs(struct buffer *, const char *line, size_t length);
void envelope_free(struct parsed_envelope *);

#endif
