/* Binds nodes to eddy's processor, and releases them, by the processor time that they take. */
#include "placement.h"

#include <stdlib.h>

#include "harness/os/affinity.h"
#include "memory.h"
#include "spawn.h"

#define PERIOD_MS 250
#define CHOICE_MS 1 /* between two periods: the kernel chooses eddy's processor */

struct placement {
	struct loop *loop;
	uint64_t timer;
	int64_t began, used; /* this period, and all nodes' processor time until then, ns */
};

static void
add_time(void *sum, pid_t pid)
{
	*(int64_t *)sum += affinity_time_used(pid);
}

static void
place_node(void *, pid_t pid)
{
	affinity_follow(pid);
}

static void end_period(void *arg);

static void
begin_period(void *arg)
{
	struct placement *p = arg;
	int64_t began = p->began, used = p->used;

	p->began = loop_now(p->loop);
	p->used = 0;
	spawned_each(add_time, &p->used);
	if (p->used - used < (p->began - began) / 2)
		affinity_bind();
	spawned_each(place_node, NULL);
	p->timer = loop_after(p->loop, PERIOD_MS * MS_NS, end_period, p);
}

static void
end_period(void *arg)
{
	struct placement *p = arg;

	affinity_release();
	p->timer = loop_after(p->loop, CHOICE_MS * MS_NS, begin_period, p);
}

struct placement *
placement_begin(struct loop *loop)
{
	struct placement *p = memory_zero(sizeof(*p));

	p->loop = loop;
	p->used = INT64_MAX; /* more than nodes can have taken: the first period is a shared one */
	if (affinity_begin())
		p->timer = loop_after(loop, 0, begin_period, p);
	return p;
}

void
placement_end(struct placement *p)
{
	if (p != NULL && p->timer != 0) {
		loop_cancel(p->loop, p->timer);
		affinity_release();
	}
	free(p);
}
