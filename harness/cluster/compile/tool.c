/* Starts a shell, and keeps the status line going until it ends. */
#include "tool.h"

#include <sys/stat.h>

#include <assert.h>
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "harness/exit.h"
#include "harness/os/file_read.h"
#include "harness/os/signals.h"
#include "harness/os/status_line.h"
#include "harness/os/workdir.h"
#include "harness/shell/shell_words.h"

#define NOT_FOUND 127 /* the shell's exit status */

/* The shell gets SIGTERM if eddy is killed, and passes it on to the compiler. */
#define SCRIPT "trap 'trap \"\" TERM; kill 0' TERM; export TMPDIR=%s; exec %s >%s; (%s\n) & wait $!"

/* The build that is going on. */
static struct {
	int depth; /* of tool_begin() */
	char folder[PATH_MAX];
	struct children shells;
	struct child helper; /* of tool_start_helper(); it is one of the shells' group */
	child_fn *help;
	char helper_folder[PATH_MAX + sizeof("/helper")], helper_messages[PATH_MAX + sizeof("/helper-messages")];
} build;

int
tool_fail(int status, const char *fmt, ...)
{
	struct buffer text = {0};
	va_list args;

	va_start(args, fmt);
	buffer_vprintf(&text, fmt, args);
	va_end(args);
	fprintf(stderr, "eddy: %s\n", buffer_string(&text));
	buffer_free(&text);
	return status;
}

const char *
tool_quote(struct arena *arena, const char *path)
{
	struct buffer word = {0};
	const char *copy;

	shell_words_quote(&word, path);
	copy = arena_printf(arena, "%s%s", path[0] == '-' || path[0] == '@' ? "./" : "", buffer_string(&word));
	buffer_free(&word);
	return copy;
}

const char *
tool_link_quickly(struct arena *arena, const char *command, bool is_large)
{
	const char *lld =
	    arena_printf(arena, "{ command -v ld.lld && %s -fuse-ld=lld -Wl,--threads=1,-O0; } || ", command);

	return arena_printf(arena, "{ { %s{ command -v ld.gold && %s -fuse-ld=gold; }; } >/dev/null 2>&1 || %s; }",
	    is_large ? lld : "", command, command);
}

const char *
tool_begin(void)
{
	char pattern[PATH_MAX];

	if (build.depth++ > 0)
		return build.folder;
	children_take_signals(&build.shells, true);
	snprintf(pattern, sizeof(pattern), "%s/eddy-build.XXXXXX", workdir_parent());
	if (mkdtemp(pattern) != NULL && realpath(pattern, build.folder) != NULL)
		return build.folder;
	tool_fail(EXIT_CRASH, "%s: %s; set TMPDIR to another folder", workdir_parent(), strerror(errno));
	children_take_signals(&build.shells, false);
	build.depth = 0;
	return NULL;
}

/* Unlike child_stop(), this lets the helper stop its compiler. */
static void
stop_helper(void)
{
	if (build.helper.pid == 0)
		return;
	kill(build.helper.pid, SIGTERM);
	child_await(&build.helper);
}

void
tool_end(void)
{
	if (--build.depth > 0)
		return;
	stop_helper();
	workdir_remove(build.folder);
	children_take_signals(&build.shells, false);
}

/* eddy's usual handler gets the signal, so that it says what was going on. */
static _Noreturn void
break_off(int signal)
{
	build.depth = 1;
	tool_end();
	raise(signal);
	_exit(128 + signal);
}

static void
await(struct child *child)
{
	while (child->pid != 0) {
		children_wait(&build.shells, CHILD_TICK_MS);
		if (build.shells.signal != 0) {
			const int signal = build.shells.signal;

			if (child != &build.helper) {
				child_stop(child);
				child_await(child);
			}
			break_off(signal);
		}
		status_tick();
	}
}

/* Returns the exit status. Without a file of its own, stdout goes to stderr. */
static int
run_shell(struct arena *arena, const struct tool *tool, const char *command, const char *out)
{
	char name[] = "/bin/sh", flag[] = "-c";
	char *script = arena_printf(arena, SCRIPT, tool_quote(arena, build.folder), tool->quiet ? "2>/dev/null" : "",
	    out != NULL ? tool_quote(arena, out) : "&2", command);
	const char *const writable[] = {build.folder, tool->confined_to[0], tool->confined_to[1], NULL};
	struct child shell = {.argv = (char *const[]){name, flag, script, NULL},
	    .writable = tool->confined_to[0] != NULL ? writable : NULL};
	pid_t group;

	child_start(&shell, &build.shells);
	group = shell.pid;
	await(&shell);
	if (tool->confined_to[0] != NULL)
		kill(-group, SIGKILL);
	return shell.status;
}

static int
run(const struct tool *tool, const char *command, const char *problem, struct buffer *answer)
{
	struct arena arena = {0};
	const char *out;
	int status;

	if (tool_begin() == NULL)
		return EXIT_CRASH;
	out = answer != NULL ? arena_printf(&arena, "%s/answer", build.folder) : NULL;
	status_set(STATUS_STEP, "building %s", tool->source);
	status = run_shell(&arena, tool, command, out);
	status_clear(STATUS_STEP);
	if (answer != NULL)
		file_read(answer, out, FILE_READ_ALL);
	tool_end();
	arena_free(&arena);
	if (status == 0 || tool->quiet)
		return status == 0 ? 0 : EXIT_CRASH;
	return tool_fail(EXIT_CRASH, "%s %s", tool->source, status == NOT_FOUND ? tool->missing : problem);
}

int
tool_run(const struct tool *tool, const char *command, const char *problem)
{
	return run(tool, command, problem, NULL);
}

int
tool_ask(const struct tool *tool, const char *command, const char *problem, struct arena *arena, char **answer)
{
	struct buffer text = {0};
	const int status = run(tool, command, problem, &text);

	*answer = arena_copy(arena, buffer_string(&text), text.length);
	buffer_free(&text);
	return status;
}

/* ---- a second build at the same time ----------------------------------------- */

/* In the helper, the build goes on in a folder of its own, and with no children yet. */
static int
be_helper(void *arg)
{
	LIST_INIT(&build.shells.running);
	build.shells.takes_signals = true;
	signals_handle_ending(SIG_DFL, 0);
	status_mute();
	if (mkdir(build.helper_folder, 0700) == -1 || realpath(build.helper_folder, build.folder) == NULL)
		return EXIT_CRASH;
	return build.help(arg);
}

void
tool_start_helper(child_fn *help, void *arg)
{
	assert(build.depth > 0 && build.helper.pid == 0);
	snprintf(build.helper_folder, sizeof(build.helper_folder), "%s/helper", build.folder);
	snprintf(build.helper_messages, sizeof(build.helper_messages), "%s/helper-messages", build.folder);
	build.help = help;
	build.helper = (struct child){.fn = be_helper, .arg = arg, .output = build.helper_messages};
	build.shells.takes_signals = false; /* so the signals stay blocked in the helper, and none is lost */
	child_start(&build.helper, &build.shells);
	build.shells.takes_signals = true;
}

bool
tool_await_helper(const char *source)
{
	struct buffer messages = {};

	status_set(STATUS_STEP, "building %s", source);
	await(&build.helper);
	status_clear(STATUS_STEP);
	if (build.helper.status != 0)
		return false;
	file_read(&messages, build.helper_messages, FILE_READ_ALL);
	fputs(buffer_string(&messages), stderr);
	buffer_free(&messages);
	return true;
}
