/* What emscripten's C library lacks, or does otherwise than eddy needs. */
#include "libc.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include "memory.h"

struct sorting {
	size_t size;
	int (*compare)(const void *, const void *);
	char *spare; /* room for half of the items */
};

/* Merges two sorted runs. The first begins at `to`, and the second follows it. */
static void
merge(const struct sorting *s, char *to, const char *right, const char *end)
{
	const char *left = memcpy(s->spare, to, (size_t)(right - to));

	for (; to < right; to += s->size) {
		const char **next = right == end || s->compare(left, right) <= 0 ? &left : &right;

		memcpy(to, *next, s->size);
		*next += s->size;
	}
}

static void
sort(const struct sorting *s, char *items, size_t count)
{
	char *middle;

	if (count < 2)
		return;
	middle = items + count / 2 * s->size;
	sort(s, items, count / 2);
	sort(s, middle, count - count / 2);
	merge(s, items, middle, items + count * s->size);
}

int
mergesort(void *items, size_t count, size_t size, int (*compare)(const void *, const void *))
{
	const struct sorting s = {size, compare, memory_alloc(count / 2 * size)};

	sort(&s, items, count);
	free(s.spare);
	return 0;
}

long long
strtonum(const char *text, long long min, long long max, const char **error)
{
	const char *why = NULL;
	char *end;
	long long number;

	errno = 0;
	number = strtoll(text, &end, 10);
	if (end == text || *end != '\0')
		why = "invalid";
	else if (number < min || (errno == ERANGE && number < 0))
		why = "too small";
	else if (number > max || errno == ERANGE)
		why = "too large";
	if (error != NULL)
		*error = why;
	return why == NULL ? number : 0;
}

/*
 * The stack of a task is large and hardly used, so it is not cleared: the browser then provides only the pages that
 * are touched. Files are not mapped, and the caller reads them instead.
 */
void *
mmap(void *address, size_t length, int protection, int flags, int fd, off_t offset)
{
	const bool is_stack = (flags & MAP_NORESERVE) != 0;

	(void)address, (void)protection, (void)offset;
	if (fd != -1) {
		errno = ENODEV;
		return MAP_FAILED;
	}
	return is_stack ? memory_alloc(length) : memory_zero(length);
}

int
munmap(void *address, size_t)
{
	free(address);
	return 0;
}

/* With the signal, the watchdog tells which node has failed, and at what. Its default action comes here again. */
void
abort(void)
{
	static bool has_raised;

	if (!has_raised) {
		has_raised = true;
		raise(SIGABRT);
	}
	_exit(128 + SIGABRT);
}

/* assert(3) calls it. emscripten's own does not end in abort(). */
void assertion_failed(const char *, const char *, int, const char *) __asm__("__assert_fail");

void
assertion_failed(const char *condition, const char *file, int line, const char *function)
{
	fprintf(stderr, "%s:%d: %s: Assertion `%s' failed.\n", file, line, function, condition);
	abort();
}

int
sigaltstack(const stack_t *stack, stack_t *before)
{
	(void)stack, (void)before;
	errno = ENOSYS;
	return -1;
}

/* The timers of a recent emscripten fire only when the job is over, and would then call into a crashed instance. */
int refuse_timer(int, const struct itimerval *, struct itimerval *) __asm__("setitimer");

int
refuse_timer(int which, const struct itimerval *timer, struct itimerval *before)
{
	(void)which, (void)timer, (void)before;
	errno = ENOSYS;
	return -1;
}

/* emscripten declares it, but lacks it. A page has no child processes. */
pid_t
wait4(pid_t, int *, int, struct rusage *)
{
	errno = ECHILD;
	return -1;
}
