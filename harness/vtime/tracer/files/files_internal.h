/* What the modules behind files.h share. That header has their other functions. */
#ifndef FILES_INTERNAL_H
#define FILES_INTERNAL_H

#include "paths.h"
#include "power.h"

#if TRACER
#define FILES_OUTSIDE_MAX 8 /* a warning names so many files outside the node's directory */

/* A sync, which takes effect when the simulated disk has finished it. */
struct file_sync {
	enum { SYNC_NONE, SYNC_FILE, SYNC_MEMORY, SYNC_ALL } kind;
	const struct thread *thread;
	int fd;                  /* of SYNC_FILE */
	struct file_range range; /* of the file, or of addresses */
	bool with_times;         /* see power_sync() */
};

/* What a node has of files in one run, through all its incarnations. */
struct files {
	const char *directory;
	bool sees_changes;     /* the node may crash, so a kill may come before each call that changes a file */
	bool writes_outside;   /* it has opened a regular file outside the directory for writing */
	char *attic;           /* NULL: the power never fails */
	struct power *power;   /* the same */
	struct file_sync sync; /* that is under way */
	struct buffer moment;  /* "before it writes log", if a kill would interrupt a call now */
	char *outside[FILES_OUTSIDE_MAX]; /* paths that it has written; NULL: a free place */
};

/* A file that a call names. */
struct file_place {
	char path[PATH_MAX]; /* by which eddy reaches it */
	char name[PATH_MAX]; /* absolute, and without symbolic links */
	bool is_inside;      /* the node's directory */
};

static inline struct files *
files_of(const struct thread *t)
{
	return t->machine->guest->lasting;
}

static inline struct power_target
files_target(const struct file_place *place)
{
	return (struct power_target){.path = place->path, .is_inside = place->is_inside};
}

/* Finds the file of a descriptor. Returns false if that is not open. */
bool files_find(const struct thread *, int fd, struct file_place *);
/* Resolves the call's first or second path, as paths_resolve() does. */
bool files_resolve(const struct thread *, int which, char path[PATH_MAX]);
/* Returns whether such a path names something in the node's directory. */
bool files_is_own(const struct thread *, const char *path);
/* Notes a file outside the directory that the node writes. A power failure warns that it is exempt. */
void files_note_outside(const struct thread *, const char *path);
/* Tells the run that the node uses data from before it. A NULL path means that it does not. */
void files_report_leak(const struct thread *, enum leak_kind, const char *path);
/* Returns whether the calls that change files need to be looked at. */
bool files_are_watched(const struct thread *);
/* Sets `moment` to words like "while it syncs", and the file. NULL stands for several files. */
void files_note_moment(const struct thread *, const char *words, const struct file_place *);
/* To be called before a change or a sync, with such words. Returns false if the node is killed first. */
bool files_may_change(struct thread *, const char *words, const struct file_place *);
/* Begins a sync, which may end the turn or the node. */
void files_begin_sync(struct thread *, struct file_sync);

#endif
#endif
