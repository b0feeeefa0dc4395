/*
 * The main() of a checked build, and all that must not be in the library, since any program might take it from there:
 * the sanitizers' hooks, and functions that replace those of libc. eddy compiles it with these macros:
 *
 *	CHECKED_FILES		a variable with the real paths of the program's files, each between two newlines;
 *				NULL stands for all files outside the system's folders and eddy's
 *	CHECKED_PROGRAM		a pointer to the struct program; without it, the build has only the sanitizers
 *	CHECKED_SEES_ALL	whether the program keeps its pointers only in variables and on the heap
 *	CHECKED_UNSEEDED	whether it calls rand(), but nothing that seeds it
 */
#ifndef CHECKED_MAIN_H
#define CHECKED_MAIN_H

#include <stdbool.h>
#include <stddef.h>

#include "checked_journal.h"
#include "checked_lines.h"
#include "common/memory.h"

struct program;

/* The functions of AddressSanitizer. */
struct checked_sanitizer {
	void (*poison)(const volatile void *, size_t);
	int (*is_poisoned)(const volatile void *);
	const char *(*locate)(void *, char *name, size_t name_size, void **start, size_t *size);
	size_t (*allocated_at)(void *, void **frames, size_t count, int *thread);
	size_t (*freed_at)(void *, void **frames, size_t count, int *thread);
	void (*symbolize)(void *return_address, const char *format, char *text, size_t size);
	int (*watch_heap)(void (*allocated)(const volatile void *, size_t), void (*freed)(const volatile void *));
	void (*report_to)(void *descriptor);
	void *(*fake_stack)(void);
	void *(*fake_frame)(void *stack, void *address, void **start, void **end);
};

/* Call it before any code of the program runs. The sanitizer is NULL if the build has none. */
void checked_begin(const char *files, const struct checked_sanitizer *, bool sees_all, bool has_hooks);
/* As node_main(). */
int checked_main(const struct program *, int argc, char *argv[]);

/* These report an error. `kind` is AddressSanitizer's name for it. */
_Noreturn void checked_on_bad_access(const char *kind, void *address);
_Noreturn void checked_on_assertion(const char *condition, const char *file, unsigned line, const char *function);
_Noreturn void checked_on_sleep(const char *function);
/* Reports a bad index or a division by zero as an error, and warns of other undefined operations. */
void checked_on_undefined(const char *kind, const char *message, const char *file, unsigned line);
/* Warns, and returns a number as rand(3) does. */
int checked_on_unseeded(void);

#ifdef CHECKED_FILES

/* Without the wrappers, the user's line may be a few calls away from malloc(). */
#ifdef CHECKED_PROGRAM
#define CHECKED_HAS_HOOKS true
#define CHECKED_CALLERS   "2"
#else
#define CHECKED_HAS_HOOKS false
#define CHECKED_CALLERS   "4"
#endif

#if MEMORY_WATCHED
/* The compiler that builds eddy may lack the sanitizers' headers, and gcc has none for the last two. */
void __asan_poison_memory_region(const volatile void *, size_t);
int __asan_address_is_poisoned(const volatile void *);
const char *__asan_locate_address(void *, char *, size_t, void **, size_t *);
size_t __asan_get_alloc_stack(void *, void **, size_t, int *);
size_t __asan_get_free_stack(void *, void **, size_t, int *);
void *__asan_get_current_fake_stack(void);
void *__asan_addr_is_in_fake_stack(void *, void *, void **, void **);
void __asan_set_error_report_callback(void (*)(const char *));
const char *__asan_get_report_description(void);
void *__asan_get_report_address(void);
void __sanitizer_symbolize_pc(void *, const char *, char *, size_t);
void __sanitizer_set_report_fd(void *);
int __sanitizer_install_malloc_and_free_hooks(void (*)(const volatile void *, size_t), void (*)(const volatile void *));
void __ubsan_get_current_report_data(const char **, const char **, const char **, unsigned *, unsigned *, char **);

