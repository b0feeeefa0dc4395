/* A machine's clocks: what they show, and how long its threads sleep. */
#include "harness/vtime/tracer/processes/processes.h"
#include "harness/vtime/tracer/shim/shim_host.h"
#include "virtual_time.h"

#if TRACER
#include <sys/resource.h>
#include <sys/times.h>
#include <time.h>

#define UPTIME_NS (1000 * S_NS) /* what CLOCK_MONOTONIC shows when the run begins */
/* From one node's clocks to the next one's. Nodes that restart together must not seed themselves with the same time. */
#define SKEW_NS INT64_C(1000)
/* A sleeper wakes this much late, as under Linux. Ruby would spin if it were woken exactly at its deadline. */
#define SLACK_NS      50000
#define SPINS_FREE    20 /* looks in vain that take no time; each further one takes twice as long, from 1 us ... */
#define DOUBLINGS     10 /* ... to 1 ms */
#define NAP_DOUBLINGS 4  /* of the slack */
#define DOZE_NS       (10 * MS_NS)        /* how much longer a dozing thread sleeps, ... */
#define DOZES         2                   /* ... at most so often in a row, ... */
#define ROUSED_NS     MS_NS               /* ... and how soon it wakes up after another thread has run */
#define TIME_S_MAX    INT64_C(8000000000) /* a longer time is cut to this, so that sums do not overflow */

void
vclock_update(struct machine *m)
{
	struct vdso_clock clock;
	struct thread *t;

	if (!m->starting) {
		m->now = guest_monotonic(m->guest);
		m->wall = guest_wall(m->guest);
	}
	clock =
	    (struct vdso_clock){.monotonic = vclock_shown(m, CLOCK_MONOTONIC), .wall = vclock_shown(m, CLOCK_REALTIME)};
	TAILQ_FOREACH (t, &m->threads, link)
		if (t->tid == t->tracee->pid && t->tracee->pages != 0 && !shim_set_clock(t, &clock))
			thread_write(t, t->tracee->pages + PAGES_SHARED, &clock, sizeof(clock));
}

int64_t
vclock_shown(const struct machine *m, int clock)
{
	bool wall = (unsigned)clock < 16 && (VCLOCK_WALL_CLOCKS >> clock & 1) != 0;

	return (wall ? m->wall : UPTIME_NS + m->now) + m->guest->node.index * SKEW_NS;
}

int64_t
vclock_read(const struct thread *t, uint64_t address, int unit)
{
	int64_t parts[2];

	if (address == 0)
		return GUEST_NEVER;
	if (!thread_read(t, address, parts, sizeof(parts)) || parts[0] < 0 || parts[1] < 0 || parts[1] >= S_NS)
		return -1;
	return (parts[0] < TIME_S_MAX ? parts[0] : TIME_S_MAX) * S_NS + parts[1] * unit;
}

void
vclock_write(struct thread *t, uint64_t address, int unit, int64_t time)
{
	const int64_t parts[] = {time / S_NS, time % S_NS / unit};

	if (address != 0)
		thread_write(t, address, parts, sizeof(parts));
}

/* ---- waiting ------------------------------------------------------------- */

bool
vclock_waited(struct thread *t, int64_t span)
{
	int64_t now = t->machine->now;

	if (t->hold.again && !t->hold.pausing)
		return t->hold.timed && t->hold.deadline <= now;
	t->hold.pausing = false;
	t->hold.timed = span != GUEST_NEVER;
	t->hold.yields = span < SLACK_NS;
	if (span > 0) {
		t->spins = 0;
		t->hold.deadline = t->hold.timed ? now + span + SLACK_NS : GUEST_NEVER;
	} else {
		t->spins += t->spins < SPINS_FREE + DOUBLINGS;
		t->hold.deadline = now + (t->spins < SPINS_FREE ? 0 : INT64_C(1000) << (t->spins - SPINS_FREE));
	}
	return false;
}

bool
vclock_spin(struct thread *t)
{
	if (t->hold.again)
		return true;
	if (t->spins < SPINS_FREE) {
		t->spins++;
		return true;
	}
	descriptors_forget(t);
	vclock_waited(t, 0);
	t->hold.pausing = true;
	return false;
}

int64_t
vclock_left(const struct thread *t)
{
	int64_t left = t->hold.deadline - SLACK_NS - t->machine->now;

	return left > 0 && t->spins == 0 ? left : 0;
}

/*
 * A thread that does nothing but nap is mostly polling, and can find nothing new while no other thread runs. So its
 * first nap is a long one, and then it dozes. If it still naps after that, it may be counting its naps, and stops
 * dozing.
 */
static void
doze(struct thread *t)
{
	t->hold.dozes = t->naps > 0 && t->naps <= DOZES;
	t->hold.deadline += t->hold.dozes ? DOZE_NS : (SLACK_NS << NAP_DOUBLINGS) - SLACK_NS;
	t->naps += t->naps <= DOZES;
}

