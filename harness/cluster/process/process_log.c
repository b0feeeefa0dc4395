/* Reads the stderr of a process: all bytes go into its log, and whole lines into the last lines for reports. */
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "harness/cluster/checked_node.h"
#include "harness/os/trouble.h"
#include "process_internal.h"

#define LOG_LINE_MAX ((size_t)64 << 10) /* a longer line of stderr is split, in reports and on the terminal */

bool
log_open(struct process *process, const char *path, struct buffer *error)
{
	process->log = -1;
	if (path == NULL)
		return true;
	process->log = open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0666);
	if (process->log == -1) {
		trouble_note_shortage(errno, path);
		buffer_printf(error, "%s: %s", path, strerror(errno));
	}
	return process->log != -1;
}

void
log_close(struct process *process)
{
	if (process->log != -1)
		close(process->log);
	process->log = -1;
}

/* Closes a log that has reached its limit. Later lines only appear in reports. */
static void
cut_log(struct process *process)
{
	warnx("%s: its log is full: the rest of its stderr is not kept", process->server.id);
	log_close(process);
}

static void
write_log(struct process *process, const char *bytes, size_t length)
{
	process->logged += length;
	while (length > 0 && process->log != -1) {
		ssize_t put = write(process->log, bytes, length);

		if (put == -1 && errno == EINTR)
			continue;
		if (put == -1) {
			warn("%s: its log cannot be written", process->server.id);
			log_close(process);
			return;
		}
		bytes += put;
		length -= (size_t)put;
	}
	if (process->log != -1 && (process->logged >= SERVER_LOG_MAX || !net_stores(process->server.net, 0)))
		cut_log(process);
}

static void
take_line(struct process *process)
{
	if (!process->options->checked || !checked_warnings_take(process->line.bytes, process->line.length))
		server_log(&process->server, process->line.bytes, process->line.length);
	server_commit_claims(&process->server);
	process->line.length = 0;
}

/* Handles each complete line, and splits one that grows longer than LOG_LINE_MAX. */
static void
log_lines(struct process *process, const char *bytes, size_t length)
{
	while (length > 0) {
		const char *newline = memchr(bytes, '\n', length);
		size_t piece = newline != NULL ? (size_t)(newline - bytes) : length, room;

		room = LOG_LINE_MAX - process->line.length;
		if (piece > room) {
			newline = NULL;
			piece = room;
		}
		buffer_append(&process->line, bytes, piece);
		if (newline == NULL && piece < room)
			return;
		take_line(process);
		piece += newline != NULL;
		bytes += piece;
		length -= piece;
	}
}

void
log_rest(struct process *process)
{
	if (process->line.length > 0)
		take_line(process);
}

void
log_read(struct process *process, enum reading reading, int reads)
{
	char chunk[PIPE_CHUNK];
	size_t length;

	while (reads-- > 0 && process->child.err != -1) {
		length = pipe_read(process, &process->child.err, chunk);
		write_log(process, chunk, length);
		log_lines(process, chunk, length);
		if (!pipe_may_have_more(reading, length))
			break;
	}
	if (process->child.err == -1)
		log_rest(process);
}
