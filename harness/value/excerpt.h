/* Shortens long text for people by cutting out its middle, since the beginning or the end often gives the reason. */
#ifndef EXCERPT_H
#define EXCERPT_H

#include "value.h"

/*
 * Appends `length` bytes of text. If that is more than `max`, it appends the beginning and the end,
 * together about `max` bytes. Characters and numbers are never cut in two.
 */
void excerpt_text(struct buffer *, const char *text, size_t length, size_t max);
/* The same for text like JSON. It cuts between words, numbers and members where it can, so none seems shorter. */
void excerpt_items(struct buffer *, const char *text, size_t length, size_t max);
/* As excerpt_text(), for a value written as JSON. */
void excerpt_json(struct buffer *, const struct value *, size_t max);
/* The same for a value, written as EDN. */
void excerpt_edn(struct buffer *, const struct value *, size_t max);

#endif
