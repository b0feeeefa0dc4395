/* The heap may be damaged by the time of the crash, so all that the new start needs is static. */
#include "second_start.h"

#include <limits.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "harness/cluster/compile/node_source.h"
#include "harness/cluster/watchdog.h"
#include "harness/os/os.h"
#include "harness/os/safe_output.h"
#include "harness/os/status_line.h"

#define VARIABLE "EDDY_HAS_CRASHED"

static char setting[] = VARIABLE "=0";
static char eddy[PATH_MAX]; /* a temporary simulator has removed its own file, so its maker builds another */
static pid_t owner;

static void
start_again(void)
{
	static const char words[] =
	    "eddy: the run has crashed eddy, so it now checks all of it for memory errors of the node\n";
	sigset_t none;

	if (getpid() != owner)
		return;
	watchdog_end();
	status_erase();
	safe_output_write(STDERR_FILENO, words, strlen(words));
	setting[strlen(setting) - 1] = '1';
	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
	execv(eddy, os_arguments);
}

void
second_start_prepare(void)
{
	char *self = os_self();

	if (self != NULL && !second_start_has_begun() && putenv(setting) == 0) {
		strlcpy(eddy, node_source_maker != NULL ? node_source_maker : self, sizeof(eddy));
		owner = getpid();
		watchdog_before_crash(start_again);
	}
	free(self);
}

bool
second_start_has_begun(void)
{
	const char *value = getenv(VARIABLE);

	return value != NULL && strcmp(value, "1") == 0;
}
