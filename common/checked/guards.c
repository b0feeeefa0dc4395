/*
 * Defines the guards of checked_guards.h. They also remember which call has freed a block: the sanitizer cannot follow
 * the stack through jansson, which has no frame pointers.
 */
#include <stdatomic.h>
#include <string.h>

#include "checked_internal.h"

constexpr int CALLERS = 5; /* checked_frames(), the guard, two inline functions of jansson.h, and the program */
constexpr int FREES = 16384;
constexpr int NESTING_MAX = 64; /* deeper values are not read */

/* The program's call of a function that may free. */
static _Thread_local struct call {
	void *frames[CALLERS];
	bool is_running;
} call;

/* A later block replaces one with the same slot. Addresses are inverted, or the search for leaks would follow them. */
static struct freed {
	uintptr_t inverted;
	struct call call;
} * frees_seen;
static atomic_flag frees_lock = ATOMIC_FLAG_INIT;

/* ---- who has freed a block -------------------------------------------------------- */

static struct freed *
slot_for(const volatile void *start)
{
	return &frees_seen[((uintptr_t)start * UINT64_C(0x9e3779b97f4a7c15) >> 32) % FREES];
}

static void
on_malloc(const volatile void *, size_t)
{
}

/* A thread must not spin while the simulator has stopped another one. So it rather leaves a block unknown. */
static void
on_free(const volatile void *start)
{
	if (atomic_flag_test_and_set(&frees_lock))
		return;
	if (call.is_running || slot_for(start)->inverted == ~(uintptr_t)start)
		*slot_for(start) = (struct freed){.inverted = ~(uintptr_t)start, .call = call};
	atomic_flag_clear(&frees_lock);
}

void
checked_guards_begin(void)
{
	frees_seen = checked_own_memory(FREES * sizeof(*frees_seen));
	checked_process.sanitizer->watch_heap(on_malloc, on_free);
}

const char *
checked_guards_freed_at(const void *start)
{
	struct freed freed = {};

	if (frees_seen != NULL && !atomic_flag_test_and_set(&frees_lock)) {
		freed = *slot_for(start);
		atomic_flag_clear(&frees_lock);
	}
	return freed.inverted == ~(uintptr_t)start && freed.call.is_running
		   ? checked_site_of(freed.call.frames, CALLERS)
		   : NULL;
}

/* ---- the checks --------------------------------------------------------------------- */

#define frees() (checked_frames(call.frames, CALLERS), call.is_running = true)

/* The sanitizer checks a real call of memmove(3). */
static void
reads(const void *address)
{
	void *(*volatile copy)(void *, const void *, size_t) = memmove;
	char byte;

	if (address != NULL)
		copy(&byte, address, 1);
}

/* `path` has the values that contain this one. */
static void
reads_nested(json_t *value, const json_t *path[], int depth)
{
	const char *key;
	json_t *item;
	size_t i;

	reads(value);
	if (depth == NESTING_MAX || (!json_is_array(value) && !json_is_object(value)))
		return;
	for (int outer = 0; outer < depth; outer++)
		if (path[outer] == value)
			return;
	path[depth] = value;
	json_array_foreach (value, i, item)
		reads_nested(item, path, depth + 1);
	json_object_foreach (value, key, item)
		reads_nested(item, path, depth + 1);
}

static void
reads_all(const json_t *value)
{
	const json_t *path[NESTING_MAX];

	reads_nested((json_t *)(uintptr_t)value, path, 0);
}

/* ---- the guards --------------------------------------------------------------------- */

#define GUARD(type, name, parameters, names, ...) \
	type checked_guard_##name parameters;     \
	type checked_guard_##name parameters      \
	{                                         \
		type result;                      \
		__VA_ARGS__;                      \
		result = name names;              \
		call.is_running = false;          \
		return result;                    \
	}

#include "checked_guards.h"

void checked_guard_json_delete(json_t *);
json_t *checked_guard_json_pack(const char *format, ...);
int checked_guard_json_unpack(json_t *, const char *format, ...);

void
checked_guard_json_delete(json_t *value)
{
	frees();
	json_delete(value);
	call.is_running = false;
}

/* Only the result shows which arguments are values. Deeper ones are read when they are sent. */
json_t *
checked_guard_json_pack(const char *format, ...)
{
	va_list arguments;
	const char *key;
	json_t *value, *item;
	size_t i;

	va_start(arguments, format);
	value = json_vpack_ex(NULL, 0, format, arguments);
	va_end(arguments);
	reads(value);
	if (strpbrk(format, "[{") == NULL) /* another thread may be changing what it contains */
		return value;
	json_array_foreach (value, i, item)
		reads(item);
	json_object_foreach (value, key, item)
		reads(item);
	return value;
}

int
checked_guard_json_unpack(json_t *value, const char *format, ...)
{
	va_list arguments;
	int result;

	reads(value);
	va_start(arguments, format);
	result = json_vunpack_ex(value, NULL, 0, format, arguments);
	va_end(arguments);
	return result;
}
