/* What a guest prints: its messages, its log, and what a report concludes from them. */
#include <errno.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "guest.h"
#include "harness/cluster/checked_node.h"
#include "harness/cluster/process/crash.h"
#include "harness/cluster/process/program_file.h"

ssize_t
guest_read(struct framing *framing, int fd)
{
	ssize_t length;

	while ((length = read(fd, framing_room(framing, GUEST_CHUNK), GUEST_CHUNK)) == -1 && errno == EINTR)
		continue;
	if (length > 0)
		framing_fed(framing, (size_t)length);
	return length;
}

void
guest_log(struct guest *guest, const char *line, size_t length)
{
	FILE *log = guest->node.log;

	if (guest->node.options->checked && checked_warnings_take(line, length))
		return;
	server_log(&guest->server, line, length);
	if (log == NULL || server_stopped(&guest->server) || guest->logged >= SERVER_LOG_MAX)
		return;
	fwrite(line, 1, length, log);
	guest->logged += length + 1;
	fputs(guest->logged < SERVER_LOG_MAX ? "\n" : "\neddy: the log is full: the rest is not kept\n", log);
}

void
guest_warn(struct guest *guest, const char *rule, const char *fmt, ...)
{
	struct server *server = &guest->server;
	struct buffer cause = {0};
	va_list ap;

	va_start(ap, fmt);
	buffer_vprintf(&cause, fmt, ap);
	va_end(ap);
	server->events.breach(server->events.arg, server,
	    &(struct breach){.rule = rule, .cause = buffer_string(&cause), .line = "", .warning = true});
	buffer_free(&cause);
}

void
guest_take_lines(struct guest *guest)
{
	static const char omitted[] = "(a line that was too long)";
	enum frame frame;
	size_t length;
	char *line;

	while ((frame = framing_next(&guest->err, &line, &length)) != FRAME_NONE) {
		if (frame == FRAME_OVERSIZED)
			guest_log(guest, omitted, strlen(omitted));
		else
			guest_log(guest, line, length);
	}
	while (guest_runs(guest) && (frame = framing_next(&guest->out, &line, &length)) != FRAME_NONE) {
		if (frame == FRAME_OVERSIZED) {
			server_output_oversized(&guest->server, length);
		} else if (guest->driver->intercept == NULL || !guest->driver->intercept(guest, line, length)) {
			guest->has_sent = true;
			server_output(&guest->server, line, length);
		}
	}
}

size_t
guest_unfinished(const struct server *server, const char **text)
{
	const struct framing *out = &((const struct guest *)server)->out;
	size_t from = out->buffer.length;

	while (from > out->start && out->buffer.bytes[from - 1] != '\n')
		from--;
	if (out->skipped == 0 && from < out->buffer.length)
		*text = out->buffer.bytes + from;
	return out->skipped + out->buffer.length - from;
}

void
guest_advise(const struct server *server, struct buffer *text)
{
	const struct guest *guest = (const struct guest *)server;
	int status = guest->status; /* the macros of macOS cast const away */
	const char *cause = WIFSIGNALED(status) ? crash_cause(WTERMSIG(status)) : NULL;
	struct buffer ignored = {0};
	char *path = NULL;

	if (guest->node.options->checked && WIFSIGNALED(status))
		return; /* it has ruled out the usual causes, or named one */
	if (cause != NULL)
		buffer_printf(text, "usual causes of this signal: %s\n", cause);
	else if (guest->status != 0 && (path = program_find(guest->node.options->bin, &ignored)) != NULL)
		program_doubt(path, text);
	else if (!guest->killed && guest->driver->intercept == NULL && server_may_buffer(server))
		buffer_printf(text, "does the program end each message with a newline, and flush after it?\n%s",
		    server->out.lines == 0 ? SERVER_STARTING_ADVICE : "");
	free(path);
	buffer_free(&ignored);
}
