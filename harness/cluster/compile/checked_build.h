/* Compiles and links the checked build of a program in C (common/checked/README.md), for node_source.c. */
#ifndef CHECKED_BUILD_H
#define CHECKED_BUILD_H

#include "c_object.h"

/*
 * Builds the program with as many checks as the compiler and the source allow, and says on stderr which ones it lacks.
 * Returns an exit status: 0, or EXIT_CRASH after it has said why there is no such build.
 */
int checked_build(struct c_object *, const char *output);

enum checked_kind {
	CHECKED_KIND_UNKNOWN,    /* no checked build, or a script that starts one, or one of an earlier release */
	CHECKED_KIND_RUNTIME,    /* it has hooks in eddy's runtime; library_checked_main.c has this number */
	CHECKED_KIND_SANITIZERS, /* it has only the sanitizers */
};

/* Looks into a binary. */
enum checked_kind checked_build_kind(const char *binary);
/* Returns whether a binary has AddressSanitizer, without which it misses most memory errors. */
bool checked_build_has_sanitizer(const char *binary);

#endif
