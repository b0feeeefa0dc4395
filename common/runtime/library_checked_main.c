/*
 * The main() of a node that is built with `pkg-config eddy-node-checked`. It says what eddy would otherwise find out
 * about the sources (harness/cluster/compile/checked_build.c). Only an installation has it, as a library of its own.
 */
#define MEMORY_WATCHED   1 /* those flags have the sanitizers, but this file does not need them */
#define CHECKED_FILES    NULL
#define CHECKED_PROGRAM  library_main_find()
#define CHECKED_SEES_ALL false
#define CHECKED_UNSEEDED 0

#include "library_main.h"

#include "common/checked/checked_main.h"

/* eddy looks for this text in a binary. The number is CHECKED_KIND_RUNTIME. */
const char checked_kind[] = "eddy checked build of kind 1";
