/*
 * A growable array of bytes, for input, output and text. If there is no memory
 * left, the process ends with a message (memory.h).
 */
#ifndef BUFFER_H
#define BUFFER_H

#include <stdarg.h>
#include <stddef.h>
#include <string.h>

/* Zero-initialise before use. `bytes` is NULL while capacity is 0. The contents do not end with a NUL. */
struct buffer {
	char *bytes;
	size_t length, capacity;
};

/* Allocates room for `more` bytes after the contents, for buffer_reserve(). */
void buffer_grow(struct buffer *, size_t more);

/*
 * Makes room for `more` bytes after the contents and returns where they go. Write
 * them there, and then add their number to `length`. The pointer is valid until
 * the next call that appends.
 */
static inline char *
buffer_reserve(struct buffer *buffer, size_t more)
{
	if (buffer->bytes == NULL || buffer->capacity - buffer->length < more)
		buffer_grow(buffer, more);
	return buffer->bytes + buffer->length;
}

static inline void
buffer_append(struct buffer *buffer, const void *bytes, size_t length)
{
	char *to = buffer_reserve(buffer, length);

	if (length > 0)
		memcpy(to, bytes, length);
	buffer->length += length;
}

static inline void
buffer_append_char(struct buffer *buffer, char c)
{
	*buffer_reserve(buffer, 1) = c;
	buffer->length++;
}

static inline void
buffer_append_string(struct buffer *buffer, const char *string)
{
	buffer_append(buffer, string, strlen(string));
}

/* Appends formatted text, without a NUL. */
void buffer_printf(struct buffer *, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
void buffer_vprintf(struct buffer *, const char *fmt, va_list) __attribute__((format(printf, 2, 0)));

/* Removes the first `length` bytes and moves the rest to the front. */
void buffer_consume(struct buffer *, size_t length);

/* Returns the contents as a C string, valid until the next call on this buffer. Its NUL is not counted in `length`. */
const char *buffer_string(struct buffer *);

/* Frees the memory and leaves an empty buffer, which may be used again. */
void buffer_free(struct buffer *);

#endif
