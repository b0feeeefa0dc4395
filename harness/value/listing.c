/* Copies the results of scandir(3) and glob(3) into an arena. */
#include "listing.h"

#include <dirent.h>
#include <glob.h>
#include <stdlib.h>

#include "buffer.h"

char **
listing_names(struct arena *arena, const char *folder)
{
	struct dirent **entries = NULL;
	int count = scandir(folder, &entries, NULL, alphasort), kept = 0;
	char **names;

	if (count == -1)
		return NULL;
	names = arena_zero(arena, (size_t)(count + 1) * sizeof(*names));
	for (int i = 0; i < count; i++) {
		const char *name = entries[i]->d_name;

		if (strcmp(name, ".") != 0 && strcmp(name, "..") != 0)
			names[kept++] = arena_copy(arena, name, strlen(name));
		free(entries[i]);
	}
	free(entries);
	return names;
}

char **
listing_paths(struct arena *arena, const char *prefix, const char *pattern)
{
	struct buffer whole = {0};
	glob_t found = {0};
	size_t count;
	char **paths;

	for (const char *c = prefix; *c != '\0'; c++)
		buffer_printf(&whole, "%s%c", strchr("*?[\\", *c) != NULL ? "\\" : "", *c);
	buffer_append_string(&whole, pattern);
	count = glob(buffer_string(&whole), 0, NULL, &found) == 0 ? found.gl_pathc : 0;
	paths = arena_zero(arena, (count + 1) * sizeof(*paths));
	for (size_t i = 0; i < count; i++)
		paths[i] = arena_printf(arena, "%s", found.gl_pathv[i]);
	globfree(&found);
	buffer_free(&whole);
	return paths;
}
