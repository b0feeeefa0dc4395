/*
 * The driver of programs that cooperate (docs/reference/cooperation.md). A turn is one line to the program, and the
 * lines that it prints up to "done".
 */
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "fork_server.h"
#include "guest.h"
#include "harness/cluster/interrupt.h"
#include "harness/cluster/process/spawn.h"
#include "harness/os/affinity.h"
#include "harness/os/stopwatch.h"
#include "harness/value/excerpt.h"
#include "memory.h"
#include "tracer/machine.h"
#include "turn_line.h"
#include "used_files.h"
#include "vtime.h"

#define LOOK_MS    20                  /* how often a silent program is checked for its end */
#define SLEEPS_MAX 1000                /* in one turn under the tracer */
#define SHOWN_MAX  200                 /* bytes of a wrong line in its error message */
#define STORED_MAX ((size_t)256 << 20) /* bytes in all records of a node */

enum { IN, OUT, ERR, ANSWER, PIPES }; /* ANSWER: the socket of an invitation (fork_server.h) */

struct cooperative {
	const struct node_options *options;
	uint32_t seed;
	bool forked; /* by the fork server; otherwise it is eddy's own child */
	struct spawned child;
	pid_t process;              /* child.pid as eddy sees it: a fork server may have a namespace of its own */
	int status;                 /* as of waitpid(2), if it has ended by itself */
	struct pollfd pipes[PIPES]; /* a descriptor is -1 while there is nothing to write, or after its end */
	struct buffer input;        /* the line of this turn; the bytes before `written` have gone out */
	size_t written;
	bool greeted; /* it has been given its first line */
	bool placed;  /* it has been moved to eddy's processor */
	bool working; /* it has been given a line, and has not said "done" */
	size_t stored;
	struct machine *machine; /* has the process and its pipes, if it is observed */
};

static int placed_count; /* eddy is bound to its processor while any node is */

/* ---- the process --------------------------------------------------------- */

static void
export_seed(const struct cooperative *c)
{
	char seed[16];

	snprintf(seed, sizeof(seed), "%" PRIu32, c->seed);
	if (setenv("EDDY_SEED", seed, 1) == -1 || setenv("PYTHONHASHSEED", seed, 1) == -1)
		memory_exhausted();
}

static bool
spawn_seeded(struct cooperative *c, bool invite, struct buffer *error)
{
	bool started;

	export_seed(c);
	if (invite)
		started = (c->pipes[ANSWER].fd = fork_server_invite(&c->child, c->options, error)) != -1;
	else
		started = spawn_node(&c->child, c->options, -1, error);
	unsetenv("EDDY_SEED");
	unsetenv("PYTHONHASHSEED");
	return started;
}

static bool
launch(struct cooperative *c, struct buffer *error)
{
	enum forking forking = fork_server_state(c->options);

	c->forked = forking == FORKING_SERVED;
	if (c->forked ? !fork_server_start(&c->child, c->seed, &c->process, error)
		      : !spawn_seeded(c, forking == FORKING_UNKNOWN, error))
		return false;
	c->pipes[OUT].fd = c->child.out;
	c->pipes[ERR].fd = c->child.err;
	return true;
}

/* Kills what is left of the process group, and returns the status of its leader. */
static int
reap(struct spawned *child)
{
	int status = 0;

	spawned_signal(child, SIGKILL);
	kill(child->pid, SIGKILL); /* it may have left its group */
	spawned_forget(child);
	while (waitpid(child->pid, &status, 0) == -1 && errno == EINTR)
		continue;
	return status;
}

/* Returns whether the process has ended by itself. Nothing is left of it then but its pipes. */
static bool
has_ended(struct cooperative *c)
{
	siginfo_t info = {0};

	if (c->child.pid == 0)
		return true;
	if (c->forked) {
		if (!fork_server_has_ended(c->child.pid, &c->status))
			return false;
	} else {
		if (waitid(P_PID, (id_t)c->child.pid, &info, WEXITED | WNOHANG | WNOWAIT) == -1 || info.si_pid == 0)
			return false;
		c->status = reap(&c->child);
	}
	c->child.pid = 0;
	return true;
}

/*
 * eddy and its nodes never run at the same time, and on one processor they hand over to each other much faster. A node
 * moves after its first turn, when it has started its threads and read how many processors there are.
 */
static void
place(struct cooperative *c)
{
	if (placed_count++ == 0 && affinity_begin())
		affinity_bind();
	affinity_follow(c->forked ? c->process : c->child.pid);
	c->placed = true;
}

/* ---- lines to the program ------------------------------------------------ */

