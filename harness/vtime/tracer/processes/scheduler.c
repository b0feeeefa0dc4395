/*
 * The tracer's loop. Threads take turns, first come, first served, and each runs until it has to wait, unless races.h
 * decides otherwise.
 */
#include "harness/vtime/tracer/shim/shim_host.h"
#include "harness/vtime/tracer/sockets/sockets.h"
#include "harness/vtime/tracer/time/virtual_time.h"
#include "processes.h"

#if TRACER

/* ---- descriptors --------------------------------------------------------- */

static bool
stir_threads(struct machine *m)
{
	struct pollfd *fd;
	struct thread *t;
	bool ready = false;

	m->scratch.length = 0;
	TAILQ_FOREACH (t, &m->threads, link)
		if (t->hold.fd_count > 0)
			buffer_append(&m->scratch, t->hold.fds, t->hold.fd_count * sizeof(*fd));
	fd = (struct pollfd *)m->scratch.bytes;
	while (m->scratch.length > 0 && poll(fd, m->scratch.length / sizeof(*fd), 0) == -1 && errno == EINTR)
		continue;
	TAILQ_FOREACH (t, &m->threads, link) {
		if (t->hold.awaits_input && streams_unread(m) > 0)
			ready = t->hold.stirred = true;
		for (size_t i = 0; i < t->hold.fd_count; i++, fd++)
			if (fd->revents != 0)
				ready = t->hold.stirred = true;
	}
	return ready;
}

bool
machine_poll(struct machine *m)
{
	bool ready = streams_feed(m);

	ready |= streams_drain(m);
	sockets_notice_closings(m);
	ready |= stir_threads(m);
	m->streams.untaken = 0;
	guest_take_lines(m->guest);
	return ready;
}

int
machine_processors(struct machine *m)
{
	return m->state.processors = server_processors(m->guest->node.options);
}

/* ---- one thread ---------------------------------------------------------- */

/* Asks the handler of the thread's call whether it may go on. */
static void
try_call(struct thread *t)
{
	descriptors_forget(t);
	t->state = THREAD_READY;
	t->machine->signalled |= t->missed_signal;
	t->missed_signal = false;
	if (calls_handle(t)) {
		descriptors_release(t);
		return;
	}
	t->state = THREAD_HELD;
	t->hold.again = true;
	t->hold.stirred = t->hold.interrupted = false;
}

/* How a step has ended. */
enum step { STEP_GO_ON, STEP_GIVE_WAY, STEP_GONE };

/*
 * A thread gives way before its call is handled, or after eddy has answered it. In between it must not: the kernel is
 * to do the call since it will not wait now, and another thread could change that.
 */
static enum step
take_call(struct thread *t)
{
	t->hold = (struct hold){0};
	if (t->call != SYS_nanosleep && t->call != SYS_clock_nanosleep)
		t->naps = 0;
	shim_consider(t);
	if (t->machine->starting)
		snapshot_consider(t);
	if (t->state == THREAD_READY && races_preempt(t))
		t->state = THREAD_PREEMPTED;
	if (t->state == THREAD_READY)
		try_call(t);
	if (t->state != THREAD_READY)
		return STEP_GIVE_WAY;
	return t->call == SYS_futex && t->answered && races_preempt(t) ? STEP_GIVE_WAY : STEP_GO_ON;
}

/* Returns the next stop for the scheduler, or 0 if an intercepted call has ended the turn. */
static int
resume(struct thread *t, int signal)
{
	const int request = t->machine->scout != NULL ? PTRACE_SYSCALL : races_resume(t);
	int (*const run)(struct thread *, int, int) = observer != NULL ? observer->resume : shim_resume;
	int stop;

	overtime_running(t);
	if (t->forked != 0 && !ids_return_from_fork(t))
		return STOP_EXIT;
	streams_resume(t);
	if (t->calibration.slow_readings > 0)
		vclock_trap_reading(t);
	stop = run(t, request, signal);
	while (stop == STOP_CALL && calls_intercept(t))
		stop = guest_runs(t->machine->guest) ? run(t, request, 0) : 0;
	return stop;
}

/* The thread may be waiting for one that is stalled, or for one that is held for a moment: then time must pass. */
static void
stop_spinning(struct thread *t)
{
	races_give_up(t->machine);
	if (!machine_is_alone(t))
		return;
	t->racer.stalled_until = t->machine->now + MS_NS;
	overtime_spun(t->machine);
}

/* Runs a thread to its next stop that is no signal, and returns that; or 0 if it is to give way where it stands. */
static int
run_to_stop(struct thread *t)
{
	int stop, signal = 0;

	races_step(t);
	while ((stop = resume(t, signal)) < NSIG) {
		enum trap trap = stop == SIGTRAP ? races_trapped(t) : TRAP_OF_PROGRAM;

		if (stop == SIGSTOP) /* from overtime.c */
			stop_spinning(t);
		if (stop == 0 || stop == SIGSTOP || trap == TRAP_STALLED)
			return 0;
		signal = trap == TRAP_OF_PROGRAM ? signals_deliver(t, stop) : 0;
	}
	return stop;
}

