/*
 * Runs a node as a process, with poll(2) on stdin and stdout. It reads with
 * read(2) and cuts lines itself: stdio would buffer input that poll(2) does not
 * know of. All lines of one read are handled in one turn. Then their records are
 * stored, with at most one sync, and their messages are written together.
 *
 * A process cannot see SIGSTOP, and SIGCONT does not tell for how long it stood
 * still. So it looks at the clock every NODE_TICK_MS, even if it is idle, and
 * again before it writes. A longer gap than NODE_STALL_MS is a stall.
 */
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "framing.h"
#include "host.h"
#include "memory.h"
#include "record_file.h"
#include "turns.h"

constexpr size_t READ_BYTES = (size_t)64 << 10; /* for one read(2): as much as a pipe holds */

/*
 * If more output than this waits to be written, the node handles neither input
 * nor timers until its reader has caught up. So a slow reader costs time, not
 * memory.
 */
constexpr size_t OUTPUT_MAX = (size_t)16 << 20;

/* A turn ends after this long, even if there is more input, so that its answers are written. */
constexpr int TURN_MS = 50;
constexpr int TURN_LINES = 16; /* the clock is checked after so many lines */

/* After a stall, all input counts as old until there is none left, but for at most this long. */
constexpr int CATCH_UP_MS = 1000;

/* After the end of the input, the node exits if its reader takes nothing for this long. */
constexpr int FLUSH_MS = 5000;

struct process {
	struct node *node;
	struct framing framing;
	struct record_file *file; /* NULL before init, and without --data-dir */
	size_t written;           /* bytes of node_output() that are written */
	bool mid_line;            /* the last byte that was written is no newline */
	int64_t looked_ms;        /* when it last looked for a stall */
	int64_t behind_ms;        /* it catches up after a stall until then; 0: it has read all that waited */
	bool ended;               /* stdin has ended */
	bool more;                /* the last read has left lines for the next turn */
	int status;               /* the exit status; negative while the process runs */
};

/* ---- what the core asks for ------------------------------------------------- */

