/*
 * A task or an answer crosses the child's socket behind a header. What a task prints goes to a nameless file. When a
 * worker's process ends, for whatever reason, its socket closes.
 */
#include "workers.h"

#include <sys/socket.h>

#include <errno.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "affinity.h"
#include "memory.h"
#include "os.h"
#include "trouble.h"

struct header {
	uint64_t length;
	uint64_t is_last; /* the process ends after this answer */
};

/* ---- the socket ------------------------------------------------------------------ */

/* Sends or receives all the bytes. Returns false if the other side is gone. */
static bool
transfer(int socket, void *bytes, size_t length, bool sends)
{
	for (size_t done = 0; done < length;) {
		char *at = (char *)bytes + done;
		const ssize_t moved =
		    sends ? send(socket, at, length - done, MSG_NOSIGNAL) : recv(socket, at, length - done, 0);

		if (moved == 0 || (moved == -1 && errno != EINTR))
			return false;
		done += moved > 0 ? (size_t)moved : 0;
	}
	return true;
}

static bool
send_bytes(int socket, const struct buffer *bytes, bool is_last)
{
	struct header header = {.length = bytes->length, .is_last = is_last};

	return transfer(socket, &header, sizeof(header), true) && transfer(socket, bytes->bytes, bytes->length, true);
}

static bool
receive_bytes(int socket, struct buffer *bytes, struct header *header)
{
	bytes->length = 0;
	if (!transfer(socket, header, sizeof(*header), false) || header->length > WORKERS_ANSWER_MAX ||
	    !transfer(socket, buffer_reserve(bytes, header->length), header->length, false))
		return false;
	bytes->length = header->length;
	return true;
}

/* ---- in the worker ------------------------------------------------------------- */

/* It closes the descriptors of the other workers, whose sockets would otherwise stay open. */
static int
work(void *arg)
{
	struct worker *worker = arg;
	const struct worker_pool *workers = worker->workers;
	struct header header;

	affinity_assign((int)(worker - workers->all), workers->count);
	if (dup2(worker->output, STDOUT_FILENO) == -1 || dup2(worker->output, STDERR_FILENO) == -1)
		trouble_err("the output of a worker");
	close(worker->output);
	for (const struct worker *other = workers->all; other < workers->all + workers->count; other++)
		if (other->child.pid != 0) {
			close(other->child.socket);
			close(other->output);
		}
	for (bool goes_on = true; goes_on && receive_bytes(worker->child.socket, &worker->task, &header);) {
		if (ftruncate(STDOUT_FILENO, 0) == -1 || lseek(STDOUT_FILENO, 0, SEEK_SET) == -1)
			trouble_err("the output of a worker");
		worker->answer.length = 0;
		goes_on = workers->run(worker->arg, &worker->task, &worker->answer);
		fflush(NULL);
		goes_on &= send_bytes(worker->child.socket, &worker->answer, !goes_on);
	}
	workers->end(0);
	return 0;
}

/* ---- in the parent --------------------------------------------------------------- */

/* Other children may have inherited the socket, so merely closing it would tell an idle process nothing. */
static void
await_end(struct worker *worker)
{
	const struct child *child = &worker->child;
	char text[65536];
	ssize_t length;

	shutdown(child->socket, SHUT_WR);
	child_await(&worker->child);
	worker->workers->processor_s += child->processor_s;
	worker->printed.length = 0;
	while ((length = pread(worker->output, text, sizeof(text), (off_t)worker->printed.length)) > 0)
		buffer_append(&worker->printed, text, (size_t)length);
	close(worker->output);
}

void
workers_open(struct worker_pool *workers)
{
	workers->all = memory_zero((size_t)workers->count * sizeof(*workers->all));
	for (struct worker *worker = workers->all; worker < workers->all + workers->count; worker++)
		worker->workers = workers;
}

bool
workers_close(struct worker_pool *workers, struct buffer *complaints)
{
	struct worker *const end = workers->all + workers->count;
	bool is_clean = true;

	for (struct worker *worker = workers->all; worker < end; worker++)
		if (worker->is_busy)
			child_stop(&worker->child);
	for (struct worker *worker = workers->all; worker < end; worker++) {
		if (worker->child.pid != 0) {
			await_end(worker);
			is_clean &= worker->is_busy || worker->child.status == 0;
			if (complaints != NULL && !worker->is_busy && worker->child.status != 0)
				worker_tell_end(worker, complaints);
		}
		buffer_free(&worker->task);
		buffer_free(&worker->answer);
		buffer_free(&worker->printed);
	}
	free(workers->all);
	return is_clean;
}

void
worker_tell_end(const struct worker *worker, struct buffer *to)
{
	const struct child *child = &worker->child;

	buffer_append(to, worker->printed.bytes, worker->printed.length);
	if (child->signal != 0)
		buffer_printf(to, "The run was ended by signal %d (%s).\n", child->signal, strsignal(child->signal));
	else if (child->status != 0)
		buffer_printf(to, "The run ended the process with status %d.\n", child->status);
}

struct worker *
workers_idle(const struct worker_pool *workers)
{
	for (struct worker *worker = workers->all; worker < workers->all + workers->count; worker++)
		if (!worker->is_busy)
			return worker;
	return NULL;
}

/* If the process has died, workers_wait() finds that out next. */
void
worker_give(struct worker *worker, const void *task, size_t length)
{
	struct worker_pool *workers = worker->workers;

	if (worker->child.pid == 0) {
		if ((worker->output = os_unnamed_file()) == -1)
			trouble_err("a file for the output of a worker");
		worker->child = (struct child){.fn = work, .arg = worker, .talks = true, .deadline = workers->deadline};
		child_start(&worker->child, &workers->children);
	}
	worker->is_busy = true;
	worker->task.length = worker->printed.length = 0;
	buffer_append(&worker->task, task, length);
	if (!send_bytes(worker->child.socket, &worker->task, false) && errno != EPIPE && errno != ECONNRESET)
		trouble_err("send to a worker");
}

/* An idle process ends at the deadline, or because somebody has killed it, which is trouble. */
struct worker *
workers_wait(struct worker_pool *workers, int timeout_ms)
{
	struct worker *worker = (struct worker *)children_wait(&workers->children, timeout_ms);
	struct header header;

	if (worker == NULL)
		return NULL;
	worker->has_answered = receive_bytes(worker->child.socket, &worker->answer, &header);
	if (!worker->has_answered || header.is_last)
		await_end(worker);
	if (!worker->is_busy)
		return NULL;
	worker->is_busy = false;
	return worker;
}
