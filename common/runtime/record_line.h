/*
 * The format of stored records, and how to tell a write that was not finished from damage.
 *
 * Each record is one line: a CRC-32 in eight hexadecimal digits, a space, the text that the checksum covers, a newline.
 * That text is compact JSON, indented by a few spaces that say how the line was written. To JSON they mean nothing, so
 * a reader that does not know them still reads every record.
 *
 * The first line of a real file is its identity, and begins with the member "synced": so many bytes of the file have
 * been on the disk, at least. The number has a fixed width, and lies in the same sector as the line's checksum. So it
 * can be overwritten in place, and a power failure leaves the old line or the new one.
 */
#ifndef RECORD_LINE_H
#define RECORD_LINE_H

#include <jansson.h>

#include "buffer.h"

constexpr int RECORD_SYNCED_BYTES = 64; /* the checksum and the number lie within so many bytes of the first line */

/* How a line was written. The value is its indentation. */
enum record_kind {
	RECORD_UNMARKED,      /* formats 1 and 2 do not say */
	RECORD_APPENDED,      /* all before it was on the disk already */
	RECORD_OVERTAKING,    /* appended behind a line that was not synced: it may reach the disk before that one */
	RECORD_REPLACED,      /* part of a file that was synced before it got its name, and so is the next line */
	RECORD_REPLACED_LAST, /* the last such line */
};

/* A line as it was found. It points into the bytes that it was read from. */
struct record_line {
	const char *start, *json;
	size_t length, json_length; /* without the newline */
	enum record_kind kind;
};

/* Appends the line of a record. Returns the length of its JSON. */
size_t record_line_write(struct buffer *, enum record_kind, json_t *record);
/* Appends the first line of a file. Borrows the identity. */
void record_line_write_first(struct buffer *, enum record_kind, json_t *identity, size_t synced);
/* Appends a line with the record of another one. */
void record_line_copy(struct buffer *, enum record_kind, const struct record_line *);
/* Returns the line at *at, which must lie within the bytes, and moves *at to the next one. Checks nothing. */
struct record_line record_line_next(const struct buffer *, size_t *at);

/* What a file holds. Unless there is damage, all behind the intact lines is a write that was not finished. */
struct record_survey {
	size_t lines, bytes; /* that are intact, from the beginning on */
	const char *damage;  /* why no power failure can have left the next line as it is; or NULL */
	bool is_shortened;   /* the damage is only that the file ends too early */
};

struct record_survey record_line_survey(const struct buffer *file);

#endif
