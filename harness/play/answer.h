/* Writes the lines of an answer to the page. Each is an object of JSON with a "type". */
#ifndef ANSWER_H
#define ANSWER_H

#include <stdio.h>

#include "harness/value/value.h"

/* Set `out`, and leave the rest zero. */
struct answer_writer {
	FILE *out;
	size_t bytes;       /* written so far */
	struct arena arena; /* for what a line needs; answer_end() empties it */
	struct value *line;
	struct {
		FILE *stream;
		char *bytes;
		size_t length;
	} text; /* of answer_open_text() */
};

void answer_begin(struct answer_writer *, const char *type);
/* These add a member to the line. A NULL text adds nothing. */
void answer_value(struct answer_writer *, const char *name, const struct value *);
void answer_text(struct answer_writer *, const char *name, const char *text);
void answer_number(struct answer_writer *, const char *name, int64_t);
/* Adds a value as a string of EDN. One of more than `max` bytes loses its middle. */
void answer_edn(struct answer_writer *, const char *name, const struct value *, size_t max);
/* What is written to the stream between these two calls becomes a member, unless it is nothing. */
FILE *answer_open_text(struct answer_writer *);
void answer_close_text(struct answer_writer *, const char *name);
/* Writes and flushes the line. */
void answer_end(struct answer_writer *);

/* Writes a whole line whose only other member is "text". */
void answer_say(struct answer_writer *, const char *type, const char *text);
void answer_free(struct answer_writer *);

#endif
