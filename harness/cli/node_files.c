/* An installation has these files under the same paths as a checkout. */
#include "node_files.h"

#include <string.h>

#include "harness/os/file_read.h"
#include "harness/os/home.h"
#include "harness/value/listing.h"

#define SCENARIOS "tests/scenarios"

const char *
node_files_path(struct arena *arena, const char *from_root)
{
	const char *path = arena_printf(arena, "%s/%s", home_path(HOME_DATA), from_root);

	return file_is_regular(path) ? path : NULL;
}

const char *
node_files_source(struct arena *arena, const char *node)
{
	const char *path = node_files_path(arena, arena_printf(arena, "nodes/%s.c", node));

	if (path != NULL)
		return path;
	return *listing_paths(arena, home_path(HOME_DATA), arena_printf(arena, "/nodes/*/%s.c", node));
}

static bool
names_node(struct arena *arena, const char *path, const char *node)
{
	const char *flag = arena_printf(arena, "--node %s", node);
	struct buffer text = {0};
	bool names = false;

	if (file_read(&text, path, FILE_READ_ALL))
		for (const char *at = buffer_string(&text); !names && (at = strstr(at, flag)) != NULL; at++)
			names = strchr(" ,.\n", at[strlen(flag)]) != NULL;
	buffer_free(&text);
	return names;
}

char **
node_files_scenarios(struct arena *arena, const char *workload, const char *node)
{
	const char *folder = arena_printf(arena, "%s/" SCENARIOS "/%s/", home_path(HOME_DATA), workload);
	char **paths = listing_paths(arena, folder, "*"), **end = paths;

	for (char **path = paths; *path != NULL; path++)
		if (names_node(arena, *path, node))
			*end++ = *path;
	*end = NULL;
	return paths;
}
