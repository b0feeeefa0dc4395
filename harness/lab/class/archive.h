/*
 * Unpacks archives that are not trusted. bsdtar only turns an archive into a stream in the format of GNU tar. eddy
 * writes the files itself, so that it can keep to limits, and nothing leaves the folder.
 */
#ifndef ARCHIVE_H
#define ARCHIVE_H

#include <stdint.h>
#include <stdio.h>

#include "harness/value/arena.h"

/* Limits, and how much of them is used. Several archives may share them. Litter counts, though it is not written. */
struct archive_room {
	int64_t bytes_max, entries_max;
	int64_t bytes, entries;
};

/* Returns the length of the name without a suffix such as .zip or .tar.gz, or 0 if it has none of these. */
size_t archive_stem(const char *name);

/*
 * Unpacks a zip, tar, 7z or RAR file, given by its absolute path, into an empty folder. A symbolic link becomes one
 * that leads nowhere. Returns NULL, or why the archive is refused, in words that can follow its name. The folder may
 * then have a part of the files.
 */
const char *archive_unpack(struct arena *, const char *archive, const char *folder, struct archive_room *);
/* The same for a stream in the format of GNU tar. */
const char *archive_read(struct arena *, FILE *, const char *folder, struct archive_room *);

#endif
