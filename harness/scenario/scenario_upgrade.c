/* Earlier releases had further flags, and formats 1 and 2 had defaults of their own. An upgraded scenario names them as
 * flags when it is written again. */
#include <fnmatch.h>
#include <string.h>
#include <unistd.h>

#include "harness/options/flags.h"
#include "harness/run/node_data.h"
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

/* Returns how many words a flag has that is gone, or 0 for any other word. */
static int
count_gone(char *const *word, bool as_maelstrom)
{
	const size_t length = strcspn(*word, "=");

	if (fnmatch("--disk-model*", *word, 0) == 0 || fnmatch("--linking*", *word, 0) == 0)
		return (*word)[length] == '\0' && word[1] != NULL ? 2 : 1;
	if (as_maelstrom && strcmp(*word, "--graver-than") == 0)
		return word[1] != NULL ? 2 : 1;
	return length == strlen("--strict") && strncmp(*word, "--strict", length) == 0;
}

/* `broadcast --direct` is now the node broadcast-direct, which is in the same folder. */
static void
upgrade_direct(struct arena *arena, char **words)
{
	char **program = NULL, **word = words;

	for (; *word != NULL && strcmp(*word, "--") != 0; word++) {
		const bool names_program =
		    word > words && (strcmp(word[-1], "--node") == 0 || strcmp(word[-1], "--bin") == 0);

		if ((names_program && (strcmp(*word, "broadcast") == 0 || fnmatch("*/bin/broadcast", *word, 0) == 0)) ||
		    strcmp(*word, "--node=broadcast") == 0)
			program = word;
	}
	while (*word != NULL && strcmp(*word, "--direct") != 0)
		word++;
	if (program == NULL || *word == NULL)
		return;
	*program = arena_printf(arena, "%s-direct", *program);
	for (; *word != NULL; word++)
		word[0] = word[1];
}

/* A built-in node that stores nothing may have accepted --data-dir once. */
static void
upgrade_data_dir(char **words)
{
	const char *bin = NULL;

	for (; *words != NULL && strcmp(*words, "--") != 0; words++)
		if (strcmp(*words, "--bin") == 0)
			bin = words[1];
	if (*words != NULL && server_data_dir(&(struct node_options){.args = words}) != NULL &&
	    node_data_is_refused(bin))
		server_drop_data_dir(words);
}

bool
scenario_upgrade_words(struct arena *arena, char **words, int *count)
{
	const bool as_maelstrom = flag_is_among("as-maelstrom", (const char *const *)words, IN_SIM);
	bool names_disk = false, is_flag = true;
	int kept = 0;

	upgrade_direct(arena, words);
	upgrade_data_dir(words);
	for (char **word = words; *word != NULL;) {
		const int gone = (is_flag &= strcmp(*word, "--") != 0) ? count_gone(word, as_maelstrom) : 0;
		const char *path = present_path(arena, *word);

		names_disk |= gone > 0 && fnmatch("--disk-model*", *word, 0) == 0;
		if (gone == 0)
			words[kept++] = path != NULL ? arena_printf(arena, "%s", path) : *word;
		word += gone > 0 ? gone : 1;
	}
	words[ *count = kept] = NULL;
	return names_disk;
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
}
