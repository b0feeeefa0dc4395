/* Answers the requests that gdb or Delve needs. Any other gets the empty reply, which means "not supported". */
#include "remote.h"

#if TRACER
#include <sys/param.h>
#include <sys/socket.h>

#include "harness/os/file_read.h"
#include "harness/vtime/tracer/processes/processes.h"
#include "remote_registers.h"

#define MEMORY_MAX (REMOTE_PACKET_MAX / 2) /* bytes in one request or reply */
#define FEATURES   "PacketSize=4000;QStartNoAckMode+;qXfer:auxv:read+;swbreak+;vContSupported+"

_Static_assert(REMOTE_PACKET_MAX == 0x4000, "FEATURES has this size");

static bool
reply(struct remote *r, const char *text)
{
	buffer_append_string(&r->reply, text);
	return true;
}

/* ---- threads ------------------------------------------------------------- */

static bool
is_visible(const struct remote *r, const struct thread *t)
{
	if (r->lists_one_thread)
		return t == r->stop.thread;
	return t != NULL && t->tracee == r->stop.thread->tracee && t->state != THREAD_EXITED;
}

/* Returns the thread that a request names, or NULL. */
static const struct thread *
find_thread(const struct remote *r, const char *name)
{
	const struct thread *t;
	uint64_t id;

	if (!remote_packet_thread(&name, &id))
		return NULL;
	t = id == 0 ? r->stop.thread : family_find(r->stop.thread->machine, (pid_t)id);
	return is_visible(r, t) ? t : NULL;
}

static bool
reply_stop(struct remote *r, const struct thread *t)
{
	const bool stopped = t == r->stop.thread;

	buffer_printf(&r->reply, "T%02x", (unsigned)remote_packet_signal(stopped ? r->stop.signal : 0));
	buffer_printf(&r->reply, "thread:%x", (unsigned)t->id);
	return reply(r, stopped && r->stop.at_breakpoint ? ";swbreak:;" : ";");
}

static bool
handle_stop_reason(struct remote *r, const char *args)
{
	const struct thread *t = *args == '\0' ? r->stop.thread : find_thread(r, args);

	return t != NULL && reply_stop(r, t);
}

static bool
handle_threads(struct remote *r, const char *)
{
	const struct thread *t;

	TAILQ_FOREACH (t, &r->stop.thread->machine->threads, link)
		if (is_visible(r, t))
			buffer_printf(&r->reply, "%s%x", r->reply.length == 0 ? "m" : ",", (unsigned)t->id);
	return true;
}

static bool
handle_is_alive(struct remote *r, const char *args)
{
	return find_thread(r, args) != NULL;
}

static bool
handle_select(struct remote *r, const char *args)
{
	const struct thread *t = find_thread(r, args);

	if (t != NULL)
		r->selected = t;
	return t != NULL;
}

/* ---- registers and memory ------------------------------------------------ */

static bool
handle_describe_register(struct remote *r, const char *args)
{
	uint64_t number;

	return remote_packet_number(&args, &number) && remote_registers_describe(number, &r->reply);
}

static bool
handle_read_registers(struct remote *r, const char *)
{
	uint64_t number = 0;

	while (remote_registers_read(r->selected->tid, number, &r->reply))
		number++;
	return number > 0;
}

static bool
handle_read_register(struct remote *r, const char *args)
{
	uint64_t number;

	return remote_packet_number(&args, &number) && remote_registers_read(r->selected->tid, number, &r->reply);
}

/* The tracer holds the other threads in system calls, and would overwrite their registers. */
static bool
handle_write_register(struct remote *r, const char *args)
{
	uint64_t number;

	return r->selected == r->stop.thread && !r->stop.in_call && remote_packet_number(&args, &number) &&
	       remote_packet_word(&args, "=") && remote_registers_write(r->selected->tid, number, args);
}

