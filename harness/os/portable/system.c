/* os.h with POSIX alone, so that the tests on Linux run the very code that a Mac runs. */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

#include "harness/os/os_internal.h"
#include "harness/os/trouble.h"

const bool os_has_death_signal = false;

void
os_set_death_signal(int)
{
}

void
os_set_name(const char *)
{
}

char *
os_self(void)
{
	return os_self_by_name();
}

int
os_processors(void)
{
	long count = sysconf(_SC_NPROCESSORS_ONLN);

	return count > 0 ? (int)count : 1;
}

int
os_unnamed_file(void)
{
	FILE *file = tmpfile();
	int fd;

	if (file == NULL)
		return -1;
	fd = fcntl(fileno(file), F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
	fclose(file);
	return fd;
}

bool
os_close_range(int first, bool at_exec)
{
	(void)first, (void)at_exec;
	return false;
}

int
os_child_descriptor(pid_t)
{
	return -1;
}

/* ---- signals through a pipe ------------------------------------------------ */

static int signal_pipe[2];

static void
on_signal(int number)
{
	int saved = errno;
	ssize_t written = write(signal_pipe[1], &number, sizeof(number));

	(void)written;
	errno = saved;
}

/* The handlers and their pipe exist only during the wait, so no child inherits them. */
int
os_wait(struct pollfd *fds, int count, const sigset_t *set, int timeout_ms)
{
	struct sigaction action = {.sa_handler = on_signal, .sa_mask = *set}, before[NSIG];
	int first = 0, number;

	if (pipe2(signal_pipe, O_NONBLOCK) == -1)
		trouble_err("pipe");
	fds[count] = (struct pollfd){.fd = signal_pipe[0], .events = POLLIN};
	for (int i = 1; i < NSIG; i++)
		if (sigismember(set, i) == 1)
			sigaction(i, &action, &before[i]);
	sigprocmask(SIG_UNBLOCK, set, NULL);
	if (poll(fds, (nfds_t)count + 1, timeout_ms) == -1 && errno != EINTR && errno != EAGAIN)
		trouble_err("poll");
	sigprocmask(SIG_BLOCK, set, NULL);
	for (int i = 1; i < NSIG; i++)
		if (sigismember(set, i) == 1)
			sigaction(i, &before[i], NULL);
	while (read(signal_pipe[0], &number, sizeof(number)) == (ssize_t)sizeof(number)) {
		if (first == 0)
			first = number;
		else if (number != first)
			kill(getpid(), number); /* it stays pending for the next wait */
	}
	close(signal_pipe[0]);
	close(signal_pipe[1]);
	return first;
}
