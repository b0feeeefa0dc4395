/* The state here is shared with a signal handler. */
#include "interrupt.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/mman.h>
#include <unistd.h>

#include "harness/os/signals.h"
#include "harness/os/status_line.h"
#include "harness/os/stopwatch.h"
#include "harness/os/trouble.h"
#include "server.h"

#define SAME_S 0.2 /* timeout(1) signals a process and then its group: both count as one */
#define TURN_S 0.5 /* after SIGTERM, for a node to end its turn */

static volatile sig_atomic_t own, *came = &own; /* shared with children after interrupt_open() */
static volatile sig_atomic_t catching, looping, spares_runs;
static volatile double caught_at; /* by this process; 0: never */
static int wake[2] = {-1, -1};

static _Noreturn void
give_up(int number)
{
	server_kill_all();
	status_interrupted();
	_exit(128 + number);
}

static void
on_signal(int number)
{
	if (caught_at > 0 && !looping && stopwatch_seconds() - caught_at < SAME_S)
		return;
	if (caught_at > 0 || (catching == 0 && !looping) || (number == SIGTERM && spares_runs))
		give_up(number);
	caught_at = stopwatch_seconds();
	*came = number;
	if (looping && write(wake[1], "", 1) == -1)
		give_up(number);
}

static void
on_wake(void *arg, short)
{
	char byte;

	if (read(wake[0], &byte, 1) == 1)
		loop_stop(arg);
}

void
interrupt_open(void)
{
	void *shared = mmap(NULL, sizeof(*came), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);

	if (shared != MAP_FAILED)
		came = shared;
	signals_handle_ending(on_signal, SA_RESTART);
	sigprocmask(SIG_UNBLOCK, signals_ending(), NULL); /* the eddy that has built this one had blocked them */
}

void
interrupt_catch(bool on)
{
	catching += on ? 1 : -1;
}

void
interrupt_note(int signal)
{
	if (came == &own)
		return;
	if (signal == SIGTERM && spares_runs)
		give_up(signal);
	caught_at = stopwatch_seconds();
	*came = signal;
}

void
interrupt_end_if_overdue(void)
{
	if (*came == SIGTERM && caught_at > 0 && stopwatch_seconds() - caught_at > TURN_S)
		give_up(SIGTERM);
}

void
interrupt_spare_runs(bool on)
{
	spares_runs = on;
}

int
interrupt_of_run(void)
{
	return spares_runs ? 0 : *came;
}

void
interrupt_begin(struct loop *loop)
{
	if (pipe2(wake, O_CLOEXEC | O_NONBLOCK) == -1)
		trouble_err("pipe");
	*came = 0;
	caught_at = 0;
	looping = 1;
	loop_watch(loop, wake[0], POLLIN, on_wake, loop);
	signals_handle_ending(on_signal, 0);
}

void
interrupt_end(struct loop *loop)
{
	looping = 0;
	loop_unwatch(loop, wake[0]);
	close(wake[0]);
	close(wake[1]);
}

int
interrupt_signal(void)
{
	return *came;
}
