/*
 * The main() of the usual checked build, which has the sanitizers and the hooks. eddy comes with its object file, since
 * this takes as long to compile as a small node. harness/cluster/compile/checked_build.c defines the constants.
 */
extern const char *const checked_files, *const checked_sees_all;
extern const struct program *const checked_program;

#define MEMORY_WATCHED   1
#define CHECKED_FILES    checked_files
#define CHECKED_PROGRAM  checked_program
#define CHECKED_SEES_ALL (checked_sees_all != NULL)
#define CHECKED_UNSEEDED 0

#include "common/checked/checked_main.h"
