/* The system calls that the tracer sees. One table gives their handlers and the seccomp filter; all others run freely.
 */
#include "harness/vtime/tracer/cpu/cpu_features.h"
#include "harness/vtime/tracer/files/confined.h"
#include "harness/vtime/tracer/files/files.h"
#include "harness/vtime/tracer/files/paths.h"
#include "harness/vtime/tracer/processes/processes.h"
#include "harness/vtime/tracer/sockets/sockets.h"
#include "harness/vtime/tracer/time/virtual_time.h"

#if TRACER
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>

#define X32_CALLS 0x40000000 /* the numbers from here on are those of x32 */

/* For calls that only snapshot.c wants to see. */
static bool
sys_pass(struct thread *)
{
	return true;
}

/* For new calls. Libraries fall back on older ones, as they must on an older kernel. */
static bool
sys_missing(struct thread *t)
{
	return thread_answer(t, -ENOSYS);
}

/* The same for calls that a program may be unable to do without. */
static bool
sys_denied(struct thread *t)
{
	return refusal_deny(t, ENOSYS);
}

/* A process that forbids dumps of its memory would lock eddy out. It writes none anyway. */
static bool
sys_dumpable(struct thread *t)
{
	return t->args[1] != 0 || thread_answer(t, 0);
}

static bool
sys_shared(struct thread *t)
{
	return refusal_with(t, "it uses shared memory, semaphores or queues between processes",
	    "it uses System V semaphores or message queues", "");
}

