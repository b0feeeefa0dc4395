/* The name of the file chooses the reader. */
#include "value_file.h"

#include <fnmatch.h>

#include "harness/os/file_read.h"

const struct value *
value_file_map(struct arena *arena, const char *folder, const char *name)
{
	const char *path = arena_printf(arena, "%s/%s", folder, name), *at, *error = NULL;
	const struct value *map = NULL;
	struct buffer text = {0};

	if (file_is_regular(path) && file_read(&text, path, VALUE_FILE_MAX)) {
		at = buffer_string(&text);
		map = (fnmatch("*.edn", name, 0) == 0 ? edn_read : json_read)(arena, &at, at + text.length, &error);
	}
	buffer_free(&text);
	return map != NULL && map->type == VALUE_MAP ? map : NULL;
}
