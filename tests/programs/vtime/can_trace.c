/* Exits with status 1 if this machine forbids what a tracer needs. It shares no code with eddy. */
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/uio.h>
#include <sys/wait.h>

#include <err.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <signal.h>
#include <stdbool.h>
#include <unistd.h>

/* Stops at a system call if the machine allows that, and otherwise exits. */
static void
be_traced(void)
{
	struct sock_filter trace_all = BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRACE);
	const struct sock_fprog filter = {.len = 1, .filter = &trace_all};

	if (ptrace(PTRACE_TRACEME, 0, NULL, NULL) == 0 && raise(SIGSTOP) == 0 &&
	    prctl(PR_SET_NO_NEW_PRIVS, 1L, 0L, 0L, 0L) == 0)
		prctl(PR_SET_SECCOMP, (long)SECCOMP_MODE_FILTER, &filter);
	_exit(1);
}

int
main(void)
{
	int status = 0, word = 0;
	const struct iovec memory = {.iov_base = &word, .iov_len = sizeof(word)};
	const pid_t child = fork();
	bool allowed;

	if (child == -1)
		err(2, "fork");
	if (child == 0)
		be_traced();
	allowed = waitpid(child, &status, 0) == child && WIFSTOPPED(status) &&
		  ptrace(PTRACE_SETOPTIONS, child, NULL, (long)PTRACE_O_TRACESECCOMP) == 0 &&
		  ptrace(PTRACE_CONT, child, NULL, NULL) == 0 && waitpid(child, &status, 0) == child &&
		  status >> 16 == PTRACE_EVENT_SECCOMP && process_vm_readv(child, &memory, 1, &memory, 1, 0) != -1 &&
		  access("/proc/self/task", R_OK) == 0;
	if (WIFSTOPPED(status) && kill(child, SIGKILL) == 0)
		waitpid(child, NULL, 0);
	return !allowed;
}
