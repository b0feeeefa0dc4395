/*
 * Allocation that never fails: if there is no memory left, the process ends
 * with a message and exit status MEMORY_EXHAUSTED. Free what these functions
 * return with free(3).
 */
#ifndef MEMORY_H
#define MEMORY_H

#include <assert.h>
#include <stddef.h>

#define MEMORY_EXHAUSTED 255 /* eddy exits with it, too: it differs from every status that means a verdict */

/*
 * 1 if the program is built with AddressSanitizer, otherwise 0. Code that reuses
 * memory then allocates exact sizes and frees early, so that ASan sees every
 * access outside of what is in use.
 */
#if defined(__SANITIZE_ADDRESS__)
#define MEMORY_WATCHED 1
#elif defined(__has_feature)
#if __has_feature(address_sanitizer)
#define MEMORY_WATCHED 1
#endif
#endif
#ifndef MEMORY_WATCHED
#define MEMORY_WATCHED 0
#endif

void *memory_alloc(size_t) __attribute__((malloc)); /* the size may be 0 */
void *memory_zero(size_t) __attribute__((malloc));  /* the same, zeroed */
/* Resizes an allocation to `count` items of `size` bytes, and returns its new address. NULL allocates a new one. */
void *memory_resize(void *, size_t count, size_t size);
/* Copies `length` bytes and adds a NUL after them, so that a copied text is a C string. */
char *memory_copy(const void *bytes, size_t length) __attribute__((malloc));
/* Ends the process as described above. Call it when a library reports that it is out of memory. */
_Noreturn void memory_exhausted(void);

/*
 * Starts loading bytes into the processor's caches. This pays off for memory
 * that you will read soon, but have not used for so long that it has left the
 * caches. Do not ask for more than can be loaded while you do other work.
 */
static inline void
memory_fetch(const void *bytes, size_t length)
{
	for (size_t i = 0; i < length; i += 64)
		__builtin_prefetch((const char *)bytes + i);
}

/* Returns a value that jansson has just made. Aborts if it is NULL: jansson was then called with wrong arguments. */
static inline struct json_t *
memory_made(struct json_t *json)
{
	assert(json != NULL && "jansson was called with wrong arguments");
	return json;
}

/*
 * Makes jansson allocate with memory_alloc(), so that its allocations never fail
 * either. Otherwise some of its functions report "out of memory" in the same way
 * as bad input. Call it first in main().
 */
void memory_serve_json(void);

#endif
