/*
 * Gives a node outside this tree GNU's functions. Each header of glibc begins with <features.h>, and finds this one.
 * The flag -D_GNU_SOURCE would clash with a program that defines the macro itself.
 */
#ifndef _GNU_SOURCE
#define _GNU_SOURCE /* NOLINT: the name is reserved for this use */
#endif

#include_next <features.h>
