/* Starts a shell, and keeps the status line going until it ends. */
#include "tool.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "harness/exit.h"
#include "harness/os/file_read.h"
#include "harness/os/status_line.h"
#include "harness/os/trouble.h"
#include "harness/shell/shell_words.h"

#define WAIT_MS   5   /* between two looks at a command */
#define NOT_FOUND 127 /* the shell's exit status */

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
	const char *lld = arena_printf(arena, "{ command -v ld.lld && %s -fuse-ld=lld -Wl,--threads=1; } || ", command);

	return arena_printf(arena, "{ { %s{ command -v ld.gold && %s -fuse-ld=gold; }; } >/dev/null 2>&1 || %s; }",
	    is_large ? lld : "", command, command);
}

/* tmpfile(3) ignores TMPDIR, which may be the only folder that a confined build can write to. */
static FILE *
scratch_file(void)
{
	const char *folder = getenv("TMPDIR");
	FILE *file = tmpfile();
	char path[PATH_MAX];
	int fd;

	if (file != NULL)
		return file;
	snprintf(path, sizeof(path), "%s/eddy-answer.XXXXXX", folder != NULL ? folder : "/tmp");
	if ((fd = mkstemp(path)) == -1 || unlink(path) == -1 || (file = fdopen(fd, "w+")) == NULL)
		trouble_err("cannot make a temporary file");
	return file;
}

/* Appends all of such a file, and closes it. It ignores NULL. */
static void
take_file(struct buffer *text, FILE *file)
{
	if (file == NULL)
		return;
	if (fseek(file, 0, SEEK_SET) == -1 || !file_read_stream(text, file, FILE_READ_ALL))
		trouble_err("cannot read a temporary file");
	fclose(file);
}

/* The stream stderr would escape the compiler's colours. */
void
tool_repeat(const struct tool *tool, const struct buffer *said)
{
	if (tool->quiet || said->length == 0)
		return;
	fflush(NULL);
	status_erase();
	for (ssize_t done = 0, length = 0; length >= 0 && (size_t)done < said->length; done += length)
		length = write(STDERR_FILENO, said->bytes + done, said->length - (size_t)done);
}

/* As system(3). Without a file of its own, stdout goes to stderr. */
static int
shell(const char *command, FILE *out, FILE *errors, bool quiet)
{
	struct sigaction before;
	pid_t pid, ended;
	int status = 0;

	fflush(NULL);
	signal(SIGCHLD, SIG_DFL); /* if it were ignored, exit statuses would be lost */
	sigaction(SIGINT, &(struct sigaction){.sa_handler = SIG_IGN}, &before);
	if ((ended = pid = fork()) == 0) {
		signal(SIGINT, SIG_DFL);
		if (errors != NULL || quiet)
			dup2(errors != NULL ? fileno(errors) : open("/dev/null", O_WRONLY | O_CLOEXEC), STDERR_FILENO);
		dup2(out != NULL ? fileno(out) : STDERR_FILENO, STDOUT_FILENO);
		execl("/bin/sh", "sh", "-c", command, (char *)NULL);
		_exit(NOT_FOUND);
	}
	while (pid != -1 && (ended = waitpid(pid, &status, WNOHANG)) == 0) {
		status_tick();
		poll(NULL, 0, WAIT_MS);
	}
	sigaction(SIGINT, &before, NULL);
	return ended == -1 ? -1 : status;
}

static int
run(const struct tool *tool, const char *command, const char *problem, struct buffer *answer)
{
	FILE *out = answer != NULL ? scratch_file() : NULL, *errors = tool->said != NULL ? scratch_file() : NULL;
	int status, error;

	status_set(STATUS_STEP, "building %s", tool->source);
	status = shell(command, out, errors, tool->quiet);
	error = errno;
	status_clear(STATUS_STEP);
	take_file(answer, out);
	take_file(tool->said, errors);
	if (tool->said != NULL)
		tool_repeat(tool, tool->said);
	if (status == 0)
		return 0;
	if (status == -1)
		return tool_fail(EXIT_CRASH, "cannot start the compiler: %s", strerror(error));
	if (WIFSIGNALED(status) && WTERMSIG(status) == SIGINT)
		return 128 + SIGINT;
	if (WIFEXITED(status) && WEXITSTATUS(status) == NOT_FOUND)
		problem = tool->missing;
	return tool->quiet ? EXIT_CRASH : tool_fail(EXIT_CRASH, "%s %s", tool->source, problem);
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
