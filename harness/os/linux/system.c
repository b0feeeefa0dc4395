/* os.h with the system calls of Linux. */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "harness/os/os_internal.h"
#include "harness/os/trouble.h"
#include "memory.h"

const bool os_has_death_signal = true;

void
os_set_death_signal(int signal)
{
	prctl(PR_SET_PDEATHSIG, signal);
}

void
os_set_name(const char *name)
{
	prctl(PR_SET_NAME, name);
}

char *
os_self(void)
{
	char path[PATH_MAX];
	ssize_t length = readlink("/proc/self/exe", path, sizeof(path));

	return length > 0 ? memory_copy(path, (size_t)length) : os_self_by_name(); /* a chroot may lack /proc */
}

int
os_processors(void)
{
	cpu_set_t set;

	if (sched_getaffinity(0, sizeof(set), &set) == -1)
		return (int)sysconf(_SC_NPROCESSORS_ONLN);
	return CPU_COUNT(&set);
}

int
os_unnamed_file(void)
{
	return memfd_create("eddy", MFD_CLOEXEC);
}

bool
os_close_range(int first, bool at_exec)
{
#if defined(SYS_close_range) && defined(CLOSE_RANGE_CLOEXEC)
	return syscall(SYS_close_range, first, ~0U, at_exec ? CLOSE_RANGE_CLOEXEC : 0) == 0;
#else
	(void)first, (void)at_exec;
	return false;
#endif
}

int
os_wait(struct pollfd *fds, int count, const sigset_t *set, int timeout_ms)
{
	struct signalfd_siginfo came;
	int fd = signalfd(-1, set, SFD_CLOEXEC | SFD_NONBLOCK), number;

	if (fd == -1)
		trouble_err("signalfd");
	fds[count] = (struct pollfd){.fd = fd, .events = POLLIN};
	if (poll(fds, (nfds_t)count + 1, timeout_ms) == -1 && errno != EINTR)
		trouble_err("poll");
	number = read(fd, &came, sizeof(came)) == (ssize_t)sizeof(came) ? (int)came.ssi_signo : 0;
	close(fd);
	return number;
}

int
os_child_descriptor(pid_t pid)
{
#ifdef SYS_pidfd_open
	return (int)syscall(SYS_pidfd_open, pid, 0);
#else
	(void)pid;
	return -1;
#endif
}