/* The disk has the records of one write on each line. A last line that a crash has torn is removed. */
static void
put_records(struct cooperative *c, struct disk *disk)
{
	struct storing whole = {.replace = true, .sync = true};
	struct buffer *records = &whole.bytes;

	disk_load(disk, records);
	while (records->length > 0 && records->bytes[records->length - 1] != '\n')
		records->length--;
	disk_store(disk, &whole);
	c->stored = records->length;
	buffer_append_string(&c->input, ",\"stored\":[");
	for (size_t i = 0; i + 1 < records->length; i++)
		buffer_append(&c->input, records->bytes[i] == '\n' ? "," : &records->bytes[i], 1);
	buffer_append_char(&c->input, ']');
	buffer_free(records);
}

static void
write_input(struct cooperative *c)
{
	ssize_t put = write(c->child.in, c->input.bytes + c->written, c->input.length - c->written);

	if (put > 0)
		c->written += (size_t)put;
	c->pipes[IN].fd = c->written == c->input.length || (put == -1 && errno == EPIPE) ? -1 : c->child.in;
}

static void
begin_turn(struct guest *guest, const struct buffer *message)
{
	struct cooperative *c = guest->process;

	c->input.length = c->written = 0;
	buffer_printf(&c->input, "{\"now\":%" PRId64 ",\"wall\":%" PRId64, guest_monotonic(guest) / MS_NS,
	    guest_wall(guest) / MS_NS);
	if (guest->resumed)
		buffer_printf(&c->input, ",\"paused\":[%" PRId64 ",%" PRId64 "]", guest->paused_at / MS_NS,
		    guest->resumed_at / MS_NS);
	guest->resumed = false;
	if (!c->greeted && guest->server.events.state != NULL)
		buffer_append_string(&c->input, ",\"watched\":true");
	if (!c->greeted)
		put_records(c, guest->node.disk);
	if (message != NULL) {
		buffer_append_char(&c->input, ',');
		buffer_append(&c->input, message->bytes + 1, message->length - 2);
	}
	buffer_append_string(&c->input, "}\n");
	c->greeted = c->working = true;
}

/* ---- lines from the program ---------------------------------------------- */

static void
store(struct guest *guest, const struct turn_line *line)
{
	struct cooperative *c = guest->process;
	struct storing *storing = &guest->storing;

	storing->replace = line->kind == TURN_REPLACE;
	storing->bytes.length = 0;
	buffer_append(&storing->bytes, line->json, line->length);
	if (line->length > 0)
		buffer_append_char(&storing->bytes, '\n');
	c->stored = (storing->replace ? 0 : c->stored) + storing->bytes.length;
	if (c->stored > STORED_MAX)
		guest_fail(guest, ENDING_STOPPED, "it-stored-more-than-mib",
		    "it stored more than %zu MiB; drop old records with \"replace\"", STORED_MAX >> 20);
	else
		guest_store(guest);
}

static void
refuse(
    struct guest *guest, const char *text, size_t length, const char *signature, const char *rule, const char *expected)
{
	struct buffer shown = {0};

	excerpt_text(&shown, text, length, SHOWN_MAX);
	guest_fail(guest, ENDING_STOPPED, signature, "%s%s\nthe line was: %s", rule, expected, buffer_string(&shown));
	buffer_free(&shown);
}

static bool
cooperative_intercept(struct guest *guest, const char *text, size_t length)
{
	const struct server_events *events = &guest->server.events;
	struct cooperative *c = guest->process;
	const struct turn_line line = turn_line_parse(text, length);
	int64_t next_ms = (guest_monotonic(guest) / MS_NS + 1) * MS_NS;

	if (!c->working) {
		refuse(guest, text, length, "it-printed-a-line-after",
		    "it printed a line after \"done\", which must be the last of a turn", "");
		return true;
	}
	switch (line.kind) {
	case TURN_MESSAGE:
		return false;
	case TURN_DONE:
		c->working = false;
		guest->due = line.due > next_ms ? line.due : next_ms;
		break;
	case TURN_STORE:
	case TURN_REPLACE:
		store(guest, &line);
		break;
	case TURN_STATE:
		if (events->state != NULL)
			events->state(events->arg, &guest->server, line.json, line.length);
		break;
	case TURN_BAD:
		refuse(guest, text, length, "it-printed-a-line-whose-first-word-must",
		    "it printed a line whose first word must be followed by ", line.expected);
	}
	return true;
}

/* ---- turns --------------------------------------------------------------- */

/*
 * Serves the pipes that are ready within this time. Returns false if there were none. stderr is read behind stdout,
 * ready or not: a claim that was written before "done" belongs to this turn.
 */
static bool
serve_pipes(struct guest *guest, int timeout_ms)
{
	struct cooperative *c = guest->process;
	int ready = poll(c->pipes, PIPES, timeout_ms);

	if (ready <= 0)
		return ready == -1;
	if (c->pipes[IN].revents != 0)
		write_input(c);
	if (c->pipes[OUT].revents != 0 && guest_read(&guest->out, c->pipes[OUT].fd) == 0)
		c->pipes[OUT].fd = -1;
	if (c->pipes[ERR].fd != -1 && guest_read(&guest->err, c->pipes[ERR].fd) == 0)
		c->pipes[ERR].fd = -1;
	guest_take_lines(guest);
	return true;
}

