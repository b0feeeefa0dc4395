/*
 * Starts gdb or Delve, and connects it to eddy.
 *
 * gdb connects to a socket of eddy's. Delve has no command for that: it listens on a port, and starts Apple's
 * debugserver to connect there. eddy gives it a script in place of debugserver, which only passes the port on.
 */
#include "debugger_launch.h"

#if TRACER
#include <err.h>
#include <jansson.h>
#include <limits.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/un.h>

#include "harness/exit.h"
#include "harness/os/affinity.h"
#include "harness/os/file_read.h"
#include "harness/os/os.h"
#include "harness/os/status_line.h"
#include "harness/run/child/in_child.h"
#include "harness/shell/shell_words.h"
#include "harness/vtime/tracer/files/files.h"
#include "harness/vtime/tracer/processes/processes.h"

#define LOOK_MS   100 /* between checks that the debugger is still there */
#define HELPER_FD 3

static const char gdb_jansson_py[] = {
#embed "languages/gdb_jansson.py" suffix(, )
    '\0'};

/* The script says what follows "-R 127.0.0.1:", and then waits: Delve fails if it ends too early. */
static const char helper_script[] = "#!/bin/sh\n"
				    "while [ $# -gt 0 ] && [ \"$1\" != -R ]; do shift; done\n"
				    "[ $# -gt 0 ] && echo \"${2#*:}\" >&3 && read -r line <&3\n";

static void
require(bool done, const char *what)
{
	if (!done) {
		warn("cannot %s", what);
		in_child_exit(EXIT_CRASH);
	}
}

static _Noreturn void
debugger_failed(void)
{
	warnx("the debugger has failed");
	in_child_exit(EXIT_CRASH);
}

static void
on_interrupt(int)
{
	_exit(0);
}

/* ---- files and processes ------------------------------------------------- */

/* Returns a path by which other processes can open a descriptor of eddy's. */
static char *
path_of(struct arena *arena, int fd)
{
	require(fd != -1, "open a file for the debugger");
	return arena_printf(arena, "/proc/%d/fd/%d", getpid(), fd);
}

/* Returns the path of an executable file in memory. */
static char *
file_with(struct arena *arena, const char *text)
{
	const int fd = memfd_create("eddy", MFD_CLOEXEC);

	require(fd != -1 && dprintf(fd, "%s", text) > 0, "write a file for the debugger");
	return path_of(arena, fd);
}

/* The path stays valid when the process ends, even if the program has been deleted. */
static char *
program_of(struct arena *arena, const struct thread *t)
{
	const char *link = arena_printf(arena, "/proc/%d/exe", t->tid);
	char *path = realpath(link, arena_alloc(arena, PATH_MAX));

	return path != NULL ? path : path_of(arena, open(link, O_RDONLY | O_CLOEXEC));
}

static bool
is_installed(const char *name)
{
	char *path = os_find_in_path(name);
	const bool found = path != NULL;

	free(path);
	return found;
}

static void
require_installed(const char *name, const char *command)
{
	if (!is_installed(name)) {
		warnx("%s is not in PATH; install it with `%s`", name, command);
		in_child_exit(EXIT_CRASH);
	}
}

/* The child gets `input` as its stdin, and `helper` as HELPER_FD unless that is -1. */
static pid_t
spawn(const struct shell_words *command, int input, int helper)
{
	const pid_t pid = os_fork(SIGTERM);

	require(pid != -1, "start the debugger");
	if (pid != 0)
		return pid;
	affinity_release();
	signal(SIGINT, SIG_DFL);
	signal(SIGPIPE, SIG_DFL);
	unsetenv("DEBUGINFOD_URLS");
	if (!isatty(STDOUT_FILENO))
		setenv("TERM", "dumb", 1); /* no colours */
	dup2(input, STDIN_FILENO);
	os_close_from(HELPER_FD, true);
	if (helper != -1)
		fcntl(dup2(helper, HELPER_FD), F_SETFD, 0);
	execvp(command->items[0], command->items);
	warn("cannot run %s", command->items[0]);
	_exit(EXIT_CRASH);
}

