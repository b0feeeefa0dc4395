/*
 * A record as a line of JSON. Workers send such lines, and the parts of a sweep keep them. Seeds are strings, since
 * readers of JSON round large numbers. A text that is not UTF-8 is an array of its bytes. A line leaves out the members
 * that are zero or empty, and the findings that are no warnings.
 */
#ifndef RECORD_JSON_H
#define RECORD_JSON_H

#include <jansson.h>

#include "record.h"

#define RECORD_JSON_MAX (64 << 20)             /* bytes */
#define RECORD_TEXT_MAX (RECORD_JSON_MAX / 16) /* bytes at the end of a text that are kept */

/* Appends the line of a record. */
void record_json_put(struct buffer *, const struct record *);
/* Fills in a record, which the caller frees. Returns false, and leaves it empty, if the line is NULL or damaged. */
bool record_json_get(const json_t *line, struct record *);

/* ---- for other lines in the same file ---- */

/* Appends an object as a line, and steals it. */
void record_json_write_new(struct buffer *, json_t *);
/* Returns the object in a line, or NULL. */
json_t *record_json_parse(const struct buffer *);

/* Each returns a new value. */
json_t *record_json_seed(uint64_t);
json_t *record_json_bytes(const char *, size_t length);
json_t *record_json_text(const char *);

/* Each returns whether the value has that form. Only the bytes may be missing. They are appended. */
bool record_json_get_seed(const json_t *, uint64_t *);
bool record_json_get_bytes(const json_t *, struct buffer *);
bool record_json_get_text(const json_t *, struct arena *, const char **);

#endif
