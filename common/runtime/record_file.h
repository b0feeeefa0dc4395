/*
 * The file of one node's records: DIR/<node id>.records. Only the host of real
 * processes uses it; the functions block until the disk is done.
 */
#ifndef RECORD_FILE_H
#define RECORD_FILE_H

#include "host.h"

constexpr int RECORD_FILE_ID_MAX = 200; /* characters of a node's id, which becomes part of the file's name */

struct record_file;

/*
 * Opens and locks the file of the node `id`, and appends its contents to
 * `bytes`. Makes the file, and the directory `dir` but none above it, if they do
 * not exist. Returns NULL, and a line in `why`, if that fails, for instance
 * because another process uses the file or the id is no safe file name.
 */
struct record_file *record_file_open(const char *dir, const char *id, struct buffer *bytes, struct buffer *why);
/*
 * Stores what a turn wants stored (host.h). If it fails, returns false and a line
 * in `why`. The file then holds what was synced last, perhaps with a part of what
 * came later; close it, and do not use it again.
 */
bool record_file_store(struct record_file *, const struct storing *, struct buffer *why);
/* Closes and unlocks the file. NULL is allowed. */
void record_file_close(struct record_file *);

#endif