static void
await_input(int fd, pid_t debugger)
{
	while (poll(&(struct pollfd){.fd = fd, .events = POLLIN}, 1, LOOK_MS) != 1)
		if (debugger != 0 && waitpid(debugger, NULL, WNOHANG) != 0)
			debugger_failed();
}

static struct sockaddr_in
loopback(int port)
{
	return (struct sockaddr_in){
	    .sin_family = AF_INET, .sin_port = htons((uint16_t)port), .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
}

/* ---- gdb ----------------------------------------------------------------- */

static int
listen_at(struct arena *arena, const struct sockaddr *address, socklen_t size, const char *name)
{
	const char *what = arena_printf(arena, "listen on %s", name);
	const int fd = socket(address->sa_family, SOCK_STREAM | SOCK_CLOEXEC, 0);

	require(fd != -1, what);
	setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
	require(bind(fd, address, size) == 0 && listen(fd, 1) == 0, what);
	return fd;
}

static struct debugger_launch
accept_gdb(int listener, pid_t pid)
{
	struct debugger_launch launch = {.pid = pid, .helper = -1};

	await_input(listener, pid);
	launch.fd = accept4(listener, NULL, NULL, SOCK_CLOEXEC);
	require(launch.fd != -1, "accept gdb's connection");
	close(listener);
	return launch;
}

/*
 * rust-gdb is gdb with printers for Rust's strings and collections. A program that wants them names their script. That
 * name is put together here, or it would be found in each node that is linked with eddy.
 */
static const char *
gdb_for(const char *program)
{
	struct buffer file = {0}, script = {0};
	bool rust;

	buffer_printf(&script, "%cgdb_load_rust_pretty_printers", 1);
	rust = is_installed("rust-gdb") && file_read(&file, program, FILE_READ_ALL) &&
	       memmem(file.bytes, file.length, script.bytes, script.length) != NULL;
	buffer_free(&file);
	buffer_free(&script);
	return rust ? "rust-gdb" : "gdb";
}

/* Returns the path of commands that let gdb print a json_t. A gdb without Python complains of them, and goes on. */
static const char *
json_printer(struct arena *arena)
{
	return file_with(arena, arena_printf(arena, "set $eddy_jansson = %d\npython exec(open('%s').read(), {})\n",
				    JANSSON_VERSION_HEX, file_with(arena, gdb_jansson_py)));
}

static struct debugger_launch
await_gdb(struct arena *arena, const char *program, int port)
{
	const struct sockaddr_in address = loopback(port);
	const char *name = arena_printf(arena, "127.0.0.1:%d", port);
	const int listener = listen_at(arena, (const struct sockaddr *)&address, sizeof(address), name);
	struct buffer quoted = {0};

	shell_words_quote(&quoted, program);
	printf("Connect with: %s %s -x %s -ex 'set sysroot /' -ex 'target remote %s'\n", gdb_for(program),
	    buffer_string(&quoted), json_printer(arena), name);
	fflush(stdout);
	buffer_free(&quoted);
	return accept_gdb(listener, 0);
}

static struct debugger_launch
start_gdb(struct arena *arena, const char *program)
{
	static const char settings[] = "set sysroot /\n"
				       "set confirm off\n"
				       "set width unlimited\n"
				       "set pagination off\n"
				       "set can-use-hw-watchpoints 0\n"
				       "set print thread-events off\n";
	struct shell_words command = {.arena = arena};
	struct sockaddr_un address = {.sun_family = AF_UNIX};
	struct buffer error = {0};
	char *directory = workdir_new(&error);
	const char *script;
	int listener;

	require_installed("gdb", "sudo apt install gdb");
	require(directory != NULL, "make a directory for gdb's socket");
	/* The directory's own path may be too long for a socket. */
	snprintf(address.sun_path, sizeof(address.sun_path), "%s/gdb",
	    path_of(arena, open(directory, O_RDONLY | O_CLOEXEC)));
	free(directory);
	listener = listen_at(arena, (const struct sockaddr *)&address, sizeof(address), address.sun_path);

	shell_words_add_flag(&command, gdb_for(program), "--quiet");
	shell_words_add_flag(&command, "-x", json_printer(arena));
	if (!isatty(STDIN_FILENO))
		shell_words_add_flag(&command, "-ex", "set prompt");
	/* Commands from a file print less than those from the command line. eddy's paths need no quotes. */
	script = arena_printf(arena, "%sfile %s\ntarget remote %s\n", settings,
	    path_of(arena, open(program, O_RDONLY | O_CLOEXEC)), address.sun_path);
	shell_words_add_flag(&command, "-x", file_with(arena, script));
	return accept_gdb(listener, spawn(&command, STDIN_FILENO, -1));
}

/* ---- Delve --------------------------------------------------------------- */

static int
connect_to_delve(int helper, pid_t pid)
{
	const int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
	struct sockaddr_in address;
	char port[16] = "";

	await_input(helper, pid);
	if (read(helper, port, sizeof(port) - 1) <= 0)
		debugger_failed();
	address = loopback(atoi(port));
	require(fd != -1 && connect(fd, (struct sockaddr *)&address, sizeof(address)) == 0, "connect to Delve");
	return fd;
}

/* Delve prints no prompts for commands that it reads as a script. It cannot open a socket in that way. */
static const char *
delve_commands(struct arena *arena, const struct thread *t)
{
	struct stat input;
	const bool script = !isatty(STDIN_FILENO) && access("/dev/stdin", R_OK) == 0 &&
			    fstat(STDIN_FILENO, &input) == 0 && !S_ISSOCK(input.st_mode);

	return arena_printf(arena, "thread %d\nlist\n%s", t->id, script ? "source /dev/stdin\nexit\n" : "");
}

static struct debugger_launch
start_delve(struct arena *arena, const struct thread *t, int port)
{
	struct shell_words command = {.arena = arena};
	int input = STDIN_FILENO, helper[2];
	pid_t pid;

	require_installed("dlv", "go install github.com/go-delve/delve/cmd/dlv@latest");
	shell_words_add_flag(
	    &command, "env", arena_printf(arena, "DELVE_DEBUGSERVER_PATH=%s", file_with(arena, helper_script)));
	shell_words_add(&command, "dlv");
	shell_words_add_flag(&command, "exec", program_of(arena, t));
	shell_words_add(&command, "--backend=lldb");
	shell_words_add(&command, "--check-go-version=false");
	if (port != 0) {
		shell_words_add(&command, "--headless");
		shell_words_add(&command, "--api-version=2");
		shell_words_add(&command, arena_printf(arena, "--listen=127.0.0.1:%d", port));
		input = open("/dev/null", O_RDONLY | O_CLOEXEC); /* Delve would hand a terminal over to the script */
	} else {
		shell_words_add(&command, "--allow-non-terminal-interactive");
		shell_words_add_flag(&command, "--init", file_with(arena, delve_commands(arena, t)));
	}
	require(input != -1 && socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, helper) == 0, "start Delve");
	pid = spawn(&command, input, helper[1]);
	close(helper[1]);
	return (struct debugger_launch){.pid = pid, .fd = connect_to_delve(helper[0], pid), .helper = helper[0]};
}

/* ---- both ---------------------------------------------------------------- */

bool
debugger_launch_is_possible(enum debugger_kind kind)
{
	return is_installed(kind == DEBUGGER_DELVE ? "dlv" : "gdb");
}

struct debugger_launch
debugger_launch(enum debugger_kind kind, const struct thread *t, int port)
{
	struct debugger_launch launch;
	struct arena arena = {0};

	status_erase();
	status_mute();
	fflush(NULL);
	signal(SIGINT, port != 0 ? on_interrupt : SIG_IGN); /* a debugger on this terminal handles Ctrl-C itself */
	if (kind == DEBUGGER_DELVE)
		launch = start_delve(&arena, t, port);
	else if (port != 0)
		launch = await_gdb(&arena, program_of(&arena, t), port);
	else
		launch = start_gdb(&arena, program_of(&arena, t));
	setsockopt(launch.fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
	arena_free(&arena);
	return launch;
}

void
debugger_launch_finish(const struct debugger_launch *launch)
{
	close(launch->fd);
	if (launch->helper != -1)
		close(launch->helper);
	if (launch->pid != 0 && thread_wait(launch->pid) != 0)
		debugger_failed();
	in_child_exit(0);
}
#endif
