/*
 * The few functions of glibc that this project uses, and that macOS or a BSD lacks or
 * defines otherwise. The portable build puts this in front of every file, on Linux, too.
 */
#ifndef COMPAT_H
#define COMPAT_H

#ifdef __APPLE__
#define _XOPEN_SOURCE 700 /* without it a ucontext_t has no room for the registers */
#define _DARWIN_C_SOURCE
#pragma clang diagnostic ignored "-Wdeprecated-declarations" /* ucontext(3) is, and has no successor */
#endif
#define _OPENBSD_SOURCE /* NetBSD's strtonum(3) */

#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#undef CLOCK_VIRTUAL /* a clock of the BSDs, and a name in loop.h */

static inline char *
compat_strchrnul(const char *text, int c)
{
	char *found = strchr(text, c);

	return found != NULL ? found : strchr(text, '\0');
}

static inline void *
compat_reallocarray(void *items, size_t count, size_t size)
{
	return size != 0 && count > SIZE_MAX / size ? NULL : realloc(items, count * size);
}

static inline int
compat_pipe2(int ends[2], int flags)
{
	if (pipe(ends) == -1)
		return -1;
	for (int i = 0; i < 2; i++) {
		fcntl(ends[i], F_SETFD, (flags & O_CLOEXEC) != 0 ? FD_CLOEXEC : 0);
		fcntl(ends[i], F_SETFL, flags & O_NONBLOCK);
	}
	return 0;
}

/* glibc's qsort(3) keeps equal items in their order. So does mergesort(3), and results stay the same everywhere. */
static inline void
compat_qsort(void *items, size_t count, size_t size, int (*compare)(const void *, const void *))
{
	if (count > 1 && mergesort(items, count, size, compare) == -1)
		qsort(items, count, size, compare);
}

/* The BSDs' qsort_r(3) takes its arguments in another order. */
static int (*compat_compare)(const void *, const void *, void *) __attribute__((unused));
static void *compat_argument __attribute__((unused));

static inline int
compat_with_argument(const void *a, const void *b)
{
	return compat_compare(a, b, compat_argument);
}

/* `compare` must not call it again. */
static inline void
compat_qsort_r(void *items, size_t count, size_t size, int (*compare)(const void *, const void *, void *), void *arg)
{
	compat_compare = compare;
	compat_argument = arg;
	compat_qsort(items, count, size, compat_with_argument);
}

#undef fwrite_unlocked
#undef qsort_r
#define fwrite_unlocked fwrite
#define pipe2           compat_pipe2
#define qsort           compat_qsort
#define qsort_r         compat_qsort_r
#define reallocarray    compat_reallocarray
#define strchrnul       compat_strchrnul
#ifdef __APPLE__
#define st_ctim   st_ctimespec
#define st_mtim   st_mtimespec
#define fdatasync fsync
#endif
#ifdef __FreeBSD__
#define MAP_NORESERVE 0
#endif

#endif
