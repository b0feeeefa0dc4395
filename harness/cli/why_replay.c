/* Builds the program of a stored run, as `eddy debug` does. */
#include "why_replay.h"

#include <limits.h>
#include <stdlib.h>

#include "harness/options/options.h"
#include "harness/os/os.h"
#include "harness/scenario/stored_test.h"
#include "harness/shell/shell_words.h"

static bool
build(struct options *options, const char *path, const struct workload *workload, const char *const *arguments)
{
	struct arena arena = {0};
	struct shell_words *words = shell_words_new(&arena);
	char *const *const typed = os_arguments;
	int status;

	shell_words_add_flag(words, os_arguments[0], "why");
	if (stored_run_workload(workload->name) == workload)
		shell_words_add_flag(words, "-w", workload->name);
	shell_words_add(words, path);
	for (; *arguments != NULL; arguments++)
		shell_words_add(words, *arguments);
	os_arguments = words->items;
	status = options_build(options);
	os_arguments = typed;
	arena_free(&arena);
	return status == 0;
}

bool
why_replay_prepare(
    struct scenario *test, const struct stored_run *run, const char *directory, const char *const *arguments)
{
	struct buffer error = {0};
	char path[PATH_MAX];
	const bool is_ready = stored_run_is_own(run, directory) && realpath(directory, path) != NULL &&
			      stored_test_read(test, run->replay, &error) &&
			      build(&test->options, path, run->workload, arguments);

	buffer_free(&error);
	return is_ready;
}
