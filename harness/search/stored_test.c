/* Parses the scenario or the command line. */
#include "stored_test.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "harness/explain/finding.h"
#include "harness/shell/shell_words.h"

/* Runs are named after their start. */
const char *
stored_test_latest(struct arena *arena, const char *store)
{
	const char *links[] = {
	    arena_printf(arena, "%s/latest", store), arena_printf(arena, "%s/" STORED_TEST_SHRUNK "/latest", store)};
	char *whole = realpath(links[0], NULL), *small = realpath(links[1], NULL);
	const bool is_newer = small != NULL && (whole == NULL || strcmp(strrchr(small, '/'), strrchr(whole, '/')) > 0);

	free(whole);
	free(small);
	return links[is_newer];
}

const char *
stored_test_folder(struct arena *arena, const char *folder)
{
	const bool is_store = access(arena_printf(arena, "%s/latest", folder), F_OK) == 0 ||
			      access(arena_printf(arena, "%s/" STORED_TEST_SHRUNK, folder), F_OK) == 0;

	return is_store ? stored_test_latest(arena, folder) : folder;
}

/* The first two words are "eddy sim". */
static bool
parse_command(struct scenario *scenario, const char *command, struct buffer *error)
{
	char **words = arena_zero(&scenario->arena, (SHELL_WORDS_MAX + 1) * sizeof(*words));
	const int count = shell_words_split(&scenario->arena, command, strlen(command), words, SHELL_WORDS_MAX);

	if (count > 2 && options_parse(&scenario->options, COMMAND_SIM, count - 2, words + 2, error) == PARSE_OK &&
	    scenario->options.replay == NULL)
		return true;
	if (error->length == 0)
		buffer_append_string(error, "only a run of `eddy sim` can be repeated, and this file does not say "
					    "how. Simulate it again with --store");
	return false;
}

bool
stored_test_read(struct scenario *scenario, const struct value *replay, struct buffer *error)
{
	const char *folder = evidence_text(replay, "folder"), *text = evidence_text(replay, "scenario");

	if (*folder != '\0' && chdir(folder) == -1 && errno != ENOENT) {
		buffer_printf(error, "the run was started in %s: %s", folder, strerror(errno));
		return false;
	}
	if (*text != '\0')
		return scenario_parse(scenario, text, strlen(text), NULL, error);
	if (!parse_command(scenario, evidence_text(replay, "command"), error))
		return false;
	/* The command leaves out the default. Earlier releases had no writeback, and their stores lack this key. */
	if (value_get(replay, "writeback") == NULL)
		scenario->options.test.cluster.node.writeback_s = WRITEBACK_NEVER;
	return true;
}
