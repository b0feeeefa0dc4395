/* Turns text as editors, web pages and programs of Windows write it into plain UTF-8. */
#ifndef TEXT_ENCODING_H
#define TEXT_ENCODING_H

#include "buffer.h"

/*
 * Removes a byte order mark, and converts UTF-16 of either byte order, with or without a mark. Other text stays as it
 * is. Halves of surrogate pairs without the other half become U+FFFD.
 */
void text_to_utf8(struct buffer *);

/*
 * Does text_to_utf8(), and more:
 * - A CR without an LF behind it becomes an LF.
 * - No-break spaces, byte order marks of files that were joined, and a terminal's codes for colours become blanks,
 *   unless they are between `quotes`.
 * - NULs at the end go. A file system leaves them after a crash.
 */
void text_tidy(struct buffer *, const char *quotes);

#endif
