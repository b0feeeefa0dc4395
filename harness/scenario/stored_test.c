/* Parses the scenario or the command line. */
#include "stored_test.h"

#include <err.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "harness/explain/finding.h"
#include "harness/maelstrom/maelstrom_run.h"
#include "harness/report/last_failure.h"
#include "harness/shell/shell_words.h"
#include "scenario_internal.h"

/* Returns the first folder, unless the second has a newer run. Runs are named after their start. */
static const char *
newer_of(const char *first, const char *second)
{
	char *a = realpath(first, NULL), *b = second != NULL ? realpath(second, NULL) : NULL;
	const bool is_newer = b != NULL && (a == NULL || strcmp(strrchr(b, '/'), strrchr(a, '/')) > 0);

	free(a);
	free(b);
	return is_newer ? second : first;
}

const char *
stored_test_latest(struct arena *arena, const char *store)
{
	const char *latest, *current;

	if (store == NULL)
		return newer_of(stored_test_latest(arena, STORED_TEST_DEFAULT), last_failure_find(arena));
	latest = arena_printf(arena, "%s/latest", store);
	current = arena_printf(arena, "%s/current", store);
	if (maelstrom_run_is_in(current)) /* if Maelstrom is killed, only this link leads to its run */
		latest = newer_of(latest, current);
	return newer_of(latest, arena_printf(arena, "%s/" STORED_TEST_SHRUNK "/latest", store));
}

const char *
stored_test_meant(struct arena *arena, const char *store)
{
	const char *run = stored_test_latest(arena, store);

	if (store == NULL && last_failure_is_after(run))
		warnx("warning: this is an earlier run, since the last failure was not stored. Repeat that with "
		      "--store " STORED_TEST_DEFAULT);
	return run;
}

/* A run is STORE/WORKLOAD/TIME. */
const char *
stored_test_default(struct arena *arena)
{
	char *path = arena_printf(arena, "%s", stored_test_latest(arena, NULL)), *slash;

	if (*path != '/')
		return STORED_TEST_DEFAULT;
	for (int i = 0;
	     (slash = strrchr(path, '/')) != path && (i < 2 || (i == 2 && strcmp(slash + 1, STORED_TEST_SHRUNK) == 0));
	     i++)
		*slash = '\0';
	return path;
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
	int count = shell_words_split(&scenario->arena, command, strlen(command), words, SHELL_WORDS_MAX);

	if (count > 0)
		scenario_upgrade_words(&scenario->arena, words, &count);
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
	/* The command leaves out defaults. Earlier releases had other ones, and their stores lack these keys. */
	if (value_get(replay, "writeback") == NULL)
		scenario->options.test.cluster.node.writeback_s = WRITEBACK_NEVER;
	if (value_get(replay, "processors") == NULL)
		scenario->options.test.cluster.node.processors = PROCESSORS_LEGACY;
	if (value_get(replay, "machine-model") == NULL)
		scenario->options.test.cluster.node.machine_model = MACHINE_LEGACY;
	return true;
}
