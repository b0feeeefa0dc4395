/* The copy is a child process. The watchdog limits its time. */
#include "rehearsal.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#define DESCRIPTORS_MAX 2048 /* more than the logs of the largest cluster need */

static void
mute_files(void)
{
	const int null = open("/dev/null", O_RDWR);

	if (null == -1)
		_exit(EXIT_SUCCESS);
	for (int fd = 0; fd < DESCRIPTORS_MAX; fd++)
		if (fcntl(fd, F_GETFD) != -1)
			dup2(null, fd);
}

bool
rehearsal_fails(void (*fn)(void *), void *arg)
{
	const pid_t pid = fork();
	int status = 0;

	if (pid == 0) {
		mute_files();
		fn(arg);
		_exit(EXIT_SUCCESS);
	}
	while (pid != -1 && waitpid(pid, &status, 0) == -1 && errno == EINTR)
		continue;
	return status != 0;
}
