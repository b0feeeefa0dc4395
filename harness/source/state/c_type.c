/* Each unit of a program has types of its own, so two types are compared by their layouts and names. */
#include "c_type.h"

#include <inttypes.h>
#include <string.h>

bool
c_type_is(const struct c_type *a, const struct c_type *b)
{
	if (a->kind != b->kind || a->size != b->size)
		return false;
	if (a->kind == C_POINTER || a->kind == C_ARRAY)
		return c_type_is(a->target, b->target);
	return a == b || (a->kind != C_STRUCT && a->kind != C_UNION) ||
	       (*a->name != '\0' && strcmp(a->name, b->name) == 0);
}

bool
c_type_ends_open(const struct c_type *type)
{
	if (type->kind == C_STRUCT && type->count > 0)
		return c_type_ends_open(type->members[type->count - 1].type);
	return type->kind == C_ARRAY && type->size == 0;
}

const struct c_type *
c_type_array(struct arena *arena, const struct c_type *item, uint64_t count)
{
	struct c_type *array = arena_alloc(arena, sizeof(*array));

	*array = (struct c_type){.kind = C_ARRAY, .name = "", .size = count * item->size, .target = item};
	return array;
}

/* A later member is tried first, since its start may also be the end of an array. */
const char *
c_type_place(
    struct arena *arena, const struct c_type *type, uint64_t room, uint64_t offset, const struct c_type *wanted)
{
	const uint64_t size = c_type_ends_open(type) ? room : type->size;
	const char *rest;

	if (offset == 0 && (c_type_is(type, wanted) || (wanted->kind == C_UNKNOWN && type->kind != C_ARRAY)))
		return "";
	if (type->kind == C_ARRAY && type->target->size > 0 && offset <= size) {
		const struct c_type *item = type->target;

		if ((rest = c_type_place(arena, item, item->size, offset % item->size, wanted)) != NULL &&
		    (offset < size || *rest == '\0'))
			return arena_printf(arena, "[%" PRIu64 "]%s", offset / item->size, rest);
	}
	for (size_t i = type->kind == C_STRUCT && offset <= size ? type->count : 0; i-- > 0;) {
		const struct c_member *m = &type->members[i];
		const uint64_t start = m->offset / 8;

		if (m->width == 0 && start <= offset &&
		    (rest = c_type_place(arena, m->type, size - start, offset - start, wanted)) != NULL)
			return arena_printf(arena, "%s%s%s", *m->name != '\0' ? "." : "", m->name, rest);
	}
	return NULL;
}
