/*
 * Runs the threads of a process as its debugger wants. The scheduler still chooses the thread, and sees exactly the
 * stops that it would see without a debugger. So a step over a blocking call ends when that thread next runs.
 *
 * Breakpoints are in the code only while a thread runs. Neither the tracer nor the debugger ever reads one.
 */
#include "debugger.h"

#if TRACER
#include "debugger_launch.h"
#include "harness/cluster/watchdog.h"
#include "harness/vtime/tracer/cpu/breakpoints.h"
#include "harness/vtime/tracer/processes/processes.h"
#include "harness/vtime/tracer/shim/shim_host.h"
#include "harness/vtime/tracer/time/virtual_time.h"
#include "remote.h"

#define HALT_DELAY_MS 100
#define STOP_HIDDEN   0 /* a stop that the scheduler must not see */

struct debugger {
	struct debugger_launch launch;
	struct remote remote;
	pid_t pid;                                /* of the process; 0: it runs another program now */
	int status;                               /* with which it ends */
	bool steps_first;                         /* see leave_first_stop() */
	uint64_t covered[REMOTE_BREAKPOINTS_MAX]; /* the code under each breakpoint */
};

/* Shared with on_input(). */
static volatile struct {
	int fd;
	pid_t tid;   /* of the running thread; 0: none */
	bool halted; /* it has been sent SIGSTOP */
} running;

/*
 * Ctrl-C normally takes effect at the thread's next stop. A pending signal would interrupt its system call and change
 * the run, so only a thread that keeps computing gets one.
 */
static void
on_input(int)
{
	const int saved = errno;

	if (running.tid != 0 && poll(&(struct pollfd){.fd = running.fd, .events = POLLIN}, 1, 0) == 1) {
		poll(NULL, 0, HALT_DELAY_MS);
		if (thread_kernel_state(running.tid) == 'R')
			running.halted = syscall(SYS_tkill, running.tid, SIGSTOP) == 0;
	}
	errno = saved;
}

static void
watch_input(int fd)
{
	struct sigaction action = {.sa_handler = on_input, .sa_flags = SA_RESTART};

	running.fd = fd;
	sigfillset(&action.sa_mask);
	sigaction(SIGIO, &action, NULL);
	fcntl(fd, F_SETOWN, getpid());
	fcntl(fd, F_SETFL, O_ASYNC);
}

/* Returns when the user lets the process go on. The time limit of the turn then begins anew. */
static void
report(struct debugger *d, struct remote_stop stop)
{
	overtime_begin(stop.thread->machine->guest->node.options->turn_limit_s);
	if (!remote_serve(&d->remote, stop))
		debugger_launch_finish(&d->launch);
	overtime_running(stop.thread);
}

/* ---- breakpoints --------------------------------------------------------- */

static void
insert_breakpoints(struct debugger *d, const struct thread *t)
{
	for (size_t i = 0; i < d->remote.breakpoint_count; i++) {
		thread_read(t, d->remote.breakpoints[i], &d->covered[i], cpu.trap.length);
		thread_patch(t, d->remote.breakpoints[i], &cpu.trap.bytes, cpu.trap.length);
	}
}

/* The program may have replaced the code meanwhile. */
static void
remove_breakpoints(const struct debugger *d, const struct thread *t)
{
	for (size_t i = 0; i < d->remote.breakpoint_count; i++) {
		uint64_t code = 0;

		if (thread_read(t, d->remote.breakpoints[i], &code, cpu.trap.length) && code == cpu.trap.bytes)
			thread_patch(t, d->remote.breakpoints[i], &d->covered[i], cpu.trap.length);
	}
}

/* A forked child has a copy of the breakpoints. Its first stop is left for the scheduler to collect. */
static void
clean_child(const struct debugger *d, const struct thread *parent)
{
	struct thread child = *parent;
	uint64_t tid = 0;
	siginfo_t info;

	thread_ptrace(PTRACE_GETEVENTMSG, parent->tid, 0, (uintptr_t)&tid);
	child.tid = (pid_t)tid;
	if (waitid(P_PID, (id_t)tid, &info, WSTOPPED | WEXITED | WNOWAIT | __WALL) == 0)
		remove_breakpoints(d, &child);
}

/* If the thread has run into a breakpoint, puts it back on that instruction and returns true. */
static bool
rewind_breakpoint(const struct debugger *d, const struct thread *t)
{
	struct thread copy = *t;

	thread_load(&copy);
	cpu_rewind_trap(&copy.regs);
	if (!remote_has_breakpoint(&d->remote, thread_get(&copy, CPU_PC)))
		return false;
	cpu_store(t->tid, &copy.regs, -1);
	return true;
}

/* ---- one stop ------------------------------------------------------------ */

static bool
is_named(const struct debugger *d, const struct thread *t)
{
	return d->remote.order.thread == (uint64_t)t->id;
}

static bool
is_stepping(const struct debugger *d, const struct thread *t)
{
	return is_named(d, t) && d->remote.order.step;
}

bool
debugger_is_crash(const struct thread *t, int stop)
{
	struct thread copy;
	uint32_t code;

	if (stop != SIGSEGV)
		return stop == SIGABRT || stop == SIGBUS || stop == SIGFPE || stop == SIGILL;
	copy = *t;
	thread_load(&copy);
	thread_read(t, thread_get(&copy, CPU_PC), &code, sizeof(code));
	return !cpu_emulate_counter(&copy.regs, code, 0) && !cpu_emulate_features(&copy.regs, code);
}

