/* Formats 1 and 2 had defaults of their own. An upgraded scenario names them as flags when it is written again. */
#include <fnmatch.h>
#include <string.h>
#include <unistd.h>

#include "harness/options/flags.h"
#include "harness/value/listing.h"
#include "scenario_internal.h"

/* Returns where a missing file of the project is now, or NULL. Examples lay in docs/, and all nodes in nodes/. */
static const char *
present_path(struct arena *arena, const char *path)
{
	const char *file = strrchr(path, '/');

	if (file == NULL || access(path, F_OK) == 0)
		return NULL;
	if (fnmatch("*nodes/*.c", path, 0) == 0) {
		char **found = listing_paths(
		    arena, arena_copy(arena, path, (size_t)(file - path)), arena_printf(arena, "/*%s", file));

		return found[0] != NULL && found[1] == NULL ? found[0] : NULL;
	}
	for (const char *docs = path; (docs = strstr(docs, "docs/")) != NULL; docs++) {
		const char *moved =
		    arena_printf(arena, "%.*sexamples/%s", (int)(docs - path), path, docs + strlen("docs/"));

		if (access(moved, F_OK) == 0)
			return moved;
	}
	return NULL;
}

void
scenario_upgrade_paths(struct arena *arena, char **words)
{
	for (const char *path; *words != NULL; words++)
		if ((path = present_path(arena, *words)) != NULL)
			*words = arena_printf(arena, "%s", path);
}

static bool
names(char *const *words, const char *flag)
{
	return words != NULL && flag_is_among(flag, (const char *const *)words, IN_SIM);
}

void
scenario_upgrade(struct scenario *scenario, bool replaces_linked_node)
{
	struct test_options *test = &scenario->options.test;
	struct node_options *node = &test->cluster.node;
	char *const *words = scenario->words;

	scenario->inspects = INSPECTS_NOTHING;
	test->check.strict &= scenario->options.strict_given;
	if (!names(words, "date"))
		node->date_s = SERVER_EPOCH_MS / 1000;
	if (!names(words, "transit"))
		test->transit_us = 0;
	if (!names(words, "writeback"))
		node->writeback_s = WRITEBACK_NEVER;
	if (!names(words, "processors") && !replaces_linked_node)
		node->processors = PROCESSORS_LEGACY;
	if (!names(words, "machine-model") && !replaces_linked_node)
		node->machine_model = MACHINE_LEGACY;
	if (scenario->format < 2) /* its choices rely on the order in which its nodes started */
		test->cluster.strict_start = true;
	scenario->had_other_disk = !names(words, "disk-model");
}
