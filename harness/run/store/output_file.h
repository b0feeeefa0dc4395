/*
 * Writes the files and folders of a stored run. A failure appends one line, with the path, to `error`, and leaves its
 * reason in errno.
 */
#ifndef OUTPUT_FILE_H
#define OUTPUT_FILE_H

#include <stdio.h>

#include "harness/value/value.h"

/* Appends that line for errno, which it keeps, and returns false. The name may be empty. */
bool output_complain(struct buffer *error, const char *folder, const char *name);

/* Creates the file in the folder. Returns NULL if that fails; output_close() then tells why. */
FILE *output_open(const char *folder, const char *name);
/* Closes what output_open() returned. Returns whether the file was written completely. */
bool output_close(FILE *, const char *folder, const char *name, struct buffer *error);
/* Write a whole file, and return the same. A NULL value writes none. */
bool output_text(const char *folder, const char *name, const char *text, struct buffer *error);
bool output_json(const char *folder, const char *name, const struct value *, struct buffer *error);

/* Both return whether the folder, or the symbolic link, is there now. A folder gets its parents, too. */
bool output_folder(const char *path, struct buffer *error);
bool output_link(const char *path, const char *target, struct buffer *error);

#endif
