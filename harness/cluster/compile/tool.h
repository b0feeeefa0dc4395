/* Runs compilers and their like. The shell runs the commands, so that $CC and $CFLAGS mean what they mean to make(1).
 */
#ifndef TOOL_H
#define TOOL_H

#include "buffer.h"
#include "harness/os/child.h"
#include "harness/value/arena.h"

/* For C. */
#define TOOL_CC_MISSING    "needs a C compiler: install gcc or clang, or set CC"
#define TOOL_CC_MORE_FILES "If the program has more files, name them all, as in node.c,other.c"
/* Older sanitizers crash at random in a program that Linux may put anywhere (vm.mmap_rnd_bits = 32). */
#ifdef __linux__
#define TOOL_CC_FIXED_ADDRESS "-no-pie"
#else
#define TOOL_CC_FIXED_ADDRESS ""
#endif

struct tool {
	const char *source;  /* what it works on; all messages begin with this */
	const char *missing; /* how a message goes on if the shell does not find the tool */
	bool quiet;          /* a command that fails prints nothing */
	/* The only folders that it may change, beside a temporary one. If the first is NULL, it is not confined. */
	const char *confined_to[2];
};

/*
 * Begins a build, and returns its temporary folder, which is absolute. Calls can be nested, and then share the folder.
 * Returns NULL after a message if there is none. A signal that ends eddy first stops the compiler and removes the
 * folder. An eddy that replaces this one by exec(3) must remove the folder itself.
 */
const char *tool_begin(void);
/* Ends that build, and removes the folder. */
void tool_end(void);

/*
 * Runs a command, whose output goes to stderr. Returns an exit status: 0, or EXIT_CRASH after it has said `problem` of
 * the source.
 */
int tool_run(const struct tool *, const char *command, const char *problem);
/* The same, but `answer` gets the command's stdout, in the arena. */
int tool_ask(const struct tool *, const char *command, const char *problem, struct arena *, char **answer);

/*
 * Calls a function in another process, during a build that has no helper yet. Both can run commands at the same time.
 * The function returns an exit status. If the build ends before the helper does, the helper is stopped.
 */
void tool_start_helper(child_fn *, void *arg);
/* Waits for the helper, and returns whether it succeeded. Only in that case are its messages printed. */
bool tool_await_helper(const char *source);

/*
 * Returns a command that first tries a command of the C compiler with gold, which links in half the time. lld halves
 * that again for a large program, but is slow to start.
 */
const char *tool_link_quickly(struct arena *, const char *command, bool is_large);
/* Quotes a path for the shell, and keeps a compiler from taking it for a flag or a file of flags. */
const char *tool_quote(struct arena *, const char *path);
/* Prints a message on stderr, and returns `status`. */
int tool_fail(int status, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

#endif