static sys_fn *const handlers[] = {
    [SYS_read] = sys_read,
    [SYS_readv] = sys_read,
    [SYS_preadv2] = sys_read,
    [SYS_recvfrom] = sys_read,
    [SYS_recvmsg] = sys_read,
    [SYS_recvmmsg] = sys_read,
    [SYS_write] = sys_write,
    [SYS_writev] = sys_write,
    [SYS_pwritev2] = sys_write,
    [SYS_sendto] = sys_write,
    [SYS_sendmsg] = sys_write,
    [SYS_sendmmsg] = sys_write,
    [SYS_poll] = sys_poll,
    [SYS_ppoll] = sys_poll,
    [SYS_select] = sys_select,
    [SYS_pselect6] = sys_select,
    [SYS_epoll_wait] = sys_epoll_wait,
    [SYS_epoll_pwait] = sys_epoll_wait,
    [SYS_fsync] = sys_fsync,
    [SYS_fdatasync] = sys_fsync,
    [SYS_sync] = sys_sync,
    [SYS_syncfs] = sys_sync,
    [SYS_msync] = sys_msync,
    [SYS_open] = sys_open,
    [SYS_openat] = sys_open,
    [SYS_rename] = sys_rename,
    [SYS_renameat] = sys_rename,
    [SYS_renameat2] = sys_rename,
    [SYS_io_setup] = sys_io_setup,
    [SYS_io_destroy] = sys_io_destroy,
    [SYS_io_submit] = sys_io_submit,
    [SYS_io_getevents] = sys_io_getevents,
    [SYS_futex] = sys_futex,

    [SYS_clock_gettime] = sys_time,
    [SYS_gettimeofday] = sys_time,
    [SYS_time] = sys_time,
    [SYS_times] = sys_time,
    [SYS_getrusage] = sys_time,
    [SYS_nanosleep] = sys_sleep,
    [SYS_clock_nanosleep] = sys_sleep,
    [SYS_sched_yield] = sys_yield,
    [SYS_alarm] = sys_itimer,
    [SYS_setitimer] = sys_itimer,
    [SYS_getitimer] = sys_itimer,
    [SYS_timer_create] = sys_timer_create,
    [SYS_timerfd_create] = sys_timerfd_create,
    [SYS_timer_settime] = sys_timer,
    [SYS_timer_gettime] = sys_timer,
    [SYS_timer_getoverrun] = sys_timer,
    [SYS_timer_delete] = sys_timer,
    [SYS_timerfd_settime] = sys_timer,
    [SYS_timerfd_gettime] = sys_timer,
    [SYS_getrandom] = sys_getrandom,

    [SYS_kill] = sys_kill,
    [SYS_tkill] = sys_kill,
    [SYS_tgkill] = sys_kill,
    [SYS_rt_sigqueueinfo] = sys_kill,
    [SYS_rt_tgsigqueueinfo] = sys_kill,
    [SYS_pause] = sys_suspend,
    [SYS_rt_sigsuspend] = sys_suspend,
    [SYS_rt_sigtimedwait] = sys_sigtimedwait,
    [SYS_wait4] = sys_wait,
    [SYS_waitid] = sys_wait,
    [SYS_execve] = sys_exec,
    [SYS_execveat] = sys_exec,
    [SYS_getpid] = sys_identity,
    [SYS_getppid] = sys_identity,
    [SYS_gettid] = sys_identity,
    [SYS_set_tid_address] = sys_identity,
    [SYS_getpgid] = sys_with_id,
    [SYS_setpgid] = sys_with_id,
    [SYS_getsid] = sys_with_id,
    [SYS_getpriority] = sys_with_id,
    [SYS_setpriority] = sys_with_id,
    [SYS_sched_getparam] = sys_with_id,
    [SYS_sched_setparam] = sys_with_id,
    [SYS_sched_getscheduler] = sys_with_id,
    [SYS_sched_setscheduler] = sys_with_id,
    [SYS_sched_getattr] = sys_with_id,
    [SYS_sched_setattr] = sys_with_id,
    [SYS_sched_rr_get_interval] = sys_with_id,
    [SYS_ioprio_get] = sys_with_id,
    [SYS_ioprio_set] = sys_with_id,
    [SYS_prlimit64] = sys_with_id,
    [SYS_get_robust_list] = sys_with_id,
    [SYS_process_vm_readv] = sys_with_id,
    [SYS_process_vm_writev] = sys_with_id,
    [SYS_clock_getres] = sys_clock_resolution,

    [SYS_sched_getaffinity] = sys_affinity,
    [SYS_sched_setaffinity] = sys_affinity,
    [SYS_getcpu] = sys_getcpu,
    [SYS_sysinfo] = sys_sysinfo,
    [SYS_clone] = sys_pass,
    [SYS_epoll_create] = sys_pass,
    [SYS_epoll_create1] = sys_pass,

    [SYS_clone3] = sys_missing,
    [SYS_rseq] = sys_missing,
    [CALL_OPENAT2] = sys_missing,
    [SYS_io_uring_setup] = sys_denied,
    [SYS_io_pgetevents] = sys_missing,
    [SYS_pidfd_open] = sys_denied,
    [SYS_pidfd_send_signal] = sys_missing,
    [SYS_splice] = sys_splice,
    [SYS_tee] = sys_missing,
    [SYS_vmsplice] = sys_missing,
    [SYS_sendfile] = sys_sendfile,
    [CALL_EPOLL_PWAIT2] = sys_missing,
    [CALL_FUTEX_WAITV] = sys_missing,
    [CALL_FUTEX_WAKE] = sys_missing,
    [CALL_FUTEX_WAIT] = sys_missing,
    [CALL_FUTEX_REQUEUE] = sys_missing,
    [SYS_adjtimex] = sys_denied,
    [SYS_clock_adjtime] = sys_denied,

    [SYS_socket] = sys_socket,
    [SYS_connect] = sys_connect,
    [SYS_bind] = sys_bind,
    [SYS_listen] = sys_listen,
    [SYS_accept] = sys_accept,
    [SYS_accept4] = sys_accept,

    [SYS_setuid] = sys_change_user,
    [SYS_setreuid] = sys_change_user,
    [SYS_setresuid] = sys_change_user,
    [SYS_setgid] = sys_change_user,
    [SYS_setregid] = sys_change_user,
    [SYS_setresgid] = sys_change_user,
    [SYS_shmget] = sys_shmget,
    [SYS_shmat] = sys_with_segment,
    [SYS_shmctl] = sys_with_segment,
    [SYS_semget] = sys_shared,
    [SYS_msgget] = sys_shared,
    [SYS_mq_open] = sys_shared,
    [SYS_signalfd] = sys_signalfd,
    [SYS_signalfd4] = sys_signalfd,
};
#define CALLS (sizeof(handlers) / sizeof(handlers[0]))
_Static_assert(CALLS <= SHIM_CALLS, "the shim would pass a traced call");

