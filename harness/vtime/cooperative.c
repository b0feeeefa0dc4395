/* The driver of programs that cooperate. It starts their processes, and carries the lines of turn_protocol.h. */
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "common/checked/checked_lines.h"
#include "fork_server.h"
#include "guest.h"
#include "harness/cluster/interrupt.h"
#include "harness/cluster/process/spawn.h"
#include "harness/os/affinity.h"
#include "harness/os/confine.h"
#include "harness/os/shortcuts.h"
#include "harness/os/stopwatch.h"
#include "harness/vtime/tracer/processes/processes.h"
#include "memory.h"
#include "tracer/files/paths.h"
#include "turn_protocol.h"
#include "vtime.h"

#define LOOK_MS    20   /* how often a silent program is checked for its end */
#define SLEEPS_MAX 1000 /* in one turn under the tracer */

enum { IN, OUT, ERR, ANSWER, PIPES }; /* ANSWER: the socket of an invitation (fork_server.h) */

struct cooperative {
	struct turn_protocol turns; /* first */
	const struct node_options *options;
	struct fork_seed seed;
	bool forked; /* by the fork server; otherwise it is eddy's own child */
	struct spawned child;
	pid_t process;              /* child.pid as eddy sees it: a fork server may have a namespace of its own */
	int status;                 /* as of waitpid(2), if it has ended by itself */
	struct pollfd pipes[PIPES]; /* a descriptor is -1 while there is nothing to write, or after its end */
	size_t written;             /* bytes of this turn's line that have gone out */
	bool placed;                /* it has been moved to eddy's processor */
	struct machine *machine;    /* has the process and its pipes, if it is observed */
};

static int placed_count; /* eddy is bound to its processor while any node is */

/* ---- the process --------------------------------------------------------- */

/* The random numbers are those that a linked node would have. */
static void
draw_seed(struct fork_seed *seed, struct guest *guest)
{
	const uint64_t *state = guest->random.state;

	snprintf(seed->random, sizeof(seed->random), "%" PRIx64 " %" PRIx64 " %" PRIx64 " %" PRIx64, state[0], state[1],
	    state[2], state[3]);
	seed->seed = turn_protocol_seed(guest);
}

static void
export_seed(const struct cooperative *c)
{
	char seed[16];

	if (c->options->as_linked && setenv(CHECKED_RANDOM_VARIABLE, c->seed.random, 1) == -1)
		memory_exhausted();
	snprintf(seed, sizeof(seed), "%" PRIu32, c->seed.seed);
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
		started = spawn_node(&c->child, c->options, -1, false, error);
	unsetenv("EDDY_SEED");
	unsetenv(CHECKED_RANDOM_VARIABLE);
	unsetenv("PYTHONHASHSEED");
	return started;
}

static bool
launch(struct cooperative *c, struct buffer *error)
{
	enum forking forking = fork_server_state(c->options);

	c->forked = forking == FORKING_SERVED;
	if (c->forked ? !fork_server_start(&c->child, &c->seed, &c->process, error)
		      : !spawn_seeded(c, forking == FORKING_UNKNOWN && shortcuts_are_allowed(), error))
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

/* ---- turns --------------------------------------------------------------- */

static void
write_input(struct cooperative *c)
{
	ssize_t put = write(c->child.in, c->turns.input.bytes + c->written, c->turns.input.length - c->written);

	if (put > 0)
		c->written += (size_t)put;
	c->pipes[IN].fd = c->written == c->turns.input.length || (put == -1 && errno == EPIPE) ? -1 : c->child.in;
}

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

/* The author of a node on our runtime has nothing to do with "done". */
static void
give_up_turn(struct guest *guest, double limit)
{
	static const char signature[] = "it-did-not-say-within-s";
	struct buffer ignored = {0};

	if (guest->node.options->checked)
		guest_fail(guest, ENDING_HUNG, signature, "its code did not return within %g s (--turn-limit)%s", limit,
		    vtime_can_trace(&ignored) ? "" : "\nthe line is unknown, since eddy cannot trace programs here.");
	else
		guest_fail(guest, ENDING_HUNG, signature,
		    "it did not say \"done\" within %g s (--turn-limit)\nis it in a loop? With --cooperative a "
		    "program must answer each line with \"done\", and flush",
		    limit);
	buffer_free(&ignored);
}

static void
cooperative_turn(struct guest *guest, const struct buffer *message)
{
	struct cooperative *c = guest->process;
	const double limit = c->options->turn_limit_s;
	struct stopwatch_wait wait = {0};

	if (c->turns.working) {
		guest_take_lines(guest);
	} else {
		turn_protocol_begin(guest, message);
		c->written = 0;
		write_input(c);
	}
	while (c->turns.working && guest_runs(guest)) {
		interrupt_end_if_overdue();
		if (c->pipes[ANSWER].fd != -1 && c->pipes[ANSWER].revents != 0) {
			take_answer(guest);
		} else if (!serve_pipes(guest, LOOK_MS) && has_ended(c) && !serve_pipes(guest, 0)) {
			guest_exited(guest, c->status);
		} else if (c->turns.working && guest_runs(guest) && stopwatch_waited(&wait) > limit) {
			give_up_turn(guest, limit);
		}
	}
	if (!c->turns.working && !c->placed) {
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
	draw_seed(&c->seed, guest);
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
	turn_protocol_free(&c->turns);
	free(c);
}

/* ---- under the tracer, for an observer (tracer/observer.h) ---------------- */

#if TRACER
static void *
observed_start(struct guest *guest, struct buffer *error)
{
	struct cooperative *c = memory_zero(sizeof(*c));

	c->options = guest->node.options;
	draw_seed(&c->seed, guest);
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
	const bool is_new = !c->turns.working;
	int64_t due;

	if (is_new) {
		turn_protocol_begin(guest, message);
		c->turns.input.length--; /* the machine adds the newline */
	}
	due = machine_turn(c->machine, is_new ? &c->turns.input : NULL);
	for (int i = 0; i < SLEEPS_MAX && c->turns.working && guest_runs(guest) && due != GUEST_NEVER; i++) {
		c->machine->now = due;
		due = machine_run(c->machine);
	}
}

static void
observed_end(struct guest *guest)
{
	struct cooperative *c = guest->process;

	machine_end(c->machine);
	turn_protocol_free(&c->turns);
	free(c);
}

static const struct guest_driver observed_driver = {.start = observed_start,
    .turn = observed_turn,
    .end = observed_end,
    .intercept = turn_protocol_intercept,
    .finish = files_end};
#endif

struct server *
vtime_cooperative(const struct simulated_node *node, struct buffer *error)
{
	static const struct guest_driver driver = {.start = cooperative_start,
	    .turn = cooperative_turn,
	    .end = cooperative_end,
	    .intercept = turn_protocol_intercept};

#if TRACER
	if (observer != NULL || node->options->is_always_traced ||
	    (confine_mode() != CONFINE_NOTHING && !node->options->as_linked))
		return guest_new(&observed_driver, node, error);
#endif
	return guest_new(&driver, node, error);
}
