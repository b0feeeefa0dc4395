/* Starts a program under the tracer, in surroundings that are the same each time, and explains why a system refuses. */
#include "harness/vtime/tracer/cpu/cpu_features.h"
#include "processes.h"

#if TRACER
#include <err.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/resource.h>

#include "harness/cluster/process/program_file.h"
#include "harness/os/confine.h"
#include "harness/os/os.h"
#include "harness/os/trouble.h"
#include "harness/shell/shell_words.h"

#define OPTIONS                                                                                                        \
	(PTRACE_O_EXITKILL | PTRACE_O_TRACESECCOMP | PTRACE_O_TRACESYSGOOD | PTRACE_O_TRACEEXEC | PTRACE_O_TRACEEXIT | \
	    PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK)

/* What the child tells its parent, in memory that they share. */
struct progress {
	const char *step; /* what it has tried last; NULL: the exec */
	int error;
	bool has_personality;
};

static bool has_personality;

/* ---- the child ----------------------------------------------------------- */

static void
require(struct progress *progress, const char *step, bool done)
{
	if (!done) {
		*progress = (struct progress){.step = step, .error = errno};
		_exit(127);
	}
}

/* STICKY_TIMEOUTS keeps select(2) from writing real time into its argument. */
static void
become_traced(struct progress *progress)
{
	sigset_t none;

	setsid();
	for (int i = 1; i < NSIG; i++)
		signal(i, SIG_DFL);
	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
	setrlimit(RLIMIT_CORE, &(struct rlimit){0});
	progress->has_personality = personality(ADDR_NO_RANDOMIZE | STICKY_TIMEOUTS) != -1;
	require(progress, "ptrace", thread_ptrace(PTRACE_TRACEME, 0, 0, 0) == 0);
	raise(SIGSTOP);
	require(progress, "seccomp", calls_filter());
}

static void
execute(struct progress *progress, const char *path, const struct guest *guest)
{
	const struct node_options *options = guest->node.options;
	struct arena arena = {0};
	struct shell_words words = {.arena = &arena}, environment = {.arena = &arena};

	shell_words_add(&words, "/bin/sh");
	shell_words_add(&words, path);
	shell_words_add_list(&words, options->args);
	words.items[words.count] = NULL;
	if (server_data_dir(options) != NULL && program_has_runtime(path))
		server_confine_data_dir(&arena, words.items);
	environment_choose(&environment, options, guest->server.incarnation > 0);
	if (options->no_files) /* a program that cooperates, under an observer */
		os_forbid_files();
	require(progress, "Landlock", confine_node(true));
	become_traced(progress);
	execve(path, words.items + 1, environment.items);
	if (errno == ENOEXEC && program_is_text(path))
		execve(words.items[0], words.items, environment.items);
	require(progress, NULL, false);
}

/* ---- the parent ---------------------------------------------------------- */

static struct progress *
progress_new(void)
{
	void *memory = mmap(NULL, sizeof(struct progress), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);

	if (memory == MAP_FAILED)
		memory_exhausted();
	return memory;
}

/* Follows a new child to its first stop that is no system call. After STOP_EXIT the child is gone. */
static int
follow(pid_t pid, struct progress *progress)
{
	const struct thread child = {.tid = pid};
	int stop;

	if (pid == -1)
		*progress = (struct progress){.step = "fork", .error = errno};
	if (pid == -1 || !WIFSTOPPED(thread_wait(pid)))
		return STOP_EXIT;
	thread_ptrace(PTRACE_SETOPTIONS, pid, 0, OPTIONS);
	while ((stop = thread_resume(&child, PTRACE_CONT, 0)) == STOP_CALL)
		continue;
	if (stop == STOP_EXIT)
		family_reap(pid);
	return stop;
}

/* Returns whether eddy can take a copy of a descriptor from a child. */
static bool
can_take(pid_t pid, int fd)
{
	int pidfd = (int)syscall(SYS_pidfd_open, pid, 0);
	int copy = pidfd != -1 ? (int)syscall(SYS_pidfd_getfd, pidfd, fd, 0) : -1;

	close(copy);
	close(pidfd);
	return copy != -1;
}

