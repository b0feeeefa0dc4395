/*
 * Ends a turn that takes too long. eddy waits for the running thread meanwhile, so a signal handler keeps watch. It
 * counts processor time, and time asleep in the kernel, but not the time that a busy machine gives to others, nor that
 * of single steps.
 */
#include "harness/vtime/tracer/processes/processes.h"
#include "virtual_time.h"

#if TRACER
#include <sys/param.h>
#include <sys/time.h>
#include <time.h>

#include "harness/cluster/interrupt.h"
#include "harness/cluster/watchdog.h"

#define TICK_NS (100 * MS_NS)
/* A thread that computes for so long gives way: once races have begun, and otherwise with several processors. */
#define SPIN_NS       (500 * MS_NS)
#define EARLY_SPIN_NS (3 * S_NS)
/* An endless loop must still reach the limit of a turn. So time passes for it only twice within a short while. */
#define SPIN_STOPS_MAX 2
#define SPIN_WHILE_NS  (10 * MS_NS)

enum overtime { IN_TIME, COMPUTED, SLEPT };

static volatile struct {
	pid_t pid, tid;      /* of the running thread; pid 0: none */
	pid_t seen;          /* the process that ran at the last tick of this turn */
	int64_t seen_time;   /* its processor time then */
	int64_t limit, used; /* of this turn */
	int64_t unbroken;    /* the part of `used` since the last stop */
	int64_t spin;        /* after which it gives way; 0: it never does */
	bool stepping;
	enum overtime verdict;
} turn;

static char culprit[NAME_MAX + 64]; /* a line about the thread that was killed for the verdict */

static void
look(pid_t pid, int state)
{
	struct timespec spec = {0};
	clockid_t clock;
	int64_t time, spent = 0;
	bool asleep;

	if (clock_getcpuclockid(pid, &clock) == 0)
		clock_gettime(clock, &spec);
	time = spec.tv_sec * S_NS + spec.tv_nsec;
	asleep = turn.seen == pid && time == turn.seen_time && state == 'S';
	if (asleep)
		spent = TICK_NS;
	else if (turn.seen == pid && !turn.stepping)
		spent = MIN(time - turn.seen_time, 2 * TICK_NS); /* more is charged if a host stops this machine */
	turn.used += spent;
	turn.unbroken += spent;
	turn.seen = pid;
	turn.seen_time = time;
	if (turn.used >= turn.limit) {
		turn.verdict = asleep ? SLEPT : COMPUTED;
		kill(pid, SIGKILL);
	} else if (turn.spin > 0 && !asleep && turn.unbroken >= turn.spin) {
		turn.spin = 0;
		syscall(SYS_tgkill, pid, turn.tid, SIGSTOP);
	}
}

/* Ticks interrupt no system call of eddy, except its wait for a zombie: see thread_resume(). */
static void
on_tick(int number)
{
	int saved = errno, state = turn.pid != 0 ? thread_kernel_state(turn.tid) : 0;

	sigaction(number, &(struct sigaction){.sa_handler = on_tick, .sa_flags = state == 'Z' ? 0 : SA_RESTART}, NULL);
	interrupt_end_if_overdue();
	if (turn.pid != 0 && turn.verdict == IN_TIME)
		look(turn.pid, state);
	errno = saved;
}

void
overtime_watch(bool on)
{
	const struct timeval tick = {.tv_usec = on ? TICK_NS / 1000 : 0};

	sigaction(SIGALRM, &(struct sigaction){.sa_handler = on_tick, .sa_flags = SA_RESTART}, NULL);
	setitimer(ITIMER_REAL, &(struct itimerval){tick, tick}, NULL);
}

void
overtime_begin(double limit_s)
{
	turn.pid = turn.seen = 0;
	turn.limit = (int64_t)(limit_s * 1e9);
	turn.used = 0;
	turn.verdict = IN_TIME;
	culprit[0] = '\0';
}

static int
recent_spin_stops(const struct machine *m)
{
	return m->now - m->spun_at < SPIN_WHILE_NS ? m->spin_stops : 0;
}

void
overtime_spun(struct machine *m)
{
	m->spin_stops = recent_spin_stops(m) + 1;
	m->spun_at = m->now;
}

/* The replay of a hang has a shorter limit, and must get the same stops. */
static int64_t
longest_spin(const struct machine *m)
{
	if (m->thread_count == 1)
		return 0;
	if (m->races.begun)
		return SPIN_NS;
	if (m->state.processors < 2 || recent_spin_stops(m) >= SPIN_STOPS_MAX)
		return 0;
	return MIN(EARLY_SPIN_NS, turn.limit * 2 / 5);
}

void
overtime_running(const struct thread *t)
{
	turn.tid = t != NULL ? t->tid : 0;
	turn.pid = t != NULL ? t->tracee->pid : 0;
	turn.stepping = t != NULL && t->racer.stretch.on && t->racer.stretch.return_to == 0;
	turn.spin = t != NULL ? longest_spin(t->machine) : 0;
	turn.unbroken = 0;
}

void
overtime_exiting(const struct thread *t)
{
	struct buffer text = {0};

	if (turn.verdict == SLEPT) {
		refusal_name_call(t, t->call, &text);
	} else if (turn.verdict == COMPUTED && t->machine->tracee_count > 1) {
		buffer_append_string(&text, "the program was ");
		refusal_name_program(t, &text);
	}
	if (text.length > 0)
		snprintf(culprit, sizeof(culprit), "%s\n", buffer_string(&text));
	buffer_free(&text);
}

void
overtime_report(struct guest *guest)
{
	if (turn.verdict == COMPUTED)
		guest_fail(guest, guest->server.threaded ? ENDING_SPINS : ENDING_HUNG,
		    "it-computed-for-s-without-waiting",
		    "it computed for %g s without waiting (--turn-limit)\n%sis it in an endless loop? One thread runs "
		    "at "
		    "a time, so a loop that waits for another one must sleep or take a lock; `eddy test` has no such "
		    "rule",
		    guest->node.options->turn_limit_s, culprit);
	else if (turn.verdict == SLEPT)
		guest_fail(guest, ENDING_UNSUPPORTED, "it-waited-for-s-in-a-system-call",
		    "it waited for %g s in a system call that cannot be simulated (--turn-limit)\n%sdoes it wait for "
		    "the "
		    "lock of a file, or open a named pipe? `eddy test` runs such a program in real time",
		    guest->node.options->turn_limit_s, culprit);
	else if (watchdog_is_impatient())
		guest_fail(guest, ENDING_SPINS, ENDING_ENDLESS_CALLS,
		    "it made system calls for seconds without waiting\n"
		    "is it in an endless loop? Time passes only while all threads wait; `eddy test` has no such rule");
}
#endif
