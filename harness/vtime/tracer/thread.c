/* The registers, the memory and the descriptors of a stopped thread. */
#include "machine.h"

#if TRACER
#include <err.h>
#include <fcntl.h>

#include "harness/exit.h"

#define SYSCALL_LENGTH 2 /* bytes of the instruction */

long
thread_ptrace(int request, pid_t tid, uint64_t address, uint64_t data)
{
	return syscall(SYS_ptrace, (long)request, (long)tid, address, data);
}

int
thread_wait(pid_t tid)
{
	int status = SIGKILL;

	while (waitpid(tid, &status, __WALL) == -1 && errno == EINTR)
		continue;
	return status;
}

int
thread_kernel_state(pid_t tid)
{
	char room[] = "/proc/0123456789/stat", *path = strrchr(room, '/'), text[64] = "";
	const char *name_end;
	int fd;

	for (; tid > 0; tid /= 10)
		*--path = (char)('0' + tid % 10);
	path = memmove(path - strlen("/proc/"), room, strlen("/proc/"));
	if ((fd = open(path, O_RDONLY | O_CLOEXEC)) == -1)
		return 0;
	name_end = read(fd, text, sizeof(text) - 3) > 0 ? strrchr(text, ')') : NULL;
	close(fd);
	return name_end != NULL ? name_end[2] : 0;
}

/*
 * A main thread that was killed while it was stopped may pass its last stop unseen. The kernel then keeps its end back
 * until the other threads are reaped, and only a signal ends the wait.
 */
int
thread_resume(const struct thread *t, int request, int signal)
{
	int status = SIGKILL;

	thread_ptrace(request, t->tid, 0, (uint64_t)signal);
	while (waitpid(t->tid, &status, __WALL) == -1 && errno == EINTR && thread_kernel_state(t->tid) != 'Z')
		continue;
	return WIFSTOPPED(status) ? status >> 8 : STOP_EXIT;
}

/* ---- system calls -------------------------------------------------------- */

void
thread_load(struct thread *t)
{
	const struct user_regs_struct *r = &t->regs;

	thread_ptrace(PTRACE_GETREGS, t->tid, 0, (uintptr_t)&t->regs);
	t->answered = false;
	t->call = (long)r->orig_rax;
	memcpy(t->args, (uint64_t[]){r->rdi, r->rsi, r->rdx, r->r10, r->r8, r->r9}, sizeof(t->args));
}

/* The kernel skips the call with the number -1, and never restarts it. */
static void
skip_call(const struct thread *t, uint64_t rip, int64_t rax)
{
	struct user_regs_struct regs = t->regs;

	regs.orig_rax = (uint64_t)-1;
	regs.rax = (uint64_t)rax;
	regs.rip = rip;
	thread_ptrace(PTRACE_SETREGS, t->tid, 0, (uintptr_t)&regs);
}

bool
thread_answer(struct thread *t, int64_t result)
{
	skip_call(t, t->regs.rip, result);
	return t->answered = true;
}

bool
thread_answer_with(struct thread *t, int64_t result, uint64_t address, const void *bytes, size_t length)
{
	return thread_answer(t, address == 0 || thread_write(t, address, bytes, length) ? result : -EFAULT);
}

void
thread_rewind(struct thread *t)
{
	skip_call(t, t->regs.rip - SYSCALL_LENGTH, t->call);
}

int64_t
thread_execute(struct thread *t, long call, const uint64_t args[6])
{
	struct user_regs_struct regs = t->regs;
	int stop;

	regs.orig_rax = (uint64_t)call;
	regs.rdi = args[0], regs.rsi = args[1], regs.rdx = args[2];
	regs.r10 = args[3], regs.r8 = args[4], regs.r9 = args[5];
	thread_ptrace(PTRACE_SETREGS, t->tid, 0, (uintptr_t)&regs);
	while ((stop = thread_resume(t, PTRACE_SYSCALL, 0)) != STOP_RETURN)
		if (stop == STOP_EXIT)
			return -ESRCH;
	thread_ptrace(PTRACE_GETREGS, t->tid, 0, (uintptr_t)&regs);
	return (int64_t)regs.rax;
}

bool
thread_refuse(struct thread *t, const char *what)
{
	machine_poll(t->machine);
	guest_fail(
	    t->machine->guest, "%s, which cannot be simulated\n`eddy test` runs such a program in real time", what);
	return false;
}

/* ---- what it owns -------------------------------------------------------- */

static bool
copy_memory(long call, pid_t tid, uint64_t address, uintptr_t bytes, size_t length)
{
	const uint64_t here[] = {bytes, length}, there[] = {address, length}; /* two struct iovec */

	return syscall(call, (long)tid, here, 1L, there, 1L, 0L) == (long)length;
}

bool
thread_read(const struct thread *t, uint64_t address, void *bytes, size_t length)
{
	memset(bytes, 0, length);
	return copy_memory(SYS_process_vm_readv, t->tid, address, (uintptr_t)bytes, length);
}

bool
thread_write(const struct thread *t, uint64_t address, const void *bytes, size_t length)
{
	return copy_memory(SYS_process_vm_writev, t->tid, address, (uintptr_t)bytes, length);
}

int
thread_descriptor(const struct thread *t, int fd)
{
	int copy = (int)syscall(SYS_pidfd_getfd, t->tracee->pidfd, fd, 0);

	if (copy == -1 && (errno == EMFILE || t->tracee->pidfd == -1))
		errx(EXIT_CRASH, "too many open files for so many nodes: raise the limit with `ulimit -n`");
	return copy;
}

char *
thread_proc(const struct thread *t, const char *name)
{
	char path[64], *text = NULL;
	size_t capacity = 0;
	FILE *file;

	snprintf(path, sizeof(path), "/proc/%d/%s", t->tid, name);
	file = fopen(path, "re");
	if (file == NULL || getdelim(&text, &capacity, '\0', file) == -1) {
		free(text);
		text = memory_copy("", 0);
	}
	if (file != NULL)
		fclose(file);
	return text;
}
#endif
