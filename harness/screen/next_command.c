/* Words the next commands. A command calls eddy as the user has. */
#include "next_command.h"

#include <limits.h>
#include <unistd.h>

#include "harness/explain/words.h"
#include "harness/shell/own_command.h"
#include "harness/shell/shell_words.h"

const char *
next_command_folder(struct arena *arena, const char *run)
{
	const char *slash = strrchr(run, '/');
	char target[PATH_MAX];
	const ssize_t length = readlink(run, target, sizeof(target));

	if (length <= 0)
		return run;
	return arena_printf(arena, "%.*s%.*s", slash != NULL && target[0] != '/' ? (int)(slash + 1 - run) : 0, run,
	    (int)length, target);
}

const char *
next_command(struct arena *arena, const char *command, const char *run, const char *purpose)
{
	struct buffer line = {0};

	own_command_begin(&line);
	buffer_printf(&line, " %s ", command);
	shell_words_quote(&line, next_command_folder(arena, run));
	if (purpose != NULL)
		buffer_printf(&line, " (%s)", purpose);
	return words_take(arena, &line);
}

const char *
next_command_simulate(struct arena *arena, const char *run, const char *program)
{
	struct buffer purpose = {0};

	buffer_append_string(&purpose, "simulates ");
	shell_words_quote(&purpose, program);
	buffer_append_string(&purpose, " with these flags");
	return next_command(arena, "sim", run, words_take(arena, &purpose));
}
