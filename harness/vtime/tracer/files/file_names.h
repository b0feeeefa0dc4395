/*
 * Changes of the names and modes in a node's directory, and how to undo them. A file that loses its last name waits in
 * the attic, a directory on the same file system, until that change is durable.
 */
#ifndef FILE_NAMES_H
#define FILE_NAMES_H

#include <sys/stat.h>

#include "buffer.h"
#include "harness/value/number_map.h"

/* Set the first two members, which are borrowed, and zero the others. */
struct file_names {
	const char *directory, *attic;
	uint64_t attic_names;    /* that have been used */
	struct number_map modes; /* by inode: what file_names_lock() sets */
};

enum name_action {
	NAME_CREATE,
	NAME_REMOVE,
	NAME_RENAME,
	NAME_MOVE_IN, /* a rename from outside the directory */
	NAME_EXCHANGE,
	NAME_CHMOD,
};

struct name_change {
	enum name_action action;
	char *path, *from;  /* absolute, and without symbolic links. `from` is "" unless something is renamed */
	struct stat before; /* of what `path` was; zero: there was nothing */
	char *spare;        /* another name of that, if the change takes `path` from it; NULL: none */
};

/* Returns a path of the directory as the node would write it. */
const char *file_names_relative(const char *directory, const char *path);

/* Give eddy access to all in the directory, and put the modes back. The node must not run in between. */
void file_names_unlock(struct file_names *);
void file_names_lock(struct file_names *);

/* Keeps what is needed to undo a change that is about to happen. A creation may have happened already. */
struct name_change *file_names_prepare(struct file_names *, enum name_action, const char *path, const char *from);
/* Undoes the latest change in the unlocked directory, and appends a clause that says so. Returns false if it cannot. */
bool file_names_undo(struct file_names *, const struct name_change *, struct buffer *words);
/* Frees a change that has failed, is durable or is undone. */
void file_names_forget(const struct file_names *, struct name_change *);

#endif
