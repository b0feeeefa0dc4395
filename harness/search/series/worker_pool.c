/*
 * Runs seeds in worker processes. A parent and each worker are connected by a pair of sockets. The parent sends the
 * number of a task, the worker the line of its record. What the task prints goes to a nameless file. When a worker
 * ends, for whatever reason, its socket closes.
 */
#include "worker_pool.h"
#include "harness/exit.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "harness/cluster/interrupt.h"
#include "harness/os/affinity.h"
#include "harness/os/child_socket.h"
#include "harness/os/os.h"
#include "harness/os/status_line.h"
#include "harness/os/trouble.h"
#include "harness/report/record_json.h"
#include "memory.h"

struct worker {
	pid_t pid;
	int socket, output;
	bool busy;
	uint64_t task;
};

struct worker_pool {
	workers_fn *run;
	void *arg;
	int count;
	sigset_t before;  /* the signal mask before the pool was started */
	sigset_t signals; /* those that end the program */
	struct worker *workers;
	struct pollfd *fds; /* for each worker, then for `signals` */
};

static const int end_signals[] = {SIGINT, SIGTERM, SIGHUP};
#define END_SIGNALS (sizeof(end_signals) / sizeof(end_signals[0]))

/* ---- in the worker ------------------------------------------------------------- */

/* Sets up a new worker. It closes the sockets of the other workers, which it would otherwise keep open. */
static void
set_up(const struct worker_pool *pool, const struct worker *worker)
{
	for (size_t i = 0; i < END_SIGNALS; i++)
		signal(end_signals[i], SIG_IGN);
	sigprocmask(SIG_SETMASK, &pool->before, NULL);
	status_mute();
	affinity_assign((int)(worker - pool->workers), pool->count);
	if (dup2(worker->output, STDOUT_FILENO) == -1 || dup2(worker->output, STDERR_FILENO) == -1)
		_exit(EXIT_CRASH);
	close(worker->output);
	for (int i = 0; i < pool->count; i++) {
		if (&pool->workers[i] == worker || pool->workers[i].pid == 0)
			continue;
		close(pool->workers[i].socket);
		close(pool->workers[i].output);
	}
}

/* Runs tasks until there are no more. Also ends after a task that failed, so that its output is kept. */
static void
work(const struct worker_pool *pool, int socket)
{
	uint64_t task;

	for (int status = 0; status == 0 && child_socket_receive(socket, &task, sizeof(task), 0);) {
		struct record record = {.seed = task};
		struct buffer line = {0};

		if (ftruncate(STDOUT_FILENO, 0) == -1 || lseek(STDOUT_FILENO, 0, SEEK_SET) == -1)
			trouble_err("output of a worker");
		pool->run(pool->arg, task, &record);
		fflush(NULL);
		record_json_put(&line, &record);
		if (!child_socket_send(socket, &line.length, sizeof(line.length)) ||
		    !child_socket_send(socket, line.bytes, line.length))
			_exit(EXIT_CRASH);
		status = record.status;
		record_free(&record);
		buffer_free(&line);
	}
	/* Unlike _exit() this lets a sanitizer look for leaks. */
	exit(0);
}

/* ---- one worker ------------------------------------------------------------------ */

static void
start(struct worker_pool *pool, struct worker *worker)
{
	*worker = (struct worker){.output = os_unnamed_file()};
	if (worker->output == -1)
		trouble_err("a file for the output of a worker");
	if ((worker->pid = child_socket_fork(&worker->socket)) == 0) {
		set_up(pool, worker);
		work(pool, worker->socket);
	}
}

/* Closes the worker's socket, which makes an idle worker exit, and waits for its end. Returns its wait status. */
static int
await_end(struct worker *worker)
{
	int status;

	close(worker->socket);
	while (waitpid(worker->pid, &status, 0) == -1)
		if (errno != EINTR)
			trouble_err("waitpid");
	return status;
}

/* Appends the output of a worker that has ended with this wait status, and how it has ended unless that was well. */
static void
read_output(struct buffer *to, int output, int status)
{
	char text[65536];
	ssize_t length;

	for (off_t at = 0; (length = pread(output, text, sizeof(text), at)) > 0; at += length)
		buffer_append(to, text, (size_t)length);
	if (WIFSIGNALED(status))
		buffer_printf(
		    to, "The run was ended by signal %d (%s).\n", WTERMSIG(status), strsignal(WTERMSIG(status)));
	else if (status != 0)
		buffer_printf(to, "The run ended the process with status %d.\n", WEXITSTATUS(status));
}