static enum step
step(struct thread *t)
{
	int stop = run_to_stop(t);

	switch (stop) {
	case 0:
		thread_load(t);
		return STEP_GIVE_WAY;
	case STOP_CALL:
		return take_call(t);
	case STOP_RETURN:
		t->slice++;
		return snapshot_scout(t) ? STEP_GO_ON : STEP_GONE;
	case STOP_EVENT(PTRACE_EVENT_EXEC):
		family_executed(t);
		return STEP_GO_ON;
	case STOP_EXIT:
		family_exiting(t);
		return STEP_GONE;
	default:
		family_cloned(t, stop == STOP_EVENT(PTRACE_EVENT_VFORK));
		if (t->machine->guest->server.incarnation > 0 && t->machine->thread_count == 2)
			t->slice = SLICE_CALLS; /* a scout or a snapshot may have changed the count so far */
		t->machine->guest->server.threaded |= t->machine->thread_count > t->machine->tracee_count;
		return races_preempt(t) ? STEP_GIVE_WAY : STEP_GO_ON;
	}
}

/* A thread that has been preempted may have printed before, and others may wait for what it has written. */
static void
run_slice(struct machine *m, struct thread *t)
{
	enum step outcome = STEP_GO_ON;

	if (t->state == THREAD_HELD || t->state == THREAD_PREEMPTED)
		try_call(t);
	for (t->slice = SLICE_CALLS;
	     t->slice > 0 && outcome == STEP_GO_ON && t->state == THREAD_READY && guest_runs(m->guest); t->slice--)
		if ((outcome = step(t)) == STEP_GONE)
			return;
	if (!t->hold.dozes)
		vclock_rouse(t);
	TAILQ_REMOVE(&m->threads, t, link);
	TAILQ_INSERT_TAIL(&m->threads, t, link);
	if (t->slice == 0 || t->spins > 0)
		races_demote(t);
	if (t->slice == 0 || t->spins > 1 || t->state == THREAD_PREEMPTED || m->streams.untaken > GUEST_CHUNK)
		machine_poll(m);
}

/* ---- all of them --------------------------------------------------------- */

static int64_t
earlier(int64_t a, int64_t b)
{
	return a < b ? a : b;
}

/* Returns the time from which a thread may be able to go on. */
static int64_t
due_time(const struct thread *t)
{
	if (t->state == THREAD_READY || t->state == THREAD_PREEMPTED)
		return t->racer.stalled_until;
	if (t->state != THREAD_HELD)
		return GUEST_NEVER;
	if (t->hold.stirred)
		return INT64_MIN;
	return t->hold.timed ? t->hold.deadline : GUEST_NEVER;
}

bool
machine_is_alone(const struct thread *t)
{
	const struct thread *other;

	TAILQ_FOREACH (other, &t->machine->threads, link)
		if (other != t && due_time(other) <= t->machine->now)
			return false;
	return !t->machine->signalled && t->machine->races.points == RACES_NONE;
}

/* Returns a thread that may be able to go on. If there is none, sets when the first one is due. */
static struct thread *
choose(struct machine *m, int64_t *due)
{
	struct thread *t, *chosen = NULL;

	*due = m->streams.input.length > 0 && m->races.input_due > m->now ? m->races.input_due : GUEST_NEVER;
	TAILQ_FOREACH (t, &m->threads, link)
		if (t->tid == t->tracee->pid)
			*due = earlier(*due, alarms_fire(m, t->tracee));
	TAILQ_FOREACH (t, &m->threads, link) {
		int64_t next = due_time(t);

		t->missed_signal |= m->signalled && t->state == THREAD_PREEMPTED;
		if (next > m->now)
			*due = earlier(*due, next);
		else if (chosen == NULL || races_prefers(t, chosen))
			chosen = t;
	}
	if (m->signalled && (t = signals_interrupt(m)) != NULL)
		chosen = t;
	return (t = shim_ran_ahead(m)) != NULL ? t : chosen;
}

/* Returns whether a thread that goes on at this time has set no timer for that. */
static bool
has_yielded(const struct machine *m, int64_t due)
{
	const struct thread *t;

	TAILQ_FOREACH (t, &m->threads, link)
		if (due_time(t) == due && (t->state != THREAD_HELD || t->hold.yields))
			return true;
	return false;
}

int64_t
machine_run(struct machine *m)
{
	int64_t due = GUEST_NEVER;

	while (guest_runs(m->guest)) {
		struct thread *t = choose(m, &due);

		if (t != NULL)
			run_slice(m, t);
		else if (m->starting && !machine_poll(m))
			snapshot_end_start(m);
		else if (!m->starting && !machine_poll(m))
			break;
		overtime_report(m->guest);
	}
	overtime_running(NULL);
	m->guest->only_yields = has_yielded(m, due);
	return due;
}
#endif
