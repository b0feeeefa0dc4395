/* The server is the first process of a PID namespace, so all nodes end with it. It reads nothing that they write. */
#include "harness/lab/sandbox_server.h"

#include <err.h>
#include <fcntl.h>
#include <linux/capability.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "array.h"
#include "common/checked/fork_protocol.h"
#include "harness/os/os.h"

enum { CPU, THREADS, DATA, ADDRESS, TMP, NUMBERS }; /* the arguments before the command */

/* The first process of a namespace ignores most signals, even that of abort(3). So the node is the second. */
struct sandbox {
	pid_t init, node;
};

static struct {
	long long numbers[NUMBERS];
	char **command;
	int own_pids; /* a descriptor of the server's PID namespace */
	struct sandbox *sandboxes;
	size_t count, capacity;
} server;

/* Returns the result of a system call, or exits if the call has failed. */
static int
must(long result, const char *what)
{
	if (result == -1) {
		warn("the sandbox: %s", what);
		_exit(1);
	}
	return (int)result;
}

/* ---- one sandbox ------------------------------------------------------------- */

static void
drop_capabilities(void)
{
	struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
	struct __user_cap_data_struct none[_LINUX_CAPABILITY_U32S_3] = {{0}};

	must(syscall(SYS_capset, &header, none), "capset");
}

static _Noreturn void
be_init(void)
{
	os_close_from(0, false);
	must(setsid(), "setsid");
	drop_capabilities();
	for (;;)
		pause();
}

static void
set_limit(int resource, long long most)
{
	must(setrlimit(resource, &(struct rlimit){(rlim_t)most, (rlim_t)most}), "setrlimit");
}

/* The user namespace comes last. It then owns none of the others, so the node cannot undo a mount. */
static void
isolate(void)
{
	char tmp[64];

	snprintf(tmp, sizeof(tmp), "mode=1777,size=%lld", server.numbers[TMP]);
	must(setsid(), "setsid"); /* a signal to a process group crosses namespaces */
	must(unshare(CLONE_NEWNS | CLONE_NEWUTS | CLONE_NEWIPC | CLONE_NEWNET), "unshare");
	must(mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, ""), "/proc");
	must(mount("tmpfs", "/tmp", "tmpfs", MS_NOSUID | MS_NODEV, tmp), "/tmp");
	must(mount("devpts", "/dev/pts", "devpts", MS_NOSUID | MS_NOEXEC, "newinstance,ptmxmode=0666,mode=620"),
	    "/dev/pts");
	must(unshare(CLONE_NEWUSER), "unshare");
	drop_capabilities();
	set_limit(RLIMIT_CPU, server.numbers[CPU]);
	set_limit(RLIMIT_NPROC, server.numbers[THREADS]);
	set_limit(RLIMIT_DATA, server.numbers[DATA]);
	set_limit(RLIMIT_AS, server.numbers[ADDRESS]);
}

/* As fork(2), but the child is in a new PID namespace, behind an init. */
static pid_t
fork_node(void)
{
	struct sandbox sandbox;

	must(unshare(CLONE_NEWPID), "unshare");
	if ((sandbox.init = must(fork(), "fork")) == 0)
		be_init();
	if ((sandbox.node = must(fork(), "fork")) == 0)
		return 0;
	must(setns(server.own_pids, CLONE_NEWPID), "setns");
	ARRAY_GROW(server.sandboxes, server.count, server.capacity);
	server.sandboxes[server.count++] = sandbox;
	return sandbox.node;
}

/* A namespace ends with its init, which then waits until the node has been reaped. */
static void
end_sandbox(pid_t node, bool)
{
	for (size_t i = 0; i < server.count; i++)
		if (server.sandboxes[i].node == node) {
			kill(server.sandboxes[i].init, SIGKILL);
			waitpid(node, NULL, 0); /* it fails if the caller has reaped the node */
			waitpid(server.sandboxes[i].init, NULL, 0);
			server.sandboxes[i] = server.sandboxes[--server.count];
			return;
		}
}

/* ---- the server's start ------------------------------------------------------ */

static void
write_setting(const char *path, const char *text)
{
	int fd = must(open(path, O_WRONLY), path);

	must(write(fd, text, strlen(text)), path);
	close(fd);
}

/* Returns in a child that has capabilities, though only over the namespaces that it creates. */
static void
enter_namespaces(void)
{
	char user[32], group[32];
	int status;

	snprintf(user, sizeof(user), "%u %u 1", getuid(), getuid());
	snprintf(group, sizeof(group), "%u %u 1", getgid(), getgid());
	must(unshare(CLONE_NEWUSER | CLONE_NEWPID), "unshare");
	write_setting("/proc/self/setgroups", "deny");
	write_setting("/proc/self/uid_map", user);
	write_setting("/proc/self/gid_map", group);
	if (must(fork(), "fork") == 0)
		return;
	close(FORK_SOCKET);
	must(wait(&status), "wait");
	_exit(WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status));
}

/* Exits unless a node can be isolated. */
static void
rehearse(void)
{
	pid_t node = fork_node();
	int status;

	if (node == 0) {
		isolate();
		_exit(0);
	}
	if (waitpid(node, &status, 0) == -1 || status != 0)
		_exit(1);
	end_sandbox(node, true);
}

_Noreturn void
sandbox_server_main(int count, char *arguments[])
{
	for (int i = 0; i < NUMBERS; i++)
		if (count <= NUMBERS || (server.numbers[i] = strtonum(arguments[i], 1, INT64_MAX, NULL)) == 0)
			errx(1, SANDBOX_SERVER_FLAG " is for the labs' confine.sh: use eddy lab --confine sandbox");
	server.command = arguments + NUMBERS;
	os_close_from(FORK_SOCKET + 1, false);
	enter_namespaces();
	server.own_pids = must(open("/proc/self/ns/pid", O_RDONLY), "/proc/self/ns/pid");
	rehearse();
	if (!fork_protocol_serve(&(struct fork_service){.fork = fork_node, .end = end_sandbox}))
		_exit(0);
	os_close_from(FORK_PIPES, false);
	isolate();
	_exit(must(execv(server.command[0], server.command), server.command[0]));
}
