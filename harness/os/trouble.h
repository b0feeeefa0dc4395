/*
 * eddy's own trouble: a full disk, no memory, no descriptors, no further process. It says nothing about the program
 * under test, so it must not become a verdict or a grade. The whole command ends, with one line on stderr and the exit
 * status EXIT_CRASH.
 *
 * A crash of a node has that status, too, so the status cannot carry the news from one of eddy's processes to another.
 * Forked children leave the reason in memory that they share with their parent. An eddy that another one has started
 * exits with TROUBLE_STATUS.
 */
#ifndef TROUBLE_H
#define TROUBLE_H

#include <stdio.h>

#define TROUBLE_STATUS 253
#define TROUBLE_WORDS  "cannot go on: " /* before the reason */
#define TROUBLE_KILLED "one of its processes was killed, as happens if the machine runs out of memory"

/* Begins all this for a command. Until then notes are ignored, and trouble_err() is err(3). */
void trouble_open(void);
/* Call it before an exec: if the new program is eddy, it uses TROUBLE_STATUS. */
void trouble_before_exec(void);
/* Says that eddy has limited the memory and the files of this process. To reach these limits is the nodes' fault. */
void trouble_excuse_limits(void);
/* Returns whether this value of errno comes from such a limit. */
bool trouble_is_excused(int error);

/* Notes a reason, unless there is one already. `error` is a value of errno, whose text is appended, or 0. */
void trouble_note(int error, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
/* Notes that `what` has failed, but only if this value of errno means that the machine lacks something. */
void trouble_note_shortage(int error, const char *what);
/* Returns whether the file system of a path is so full that a program may have failed to write to it. */
bool trouble_disk_is_full(const char *path);

/* Returns whether this process, or any that it shares the memory with, has noted a reason. */
bool trouble_is_noted(void);
/* Ends this process if so. Call it before you judge a run. */
void trouble_check(void);
/* The same after a child that eddy has not killed, with its status of waitpid(2). SIGKILL counts as trouble. */
void trouble_check_child(int status);

/* Note a reason and end this process. They format the reason as err(3) and errx(3) do. */
_Noreturn void trouble_err(const char *fmt, ...) __attribute__((format(printf, 1, 2)));
_Noreturn void trouble_errx(const char *fmt, ...) __attribute__((format(printf, 1, 2)));
/* Does tmpfile(3), and ends this process if that fails. */
FILE *trouble_tmpfile(void);

#endif
