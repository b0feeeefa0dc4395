/*
 * The file that --bin names: finds it, and explains in plain words why the
 * kernel cannot run it and what to do. It recognises programs for other systems,
 * scripts without their interpreter, archives, and other common mistakes.
 */
#ifndef PROGRAM_FILE_H
#define PROGRAM_FILE_H

#include "buffer.h"

#define NODE_DIRECTORY "/tmp" /* where a program runs that has no directory of its own, as under Maelstrom */

/*
 * Finds the program to run for `bin`. As in Maelstrom an executable file of that path comes first, and its path is made
 * canonical; otherwise a name without a slash is looked up in PATH. Returns a path that the caller frees, or NULL with
 * one line in `error`.
 */
char *program_find(const char *bin, struct buffer *error);

/* Returns whether program_find() takes it from PATH. */
bool program_is_in_path(const char *bin);

/*
 * Returns the index of the first argument that names an existing file by a relative path, most likely the script of an
 * interpreter: the node, which runs elsewhere, may not find it. Returns -1 if there is none, or if the first file is
 * named by an absolute path.
 */
int program_script(char *const args[]);

/* Returns whether these two words of a command line are a Python interpreter and its flag -m. */
bool program_is_module_flag(const char *before, const char *word);
/* Returns whether the program is Python, and its arguments run a module of the current directory with -m. */
bool program_runs_local_module(const char *bin, char *const args[]);

/* Returns whether the program that program_find() finds has this text in its file, with the NUL that ends it. */
bool program_has_text(const char *bin, const char *text);
/* Returns whether that program is built on the runtime in common/. */
bool program_has_runtime(const char *bin);

/* Returns whether a file that the kernel refuses to execute is text, so that a shell may run it. */
bool program_is_text(const char *path);

/*
 * For a file that was started but may have been run by the wrong interpreter: appends a line if its "#!" is missing, or
 * hidden behind a byte order mark, or if its lines end with carriage returns. Appends nothing if it looks right.
 */
void program_doubt(const char *path, struct buffer *);

/* Appends ": <reason>; <what to do>" for the error number that execve(2) gave for the file. */
void program_explain(const char *path, int error, struct buffer *);

#endif
