/*
 * Power failures for the real files in a node's directory, modelled on ext4 with data=ordered and noauto_da_alloc.
 * See Pillai et al., "All File Systems Are Not Created Equal" (OSDI 2014), sections 4.4 and 4.5.
 *
 * Changes of names, modes and lengths form one ordered log, and a failure keeps a prefix of it. Written bytes reach the
 * disk apart from that, in any order (cached_file.h).
 *
 * A file is durable until the node first opens it for writing. A file outside the directory loses nothing and has no
 * part in the log. But if it began empty, eddy notes what is synced of it, since it may still move in.
 */
#ifndef POWER_H
#define POWER_H

#include "file_image.h"
#include "file_names.h"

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

/* Call these around a change in the directory. The arguments are those of file_names_prepare(). */
struct name_change *power_begin_change(struct power *, enum name_action, const char *path, const char *from);
void power_end_change(struct power *, struct name_change *, bool has_happened);

/* A file or directory as a system call finds it. */
struct power_target {
	const char *path; /* any that leads to it now, like /proc/7/fd/3 */
	bool is_inside;   /* the directory */
};

/* Call this before the contents of a file can first change. Further calls do nothing. */
void power_follow(struct power *, struct power_target);
/* Call these after a write, and after a call that sets the length. `before` is the length that the file had. */
void power_written(struct power *, struct power_target, size_t before);
void power_resized(struct power *, struct power_target, size_t before);

/*
 * Makes a range of a file durable, and the log up to the file's last entry. If ext4 would have to commit its journal,
 * all of the log becomes durable: for a directory, for a file that needs more room, and for one that was written if
 * its times count, as they do for fsync(2) but not for fdatasync(2).
 */
void power_sync(struct power *, struct power_target, struct file_range, bool with_times);
/* The same, without times, for a mapped file. The path may no longer lead to it. */
void power_sync_mapped(struct power *, ino_t, struct power_target, struct file_range);
/* Makes everything durable. */
void power_sync_all(struct power *);

/* Lets the power fail, after all processes of the node have ended. Appends a clause and a NUL for each loss. */
void power_fail(struct power *, struct buffer *losses);

#endif
