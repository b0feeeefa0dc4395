/* Affinity with sched_setaffinity(2). */
#include "harness/os/affinity.h"

#include <dirent.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

static cpu_set_t allowed, here;
static bool bound;
static int own_job, job_count;

bool
affinity_begin(void)
{
	/* There may be more processors than a cpu_set_t can hold. */
	return sched_getscheduler(0) == SCHED_OTHER && sched_getaffinity(0, sizeof(allowed), &allowed) == 0;
}

void
affinity_assign(int job, int jobs)
{
	own_job = job;
	job_count = jobs;
}

static size_t
choose_processor(void)
{
	const int count = CPU_COUNT(&allowed);
	size_t processor = 0;

	if (count == 0 || job_count < count)
		return (size_t)sched_getcpu();
	for (int skip = own_job % count; !CPU_ISSET(processor, &allowed) || skip-- > 0;)
		processor++;
	return processor;
}

void
affinity_bind(void)
{
	const size_t processor = choose_processor();

	CPU_ZERO(&here);
	CPU_SET(processor, &here);
	(void)sched_setaffinity(0, sizeof(here), &here);
	bound = true;
}

void
affinity_release(void)
{
	if (bound)
		(void)sched_setaffinity(0, sizeof(allowed), &allowed);
	bound = false;
}

/*
 * Under SCHED_BATCH a node does not interrupt eddy when it is woken: eddy may have more for it. That policy also tells
 * which threads to release.
 */
void
affinity_follow(pid_t pid)
{
	struct dirent **threads;
	char path[64];
	int count;

	snprintf(path, sizeof(path), "/proc/%d/task", (int)pid);
	count = scandir(path, &threads, NULL, NULL);
	for (int i = 0; i < count; i++) {
		pid_t thread = atoi(threads[i]->d_name); /* 0: "." and ".." */
		bool beside = bound && count == 3;

		if (thread > 0 && (beside || sched_getscheduler(thread) == SCHED_BATCH)) {
			(void)sched_setaffinity(thread, sizeof(cpu_set_t), beside ? &here : &allowed);
			(void)sched_setscheduler(thread, beside ? SCHED_BATCH : SCHED_OTHER, &(struct sched_param){0});
		}
		free(threads[i]);
	}
	if (count >= 0)
		free(threads);
}

int64_t
affinity_time_used(pid_t pid)
{
	struct timespec time;
	clockid_t clock;

	if (clock_getcpuclockid(pid, &clock) != 0 || clock_gettime(clock, &time) != 0)
		return 0;
	return time.tv_sec * (int64_t)1000000000 + time.tv_nsec;
}