static int
run(struct debugger *d, struct thread *t, int request, int signal)
{
	uint64_t status = 0;
	int stop;

	running.tid = t->tid;
	stop = shim_resume(t, request, signal);
	running.tid = 0;
	if (stop == SIGSTOP && running.halted) {
		running.halted = false;
		return STOP_HIDDEN;
	}
	if (stop == STOP_EVENT(PTRACE_EVENT_EXEC))
		d->remote.breakpoint_count = d->pid = 0;
	if (stop == STOP_EXIT && t->call != SYS_exit &&
	    thread_ptrace(PTRACE_GETEVENTMSG, t->tid, 0, (uintptr_t)&status) == 0)
		d->status = (int)status;
	return stop;
}

/* Under --races the scheduler has steps and debug registers of its own. One step may count for both sides. */
static int
take_trap(struct debugger *d, struct thread *t, int request)
{
	const enum trap_cause cause = breakpoints_cause(t);
	const bool hit = cause == CAUSE_PROGRAM && rewind_breakpoint(d, t);

	if (cause == CAUSE_BREAKPOINT || (cause == CAUSE_STEP && !is_stepping(d, t)))
		return SIGTRAP;
	report(d, (struct remote_stop){.thread = t, .signal = SIGTRAP, .at_breakpoint = hit});
	return cause == CAUSE_STEP && request == PTRACE_SINGLESTEP ? SIGTRAP : STOP_HIDDEN;
}

/* For a thread that the debugger has resumed. A crash goes on when the debugger's next order has its signal. */
static int
run_watched(struct debugger *d, struct thread *t, int request, int signal)
{
	int stop;

	if (is_named(d, t) && signal == 0) {
		signal = d->remote.order.signal;
		d->remote.order.signal = 0;
	}
	insert_breakpoints(d, t);
	stop = run(d, t, is_stepping(d, t) ? PTRACE_SINGLESTEP : request, signal);
	remove_breakpoints(d, t);
	if (stop == STOP_EVENT(PTRACE_EVENT_FORK))
		clean_child(d, t);
	if (stop == SIGTRAP)
		return take_trap(d, t, request);
	if (!debugger_is_crash(t, stop))
		return stop;
	report(d, (struct remote_stop){.thread = t, .signal = signals_deliver(t, stop)});
	return STOP_HIDDEN;
}

/* Delve does not step off a breakpoint that the user has set at the first stop, and would hit it at once. */
static int
leave_first_stop(struct debugger *d, struct thread *t, int request)
{
	const int stop = run(d, t, PTRACE_SINGLESTEP, 0);

	return stop == SIGTRAP && request != PTRACE_SINGLESTEP ? STOP_HIDDEN : stop;
}

/* A thread that the debugger wants to hold must run all the same, or the run would change. It meets no breakpoints. */
static int
next_stop(struct debugger *d, struct thread *t, int request, int signal)
{
	const bool first = d->steps_first;

	d->steps_first = false;
	if (first && !is_stepping(d, t))
		return leave_first_stop(d, t, request);
	if (d->remote.order.all || is_named(d, t))
		return run_watched(d, t, request, signal);
	return run(d, t, request, signal);
}

/* The debugger expects the stop from a thread that it has resumed. */
static void
report_interrupt(struct debugger *d, struct thread *t)
{
	struct thread *named = d->remote.order.all ? NULL : family_find(t->machine, (pid_t)d->remote.order.thread);
	struct remote_stop stop = {.thread = named != NULL ? named : t, .signal = SIGINT};
	siginfo_t info = {0};

	thread_ptrace(PTRACE_GETSIGINFO, t->tid, 0, (uintptr_t)&info);
	stop.in_call = stop.thread != t || info.si_signo != SIGSTOP;
	report(d, stop);
	overtime_running(t);
}

/* ---- all of it ----------------------------------------------------------- */

struct debugger *
debugger_open(enum debugger_kind kind, struct thread *t, int port)
{
	struct debugger *d = memory_alloc(sizeof(*d));

	watchdog_end();
	overtime_running(NULL);
	*d = (struct debugger){.launch = debugger_launch(kind, t, port), .pid = t->tracee->pid, .status = SIGKILL};
	d->remote.fd = d->launch.fd;
	d->steps_first = kind == DEBUGGER_DELVE;
	/* Delve selects a random thread at first, and for an editor it runs no commands that could correct that. */
	d->remote.lists_one_thread = kind == DEBUGGER_DELVE && port != 0;
	watch_input(d->remote.fd);
	report(d, (struct remote_stop){.thread = t, .signal = SIGTRAP});
	return d;
}

int
debugger_resume(struct debugger *d, struct thread *t, int request, int signal)
{
	int stop;

	if (t->tracee->pid != d->pid)
		return shim_resume(t, request, signal);
	do {
		if (remote_is_interrupted(&d->remote))
			report_interrupt(d, t);
		stop = next_stop(d, t, request, signal);
		signal = 0;
	} while (stop == STOP_HIDDEN);
	return stop;
}

void
debugger_close(struct debugger *d)
{
	overtime_running(NULL);
	fflush(NULL);
	remote_report_exit(&d->remote, d->status);
	debugger_launch_finish(&d->launch);
}
#endif