static bool
handle_read_memory(struct remote *r, const char *args)
{
	uint8_t bytes[MEMORY_MAX];
	uint64_t address, length;

	if (!remote_packet_range(&args, &address, &length) || length > sizeof(bytes) ||
	    !thread_read(r->stop.thread, address, bytes, length))
		return false;
	remote_packet_hex(&r->reply, bytes, length);
	return true;
}

static bool
handle_write_memory(struct remote *r, const char *args)
{
	struct thread *t = r->stop.thread;
	uint8_t bytes[MEMORY_MAX];
	uint64_t address, length;

	if (!remote_packet_range(&args, &address, &length) || length > sizeof(bytes) ||
	    !remote_packet_word(&args, ":") || !remote_packet_bytes(&args, bytes, length))
		return false;
	return thread_write(t, address, bytes, length) || thread_patch(t, address, bytes, length);
}

/* The auxiliary vector tells where the program and its loader are. */
static bool
handle_auxiliary_vector(struct remote *r, const char *args)
{
	struct buffer vector = {0};
	uint64_t offset, length;
	char path[32];
	bool found;

	snprintf(path, sizeof(path), "/proc/%d/auxv", r->stop.thread->tid);
	found = remote_packet_range(&args, &offset, &length) && file_read(&vector, path, MEMORY_MAX) &&
		offset <= vector.length;
	if (found) {
		reply(r, length < vector.length - offset ? "m" : "l"); /* more, or the last part */
		buffer_append(&r->reply, vector.bytes + offset, MIN(length, vector.length - offset));
	}
	buffer_free(&vector);
	return found;
}

/* ---- breakpoints --------------------------------------------------------- */

bool
remote_has_breakpoint(const struct remote *r, uint64_t address)
{
	for (size_t i = 0; i < r->breakpoint_count; i++)
		if (r->breakpoints[i] == address)
			return true;
	return false;
}

static bool
handle_add_breakpoint(struct remote *r, const char *args)
{
	uint64_t address, code;

	if (r->breakpoint_count == REMOTE_BREAKPOINTS_MAX || !remote_packet_number(&args, &address) ||
	    !thread_read(r->stop.thread, address, &code, cpu.trap.length))
		return false;
	if (!remote_has_breakpoint(r, address))
		r->breakpoints[r->breakpoint_count++] = address;
	return true;
}

static bool
handle_remove_breakpoint(struct remote *r, const char *args)
{
	uint64_t address;

	if (!remote_packet_number(&args, &address))
		return false;
	for (size_t i = 0; i < r->breakpoint_count; i++)
		if (r->breakpoints[i] == address)
			r->breakpoints[i] = r->breakpoints[--r->breakpoint_count];
	return true;
}

/* ---- the connection ------------------------------------------------------ */

static bool
handle_process(struct remote *r, const char *)
{
	buffer_printf(&r->reply, "pid:%x;", (unsigned)r->stop.thread->tracee->pid);
	return true;
}

static bool
handle_omit_acks(struct remote *r, const char *)
{
	r->omits_acks = true;
	return true;
}

/* Its reply is the next stop. */
static bool
handle_resume(struct remote *r, const char *args)
{
	if (!remote_packet_order(&args, &r->order))
		return false;
	if (r->order.thread == 0)
		r->order.thread = (uint64_t)r->stop.thread->id;
	r->lists_one_thread = false;
	r->state = REMOTE_RUNNING;
	return true;
}

static bool
handle_leave(struct remote *r, const char *)
{
	r->state = REMOTE_CLOSED;
	return true;
}

