/*
 * What eddy needs from the system, and POSIX does not offer. linux/ implements it with
 * Linux' own calls. portable/ is for macOS and the BSDs, and for `make PORTABLE=yes`,
 * which tests it on Linux. The build defines OS_PORTABLE for that side.
 */
#ifndef OS_H
#define OS_H

#include <poll.h>
#include <signal.h>
#include <sys/types.h>

/* ---- this process ---------------------------------------------------------- */

/* The command line, which main() sets. Until then it is the one word "eddy". */
extern char *const *os_arguments;

/* Returns the absolute path of this program, without symbolic links, which the caller frees; NULL if it is unknown. */
char *os_self(void);
/* Returns how many processors this process may use. */
int os_processors(void);

/*
 * From now on this process and its children cannot write to files, which needs no privileges. Descriptors that are open
 * on pipes, and /dev/null, still work. With Landlock (Linux 5.13) they cannot create, rename or remove any either.
 */
void os_forbid_files(void);

/*
 * Looks for a program in PATH. Returns an absolute path, which the caller frees, or NULL. Symbolic links are kept: the
 * name of a program may decide what it does.
 */
char *os_find_in_path(const char *name);
/* Returns whether a path is that of a file which may be executed. */
bool os_is_program(const char *path);

/*
 * Keeps this process, and all that it starts, from opening sockets and from System V's and POSIX' queues and shared
 * memory. Pipes and socketpair(2) still work. Returns false, and sets errno, if the system cannot do that.
 */
bool os_forbid_sockets(void);

/* ---- descriptors ----------------------------------------------------------- */

/* Opens a new file without a name, which is closed at exec. Returns -1, and sets errno, if that fails. */
int os_unnamed_file(void);
/*
 * Opens a pipe that is closed at exec. Its ends are above the standard three descriptors, so that a child can always
 * move them there. Returns false, and sets errno, if that fails.
 */
bool os_pipe(int ends[2]);
/* Closes all descriptors from `first` on, at once or at the next exec. */
void os_close_from(int first, bool at_exec);

/*
 * Waits as poll(2) does, and also for a signal of `set`, which the caller keeps blocked. `fds` needs room for one more
 * than `count`. Returns the signal that it has taken, or 0; `revents` say what else has happened.
 */
int os_wait(struct pollfd *fds, int count, const sigset_t *set, int timeout_ms);

/* ---- children -------------------------------------------------------------- */

/* Returns a descriptor that becomes readable when the child has ended, or -1 if the system has none. */
int os_child_descriptor(pid_t);

/* As fork(2), but the child gets this signal when this process ends, however that ends. */
pid_t os_fork(int signal);
/*
 * The same for a child that leads a new process group: the whole group is killed. Call os_forget_group() right before
 * the child is reaped, since the system may then give its id to another process.
 */
pid_t os_fork_group(void);
void os_forget_group(pid_t);
/* Where the kernel cannot send these signals, a further child does. This has it send them and end, as exit(3) does. */
void os_end_guard(void);

#endif
