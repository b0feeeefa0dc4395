/*
 * The functions of jansson that a build without hooks calls through a guard. jansson is not instrumented, so the guard
 * reads the arguments first, where the sanitizer sees it. eddy gives each such call the guard's name in the object
 * file.
 *
 * Define GUARD(type, name, parameters, names, checks...) before you include this. guards.c defines the checks.
 */
#define GUARD_PREFIX "checked_guard_"

#ifdef GUARD
/* clang-format off */
GUARD(json_t *, json_object_get, (const json_t *object, const char *key), (object, key), reads(object))
GUARD(size_t, json_object_size, (const json_t *object), (object), reads(object))
GUARD(void *, json_object_iter, (json_t *object), (object), reads(object))
GUARD(void *, json_object_iter_next, (json_t *object, void *member), (object, member), reads(object), reads(member))
GUARD(json_t *, json_object_iter_value, (void *member), (member), reads(member))
GUARD(json_t *, json_array_get, (const json_t *array, size_t i), (array, i), reads(array))
GUARD(size_t, json_array_size, (const json_t *array), (array), reads(array))
GUARD(const char *, json_string_value, (const json_t *value), (value), reads(value))
GUARD(size_t, json_string_length, (const json_t *value), (value), reads(value))
GUARD(json_int_t, json_integer_value, (const json_t *value), (value), reads(value))
GUARD(double, json_real_value, (const json_t *value), (value), reads(value))
GUARD(double, json_number_value, (const json_t *value), (value), reads(value))

GUARD(int, json_equal, (const json_t *a, const json_t *b), (a, b), reads(a), reads(b))
GUARD(json_t *, json_copy, (json_t *value), (value), reads(value))
GUARD(json_t *, json_deep_copy, (const json_t *value), (value), reads_all(value))
GUARD(char *, json_dumps, (const json_t *value, size_t flags), (value, flags), reads_all(value))
GUARD(int, json_dumpf, (const json_t *value, FILE *file, size_t flags), (value, file, flags), reads_all(value))
GUARD(int, json_dumpfd, (const json_t *value, int fd, size_t flags), (value, fd, flags), reads_all(value))
GUARD(size_t, json_dumpb, (const json_t *value, char *text, size_t size, size_t flags), (value, text, size, flags),
    reads_all(value))

GUARD(int, json_integer_set, (json_t *value, json_int_t number), (value, number), reads(value))
GUARD(int, json_string_set, (json_t *value, const char *text), (value, text), reads(value), frees())
GUARD(int, json_object_set_new, (json_t *object, const char *key, json_t *value), (object, key, value),
    reads(object), takes(value), drops(json_object_get(object, key)))
GUARD(int, json_object_set_new_nocheck, (json_t *object, const char *key, json_t *value), (object, key, value),
    reads(object), takes(value), drops(json_object_get(object, key)))
GUARD(int, json_object_iter_set_new, (json_t *object, void *member, json_t *value), (object, member, value),
    reads(object), reads(member), takes(value), drops(json_object_iter_value(member)))
GUARD(int, json_object_update, (json_t *object, json_t *other), (object, other),
    reads(object), reads(other), replaces(object, other))
GUARD(int, json_object_del, (json_t *object, const char *key), (object, key),
    reads(object), drops(json_object_get(object, key)))
GUARD(int, json_object_clear, (json_t *object), (object),
    reads(object), frees(), release_items(json_is_object(object) ? object : NULL))
GUARD(int, json_array_append_new, (json_t *array, json_t *value), (array, value), reads(array), takes(value))
GUARD(int, json_array_insert_new, (json_t *array, size_t i, json_t *value), (array, i, value),
    reads(array), takes(value))
GUARD(int, json_array_set_new, (json_t *array, size_t i, json_t *value), (array, i, value),
    reads(array), takes(value), drops(json_array_get(array, i)))
GUARD(int, json_array_extend, (json_t *array, json_t *other), (array, other), reads(array), reads(other))
GUARD(int, json_array_remove, (json_t *array, size_t i), (array, i), reads(array), drops(json_array_get(array, i)))
GUARD(int, json_array_clear, (json_t *array), (array),
    reads(array), frees(), release_items(json_is_array(array) ? array : NULL))
/* clang-format on */
#endif

/* These have guards that need more than a row. */
#define GUARD_OTHERS "json_delete", "json_pack", "json_pack_ex", "json_vpack_ex", "json_unpack"