/* The sanitizers call these. */
const char *__asan_default_options(void);
void __ubsan_on_report(void);

#define CHECKED_OPTIONS                                                                                \
	"detect_leaks=0:handle_segv=0:handle_sigbus=0:handle_sigfpe=0:use_sigaltstack=0:"              \
	"detect_stack_use_after_return=1:max_uar_stack_size_log=16:strict_memcmp=0:"                   \
	"allocator_may_return_null=1:allocator_release_to_os_interval_ms=-1:verify_asan_link_order=0:" \
	"detect_container_overflow=0:alloc_dealloc_mismatch=0:new_delete_type_mismatch=0:"             \
	"allow_addr2line=1:malloc_context_size=" CHECKED_CALLERS

/* For the record of allocations, it fills as much of a block as eddy reads, and uses an address again only late. */
__attribute__((no_sanitize("address"))) const char *
__asan_default_options(void)
{
	return checked_journal.is_wanted ? CHECKED_OPTIONS ":quarantine_size_mb=64:max_malloc_fill_size=2097152"
					 : CHECKED_OPTIONS ":quarantine_size_mb=4";
}

void
__ubsan_on_report(void)
{
	const char *kind, *message, *file;
	unsigned line, column;
	char *address;

	__ubsan_get_current_report_data(&kind, &message, &file, &line, &column, &address);
	checked_on_undefined(kind, message, file, line);
}

static void
on_report(const char *text __attribute__((unused)))
{
	checked_on_bad_access(__asan_get_report_description(), __asan_get_report_address());
}

static const struct checked_sanitizer *
open_sanitizer(void)
{
	static const struct checked_sanitizer sanitizer = {
	    .poison = __asan_poison_memory_region,
	    .is_poisoned = __asan_address_is_poisoned,
	    .locate = __asan_locate_address,
	    .allocated_at = __asan_get_alloc_stack,
	    .freed_at = __asan_get_free_stack,
	    .symbolize = __sanitizer_symbolize_pc,
	    .watch_heap = __sanitizer_install_malloc_and_free_hooks,
	    .report_to = __sanitizer_set_report_fd,
	    .fake_stack = __asan_get_current_fake_stack,
	    .fake_frame = __asan_addr_is_in_fake_stack,
	};

	__asan_set_error_report_callback(on_report);
	return &sanitizer;
}
#else
#define open_sanitizer() NULL
#endif

#ifdef __GLIBC__
void
__assert_fail(const char *condition, const char *file, unsigned line, const char *function)
{
	checked_on_assertion(condition, file, line, function);
}
#endif

__attribute__((constructor(101))) static void
begin(void)
{
	checked_begin(CHECKED_FILES, open_sanitizer(), CHECKED_SEES_ALL, CHECKED_HAS_HOOKS);
}

#ifdef CHECKED_PROGRAM
#define QUOTE_PREFIX(prefix)  #prefix
#define SYMBOL_PREFIX(prefix) QUOTE_PREFIX(prefix)

/* They are weak, since the program may have such functions. Only the linker knows them by the names of libc. */
#define REFUSE_SLEEP(name)                                                             \
	void checked_##name(void) __asm__(SYMBOL_PREFIX(__USER_LABEL_PREFIX__) #name); \
	__attribute__((weak)) void checked_##name(void)                                \
	{                                                                              \
		checked_on_sleep(#name);                                               \
	}

REFUSE_SLEEP(sleep)
REFUSE_SLEEP(usleep)
REFUSE_SLEEP(nanosleep)
REFUSE_SLEEP(clock_nanosleep)
REFUSE_SLEEP(thrd_sleep)

#if CHECKED_UNSEEDED
int
rand(void)
{
	return checked_on_unseeded();
}
#endif

int
main(int argc, char *argv[])
{
	return checked_main(CHECKED_PROGRAM, argc, argv);
}
#endif

#endif
#endif
