/* POSIX cannot bind a process to a processor, and neither can macOS: the kernel places all nodes. */
#include "harness/os/affinity.h"

bool
affinity_begin(void)
{
	return false;
}

void
affinity_assign(int, int)
{
}

void
affinity_bind(void)
{
}

void
affinity_release(void)
{
}

void
affinity_follow(pid_t)
{
}

int64_t
affinity_time_used(pid_t)
{
	return 0;
}
