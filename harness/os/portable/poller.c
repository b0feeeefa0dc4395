/* poll(2) looks at every descriptor in each wait, and its time-outs are rounded up to milliseconds. */
#include "harness/os/poller.h"

#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <stdlib.h>

#include "harness/os/trouble.h"
#include "memory.h"

#define MILLISECOND_NS 1000000

struct asked {
	short events;
	uint32_t tag;
};

struct poller {
	struct asked *asked; /* by descriptor */
	struct pollfd *fds;  /* of the present wait, which poller_ask() must not change ... */
	uint32_t *tags;      /* ... and their tags */
	int count;           /* the length of all three */
};

struct poller *
poller_new(void)
{
	return memory_zero(sizeof(struct poller));
}

void
poller_free(struct poller *poller)
{
	if (poller != NULL) {
		free(poller->asked);
		free(poller->fds);
		free(poller->tags);
	}
	free(poller);
}

void
poller_ask(struct poller *poller, int fd, short events, uint32_t tag)
{
	if (fd >= poller->count) {
		poller->asked = memory_resize(poller->asked, (size_t)fd + 1, sizeof(*poller->asked));
		poller->fds = memory_resize(poller->fds, (size_t)fd + 1, sizeof(*poller->fds));
		poller->tags = memory_resize(poller->tags, (size_t)fd + 1, sizeof(*poller->tags));
		while (poller->count <= fd)
			poller->asked[poller->count++] = (struct asked){0};
	}
	poller->asked[fd] = (struct asked){events, tag};
}

void
poller_wait(struct poller *poller, int64_t timeout_ns, poller_fn *ready, void *arg)
{
	int64_t ms = timeout_ns < 0 ? -1 : timeout_ns / MILLISECOND_NS + (timeout_ns % MILLISECOND_NS != 0);
	nfds_t count = 0;

	for (int fd = 0; fd < poller->count; fd++) {
		if (poller->asked[fd].events == 0)
			continue;
		poller->tags[count] = poller->asked[fd].tag;
		poller->fds[count++] = (struct pollfd){.fd = fd, .events = poller->asked[fd].events};
	}
	if (poll(poller->fds, count, ms < INT_MAX ? (int)ms : INT_MAX) == -1 && errno != EINTR && errno != EAGAIN)
		trouble_err("poll");
	for (nfds_t i = 0; i < count; i++)
		if (poller->fds[i].revents != 0)
			ready(arg, poller->fds[i].fd, poller->fds[i].revents, poller->tags[i]);
}
