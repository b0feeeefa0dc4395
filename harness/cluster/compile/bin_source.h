/*
 * Builds the program of --bin if it is given as source: a Go folder or file, a Cargo project, or C files. The program
 * has symbols, and is hardly optimised, so that a debugger sees its variables and all its frames.
 */
#ifndef BIN_SOURCE_H
#define BIN_SOURCE_H

#include "harness/value/arena.h"

#define BIN_SOURCE_SLOW_S        10                /* of processor time */
#define BIN_SOURCE_SLOW_VARIABLE "EDDY_SLOW_AFTER" /* sets another number */

enum bin_variant {
	BIN_PLAIN,         /* a binary that leads back to its sources is its own plain build, and is only examined */
	BIN_RACE_DETECTOR, /* only if bin_source_has_race_detector() */
	BIN_CHECKED,       /* only for a program in C that has been compiled: see NODE_CHECKED */
};

/*
 * Builds `bin`, unless it is no source or this command has built it already. An executable script and a name in PATH
 * are no source. Returns an exit status: 0, or after a message EXIT_ARGUMENTS or EXIT_CRASH. With `quiet` it
 * does not say why a compiler fails.
 */
int bin_source_build(const char *bin, enum bin_variant, bool quiet);

/*
 * Returns the absolute path of the program that this process has built from `bin`, or the eddy that has started it;
 * NULL if there is none. The path and its file stay the same until the process that has built it ends.
 */
const char *bin_source_program(const char *bin, enum bin_variant);
/* Lets that be the BIN_CHECKED of a binary, by its absolute path. It does nothing if either is NULL. */
void bin_source_set_checked(const char *plain, const char *checked);

/*
 * Call it at the end of a command. If the runs since the build have been slow, and another build would be faster, it
 * says on stderr how to get one.
 */
void bin_source_advise(void);

/* Returns whether a file or folder is source for which eddy has a recipe. */
bool bin_source_is(const char *path);
/*
 * Returns one word for all C files in a folder (c_program.h), beginning with the entry's file. Any other word stays
 * as it is, and so does a project of Go, Cargo, make or CMake.
 */
const char *bin_source_expand(struct arena *, const char *word);
/* Returns whether eddy can build `bin` with a race detector. For C that is only known after the plain build. */
bool bin_source_has_race_detector(const char *bin);

#endif
