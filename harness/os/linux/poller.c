/* epoll(7) makes the cost of a wait depend on how much happens, not on the number of descriptors. */
#include "harness/os/poller.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#include "harness/os/trouble.h"
#include "harness/os/zeroed_array.h"
#include "memory.h"

#define SECOND_NS ((int64_t)1000000000)
#define READY_MAX 256 /* events reported by one wait; the rest is reported by the next */

static struct timespec *
timespec_of(struct timespec *to, int64_t ns)
{
	if (ns < 0)
		return NULL;
	*to = (struct timespec){.tv_sec = ns / SECOND_NS, .tv_nsec = ns % SECOND_NS};
	return to;
}

static int
must(int result, const char *what)
{
	if (result == -1 && errno != EINTR && errno != EAGAIN)
		trouble_err("%s", what);
	return result > 0 ? result : 0;
}

struct poller {
	int fd;
	short *asked; /* the events waited for, by descriptor */
	size_t count; /* the length of `asked` */
};

struct poller *
poller_new(void)
{
	struct poller *poller = memory_zero(sizeof(*poller));

	poller->fd = epoll_create1(EPOLL_CLOEXEC);
	if (poller->fd == -1)
		trouble_err("epoll_create1");
	return poller;
}

void
poller_free(struct poller *poller)
{
	if (poller == NULL)
		return;
	close(poller->fd);
	free(poller->asked);
	free(poller);
}

void
poller_ask(struct poller *poller, int fd, short events, uint32_t tag)
{
	struct epoll_event event = {.events = (uint32_t)events, .data.u64 = (uint64_t)tag << 32 | (uint32_t)fd};
	int op;

	ZEROED_ARRAY_EXTEND(poller->asked, poller->count, fd);
	if (events == 0 && poller->asked[fd] == 0)
		return;
	op = poller->asked[fd] == 0 ? EPOLL_CTL_ADD : events == 0 ? EPOLL_CTL_DEL : EPOLL_CTL_MOD;
	if (epoll_ctl(poller->fd, op, fd, &event) == -1)
		trouble_err("epoll_ctl");
	poller->asked[fd] = events;
}

/*
 * epoll_wait(2) counts time-outs in whole milliseconds; epoll_pwait2(2) is finer, but older kernels
 * lack it. There ppoll(2) waits for the epoll descriptor itself, and then epoll_wait(2) collects
 * the events.
 */
static int
wait_for(struct poller *poller, struct epoll_event *events, int64_t timeout_ns)
{
	struct pollfd set = {.fd = poller->fd, .events = POLLIN};
	struct timespec timeout;

#ifdef SYS_epoll_pwait2
	long result = syscall(
	    SYS_epoll_pwait2, poller->fd, events, READY_MAX, timespec_of(&timeout, timeout_ns), NULL, (size_t)0);

	if (result != -1 || errno != ENOSYS)
		return must((int)result, "epoll_pwait2");
#endif
	if (timeout_ns != 0 && must(ppoll(&set, 1, timespec_of(&timeout, timeout_ns), NULL), "ppoll") == 0)
		return 0;
	return must(epoll_wait(poller->fd, events, READY_MAX, 0), "epoll_wait");
}

void
poller_wait(struct poller *poller, int64_t timeout_ns, poller_fn *ready, void *arg)
{
	struct epoll_event events[READY_MAX];
	int count = wait_for(poller, events, timeout_ns);

	for (int i = 0; i < count; i++) {
		uint64_t data = events[i].data.u64;

		ready(arg, (int)(uint32_t)data, (short)events[i].events, (uint32_t)(data >> 32));
	}
}
