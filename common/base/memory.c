/* A node without memory says so and exits. Its peers treat that like any other crash. */
#include "memory.h"

#include <err.h>
#include <jansson.h>
#include <signal.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>
#ifdef __GLIBC__
#include <malloc.h>
#endif

constexpr size_t LARGE = (size_t)8 << 20; /* bytes */

_Noreturn void
memory_exhausted(void)
{
	raise(SIGURG); /* a process ignores it by default; eddy catches it, to tell this end from a crash of a node */
	errx(MEMORY_EXHAUSTED, "out of memory");
}

/* Checks a new allocation. A large one gets huge pages where the system has them: they cost far fewer faults. */
static inline void *
checked(void *memory, size_t size)
{
	if (memory == NULL)
		memory_exhausted();
	if (size >= LARGE) {
#ifdef MADV_HUGEPAGE
		size_t before = (uintptr_t)memory % (size_t)getpagesize();

		madvise((char *)memory - before, before + size, MADV_HUGEPAGE);
#endif
	}
	return memory;
}

void *
memory_alloc(size_t size)
{
	return size > 0 && size < LARGE ? checked(malloc(size), 0) : memory_resize(NULL, size, 1);
}

void *
memory_zero(size_t size)
{
	return checked(calloc(1, size > 0 ? size : 1), size);
}

void *
memory_resize(void *memory, size_t count, size_t size)
{
	return checked(reallocarray(memory, count > 0 ? count : 1, size), count * size);
}

char *
memory_copy(const void *bytes, size_t length)
{
	char *copy = memory_alloc(length + 1);

	if (length > 0)
		memcpy(copy, bytes, length);
	copy[length] = '\0';
	return copy;
}

void
memory_serve_json(void)
{
	json_set_alloc_funcs(memory_alloc, free);
#ifdef __GLIBC__
	/* A log frees thousands of values at once. Fast bins would merge them later, when the cache is cold. */
	mallopt(M_MXFAST, 0);
#endif
}
