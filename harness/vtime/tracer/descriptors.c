/*
 * poll(2), select(2) and epoll_wait(2). eddy polls its own copies of the descriptors. Once one is ready or a signal is
 * pending, the kernel does the call, and returns at once since nobody else runs. It also gets calls with wrong
 * arguments. If a call only waits for stdin, eddy knows the result itself.
 */
#include "harness/vtime/tracer/processes/processes.h"
#include "harness/vtime/tracer/sockets/sockets.h"
#include "harness/vtime/tracer/time/virtual_time.h"

#if TRACER
#include "array.h"

#define DESCRIPTORS_MAX 1024 /* in one call */

int
descriptors_watch(struct thread *t, int fd, short events)
{
	struct hold *hold = &t->hold;
	int copy;

	if (hold->pin == 0 && fd == STDIN_FILENO && (events & POLLIN) != 0 && streams_is_standard(t, fd)) {
		hold->awaits_input = true;
		return t->machine->state.pipes[PIPE_THEIR_INPUT];
	}
	streams_unpark(t->machine); /* the descriptor may lead to stdin */
	if ((copy = hold->pin > 0 ? fcntl(hold->pin, F_DUPFD_CLOEXEC, 0) : thread_descriptor(t, fd)) != -1) {
		ARRAY_GROW(hold->fds, hold->fd_count, hold->fd_capacity);
		hold->fds[hold->fd_count++] = (struct pollfd){.fd = copy, .events = events};
	}
	return copy;
}

bool
descriptors_ready(struct thread *t)
{
	int ready = 0;

	if (t->hold.awaits_input && streams_unread(t->machine) > 0)
		return true;
	while (t->hold.fd_count > 0 && (ready = poll(t->hold.fds, t->hold.fd_count, 0)) == -1 && errno == EINTR)
		continue;
	return ready > 0;
}

void
descriptors_forget(struct thread *t)
{
	while (t->hold.fd_count > 0)
		close(t->hold.fds[--t->hold.fd_count].fd);
	free(t->hold.fds);
	t->hold.fds = NULL;
	t->hold.fd_capacity = 0;
	t->hold.awaits_input = false;
}

