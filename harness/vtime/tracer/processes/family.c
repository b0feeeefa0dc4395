/* Keeps the list of a machine's threads and processes. */
#include "harness/vtime/tracer/files/files.h"
#include "harness/vtime/tracer/shim/shim_host.h"
#include "harness/vtime/tracer/time/virtual_time.h"
#include "processes.h"

#if TRACER
#include <dirent.h>
#include <limits.h>
#include <sched.h>
#include <sys/resource.h>

struct thread *
family_add(struct machine *m, struct tracee *tracee, pid_t tid)
{
	struct thread *t = memory_alloc(sizeof(*t));

	if (tracee == NULL) {
		tracee = memory_alloc(sizeof(*tracee));
		*tracee = (struct tracee){.pid = tid, .id = m->state.next_id, .parent_id = 2};
		tracee->pidfd = (int)syscall(SYS_pidfd_open, tid, 0);
		m->tracee_count++;
		ids_add(m, tracee);
	}
	*t = (struct thread){.machine = m, .tracee = tracee, .tid = tid, .id = m->state.next_id++};
	t->former_id = t->id;
	t->racer.stalled_until = INT64_MIN;
	TAILQ_INSERT_TAIL(&m->threads, t, link);
	m->thread_count++;
	return t;
}

bool
family_is(const struct thread *t, pid_t id)
{
	return t->tid == id || t->id == id || t->former_id == id;
}

struct thread *
family_find(const struct machine *m, pid_t id)
{
	struct thread *t;

	TAILQ_FOREACH (t, &m->threads, link)
		if (family_is(t, id))
			break;
	return t;
}

void
family_cloned(struct thread *parent, bool vfork)
{
	struct machine *m = parent->machine;
	uint64_t flags = parent->call == SYS_clone ? parent->args[0] : 0, tid = 0;
	struct thread *child;

	if (thread_ptrace(PTRACE_GETEVENTMSG, parent->tid, 0, (uintptr_t)&tid) == -1)
		return;
	thread_wait((pid_t)tid);
	child = family_add(m, (flags & CLONE_THREAD) != 0 ? parent->tracee : NULL, (pid_t)tid);
	child->clear_tid = (flags & CLONE_CHILD_CLEARTID) != 0 ? parent->args[cpu.clear_tid_argument] : 0;
	if (child->tracee != parent->tracee) {
		child->tracee->pages = parent->tracee->pages;
		child->tracee->fault_action = parent->tracee->fault_action;
		child->tracee->hashes = parent->tracee->hashes;
		child->tracee->parent_id = parent->tracee->id;
		parent->forked = child->id;
	}
	shim_cloned(parent, child, !vfork && (flags & (CLONE_VM | CLONE_THREAD)) == CLONE_VM);
	if ((flags & CLONE_FILES) == 0)
		signal_fds_inherit(parent->tracee, child);
	if (vfork) {
		parent->state = THREAD_VFORKED;
		parent->vforked = child->tid;
	}
	if (m->thread_count > MACHINE_THREADS_MAX)
		guest_fail(m->guest, ENDING_AT_LIMIT, "it-has-more-than-threads-and-processes",
		    "it has more than %d threads and processes; do they never end?", MACHINE_THREADS_MAX);
}

/* Lets the threads go on that may have waited for this process. */
static void
release_parents(struct machine *m, pid_t child)
{
	struct thread *t;

	TAILQ_FOREACH (t, &m->threads, link)
		if (t->state == THREAD_WAITING || (t->state == THREAD_VFORKED && t->vforked == child))
			t->state = THREAD_READY;
}

static void
refuse_program(struct thread *t, const char *what)
{
	t->call = SYS_execve;
	refusal(t, what);
}

void
family_executed(struct thread *t)
{
	release_parents(t->machine, t->tid);
	alarms_delete(t->tracee, 1);
	courier_forget(t->tracee, 0, UINT_MAX);
	streams_forget(t->machine);
	shim_forget(t->tracee);
	aio_forget(t->tracee);
	t->tracee->hashes = false;
	t->tracee->fault_action = (struct fault_action){0};
	t->calibration = (struct calibration){0};
	t->asked.was_prepared = false;
	t->asked.context = 0;
	t->clear_tid = t->tracee->pages = t->racer.breakpoint = 0;
	if (thread_resume(t, PTRACE_SYSCALL, 0) != STOP_RETURN)
		return;
	if (!thread_load(t))
		refuse_program(t, "it is a 32-bit program");
	else if (!start_program(t))
		refuse_program(t, "it is a program whose memory eddy may not change");
	else if (observer != NULL)
		observer->executed(t);
	vclock_update(t->machine);
}

/* ---- their end ----------------------------------------------------------- */

int
family_reap(pid_t tid)
{
	int status;

	do {
		thread_ptrace(PTRACE_CONT, tid, 0, 0);
		status = thread_wait(tid);
	} while (WIFSTOPPED(status));
	return status;
}

static void
forget(struct machine *m, struct thread *t)
{
	TAILQ_REMOVE(&m->threads, t, link);
	m->thread_count--;
	descriptors_release(t);
	buffer_free(&t->asked.stores);
	free(t);
}

