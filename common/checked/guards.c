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
	return &frees_seen[checked_slot_of(start, FREES)];
}

static void
on_malloc(const volatile void *start, size_t)
{
	checked_takers_forget(start);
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
	checked_takers_begin();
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

/* ---- giving up references ----------------------------------------------------------- */

/*
 * jansson would drop a container's references where the sanitizer cannot see it. So the guards get references of their
 * own to the items, and drop those themselves, after they have read each item.
 */

static void destroy(json_t *);

static json_t *
held(json_t *value)
{
	reads(value);
	return json_incref(value);
}

static void
release(json_t *value)
{
	reads(value);
	if (value != NULL && value->refcount != (size_t)-1 && JSON_INTERNAL_DECREF(value) == 0)
		destroy(value);
}

/* Replaces each item of an array or an object by null. */
static void
release_items(json_t *container)
{
	for (size_t i = 0; i < json_array_size(container); i++) {
		json_t *item = held(json_array_get(container, i));

		json_array_set_new(container, i, json_null());
		release(item);
		reads(container);
	}
	for (void *at = json_object_iter(container); at != NULL; at = json_object_iter_next(container, at)) {
		json_t *item = held(json_object_iter_value(at));

		json_object_iter_set_new(container, at, json_null());
		release(item);
		reads(container);
	}
}

static void
destroy(json_t *value)
{
	release_items(value);
	json_delete(value);
}

/* Returns a new array with the values that an update of an object replaces. */
static json_t *
held_for_update(const json_t *object, json_t *other)
{
	json_t *replaced = json_array(), *item;
	const char *key;

	json_object_foreach (other, key, item) {
		reads(item);
		json_array_append_new(replaced, held(json_object_get(object, key)));
	}
	return replaced;
}

/* ---- the guards --------------------------------------------------------------------- */

/* The function gives up its reference to a value. It may be NULL. */
#define drops(value) (frees(), dropped = held(value))
/* It gives up the references to the values that those of `other` replace. */
#define replaces(object, other) (frees(), dropped = held_for_update(object, other))
/* It takes over the program's reference to a value. */
#define takes(value) (reads(value), checked_takers_add(value, function, __builtin_return_address(0)))

#define GUARD(type, name, parameters, names, ...)              \
	type checked_guard_##name parameters;                  \
	type checked_guard_##name parameters                   \
	{                                                      \
		[[maybe_unused]] const char *function = #name; \
		json_t *dropped = NULL;                        \
		type result;                                   \
		__VA_ARGS__;                                   \
		result = name names;                           \
		release(dropped);                              \
		call.is_running = false;                       \
		return result;                                 \
	}

#include "checked_guards.h"

void checked_guard_json_delete(json_t *);
json_t *checked_guard_json_pack(const char *format, ...);
json_t *checked_guard_json_pack_ex(json_error_t *, size_t flags, const char *format, ...);
json_t *checked_guard_json_vpack_ex(json_error_t *, size_t flags, const char *format, va_list);
int checked_guard_json_unpack(json_t *, const char *format, ...);

void
checked_guard_json_delete(json_t *value)
{
	frees();
	destroy(value);
	call.is_running = false;
}

static void
on_packed(void *caller, json_t *value, bool is_taken)
{
	reads(value);
	if (is_taken)
		checked_takers_add(value, "json_pack", caller);
}

json_t *
checked_guard_json_pack(const char *format, ...)
{
	va_list arguments;
	json_t *value;

	va_start(arguments, format);
	checked_format_values(format, arguments, on_packed, __builtin_return_address(0));
	value = json_vpack_ex(NULL, 0, format, arguments);
	va_end(arguments);
	return value;
}

json_t *
checked_guard_json_pack_ex(json_error_t *error, size_t flags, const char *format, ...)
{
	va_list arguments;
	json_t *value;

	va_start(arguments, format);
	checked_format_values(format, arguments, on_packed, __builtin_return_address(0));
	value = json_vpack_ex(error, flags, format, arguments);
	va_end(arguments);
	return value;
}

json_t *
checked_guard_json_vpack_ex(json_error_t *error, size_t flags, const char *format, va_list arguments)
{
	checked_format_values(format, arguments, on_packed, __builtin_return_address(0));
	return json_vpack_ex(error, flags, format, arguments);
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
