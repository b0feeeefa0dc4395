/* The set is fixed at its first use, so a worker that ignores these signals still knows them. */
#include "signals.h"

#include <stddef.h>

static const int candidates[] = {SIGINT, SIGTERM, SIGHUP, 0};

const sigset_t *
signals_ending(void)
{
	static sigset_t set;
	static bool is_known;
	struct sigaction action;

	if (is_known)
		return &set;
	is_known = true;
	sigemptyset(&set);
	for (const int *number = candidates; *number != 0; number++)
		if (*number != SIGHUP || sigaction(SIGHUP, NULL, &action) == -1 || action.sa_handler != SIG_IGN)
			sigaddset(&set, *number);
	return &set;
}

void
signals_handle_ending(void (*handler)(int), int flags)
{
	struct sigaction action = {.sa_handler = handler, .sa_flags = flags};

	sigemptyset(&action.sa_mask);
	for (const int *number = candidates; *number != 0; number++)
		if (sigismember(signals_ending(), *number) == 1)
			sigaction(*number, &action, NULL);
}

/* The kernel need not prepare a SIGCHLD for each stop of a traced thread. */
void
signals_open(void)
{
	sigaction(SIGCHLD, &(struct sigaction){.sa_handler = SIG_DFL, .sa_flags = SA_NOCLDSTOP}, NULL);
	signal(SIGPIPE, SIG_IGN);
	signal(SIGXFSZ, SIG_IGN);
	signals_ending();
}