bool
calls_handle(struct thread *t)
{
	if (!t->hold.again) {
		calibration_consider(t);
		refusal_consider(t);
	}
	return (size_t)t->call >= CALLS || handlers[t->call] == NULL || handlers[t->call](t);
}

bool
calls_are_traced(int call)
{
	return (size_t)call < CALLS && handlers[call] != NULL && handlers[call] != sys_open;
}

/* These never wait. The filter stops only some uses of ioctl(2), fcntl(2), prctl(2) and rt_sigaction(2). */
static sys_fn *const quick_handlers[CALLS] = {
    [SYS_setsockopt] = sys_about_socket,
    [SYS_getsockopt] = sys_about_socket,
    [SYS_getsockname] = sys_about_socket,
    [SYS_getpeername] = sys_about_socket,
    [SYS_shutdown] = sys_about_socket,
    [SYS_ioctl] = sys_ioctl,
    [SYS_uname] = sys_uname,
    [SYS_statfs] = sys_statfs,
    [SYS_fstatfs] = sys_statfs,
    [SYS_fallocate] = sys_change,
    [SYS_ftruncate] = sys_change,
    [SYS_fchmod] = sys_change,
    [SYS_fchown] = sys_pass, /* for confined.h */
    [SYS_pwrite64] = sys_change,
    [SYS_pwritev] = sys_change,
    [SYS_copy_file_range] = sys_change,
    [SYS_getpgrp] = sys_with_id,
    [SYS_setsid] = sys_with_id,
    [SYS_move_pages] = sys_with_id,
    [SYS_migrate_pages] = sys_with_id,
    [SYS_capget] = sys_capabilities,
    [SYS_capset] = sys_capabilities,
    [SYS_fcntl] = sys_with_id,
    [SYS_prctl] = sys_dumpable,
    [SYS_rt_sigaction] = sys_fault_action,
};

/* Of the calls that take paths, the scheduler sees those that rename or execute a file, or open one for writing. */
static bool
is_scheduled(const struct thread *t)
{
	if (t->call == SYS_open || t->call == SYS_openat)
		return (t->args[t->call == SYS_open ? 1 : 2] & OPEN_WRITING) != 0;
	return calls_are_traced((int)t->call);
}

bool
calls_intercept(struct thread *t)
{
	const bool takes_paths = paths_are_taken_by(t->call), diverted = takes_paths && paths_divert(t);

	if (confined_refuses(t))
		return true;
	if ((size_t)t->call < CALLS && quick_handlers[t->call] != NULL)
		return quick_handlers[t->call](t);
	if (diverted && t->call != SYS_execve)
		return files_change(t) || thread_answer(t, thread_execute(t, t->call, t->args));
	return takes_paths ? !is_scheduled(t) && sys_change(t) : descriptors_intercept(t);
}

/* ---- the filter ---------------------------------------------------------- */

#define TRACE BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRACE)
#define ALLOW BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)
/* The low half of an argument comes first. */
#define LOAD_HALF(argument, half)          \
	BPF_STMT(BPF_LD | BPF_W | BPF_ABS, \
	    offsetof(struct seccomp_data, args) + (2 * (argument) + (half)) * sizeof(uint32_t))

/* Adds the code that judges one call. */
static void
add_rule(struct sock_fprog *program, unsigned call, const struct sock_filter *code, size_t size)
{
	const uint8_t length = (uint8_t)(size / sizeof(*code));

	program->filter[program->len++] = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, call, 0, length);
	memcpy(program->filter + program->len, code, size);
	program->len += length;
}

