/*
 * The disk of a simulated node. It survives when the node is killed, but may
 * lose what was not synced, as a real disk does when the power fails.
 */
#ifndef DISK_H
#define DISK_H

#include <stdint.h>

#include <stdint.h>

#include "common/runtime/storing.h"

struct disk;

/*
 * Creates an empty disk. What it loses in a crash is drawn from a random stream of its own, derived from both numbers.
 */
struct disk *disk_new(uint64_t seed, int index);
void disk_free(struct disk *); /* NULL is allowed */

/* Appends the whole contents, for host->load(). */
void disk_load(const struct disk *, struct buffer *);

/* Returns how many bytes that is. */
size_t disk_size(const struct disk *);
/* Returns how many bytes the node has ever asked to store, in new records and in replacements. */
uint64_t disk_stored(const struct disk *);

/* Stores what a turn of the node asks for, at once and without faults. */
void disk_store(struct disk *, const struct storing *);
/*
 * The same in two steps, for a disk that may fail and takes time to sync.
 * disk_write() appends the new bytes, which are not durable yet. Returns false if
 * the write failed, by a fault: then any part of the bytes may have been
 * appended. A replacement is not written in this step.
 * disk_sync() is called when the sync is over. It makes the bytes durable, or
 * replaces the old contents. It cannot fail, and does nothing if the node asked
 * for no sync.
 */
bool disk_write(struct disk *, const struct storing *);
void disk_sync(struct disk *, const struct storing *);
/* Draws how long the next sync takes, in nanoseconds; 0 unless a fault makes the disk slow. */
int64_t disk_sync_time(struct disk *);

/* Lets `permille` of 1000 writes fail from now on, and syncs take `sync_ms` on average. 0 and 0 end both faults. */
void disk_disturb(struct disk *, int permille, int64_t sync_ms);
/* Returns how many calls of disk_write() have met one of these faults. */
uint64_t disk_disturbances(const struct disk *);

/*
 * Applies a power failure. Of the bytes that were not synced, none, all, or a random number of the oldest ones survive:
 * a record may be torn at any byte.
 */
void disk_crash(struct disk *);
/* Removes all that is on the disk. */
void disk_wipe(struct disk *);

#endif