/* Tries on a stopped child what the tracer needs beside ptrace(2), and ends it. */
static void
try_access(pid_t pid, struct progress *progress)
{
	const struct thread child = {.tid = pid};
	int word;

	has_personality = progress->has_personality;
	if (!can_take(pid, STDERR_FILENO))
		courier_employ();
	if (!thread_read(&child, (uintptr_t)progress, &word, sizeof(word)))
		*progress = (struct progress){.step = "process_vm_readv", .error = errno};
	else if (access("/proc/self/task", R_OK) == -1)
		*progress = (struct progress){.step = "/proc", .error = errno};
	else
		progress->step = NULL;
	kill(pid, SIGKILL);
	family_reap(pid);
}

static void
explain_refusal(const struct progress *progress, struct buffer *error)
{
	buffer_printf(error, "this system does not let eddy trace programs (%s: %s)\n", progress->step,
	    strerror(progress->error));
	if (!emulation_explain(error))
		buffer_append_string(error,
		    "  in Docker, if its profile is stricter than the default:\n"
		    "              docker run --cap-add SYS_PTRACE --security-opt seccomp=unconfined\n"
		    "  with Yama:  sysctl kernel.yama.ptrace_scope=1\n"
		    "  otherwise:  it needs Linux 5.6 or later with /proc, and no `strace -f` around eddy\n");
}

static void
warn_of_gaps(bool hides_counter)
{
	if (!hides_counter && cpu.counter_readers != NULL)
		warnx(
		    "warning: this machine cannot hide the time-stamp counter: %s may not repeat", cpu.counter_readers);
	if (!has_personality)
		warnx("warning: this system refuses personality(2), as Docker does, so eddy fixes addresses itself. "
		      "Seeds "
		      "repeat here, but a program that orders or hashes by address may behave differently on other "
		      "systems");
}

bool
launch_probe(struct buffer *error)
{
	struct progress *progress = progress_new();
	bool allowed;
	pid_t pid;
	int stop;

	*progress = (struct progress){.step = "ptrace", .error = EPERM}; /* a strict filter kills without a word */
	if ((pid = os_fork(SIGKILL)) == 0) {
		become_traced(progress);
		prctl(PR_SET_TSC, (long)PR_TSC_SIGSEGV);
		cpu_read_counter();
		raise(SIGTRAP);
		_exit(0);
	}
	if ((stop = follow(pid, progress)) != STOP_EXIT)
		try_access(pid, progress);
	allowed = progress->step == NULL;
	if (!allowed)
		trouble_note_shortage(progress->error, "cannot start a process");
	trouble_check();
	if (allowed)
		warn_of_gaps(stop == SIGSEGV);
	else
		explain_refusal(progress, error);
	munmap(progress, sizeof(*progress));
	return allowed;
}

bool
launch_has_personality(void)
{
	return has_personality;
}

bool
launch_program(struct machine *m, const char *directory, struct buffer *error)
{
	char *path = program_find(m->guest->node.options->bin, error);
	int theirs[3] = {-1, -1, -1}, channel = courier_channel(), socket = channel != -1 ? courier_open() : 0;
	struct progress *progress;
	pid_t pid;

	if (path == NULL)
		return false;
	progress = progress_new();
	if ((pid = socket != -1 && streams_open(m, theirs) ? os_fork(SIGKILL) : -1) == 0) {
		for (int i = 0; i < 3; i++)
			dup2(theirs[i], i);
		os_close_from(STDERR_FILENO + 1, true);
		require(progress, "dup2",
		    channel == -1 || (dup2(socket, channel) != -1 && fcntl(channel, F_SETFD, 0) != -1));
		require(progress, "chdir", chdir(directory) == 0);
		execute(progress, path, m->guest);
	}
	if (follow(pid, progress) != STOP_EXIT) {
		family_add(m, NULL, m->root = pid);
		m->loaded = true;
	} else if (progress->step != NULL) {
		buffer_printf(error, "cannot start %s: %s: %s", path, progress->step, strerror(progress->error));
	} else {
		buffer_printf(error, "cannot start %s", path);
		program_explain(path, progress->error, error);
	}
	if (!m->loaded)
		trouble_note_shortage(progress->error, "cannot start a node");
	for (int i = 0; i < 3; i++)
		close(theirs[i]);
	munmap(progress, sizeof(*progress));
	free(path);
	return m->loaded;
}
#endif