static int64_t
clock_ms(clockid_t clock)
{
	struct timespec now;

	if (clock_gettime(clock, &now) != 0)
		err(1, "clock_gettime");
	return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static int64_t
wall_ms(void *)
{
	return clock_ms(CLOCK_REALTIME);
}

static uint64_t
draw(void *)
{
	uint64_t bits;

	arc4random_buf(&bits, sizeof(bits));
	return bits;
}

/* Writes each line with one write(2), so that the lines of several processes do not mix. */
static void
log_line(void *, enum log_level, const char *line)
{
	dprintf(STDERR_FILENO, "%s\n", line);
}

static bool
load(void *arg, const char *dir, const char *id, struct buffer *bytes)
{
	struct process *process = arg;
	struct buffer why = {};

	process->file = record_file_open(dir, id, bytes, &why);
	if (process->file == NULL)
		warnx("%s", buffer_string(&why));
	buffer_free(&why);
	return process->file != NULL;
}

static const struct host stdio_host = {wall_ms, draw, log_line, NULL, load};

/* ---- records ---------------------------------------------------------------- */

/* Stores the records of this turn. Returns false if its output must not be sent. */
static bool
store(struct process *process)
{
	const struct storing *storing = node_storing(process->node);
	struct buffer why = {};
	bool stored;

	if (node_has_failed(process->node))
		return false;
	if (storing == NULL)
		return true;
	stored = record_file_store(process->file, storing, &why);
	if (stored)
		node_has_stored(process->node);
	else
		warnx("%s", buffer_string(&why));
	buffer_free(&why);
	return stored;
}

/* ---- output ----------------------------------------------------------------- */

static size_t
pending(const struct process *process)
{
	return node_output(process->node)->length - process->written;
}

static bool
is_full(const struct process *process)
{
	return pending(process) > OUTPUT_MAX;
}

/*
 * Removes written output from the buffer, but only when it is at least half of it: moving the rest after each write
 * would take quadratic time with a slow reader.
 */
static void
forget_written(struct process *process)
{
	struct buffer *output = node_output(process->node);

	if (process->written * 2 < output->length)
		return;
	buffer_consume(output, process->written);
	process->written = 0;
}

/* Writes what can be written now. If the reader has closed its end, the node exits with status 0. */
static void
write_output(struct process *process)
{
	struct buffer *output = node_output(process->node);

	while (pending(process) > 0) {
		ssize_t put = write(STDOUT_FILENO, output->bytes + process->written, pending(process));

		if (put >= 0) {
			process->written += (size_t)put;
			process->mid_line = put > 0 ? output->bytes[process->written - 1] != '\n' : process->mid_line;
		} else if (errno == EAGAIN) {
			break;
		} else if (errno != EINTR) {
			if (errno != EPIPE)
				warn("stdout");
			process->status = errno == EPIPE ? 0 : 1;
			return;
		}
	}
	forget_written(process);
}

/* ---- input ------------------------------------------------------------------ */

static void
take_line(struct process *process, enum frame frame, const char *line, size_t length)
{
	if (frame == FRAME_LINE)
		node_receive(process->node, line, length);
	else
		node_receive_oversized(process->node, length);
}

/* Whether a turn must end here: it began at `began` and has handled so many lines. */
static bool
is_enough(const struct process *process, int lines, int64_t began)
{
	return is_full(process) || (lines % TURN_LINES == 0 && clock_ms(CLOCK_MONOTONIC) - began > TURN_MS);
}

/* Handles the lines that have been read, or as many of them as fit into one turn. */
static void
take_lines(struct process *process, int64_t began)
{
	enum frame frame;
	size_t length;
	char *line;

	for (int lines = 1; (frame = framing_next(&process->framing, &line, &length)) != FRAME_NONE; lines++) {
		take_line(process, frame, line, length);
		process->more = is_enough(process, lines, began);
		if (process->more)
			return;
	}
	process->more = false;
	if (process->ended && (frame = framing_rest(&process->framing, &line, &length)) != FRAME_NONE)
		take_line(process, frame, line, length);
}

static void
read_input(struct process *process)
{
	ssize_t got = read(STDIN_FILENO, framing_room(&process->framing, READ_BYTES), READ_BYTES);

	if (got > 0) {
		framing_fed(&process->framing, (size_t)got);
	} else if (got == 0) {
		process->ended = true;
	} else if (errno != EINTR && errno != EAGAIN) {
		warn("stdin");
		process->ended = true;
	}
}

/* ---- stalls ----------------------------------------------------------------- */

/* Returns where the first line of the output begins of which nothing is written yet. */
static size_t
first_unwritten_line(const struct process *process)
{
	if (!process->mid_line)
		return process->written;
	return process->written + strcspn(buffer_string(node_output(process->node)) + process->written, "\n") + 1;
}

/* Returns the time, and tells the node if the process has stood still since the last call, or is catching up. */
static int64_t
look_at_clock(struct process *process)
{
	int64_t now = clock_ms(CLOCK_MONOTONIC);

	if (now - process->looked_ms > NODE_STALL_MS) {
		node_withdraw_replies(process->node, now, first_unwritten_line(process));
		process->behind_ms = now + CATCH_UP_MS;
	}
	if (now < process->behind_ms)
		node_stood_still(process->node, process->looked_ms, now);
	process->looked_ms = now;
	return now;
}

/* ---- the loop --------------------------------------------------------------- */

/* Whether only writing is left to do: the input has ended, and no line is left that could be handled now. */
static bool
is_flushing(const struct process *process)
{
	return process->ended && (!process->more || is_full(process));
}

/* Returns the time-out for poll(2), in ms. */
static int
poll_timeout(const struct process *process)
{
	int64_t due = node_due(process->node), now = process->looked_ms;

	if (is_flushing(process))
		return FLUSH_MS;
	if (is_full(process))
		return NODE_TICK_MS;
	if (process->more || now < process->behind_ms || due < now)
		return 0;
	return due - now < NODE_TICK_MS ? (int)(due - now) : NODE_TICK_MS;
}

/*
 * Waits until there is something to do. Returns whether that is input to read. A descriptor that does not matter now is
 * left out of poll(2), which would otherwise return again and again if it hangs up.
 */
static bool
wait_for_input(struct process *process)
{
	bool reading = !process->ended && !process->more && !is_full(process);
	struct pollfd fds[] = {
	    {.fd = reading ? STDIN_FILENO : -1, .events = POLLIN},
	    {.fd = pending(process) > 0 ? STDOUT_FILENO : -1, .events = POLLOUT},
	};
	int ready = poll(fds, 2, poll_timeout(process));

	if (ready == -1 && errno != EINTR && errno != EAGAIN)
		err(1, "poll");
	if (ready == 0 && is_flushing(process)) {
		warnx("nobody reads: %zu bytes are left unwritten", pending(process));
		process->status = 1;
	}
	if (ready >= 0 && reading && fds[0].revents == 0)
		process->behind_ms = 0;
	return ready > 0 && fds[0].revents != 0;
}

/*
 * Reads the clock after the input, so that a turn's time is never earlier than the arrival of its messages. Leases, and
 * promises not to vote, depend on that.
 */
static void
turn(struct process *process)
{
	bool input = wait_for_input(process), flushing = is_flushing(process);

	if (!flushing && !is_full(process)) {
		int64_t now;

		if (input)
			read_input(process);
		now = look_at_clock(process);
		node_turn(process->node, now);
		take_lines(process, now);
		if (!store(process)) {
			process->status = 1;
			return;
		}
	}
	if (!flushing)
		look_at_clock(process);
	write_output(process);
	if (process->status < 0 && is_flushing(process) && pending(process) == 0)
		process->status = 0;
}

static int
run(struct process *process)
{
	int flags = fcntl(STDOUT_FILENO, F_GETFL);
	bool blocking = flags != -1 && !(flags & O_NONBLOCK) && !isatty(STDOUT_FILENO);

	signal(SIGPIPE, SIG_IGN);
	signal(SIGXFSZ, SIG_IGN); /* write(2) then reports that a file is at its size limit */
	if (blocking)
		fcntl(STDOUT_FILENO, F_SETFL, flags | O_NONBLOCK);
	process->looked_ms = clock_ms(CLOCK_MONOTONIC);
	while (process->status < 0)
		turn(process);
	if (blocking)
		fcntl(STDOUT_FILENO, F_SETFL, flags);
	return process->status;
}

int
node_main(const struct program *program, int argc, char *argv[])
{
	struct process process = {.framing.limit = NODE_LINE_MAX, .status = -1};
	struct buffer text = {};
	const char *seed = getenv("EDDY_SEED");
	enum configure configured;
	int status = 0;

	memory_serve_json();
	if (seed != NULL)
		return turns_main(program, argc, argv, seed);
	process.node = node_new(program, &stdio_host, &process);
	if (getenv(NODE_RESTARTED_VARIABLE) != NULL)
		node_skip_startup(process.node);
	configured = node_configure(process.node, argc, argv, &text);
	if (configured == CONFIGURE_OK && node_is_durable(process.node) && node_refuses_disk(program, &text))
		configured = CONFIGURE_BAD;
	switch (configured) {
	case CONFIGURE_OK:
		status = run(&process);
		break;
	case CONFIGURE_HELP:
		fputs(buffer_string(&text), stdout);
		break;
	case CONFIGURE_BAD:
		warnx("%s", buffer_string(&text));
		status = 2;
		break;
	}
	node_free(process.node);
	framing_free(&process.framing);
	record_file_close(process.file);
	buffer_free(&text);
	return status;
}