static const struct request {
	const char *prefix;
	bool (*handle)(struct remote *, const char *args); /* returns false for an error; may be NULL */
	const char *reply;                                 /* follows what the handler has replied */
} requests[] = {
    {"?", handle_stop_reason, ""},
    {"D", handle_leave, "OK"},
    {"g", handle_read_registers, ""},
    {"Hc", NULL, "OK"},
    {"Hg", handle_select, "OK"},
    {"k", handle_leave, "X09"},
    {"m", handle_read_memory, ""},
    {"M", handle_write_memory, "OK"},
    {"p", handle_read_register, ""},
    {"P", handle_write_register, "OK"},
    {"qfThreadInfo", handle_threads, ""},
    {"qProcessInfo", handle_process, ""},
    {"qRegisterInfo", handle_describe_register, ""},
    {"qsThreadInfo", NULL, "l"},
    {"qSupported", NULL, FEATURES},
    {"qThreadStopInfo", handle_stop_reason, ""},
    {"qXfer:auxv:read::", handle_auxiliary_vector, ""},
    {"QStartNoAckMode", handle_omit_acks, "OK"},
    {"T", handle_is_alive, "OK"},
    {"vCont?", NULL, "vCont;c;C;s;S"},
    {"vCont;", handle_resume, ""},
    {"vKill", handle_leave, "OK"},
    {"z0,", handle_remove_breakpoint, "OK"},
    {"Z0,", handle_add_breakpoint, "OK"},
    {"", NULL, ""},
};

static void
transmit(struct remote *r, const char *bytes, size_t length)
{
	while (length > 0) {
		const ssize_t sent = send(r->fd, bytes, length, MSG_NOSIGNAL);

		if (sent == -1 && errno != EINTR)
			return; /* the next receive() finds the connection closed */
		bytes += MAX(sent, 0);
		length -= (size_t)MAX(sent, 0);
	}
}

static void
send_reply(struct remote *r)
{
	remote_packet_wrap(&r->output, r->reply.bytes, r->reply.length);
	transmit(r, r->output.bytes, r->output.length);
	r->reply.length = r->output.length = 0;
}

static enum remote_packet
receive(struct remote *r, int flags)
{
	enum remote_packet packet;

	while ((packet = remote_packet_take(&r->input, &r->request)) == PACKET_INCOMPLETE) {
		const ssize_t got = recv(r->fd, buffer_reserve(&r->input, REMOTE_PACKET_MAX), REMOTE_PACKET_MAX, flags);

		if (got == 0 || (got == -1 && errno != EINTR && errno != EAGAIN))
			r->state = REMOTE_CLOSED;
		if (got <= 0)
			break;
		r->input.length += (size_t)got;
	}
	if (!r->omits_acks && (packet == PACKET_TEXT || packet == PACKET_DAMAGED))
		transmit(r, packet == PACKET_TEXT ? "+" : "-", 1);
	return packet;
}

static void
answer(struct remote *r)
{
	const char *args = buffer_string(&r->request);
	const struct request *request = requests;

	while (!remote_packet_word(&args, request->prefix))
		request++;
	reply(r, request->handle == NULL || request->handle(r, args) ? request->reply : "E01");
	if (r->state != REMOTE_RUNNING)
		send_reply(r);
}

bool
remote_serve(struct remote *r, struct remote_stop stop)
{
	r->stop = stop;
	r->selected = stop.thread;
	if (r->state == REMOTE_RUNNING) {
		r->state = REMOTE_STOPPED;
		reply_stop(r, stop.thread);
		send_reply(r);
	}
	while (r->state == REMOTE_STOPPED)
		if (receive(r, 0) == PACKET_TEXT)
			answer(r);
	return r->state == REMOTE_RUNNING;
}

/* Delve sends "?" now and then while it waits, and expects no reply. */
bool
remote_is_interrupted(struct remote *r)
{
	enum remote_packet packet;

	while ((packet = receive(r, MSG_DONTWAIT)) == PACKET_TEXT)
		continue;
	return packet == PACKET_INTERRUPT || r->state == REMOTE_CLOSED;
}

void
remote_report_exit(struct remote *r, int status)
{
	if (WIFEXITED(status))
		buffer_printf(&r->reply, "W%02x", (unsigned)WEXITSTATUS(status));
	else
		buffer_printf(&r->reply, "X%02x", (unsigned)remote_packet_signal(WTERMSIG(status)));
	send_reply(r);
	while (r->state != REMOTE_CLOSED)
		if (receive(r, 0) == PACKET_TEXT)
			send_reply(r);
}
#endif
