/*
 * A node as a process of its own, in any language. Its pipes never block eddy,
 * its process group never outlives eddy, and a failure to start or an
 * unexpected end is explained.
 */
#include <assert.h>
#include <err.h>
#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "harness/os/os.h"
#include "harness/os/workdir.h"
#include "memory.h"
#include "process_internal.h"

#define REAP_MS        5000 /* how long a killed process may take to end */
#define WATCH_CHILD_MS 50   /* interval of polling for its end, where no descriptor tells of it */

/* ---- its end ------------------------------------------------------------- */

static void
stop_watching_child(struct process *process)
{
	loop_cancel(process->server.loop, process->timer);
	process->timer = 0;
	if (process->pidfd == -1)
		return;
	loop_unwatch(process->server.loop, process->pidfd);
	close(process->pidfd);
	process->pidfd = -1;
}

/*
 * Returns whether the process has ended. If its status is lost, sets `lost` to the error. It stays a zombie until it is
 * reaped, so that its id cannot be reused.
 */
static bool
has_ended(struct process *process, int *lost)
{
	siginfo_t info = {0};

	if (waitid(P_PID, (id_t)process->child.pid, &info, WEXITED | WNOHANG | WNOWAIT) == -1) {
		*lost = errno;
		return errno != EINTR;
	}
	if (info.si_pid == 0 || info.si_code == CLD_STOPPED) /* macOS also tells of a paused one */
		return false;
	process->ended = true;
	process->signal = info.si_code == CLD_EXITED ? 0 : info.si_status;
	process->status = info.si_code == CLD_EXITED ? info.si_status : 0;
	return true;
}

static void
report_end(struct process *process, int lost)
{
	char how[256];

	if (lost == 0) {
		server_exited(&process->server, process->status, process->signal);
		return;
	}
	snprintf(how, sizeof(how), "ended, and its status is lost: %s", strerror(lost));
	server_died(&process->server, (struct ending){.kind = ENDING_STOPPED, .signature = strerror(lost)}, how);
}

static void
child_ended(struct process *process)
{
	int lost = 0;

	if (!has_ended(process, &lost))
		return;
	stop_watching_child(process);
	server_enter(&process->server);
	pipes_drain(process);
	if (!process->killed)
		report_end(process, lost);
	server_leave(&process->server);
}

static void
pidfd_ready(void *arg, short)
{
	child_ended(arg);
}

static void
look_at_child(void *arg)
{
	struct process *process = arg;

	process->timer = loop_after(process->server.loop, WATCH_CHILD_MS * MS_NS, look_at_child, process);
	child_ended(process);
}

static void
watch_child(struct process *process)
{
	process->pidfd = os_child_descriptor(process->child.pid);
	if (process->pidfd == -1)
		process->timer = loop_after(process->server.loop, 0, look_at_child, process);
	else
		loop_watch(process->server.loop, process->pidfd, POLLIN, pidfd_ready, process);
}

/* Closes its stdin and stdout; what it wrote to stderr is still read. Messages that wait for it are lost. */
static void
process_kill(struct server *server)
{
	struct process *process = (struct process *)server;

	spawned_signal(&process->child, SIGKILL);
	process->killed = true;
	pipes_close(process);
	if (server_stopped(server))
		return;
	endpoint_lose(server->endpoint);
	endpoint_resume(server->endpoint);
}

static void
process_pause(struct server *server)
{
	struct process *process = (struct process *)server;

	if (!process->killed)
		spawned_signal(&process->child, SIGSTOP);
}

static void
process_resume(struct server *server)
{
	struct process *process = (struct process *)server;

	if (!process->killed)
		spawned_signal(&process->child, SIGCONT);
}

/* Waits for the killed process to end, at most REAP_MS: that takes time on a slow machine or a hanging disk. */
static void
reap(struct process *process)
{
	struct pollfd end = {.fd = process->pidfd, .events = POLLIN};
	struct timespec pause = {.tv_nsec = MS_NS};
	int64_t until = loop_now(process->server.loop) + REAP_MS * MS_NS;
	pid_t reaped;

	if (process->child.pid == 0)
		return;
	spawned_forget(&process->child);
	while ((reaped = waitpid(process->child.pid, NULL, WNOHANG)) == 0 && loop_now(process->server.loop) < until) {
		if (process->pidfd != -1)
			poll(&end, 1, 100);
		else
			nanosleep(&pause, NULL);
	}
	if (reaped == 0)
		warnx("%s: process %d does not end", process->server.id, (int)process->child.pid);
	process->child.pid = 0;
}

/* Kills the process and releases all its resources but the log, which stays open. */
static void
end_child(struct process *process)
{
	spawned_signal(&process->child, SIGKILL);
	reap(process);
	stop_watching_child(process);
	pipes_end(process);
}

static void
process_stop(struct server *server)
{
	struct process *process = (struct process *)server;

	end_child(process);
	pipes_report_endless(process);
	log_close(process);
}

static void
process_free(struct server *server)
{
	struct process *process = (struct process *)server;

	server_end(server);
	framing_free(&process->framing);
	buffer_free(&process->input);
	buffer_free(&process->line);
	arena_free(&process->wiped);
	free(process);
}

/* ---- all of it ----------------------------------------------------------- */

static bool
process_revive(struct server *server, struct buffer *error)
{
	struct process *process = (struct process *)server;

	assert(process->killed && server->entered == 0);
	end_child(process);
	server->incarnation++;
	framing_free(&process->framing);
	if (!spawn_node(&process->child, process->options, -1, true, error))
		return false;
	process->killed = process->ended = process->asked = server->died = false;
	pipes_begin(process);
	watch_child(process);
	return true;
}

static bool
process_wipe(struct server *server, struct buffer *error)
{
	struct process *process = (struct process *)server;
	struct node_options *options = arena_alloc(&process->wiped, sizeof(*options));
	char *directory = workdir_new(error);
	size_t count = 0;
	char **args;

	if (directory == NULL)
		return false;
	*options = *process->options;
	while (options->args != NULL && options->args[count] != NULL)
		count++;
	args = arena_zero(&process->wiped, (count + 1) * sizeof(*args));
	for (size_t i = 0; i < count; i++)
		args[i] = options->args[i];
	server_confine_data_dir(&process->wiped, args);
	options->args = args;
	options->directory = arena_copy(&process->wiped, directory, strlen(directory));
	process->options = options;
	free(directory);
	return true;
}

static const struct server_kind process_kind = {
    .kill = process_kill,
    .revive = process_revive,
    .wipe = process_wipe,
    .pause = process_pause,
    .resume = process_resume,
    .stop = process_stop,
    .free = process_free,
    .unfinished = pipes_unfinished,
    .unread = process_unread,
    .advise = process_advise,
};

struct server *
server_process(struct loop *loop, struct net *net, const struct node_options *options, const char *id,
    const char *log_path, const struct server_events *events, struct buffer *error)
{
	struct process *process = memory_zero(sizeof(*process));

	assert(!loop_is_virtual(loop));
	if (!log_open(process, log_path, error) || !spawn_node(&process->child, options, -1, false, error)) {
		log_close(process);
		free(process);
		return NULL;
	}
	process->options = options;
	process->server.log_stderr = options->log_stderr;
	server_begin(&process->server, &process_kind, loop, net, id, events, pipes_deliver);
	pipes_begin(process);
	watch_child(process);
	return &process->server;
}
