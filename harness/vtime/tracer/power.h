/*
 * Power failures for the real files in a node's directory. eddy keeps a copy of each file as it was last synced or
 * written back, and a list of the renames since then. A failure goes back to that, or a part of the way.
 *
 * It only leaves what POSIX allows and a disk can do, and is as kind as ext4 in these points: a sector is written
 * whole, a file grows in order, new and deleted names are durable at once, and any sync makes all earlier renames
 * durable.
 */
#ifndef POWER_H
#define POWER_H

#include "common/runtime/buffer.h"
#include "harness/value/random.h"

#define POWER_SECTOR   512
#define POWER_FILE_MAX ((size_t)64 << 20) /* a larger file loses nothing */

struct power;

/* Starts to follow a directory, which is durable. `attic` is an empty one on its file system. Both are borrowed. */
struct power *power_new(const char *directory, const char *attic, uint64_t seed, int index);
void power_free(struct power *); /* NULL is allowed */

/*
 * Lets time pass, and writes old changes back. Call it before the node runs and before a failure. Time is divided into
 * periods of half of `writeback`, and a change is durable when the period after its own ends. So a change that is as
 * old as `writeback` is never lost, and one of half that age always can be. Without these calls only syncs count.
 */
void power_advance(struct power *, int64_t now, int64_t writeback);

/* In the following, a path may be any that leads to the file now, like /proc/7/fd/3. */

/* Makes a file or directory durable. NULL: all of them. */
void power_sync(struct power *, const char *path);
/* Notes that a file has been opened for writing, with these flags of open(2). */
void power_opened(struct power *, const char *path, int flags);
/* Notes that a file has got a new length without a write. If it has grown, it did so all at once. */
void power_resized(struct power *, const char *path, size_t before);
/* Does rename(2), and returns 0 or -errno. The paths are absolute, and stay valid when the node has ended. */
int power_rename(struct power *, const char *from, const char *to);

/* Lets the power fail, after all processes of the node have ended. Appends a line for each loss. */
void power_fail(struct power *, struct buffer *losses);

#endif
