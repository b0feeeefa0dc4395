/* Calls utf8proc. */
#include "name_form.h"

#include <stdlib.h>
#include <utf8proc.h>

const char *
name_form(struct arena *arena, const char *name, enum name_case letters)
{
	const utf8proc_option_t options = UTF8PROC_NULLTERM | UTF8PROC_STABLE | UTF8PROC_COMPOSE |
					  (letters == NAME_FOLD_CASE ? UTF8PROC_CASEFOLD : 0);
	utf8proc_uint8_t *normal = NULL;

	if (utf8proc_map((const utf8proc_uint8_t *)name, 0, &normal, options) >= 0)
		name = arena_printf(arena, "%s", (const char *)normal);
	free(normal);
	return name;
}