/* Stops a call if an argument has this value. */
static void
trace_if(struct sock_fprog *program, unsigned call, unsigned argument, uint32_t value)
{
	const struct sock_filter code[] = {
	    LOAD_HALF(argument, 0), BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, 0, 1), TRACE, ALLOW};

	add_rule(program, call, code, sizeof(code));
}

/* Without the courier, eddy only needs to know what becomes of the three standard descriptors. */
static void
trace_closing(struct sock_fprog *program, unsigned call, unsigned argument)
{
	const uint32_t last = courier_channel() == -1 ? STDERR_FILENO : UINT32_MAX;
	const struct sock_filter code[] = {
	    LOAD_HALF(argument, 0), BPF_JUMP(BPF_JMP | BPF_JGT | BPF_K, last, 1, 0), TRACE, ALLOW};

	add_rule(program, call, code, sizeof(code));
}

/* Those that count bytes, and those about network interfaces. */
static void
trace_ioctls(struct sock_fprog *program)
{
	const struct sock_filter code[] = {LOAD_HALF(1, 0), BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, FIONREAD, 3, 0),
	    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, TIOCOUTQ, 2, 0), BPF_JUMP(BPF_JMP | BPF_JGE | BPF_K, SIOCGIFNAME, 0, 2),
	    BPF_JUMP(BPF_JMP | BPF_JGT | BPF_K, SIOCPROTOPRIVATE, 1, 0), TRACE, ALLOW};

	add_rule(program, SYS_ioctl, code, sizeof(code));
}

static void
trace_unless_from_shim(struct sock_fprog *program, unsigned call)
{
	const struct sock_filter code[] = {LOAD_HALF(5, 0),
	    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, (uint32_t)SHIM_PASSWORD, 0, 2), LOAD_HALF(5, 1),
	    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SHIM_PASSWORD >> 32, 1, 0), TRACE, ALLOW};

	add_rule(program, call, code, sizeof(code));
}

/* The first rule for a call decides. */
static void
add_rules(struct sock_fprog *program)
{
	const struct sock_filter trace = TRACE;

	add_rule(program, SYS_getppid, &trace, sizeof(trace)); /* the shim's stop, which is the most frequent call */
	trace_unless_from_shim(program, SYS_read);
	trace_unless_from_shim(program, SYS_epoll_wait);
	trace_unless_from_shim(program, SYS_epoll_pwait);
	trace_ioctls(program);
	trace_if(program, SYS_fcntl, 1, F_SETOWN);
	trace_if(program, SYS_prctl, 0, PR_SET_DUMPABLE);
	trace_if(program, SYS_rt_sigaction, 0, SIGSEGV);
	for (unsigned call = 0; call < CALLS; call++)
		if (handlers[call] != NULL || quick_handlers[call] != NULL || paths_are_taken_by(call))
			add_rule(program, call, &trace, sizeof(trace));
	trace_closing(program, SYS_close, 0);
	trace_closing(program, CALL_CLOSE_RANGE, 0);
	trace_closing(program, SYS_dup2, 1);
	trace_closing(program, SYS_dup3, 1);
}

/* Calls in the manner of a 32-bit program have other numbers, and would pass unseen. */
bool
calls_filter(void)
{
	const struct sock_filter beginning[] = {
	    BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, arch)),
	    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, cpu.audit_arch, 0, 2),
	    BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
	    BPF_JUMP(BPF_JMP | BPF_JGE | BPF_K, X32_CALLS, 0, 1),
	    BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | ENOSYS),
	};
	struct sock_filter code[2 * CALLS];
	struct sock_fprog program = {sizeof(beginning) / sizeof(beginning[0]), code};

	memcpy(code, beginning, sizeof(beginning));
	add_rules(&program);
	code[program.len++] = (struct sock_filter)ALLOW;
	return prctl(PR_SET_NO_NEW_PRIVS, 1L, 0L, 0L, 0L) == 0 &&
	       prctl(PR_SET_SECCOMP, (long)SECCOMP_MODE_FILTER, &program) == 0;
}
#endif
