/* What a guest prints: its messages, its log, and what a report concludes from them. */
#include <errno.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "guest.h"
#include "harness/cluster/checked_node.h"
#include "harness/cluster/process/crash.h"
#include "harness/cluster/process/program_file.h"
#include "harness/network/normal_body.h"
#include "harness/value/digest.h"

#define FLOOD_LEAST 1000 /* messages in one turn, below which eddy does not look for repeats */
/* Beyond these, a turn may have so many repeats, and so many more for each message that the node has got. */
#define FLOOD_REPEATS      1000
#define FLOOD_REPEATS_EACH 10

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
	guest->logged = net_stores(guest->node.net, 0) ? guest->logged + length + 1 : SERVER_LOG_MAX;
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

/* Counts the message that the guest has just sent. Its turn cannot end while it repeats itself and waits for a reply.
 */
static void
watch_for_flood(struct guest *guest)
{
	const struct server *server = &guest->server;
	const struct parsed_envelope *m = &server->parsed;
	struct guest_flood *flood = &guest->flood;
	uint64_t normal, limit = FLOOD_REPEATS + FLOOD_REPEATS_EACH * (uint64_t)server->delivered;

	if (++flood->sent == FLOOD_LEAST) {
		flood->repeats = 0;
		number_map_free(&flood->bodies);
	}
	if (flood->sent < FLOOD_LEAST || server->events.repeat_limit == NULL)
		return;
	normal =
	    digest_bytes(normal_body_of((struct body_text){m->body, m->length}).hash, m->dest.bytes, m->dest.length);
	if ((*number_map_add(&flood->bodies, normal, 0))++ > 0 &&
	    ++flood->repeats >= server->events.repeat_limit(server->events.arg, limit))
		guest_floods(guest);
}

static void
send_line(struct guest *guest, const char *line, size_t length)
{
	const struct net_stats *stats = net_stats(guest->node.net);
	const uint64_t before = stats->all.sent;

	guest->has_sent = true;
	server_output(&guest->server, line, length);
	if (stats->all.sent > before)
		watch_for_flood(guest);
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
		if (frame == FRAME_OVERSIZED)
			server_output_oversized(&guest->server, length);
		else if (guest->driver->intercept == NULL || !guest->driver->intercept(guest, line, length))
			send_line(guest, line, length);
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