void
descriptors_pin(struct thread *t, int copy)
{
	if (t->hold.pin <= 0)
		t->hold.pin = fcntl(copy, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
}

void
descriptors_release(struct thread *t)
{
	descriptors_forget(t);
	if (t->hold.pin > 0)
		close(t->hold.pin);
	t->hold.pin = 0;
}

bool
descriptors_intercept(struct thread *t)
{
	const bool replaces = t->call == SYS_dup2 || t->call == SYS_dup3;
	const unsigned first = (unsigned)t->args[replaces];

	if (!replaces && t->call != SYS_close && t->call != CALL_CLOSE_RANGE)
		return false;
	if (first <= STDERR_FILENO)
		streams_forget(t->machine);
	courier_closing(t, first, t->call == CALL_CLOSE_RANGE ? (unsigned)t->args[1] : first);
	return true;
}

void
descriptors_drain(int fd)
{
	char chunk[4096];

	while (poll(&(struct pollfd){.fd = fd, .events = POLLIN}, 1, 0) > 0 && read(fd, chunk, sizeof(chunk)) > 0)
		continue;
}

static int64_t
milliseconds(uint64_t argument)
{
	return (int)argument < 0 ? GUEST_NEVER : (int)argument * MS_NS;
}

static bool
refuse_many(struct thread *t)
{
	return refusal(t, "it polls more than 1024 descriptors");
}

/*
 * Lets the kernel do a call with a time limit at this address. The kernel would take the real time that it needs from
 * that limit, unless personality(2) has told it not to.
 */
static bool
pass_timed(struct thread *t, uint64_t address)
{
	int64_t limit[2];

	if (!t->hold.interrupted && !vclock_spin(t))
		return false;
	if (!launch_has_personality() && address != 0 && thread_read(t, address, limit, sizeof(limit))) {
		thread_execute(t, t->call, t->args);
		thread_write(t, address, limit, sizeof(limit));
	}
	return true;
}

/* Marks stdin as readable, and returns how often it is listed. */
static int
mark_input(struct pollfd *fds, size_t count)
{
	int marked = 0;

	for (size_t i = 0; i < count; i++) {
		if (fds[i].fd == STDIN_FILENO) {
			fds[i].revents = (short)(fds[i].events & (POLLIN | POLLRDNORM));
			marked++;
		}
	}
	return marked;
}

bool
sys_poll(struct thread *t)
{
	uint64_t limit = t->call == SYS_poll ? 0 : t->args[2];
	int64_t span = t->call == SYS_poll ? milliseconds(t->args[2]) : vclock_read(t, limit, 1);
	struct pollfd fds[DESCRIPTORS_MAX];
	size_t count = (unsigned)t->args[1];

	if (count > DESCRIPTORS_MAX)
		return refuse_many(t);
	sockets_notice_closings(t->machine);
	if (span < 0 || t->hold.interrupted || !thread_read(t, t->args[0], fds, count * sizeof(*fds)))
		return pass_timed(t, limit);
	for (size_t i = 0; i < count; i++) {
		fds[i].revents = 0;
		if (fds[i].fd >= 0 && descriptors_watch(t, fds[i].fd, fds[i].events) == -1)
			return pass_timed(t, limit);
	}
	signals_mask(t, t->call == SYS_ppoll ? t->args[3] : 0);
	if (!descriptors_ready(t))
		return vclock_waited(t, span) && thread_answer_with(t, 0, t->args[0], fds, count * sizeof(*fds));
	if (t->hold.fd_count > 0)
		return pass_timed(t, limit);
	return vclock_spin(t) && thread_answer_with(t, mark_input(fds, count), t->args[0], fds, count * sizeof(*fds));
}

/* Watches the descriptors in a set of select(2). Returns false if the kernel would refuse it. */
static bool
watch_set(struct thread *t, uint64_t address, unsigned count, short events)
{
	uint8_t set[DESCRIPTORS_MAX / 8];

	if (address == 0)
		return true;
	if (!thread_read(t, address, set, (count + 7) / 8))
		return false;
	for (unsigned fd = 0; fd < count; fd++)
		if ((set[fd / 8] >> fd % 8 & 1) != 0 && descriptors_watch(t, (int)fd, events) == -1)
			return false;
	return true;
}

/* Answers select(2): either stdin is readable, or nothing is ready. */
static bool
answer_sets(struct thread *t, unsigned count, bool readable)
{
	uint8_t set[DESCRIPTORS_MAX / 8] = {0};

	for (int i = 1; i <= 3; i++) {
		set[0] = readable && i == 1;
		if (t->args[i] != 0)
			thread_write(t, t->args[i], set, (count + 7) / 8);
	}
	return thread_answer(t, readable);
}

/* The third set is not watched: only urgent data and terminals have exceptional conditions. */
bool
sys_select(struct thread *t)
{
	int unit = t->call == SYS_select ? 1000 : 1;
	int64_t span = vclock_read(t, t->args[4], unit);
	unsigned count = (unsigned)t->args[0];
	uint64_t mask;

	if (count > DESCRIPTORS_MAX)
		return refuse_many(t);
	sockets_notice_closings(t->machine);
	if (t->hold.timed && !t->hold.pausing)
		vclock_write(t, t->args[4], unit, vclock_left(t));
	if (span < 0 || t->hold.interrupted || !watch_set(t, t->args[1], count, POLLIN) ||
	    !watch_set(t, t->args[2], count, POLLOUT))
		return pass_timed(t, t->args[4]);
	if (descriptors_ready(t))
		return count > 1 || t->hold.fd_count > 0 ? pass_timed(t, t->args[4])
							 : vclock_spin(t) && answer_sets(t, count, true);
	if (t->call == SYS_pselect6 && t->args[5] != 0 && thread_read(t, t->args[5], &mask, sizeof(mask)))
		signals_mask(t, mask);
	return vclock_waited(t, span) && answer_sets(t, count, false);
}

/*
 * An event loop looks for more work before it waits. If no other thread can run, the kernel may do that at once. A
 * second look in a row begins to count as spinning.
 */
static bool
is_first_look(const struct thread *t)
{
	return (int)t->args[3] == 0 && (t->call == SYS_epoll_wait || t->args[4] == 0) && !t->hold.again &&
	       t->spins == 0 && machine_is_alone(t);
}

/* An epoll descriptor is itself readable when it has events. */
bool
sys_epoll_wait(struct thread *t)
{
	if (is_first_look(t) || descriptors_watch(t, (int)t->args[0], POLLIN) == -1 || descriptors_ready(t) ||
	    t->hold.interrupted)
		return pass_timed(t, 0);
	signals_mask(t, t->call == SYS_epoll_pwait ? t->args[4] : 0);
	return vclock_waited(t, milliseconds(t->args[3])) && thread_answer(t, 0);
}
#endif