static bool
receive_record(int socket, struct record *record)
{
	json_auto_t *parsed = NULL;
	struct buffer line = {0};
	size_t length;

	if (child_socket_receive(socket, &length, sizeof(length), 0) && length <= RECORD_JSON_MAX &&
	    child_socket_receive(socket, buffer_reserve(&line, length), length, 0)) {
		line.length = length;
		parsed = record_json_parse(&line);
	}
	buffer_free(&line);
	return record_json_get(parsed, record);
}

/* Receives the record of a worker's task, or finds that the worker has died. Replaces it unless the status is 0. */
static void
receive(struct worker_pool *pool, struct worker *worker, struct record *record)
{
	int end;

	if (!worker->busy)
		trouble_errx("an idle worker has ended");
	worker->busy = false;
	if (!receive_record(worker->socket, record))
		*record = (struct record){.seed = worker->task, .status = RECORD_DIED};
	if (record->status == 0)
		return;
	end = await_end(worker);
	trouble_check_child(end);
	read_output(&record->report, worker->output, end);
	close(worker->output);
	start(pool, worker);
}

/* ---- the pool ----------------------------------------------------------------------- */

struct worker_pool *
workers_start(int count, workers_fn *run, void *arg)
{
	struct worker_pool *pool = memory_zero(sizeof(*pool));

	pool->run = run;
	pool->arg = arg;
	pool->count = count;
	pool->workers = memory_zero(sizeof(*pool->workers) * (size_t)count);
	pool->fds = memory_zero(sizeof(*pool->fds) * (size_t)(count + 1));
	sigemptyset(&pool->signals);
	for (size_t i = 0; i < END_SIGNALS; i++)
		sigaddset(&pool->signals, end_signals[i]);
	sigprocmask(SIG_BLOCK, &pool->signals, &pool->before);
	for (int i = 0; i < count; i++)
		start(pool, &pool->workers[i]);
	return pool;
}

static struct worker *
find_idle(const struct worker_pool *pool)
{
	for (int i = 0; i < pool->count; i++)
		if (!pool->workers[i].busy)
			return &pool->workers[i];
	return NULL;
}

bool
workers_is_idle(const struct worker_pool *pool)
{
	return find_idle(pool) != NULL;
}

void
workers_give(struct worker_pool *pool, uint64_t task)
{
	struct worker *worker = find_idle(pool);

	worker->busy = true;
	worker->task = task;
	/* If the worker has died, workers_wait() finds that out next. */
	if (!child_socket_send(worker->socket, &task, sizeof(task)) && errno != EPIPE && errno != ECONNRESET)
		trouble_err("send to a worker");
}

enum workers_event
workers_wait(struct worker_pool *pool, int timeout_ms, struct record *record)
{
	int came;

	status_tick();
	for (int i = 0; i < pool->count; i++)
		pool->fds[i] = (struct pollfd){.fd = pool->workers[i].socket, .events = POLLIN};
	if ((came = os_wait(pool->fds, pool->count, &pool->signals, timeout_ms)) != 0) {
		interrupt_note(came);
		*record = (struct record){.status = came};
		return WORKERS_SIGNAL;
	}
	for (int i = 0; i < pool->count; i++) {
		if (pool->fds[i].revents == 0)
			continue;
		receive(pool, &pool->workers[i], record);
		return WORKERS_RESULT;
	}
	return WORKERS_TIMEOUT;
}

bool
workers_stop(struct worker_pool *pool)
{
	struct buffer output = {0};
	bool clean;

	for (int i = 0; i < pool->count; i++)
		if (pool->workers[i].busy)
			kill(pool->workers[i].pid, SIGKILL);
	for (int i = 0; i < pool->count; i++) {
		struct worker *worker = &pool->workers[i];
		int end = await_end(worker);

		if (end != 0 && !worker->busy)
			read_output(&output, worker->output, end);
		close(worker->output);
	}
	clean = output.length == 0;
	fputs(buffer_string(&output), stdout);
	buffer_free(&output);
	status_clear(STATUS_RUN);
	sigprocmask(SIG_SETMASK, &pool->before, NULL);
	free(pool->workers);
	free(pool->fds);
	free(pool);
	return clean;
}
