/*
 * The contents of a file at some moment, for power.c. A database syncs a large log after each small write, and eddy
 * does not see where it has written. So an image is compared with a mapping of the file, and only changed blocks are
 * copied. Holes are not read, and zeros take no memory.
 */
#ifndef FILE_IMAGE_H
#define FILE_IMAGE_H

#include <stdbool.h>

#include "common/runtime/buffer.h"

/* A mapping of a file. Like a descriptor it keeps the inode's number from being reused, but `ulimit -n` ignores it. */
struct file_view {
	char *bytes;
	size_t length;
};

/* Maps a regular file, with a length of 0. Returns false if it cannot be read. */
bool file_view_open(struct file_view *, const char *path);
/* Sets the length. It must be the file's present one whenever the view is read. */
void file_view_resize(struct file_view *, size_t length);
void file_view_close(struct file_view *);

/* Zero-initialise before use, which gives the image of an empty file. */
struct file_image {
	char **blocks; /* NULL for one that has only zeros */
	size_t length; /* in bytes */
};

/* Makes the image equal to a file. `path` leads to the file of the view. */
void file_image_update(struct file_image *, const struct file_view *, const char *path);
/* Returns whether it is equal already. */
bool file_image_is_current(const struct file_image *, const struct file_view *, const char *path);
/* Appends its bytes to a buffer. */
void file_image_read(const struct file_image *, struct buffer *);
/* Frees the memory and leaves the image of an empty file. */
void file_image_free(struct file_image *);

#endif
