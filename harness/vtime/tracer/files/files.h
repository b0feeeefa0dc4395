/* The files of a traced node: its directory, the system calls that change it, and what a power failure leaves. */
#ifndef FILES_H
#define FILES_H

#include "harness/os/workdir.h"
#include "harness/vtime/tracer/machine.h"

#if TRACER
#include <limits.h>

/* ---- files.c: what outlasts an incarnation --------------------------------------- */

/* sys_open() only sees the calls with one of these flags. */
#define OPEN_WRITING (O_WRONLY | O_RDWR | O_CREAT)

/* Lends a node an empty directory for one run, and adds --node-files. Returns false with a message in `error`. */
bool files_begin(struct guest *, const char *directory, struct buffer *error);
/* To be called before each turn. Makes changes durable that are old enough by now. */
void files_write_back(struct guest *);
/* To be called when the node has been killed. Under the fault disk it loses what was not synced. */
void files_lose(struct guest *);
/* To be called when the run is over. Copies the files to the store, if there is one. */
void files_end(struct guest *);
/* Puts the directory of a killed node back into its first state. Returns false with a message in `error`. */
bool files_wipe(struct guest *, struct buffer *error);
/* Returns the path of the node's directory. */
const char *files_directory(const struct guest *);
/* Does server_file_bytes(). */
int64_t files_bytes(const struct guest *);
/* To be called when a thread reads from a descriptor, with its fstat(2). */
void files_read(const struct thread *, const struct stat *);
sys_fn sys_open, sys_rename;

/* ---- file_changes.c, file_syncs.c: any of these may end the turn or the node ------- */

struct file_write {
	int fd;
	int64_t offset;       /* -1: the descriptor's position */
	int flags;            /* those of pwritev2(2) */
	size_t length_before; /* of the file; files_begin_write() sets it */
};

/* To be called before any call that may change a file. Returns true if it has made the call, or a kill comes first. */
bool files_change(struct thread *);
/* To be called before a write that eddy makes. Returns whether files_end_write() must follow with its result. */
bool files_begin_write(struct thread *, struct file_write *);
void files_end_write(struct thread *, const struct file_write *, int64_t result);
/* Does fsync(2), or without times fdatasync(2). Returns false for a bad descriptor. */
bool files_sync(struct thread *, int fd, bool with_times);
/* Finishes the sync that has interrupted the last turn, if there is one. */
void files_synced(struct machine *);
sys_fn sys_change, sys_fsync, sys_sync, sys_msync;

/* ---- aio.c: asynchronous reads and writes of files -------------------------------- */

/* To be called when a process has ended, or has called execve(2). */
void aio_forget(struct tracee *);
sys_fn sys_io_setup, sys_io_destroy, sys_io_submit, sys_io_getevents;

/* ---- workdir.c: what is in the working directory of a node ------------------------ */

/* Returns a digest of the names, attributes and times of all that is in a directory, or 0 if it is empty. */
uint64_t workdir_digest(const char *);
/* Calls fn with each entry of fts_read(3), in the order of names. Stops and returns false as soon as fn does. */
bool workdir_walk(const char *, bool (*fn)(void *arg, const FTSENT *), void *arg);
/* Calls fn with the path of each regular file in it, at any depth, in the order of names. */
void workdir_each_file(const char *, void (*fn)(void *arg, const char *path), void *arg);
/* Copies its regular files, if it has any, to a new directory. Returns false with a message in `error`. */
bool workdir_copy(const char *, const char *to, struct buffer *error);
/* Copies an open file to an empty one. Zeros become holes. Returns false with errno set. */
bool workdir_pour(int from, int to);

/* ---- node_files.c: --node-files -------------------------------------------------- */

/* Fills an empty directory with a copy of a folder. Returns false with a message in `error`. */
bool node_files_copy(const char *folder, const char *directory, struct buffer *error);

#endif
#endif
