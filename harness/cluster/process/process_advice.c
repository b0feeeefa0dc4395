/* Advice for the author of a node whose process is silent or has ended. */
#include <signal.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "crash.h"
#include "process_internal.h"
#include "program_file.h"

/* ---- it runs, and does not answer -------------------------------------------------- */

/* Returns how many bytes wait in a pipe, given its write end. Linux answers FIONREAD there, and macOS fstat(2). */
static size_t
piped(int fd)
{
	struct stat status;
	int count;

	if (ioctl(fd, FIONREAD, &count) == 0 && count > 0)
		return (size_t)count;
	return fstat(fd, &status) == 0 ? (size_t)status.st_size : 0;
}

size_t
process_unread(const struct server *server)
{
	const struct process *process = (const struct process *)server;

	return (process->child.in != -1 ? piped(process->child.in) : 0) + process->input.length - process->written;
}

/*
 * A process that has read all its input, but printed nothing or only init_ok, may keep its answers in a buffer. One
 * that has read nothing may still be starting.
 */
static void
advise_silent(const struct process *process, struct buffer *text)
{
	size_t left = process_unread(&process->server), said = process->server.out.lines;
	const char *unfinished = NULL;

	if (left > 0 && said == 0)
		buffer_append_string(text,
		    "it has not read its input yet; if it starts slowly, as on a JVM, give it time "
		    "with --init-timeout SECONDS\n");
	else if (left > 0)
		buffer_printf(
		    text, "%zu bytes of its input are not read; is it in a loop, or does it wait for a lock?\n", left);
	else if (pipes_unfinished(&process->server, &unfinished) > 0)
		buffer_append_string(text, "does the program end each message with a newline, and flush after it?\n");
	else if (process->asked && server_may_buffer(&process->server))
		buffer_append_string(text, "it has read all its input; does the program flush after each line?\n");
	if (process->asked && left == 0 && said == 0 && server_may_buffer(&process->server))
		buffer_append_string(text, SERVER_STARTING_ADVICE);
}

/* ---- it has ended -------------------------------------------------------------------- */

static void
advise_crashed(const struct process *process, int signal, struct buffer *text)
{
	const char *cause = crash_cause(signal);

	if (cause == NULL)
		return;
	buffer_printf(text, "usual causes of this signal: %s\n", cause);
	if (signal == SIGKILL || process->options->checked)
		return;
	if (process->options->advice != NULL)
		buffer_append_string(text, process->options->advice);
	else
		buffer_append_string(text, "to see where in C or C++, build it with -g -fsanitize=address,undefined\n");
}

/* Explains that a script given by a relative path is not found from the directory where nodes run. */
static void
advise_script(const struct node_options *options, struct buffer *text)
{
	int script = program_script(options->args);
	struct buffer there = {0};
	char *path;

	if (script == -1)
		return;
	buffer_printf(
	    &there, "%s/%s", options->directory != NULL ? options->directory : NODE_DIRECTORY, options->args[script]);
	path = access(buffer_string(&there), F_OK) == -1 ? realpath(options->args[script], NULL) : NULL;
	if (path != NULL)
		buffer_printf(text,
		    "nodes run in a temporary directory, as in Maelstrom, and %s is not there; give its whole "
		    "path: %s\n",
		    options->args[script], path);
	free(path);
	buffer_free(&there);
}

static void
advise_ended(const struct process *process, struct buffer *text)
{
	/* A shell that ran the program reports its death by a signal as status 128 + signal. */
	int signal = process->status > 128 ? process->status - 128 : process->signal;
	struct buffer lost = {0};
	char *path;

	if (process->server.report.lines == 0)
		advise_crashed(process, signal, text);
	if (signal != 0)
		return;
	advise_script(process->options, text);
	path = program_find(process->options->bin, &lost);
	if (path != NULL && process->status != 0)
		program_doubt(path, text);
	free(path);
	buffer_free(&lost);
}

void
process_advise(const struct server *server, struct buffer *text)
{
	const struct process *process = (const struct process *)server;

	if (process->ended)
		advise_ended(process, text);
	else if (!process->killed)
		advise_silent(process, text);
}
