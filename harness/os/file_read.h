/* Reads files into buffers. Every caller says how much it is willing to read. */
#ifndef FILE_READ_H
#define FILE_READ_H

#include <stdint.h>
#include <stdio.h>

#include "buffer.h"

#define FILE_READ_ALL SIZE_MAX /* as `max`: no limit */

/*
 * Appends the rest of a stream, but at most `max` bytes. To find out whether there are too many, ask for one more than
 * you allow. Returns false, and sets errno, if reading fails; what came before that stays in the buffer.
 */
bool file_read_stream(struct buffer *, FILE *, size_t max);
/* The same for the beginning of a file. It also fails if the file cannot be opened. */
bool file_read(struct buffer *, const char *path, size_t max);

/* As the two above, but they read the last `max` bytes of the file. */
bool file_read_stream_end(struct buffer *, FILE *, size_t max);
bool file_read_end(struct buffer *, const char *path, size_t max);

/* These return whether a path, which may be NULL, leads to a regular file, or to a folder. */
bool file_is_regular(const char *path);
bool file_is_folder(const char *path);

#endif