/* With idle processors, Go's monitor takes naps of 20 us for 10 ms after a message, and each costs a turn. */
static void
oversleep(struct thread *t)
{
	const struct node_options *options = t->machine->guest->node.options;

	if (!t->hold.yields || t->spins > 0 || t->machine->thread_count == 1 || options->processors < 2) {
		t->naps = 0;
	} else if (options->machine_model != MACHINE_LEGACY) {
		doze(t);
	} else {
		t->hold.deadline += (SLACK_NS << t->naps) - SLACK_NS;
		t->naps += t->naps < NAP_DOUBLINGS;
	}
}

void
vclock_rouse(const struct thread *running)
{
	const int64_t soon = running->machine->now + ROUSED_NS;
	struct thread *t;

	TAILQ_FOREACH (t, &running->machine->threads, link) {
		if (t == running || !t->hold.dozes || t->hold.deadline <= soon)
			continue;
		t->hold.deadline = soon;
		t->naps = 1;
	}
}

bool
sys_sleep(struct thread *t)
{
	const uint64_t *times = t->call == SYS_nanosleep ? t->args : t->args + 2;
	bool absolute = t->call == SYS_clock_nanosleep && (t->args[1] & TIMER_ABSTIME) != 0;
	int64_t span;

	if (t->hold.interrupted && !absolute)
		vclock_write(t, times[1], 1, vclock_left(t));
	if (t->hold.again)
		return thread_answer(t, t->hold.interrupted ? -EINTR : 0);
	span = vclock_read(t, times[0], 1);
	if (span < 0 || times[0] == 0)
		return true;
	vclock_waited(t, absolute ? span - vclock_shown(t->machine, (int)t->args[0]) : span);
	oversleep(t);
	return false;
}

bool
sys_yield(struct thread *t)
{
	return (t->hold.interrupted || vclock_waited(t, 0)) && thread_answer(t, 0);
}

/* ---- telling the time ---------------------------------------------------- */

int64_t
vclock_readings(const struct thread *t)
{
	int64_t readings;

	thread_read(t, t->tracee->pages + PAGES_READINGS, &readings, sizeof(readings));
	return readings;
}

void
vclock_set_readings(struct thread *t, int64_t readings)
{
	thread_write(t, t->tracee->pages + PAGES_READINGS, &readings, sizeof(readings));
}

void
vclock_trap_reading(struct thread *t)
{
	vclock_set_readings(t, vclock_readings(t) | (VCLOCK_READINGS - 1));
}

/* Does what the code of cpu.h does. A program that keeps asking waits for time to pass. */
bool
sys_time(struct thread *t)
{
	int64_t readings = vclock_readings(t) + 1, time;

	if (t->machine->scout != NULL && t->call == SYS_clock_gettime && (int)t->args[0] == CLOCK_MONOTONIC)
		return thread_answer(t, -SCOUT_ERROR);
	if (!t->hold.again && t->calibration.slow_readings > 0) {
		t->calibration.slow_readings--;
		return vclock_waited(t, 1);
	}
	if (!t->hold.again && readings % VCLOCK_READINGS == 0)
		return vclock_waited(t, 0);
	if (t->hold.again)
		readings += calibration_skip(t, t->spins == SPINS_FREE + DOUBLINGS);
	vclock_set_readings(t, readings);
	time = readings + vclock_shown(t->machine, t->call == SYS_clock_gettime ? (int)t->args[0] : CLOCK_REALTIME);
	switch (t->call) {
	case SYS_clock_gettime:
		vclock_write(t, t->args[1], 1, time);
		return thread_answer(t, 0);
	case SYS_gettimeofday:
		vclock_write(t, t->args[0], 1000, time);
		return thread_answer_with(t, 0, t->args[1], (int[2]){0}, sizeof(int[2]));
	case SYS_time:
		time /= S_NS;
		return thread_answer_with(t, time, t->args[0], &time, sizeof(time));
	case SYS_times:
		time = vclock_shown(t->machine, CLOCK_MONOTONIC) / (S_NS / sysconf(_SC_CLK_TCK));
		return thread_answer_with(t, time, t->args[0], &(struct tms){0}, sizeof(struct tms));
	default:
		return thread_answer_with(t, 0, t->args[1], &(struct rusage){0}, sizeof(struct rusage));
	}
}

bool
vclock_read_counter(struct thread *t)
{
	struct machine_state *state = &t->machine->state;
	uint32_t code;

	thread_load(t);
	thread_read(t, thread_get(t, CPU_PC), &code, sizeof(code));
	if (!cpu_emulate_counter(
		&t->regs, code, (uint64_t)vclock_shown(t->machine, CLOCK_MONOTONIC) + state->ticks + 1))
		return false;
	state->ticks++;
	cpu_store(t->tid, &t->regs, -1);
	return true;
}
#endif