/* If its process has become the fork server, the node gets a forked one, which must read the first line anew. */
static void
take_answer(struct guest *guest)
{
	struct cooperative *c = guest->process;
	struct buffer error = {0};
	int socket = c->pipes[ANSWER].fd;

	c->pipes[ANSWER].fd = -1;
	if (!fork_server_take_answer(&c->child, socket))
		return;
	c->child = (struct spawned){.in = -1, .out = -1, .err = -1};
	c->written = 0;
	if (launch(c, &error))
		write_input(c);
	else
		guest_fail(guest, ENDING_NOT_STARTED, NULL, "%s", buffer_string(&error));
	buffer_free(&error);
}

static void
cooperative_turn(struct guest *guest, const struct buffer *message)
{
	struct cooperative *c = guest->process;
	double limit = c->options->turn_limit_s, deadline = stopwatch_seconds() + limit;

	if (c->working) {
		guest_take_lines(guest);
	} else {
		begin_turn(guest, message);
		write_input(c);
	}
	while (c->working && guest_runs(guest)) {
		interrupt_end_if_overdue();
		if (c->pipes[ANSWER].fd != -1 && c->pipes[ANSWER].revents != 0) {
			take_answer(guest);
		} else if (!serve_pipes(guest, LOOK_MS) && has_ended(c) && !serve_pipes(guest, 0)) {
			guest_exited(guest, c->status);
		} else if (c->working && guest_runs(guest) && stopwatch_seconds() > deadline) {
			guest_fail(guest, ENDING_HUNG, "it-did-not-say-within-s",
			    "it did not say \"done\" within %g s (--turn-limit)\nis it in a loop? With --cooperative a "
			    "program must answer each line with \"done\", and flush",
			    limit);
		}
	}
	if (!c->working && !c->placed) {
		if (c->pipes[ANSWER].fd != -1)
			take_answer(guest);
		place(c);
	}
}

/* ---- beginning and end --------------------------------------------------- */

static void *
cooperative_start(struct guest *guest, struct buffer *error)
{
	struct cooperative *c = memory_zero(sizeof(*c));

	c->options = guest->node.options;
	c->seed = (uint32_t)random_next(&guest->random);
	for (int i = 0; i < PIPES; i++)
		c->pipes[i] = (struct pollfd){.fd = -1, .events = i == IN ? POLLOUT : POLLIN};
	if (!launch(c, error)) {
		free(c);
		return NULL;
	}
	return c;
}

static void
cooperative_end(struct guest *guest)
{
	struct cooperative *c = guest->process;

	if (c->child.pid != 0 && c->forked)
		fork_server_kill(c->child.pid);
	else if (c->child.pid != 0)
		reap(&c->child);
	close(c->child.in);
	close(c->child.out);
	close(c->child.err);
	if (c->pipes[ANSWER].fd != -1)
		close(c->pipes[ANSWER].fd);
	if (c->placed && --placed_count == 0)
		affinity_release();
	buffer_free(&c->input);
	free(c);
}

/* ---- under the tracer, for an observer (tracer/observer.h) ---------------- */

#if TRACER
static void *
observed_start(struct guest *guest, struct buffer *error)
{
	struct cooperative *c = memory_zero(sizeof(*c));

	c->seed = (uint32_t)random_next(&guest->random);
	export_seed(c);
	if ((c->machine = machine_start(guest, error)) != NULL)
		return c;
	free(c);
	return NULL;
}

/* A sleep before "done", as in a panic of Go, takes no virtual time. */
static void
observed_turn(struct guest *guest, const struct buffer *message)
{
	struct cooperative *c = guest->process;
	const bool is_new = !c->working;
	int64_t due;

	if (is_new) {
		begin_turn(guest, message);
		c->input.length--; /* the machine adds the newline */
	}
	due = machine_turn(c->machine, is_new ? &c->input : NULL);
	for (int i = 0; i < SLEEPS_MAX && c->working && guest_runs(guest) && due != GUEST_NEVER; i++) {
		c->machine->now = due;
		due = machine_run(c->machine);
	}
}

static void
observed_end(struct guest *guest)
{
	struct cooperative *c = guest->process;

	machine_end(c->machine);
	buffer_free(&c->input);
	free(c);
}

static const struct guest_driver observed_driver = {.start = observed_start,
    .turn = observed_turn,
    .end = observed_end,
    .intercept = cooperative_intercept,
    .finish = files_end};
#endif

struct server *
vtime_cooperative(const struct simulated_node *node, struct buffer *error)
{
	static const struct guest_driver driver = {.start = cooperative_start,
	    .turn = cooperative_turn,
	    .end = cooperative_end,
	    .intercept = cooperative_intercept};

#if TRACER
	if (observer != NULL || used_files_traces_all())
		return guest_new(&observed_driver, node, error);
#endif
	return guest_new(&driver, node, error);
}
