/*
 * The contents of a file at some moment, for power.h. A database syncs a large log after each small write, and eddy
 * does not see writes through a mapping. So an image is compared with a view of the file, and only changed pages are
 * copied. Holes are not read, and zeros take no memory.
 */
#ifndef FILE_IMAGE_H
#define FILE_IMAGE_H

#include <stdint.h>

#include "buffer.h"

#define FILE_SECTOR 512            /* a disk writes so many bytes at once */
#define FILE_PAGE   ((size_t)4096) /* and a kernel so many */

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

/* The bytes from one offset up to, but not including, another. */
struct file_range {
	size_t from, to;
};
#define FILE_WHOLE ((struct file_range){0, SIZE_MAX})

/* Zero-initialise before use, which gives the image of an empty file. */
struct file_image {
	char **pages;      /* NULL for one that has only ever had zeros */
	size_t page_count; /* all later ones have only zeros, too */
	size_t length;     /* in bytes */
};

/* Cuts the image, or adds zeros. */
void file_image_resize(struct file_image *, size_t length);
/* Returns its bytes from an offset to the end of that page. */
const char *file_image_at(const struct file_image *, size_t offset);
/* Replaces a part of one page, within its length. Returns whether the page was a hole. */
bool file_image_write(struct file_image *, struct file_range, const char *bytes);
/* Gives it the length of another image. If it grows, the new bytes are those of the other one. */
void file_image_extend(struct file_image *, const struct file_image *other);

/* In the following, `path` leads to the file of the view. It only serves to skip holes, and may be "". */

/*
 * Calls fn for each page's part of the range in which image and file differ, from front to back. The range ends where
 * either of them does. fn may change that part in both.
 */
void file_image_compare(const struct file_image *, const struct file_view *, const char *path, struct file_range,
    void (*fn)(void *arg, struct file_range), void *arg);
/* Copies such a range from the file. Returns whether that has filled a hole. */
bool file_image_copy(struct file_image *, const struct file_view *, const char *path, struct file_range);
/* Makes the image equal to a file. */
void file_image_update(struct file_image *, const struct file_view *, const char *path);
/* Returns whether it is equal already. */
bool file_image_is_current(const struct file_image *, const struct file_view *, const char *path);
/* Frees the memory and leaves the image of an empty file. */
void file_image_free(struct file_image *);

#endif