/*
 * The kernel reports the end of a main thread only after that of all others. It is asked for them, since a process may
 * be killed before eddy has heard of its newest thread.
 */
static int
reap_process(pid_t pid)
{
	struct dirent **entries = NULL;
	char path[64];
	int count;

	snprintf(path, sizeof(path), "/proc/%d/task", pid);
	count = scandir(path, &entries, NULL, NULL);
	thread_ptrace(PTRACE_CONT, pid, 0, 0);
	for (int i = 0; i < count; i++) {
		pid_t tid = atoi(entries[i]->d_name);

		if (tid > 0 && tid != pid)
			family_reap(tid);
		free(entries[i]);
	}
	free(entries);
	return family_reap(pid);
}

/* Waits for a dying process, and frees it. */
static void
bury(struct machine *m, struct tracee *tracee)
{
	struct thread *t, *next;
	int status;

	overtime_running(NULL);
	close(tracee->pidfd);
	courier_forget(tracee, 0, UINT_MAX);
	status = reap_process(tracee->pid);
	release_parents(m, tracee->pid);
	TAILQ_FOREACH_SAFE (t, &m->threads, link, next) {
		if (t->tracee == tracee)
			forget(m, t);
		else if (t->tracee->parent_id == tracee->id)
			t->tracee->parent_id = 1;
	}
	m->tracee_count--;
	m->signalled = true;
	if (tracee->pid == m->root && guest_runs(m->guest)) {
		machine_poll(m);
		overtime_report(m->guest);
		guest_exited(m->guest, status);
	}
	alarms_delete(tracee, 0);
	signal_fds_end(tracee);
	shim_forget(tracee);
	aio_forget(tracee);
	free(tracee);
}

void
family_kill(struct machine *m, struct tracee *tracee)
{
	if (syscall(SYS_pidfd_send_signal, tracee->pidfd, SIGKILL, NULL, 0) == -1 && errno != ESRCH)
		kill(tracee->pid, SIGKILL);
	bury(m, tracee);
}

static bool
has_siblings(const struct thread *t)
{
	const struct thread *other;

	TAILQ_FOREACH (other, &t->machine->threads, link)
		if (other != t && other->tracee == t->tracee && other->state != THREAD_EXITED)
			return true;
	return false;
}

void
family_exiting(struct thread *t)
{
	overtime_exiting(t);
	if (t->call != SYS_exit || !has_siblings(t)) {
		refusal_exiting(t);
		futex_abandon_all(t->machine, t->tracee);
		bury(t->machine, t->tracee);
		return;
	}
	futex_abandon(t);
	t->state = THREAD_EXITED;
	if (t->clear_tid != 0 && thread_write(t, t->clear_tid, &(pid_t){0}, sizeof(pid_t)))
		futex_wake_all(t, t->clear_tid);
	if (t->tid != t->tracee->pid) {
		family_reap(t->tid);
		forget(t->machine, t);
	}
}

/* ---- system calls -------------------------------------------------------- */

/* Answers a wait that is over. The child has its told id, and has used no time. */
static bool
tell_of_child(struct thread *t, int64_t result, siginfo_t *info)
{
	if (info->si_pid != 0) {
		signals_correct(t, info);
		thread_write(t, t->args[2], info, sizeof(*info));
	} else if (result > 0) {
		result = ids_told(t->machine, (pid_t)result);
	} else {
		return thread_answer(t, result);
	}
	return thread_answer_with(
	    t, result, t->args[t->call == SYS_waitid ? 4 : 3], &(struct rusage){0}, sizeof(struct rusage));
}

/* wait4(2) and waitid(2) are done with WNOHANG, and again whenever a process has ended. */
bool
sys_wait(struct thread *t)
{
	bool waitid = t->call == SYS_waitid;
	uint64_t *options = &t->args[waitid ? 3 : 2];
	bool patient = (*options & WNOHANG) == 0;
	siginfo_t info = {0};
	int64_t result;

	if (!patient && !t->hold.interrupted && !vclock_waited(t, 0))
		return false;
	*options |= WNOHANG;
	ids_make_real(t, waitid);
	result = thread_execute(t, t->call, t->args);
	if (waitid && result == 0)
		thread_read(t, t->args[2], &info, sizeof(info));
	if (result != 0 || info.si_pid != 0 || !patient)
		return tell_of_child(t, result, &info);
	thread_rewind(t);
	t->state = THREAD_WAITING;
	t->spins = 0;
	return true;
}

/* The kernel would wait for the other threads to die, and those for eddy. */
bool
sys_exec(struct thread *t)
{
	if (t->tid != t->tracee->pid || has_siblings(t))
		return refusal(t, "it calls exec while it has other threads");
	courier_keep_open(t);
	shim_leave(t);
	thread_set(t, CPU_ARGUMENT, t->args[0]); /* paths_divert() may have changed it */
	cpu_store(t->tid, &t->regs, t->call);
	return true;
}
#endif
