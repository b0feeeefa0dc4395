/* The threads and processes of a machine: how they start, take turns, signal each other and end. */
#ifndef PROCESSES_H
#define PROCESSES_H

#include "harness/vtime/tracer/machine.h"

#if TRACER

/* ---- scheduler.c: the tracer's loop ---------------------------------------------- */

/* Runs threads until all are held, and returns when the first one is due. */
int64_t machine_run(struct machine *);
/* Serves the pipes, and notes which held threads have ready descriptors. Returns false if nothing was ready. */
bool machine_poll(struct machine *);
/* Returns whether the thread would go on at once if it gave way. */
bool machine_is_alone(const struct thread *);
/* Returns how many processors a program is told of. Call it only to tell it: a snapshot then depends on the number. */
int machine_processors(struct machine *);

/* ---- thread.c: a stopped thread -------------------------------------------------- */

/* Stops, as thread_resume() returns them. A lower number is a signal. */
#define STOP_EVENT(event) (SIGTRAP | (event) << 8)
#define STOP_CALL         STOP_EVENT(PTRACE_EVENT_SECCOMP)
#define STOP_RETURN       (SIGTRAP | 0x80)
#define STOP_EXIT         STOP_EVENT(PTRACE_EVENT_EXIT)

/* ptrace(2) as the kernel has it, with numbers for arguments. */
long thread_ptrace(int request, pid_t, uint64_t address, uint64_t data);
/* Waits for the next stop or the end of a thread, and returns the status of waitpid(2). */
int thread_wait(pid_t);
/* Returns the letter of a thread's state, as ps(1) shows it, or 0. Safe in a signal handler. */
int thread_kernel_state(pid_t);
/* Runs a thread to its next stop, and returns that. STOP_EXIT also stands for a thread that is gone. */
int thread_resume(const struct thread *, int request, int signal);
/* Reads the registers into `regs`, `call` and `args`. Returns false if it runs 32-bit code. */
bool thread_load(struct thread *);
/* Read and change a register in `regs`. The thread must not stand in the shim. */
uint64_t thread_get(const struct thread *, enum cpu_register);
void thread_set(struct thread *, enum cpu_register, uint64_t);
/* Makes the system call return this, without the kernel doing it. Returns true, for a sys_fn to return. */
bool thread_answer(struct thread *, int64_t result);
/* The same, after copying bytes to an address unless that is 0. A bad address gives EFAULT. */
bool thread_answer_with(struct thread *, int64_t result, uint64_t address, const void *, size_t);
/* Makes the thread begin its system call anew when it goes on. */
void thread_rewind(struct thread *);
/* Has the kernel do this call in place of the thread's own, and returns its result. Then answer or rewind. */
int64_t thread_execute(struct thread *, long call, const uint64_t args[6]);
/* Brings it back to the beginning of its call, as `regs` have it, and leaves its signals pending. */
void thread_call_again(struct thread *);
/* Has the kernel do this call before the thread's own, at which it then stands again. Returns the result. */
int64_t thread_inject(struct thread *, long call, const uint64_t args[6]);
/* Copy from and to its memory. They return false for a bad address. */
bool thread_read(const struct thread *, uint64_t address, void *, size_t);
bool thread_write(struct thread *, uint64_t address, const void *, size_t);
/* The same for code, which it may not be allowed to write itself. */
bool thread_patch(const struct thread *, uint64_t address, const void *, size_t);
/* Returns eddy's own copy of one of its descriptors, or -1. It must stand at the beginning of a call. */
int thread_descriptor(struct thread *, int fd);
/* Returns the text of a file in /proc/TID, which the caller frees; "" if it cannot be read. */
char *thread_proc(const struct thread *, const char *name);

/* ---- courier.c: copies of descriptors without pidfd_getfd(2) --------------------- */

/* Has all programs that start from now on served by the courier. */
void courier_employ(void);
/* Returns the number that the courier's socket has in each traced process, or -1 if the courier is not employed. */
int courier_channel(void);
/* Returns the socket that a new program is to get under that number, or -1 with errno set. It stays the courier's. */
int courier_open(void);
/* Does the work of thread_descriptor(). */
int courier_copy(struct thread *, int fd);
/* Closes the copies that it keeps of these descriptors, which are about to be closed. */
void courier_forget(struct tracee *, unsigned first, unsigned last);
/* For a thread that is about to close or replace these descriptors: forgets their copies, and spares the socket. */
void courier_closing(struct thread *, unsigned first, unsigned last);
/* To be called before execve(2), so that the new program has the socket. */
void courier_keep_open(struct thread *);

/* ---- family.c: threads and processes come and go --------------------------------- */

/* Adds a stopped thread, which is ready. With a NULL tracee it is the main thread of a new one. */
struct thread *family_add(struct machine *, struct tracee *, pid_t tid);
/* Returns whether a thread has this real or told id. */
bool family_is(const struct thread *, pid_t);
/* Returns the thread with such an id, or NULL. */
struct thread *family_find(const struct machine *, pid_t);
/* Handle the stops after clone(2) or a fork, after execve(2), and at a thread's end, which may free it. */
void family_cloned(struct thread *, bool vfork);
void family_executed(struct thread *);
void family_exiting(struct thread *);
/* Kills a process and frees it with its threads. */
void family_kill(struct machine *, struct tracee *);
/* Waits until a dying thread is gone, and returns its status. */
int family_reap(pid_t);
sys_fn sys_wait, sys_exec;

/* ---- ids.c: their real ids, and those that they are told -------------------------- */

/* Notes the ids of a new process. They outlast it, since its parent waits for it, and its group bears its id. */
void ids_add(struct machine *, const struct tracee *);
/* Return the other kind of an id, or of a negated one. Any other number stays as it is. */
pid_t ids_real(struct machine *, pid_t);
pid_t ids_told(struct machine *, pid_t);
/* Replaces a told id in `args`. Returns whether it was one. */
bool ids_make_real(struct thread *, int argument);
/* Runs a thread with `forked` to the end of its call, which returns that. Returns false if the thread has ended. */
bool ids_return_from_fork(struct thread *);
sys_fn sys_identity, sys_with_id, sys_capabilities, sys_clock_resolution;

/* ---- users.c, shared_memory.c: what servers of several processes need ------------- */

/* Makes a node's directory eddy's own again, for the next run. */
void users_take_back(const char *directory);
/* Frees the segments of a machine that has ended. */
void shared_memory_end(struct machine *);
sys_fn sys_change_user, sys_shmget, sys_with_segment;

/* ---- futex.c --------------------------------------------------------------------- */

/* Wakes a thread that waits for a futex. */
void futex_release(struct thread *);
/* Wakes all threads that wait at an address. */
void futex_wake_all(struct thread *, uint64_t address);
/* For a thread that ends: marks the robust mutexes that it holds, and wakes their waiters. */
void futex_abandon(struct thread *);
/* The same for all threads of a process that is about to end. */
void futex_abandon_all(struct machine *, const struct tracee *);
sys_fn sys_futex;

/* ---- signals.c ------------------------------------------------------------------- */

/* Returns a thread whose wait a signal interrupts, or NULL. It must be the next to run. */
struct thread *signals_interrupt(struct machine *);
/* Ends the call of an interrupted thread: it fails with EINTR or begins anew, as the handler wants. Returns true. */
bool signals_restart(struct thread *);
/* Notes the signal mask that the call waits with, unless the address is 0. */
void signals_mask(struct thread *, uint64_t address);
/* For a thread that has stopped with a signal: returns the signal to pass on, or 0. */
int signals_deliver(struct thread *, int signal);
/* Turns what the kernel says of a signal to the thread into what the thread is told. */
void signals_correct(const struct thread *, siginfo_t *);
/* Returns the signals that are pending for the thread or its process, as a mask. */
uint64_t signals_pending(const struct thread *);
sys_fn sys_kill, sys_suspend, sys_sigtimedwait;

/* ---- signal_fds.c: signalfd(2) --------------------------------------------------- */

/* Makes those of a process readable whose signals are pending, and no others. */
void signal_fds_update(const struct machine *, struct tracee *);
/* Gives a process that has not run yet descriptors of its own for those of its parent. */
void signal_fds_inherit(const struct tracee *parent, struct thread *child);
/* To be called when a process has ended. */
void signal_fds_end(struct tracee *);
/* Given eddy's copy of the descriptor that a thread reads: returns whether it is one, and handles the call. */
bool signal_fds_has(const struct thread *, int copy);
bool signal_fds_read(struct thread *, int copy);
sys_fn sys_signalfd;

/* ---- scout.c: the part of a start that is the same after each kill ---------------- */

#define SCOUT_ERROR 4021 /* with which the monotonic clock fails under a scout; no error has this number */

/* Returns a scout for a process that is about to start in this directory, which is borrowed. */
struct scout *scout_new(const char *directory);
void scout_free(struct scout *); /* NULL is allowed */
/*
 * For a thread at STOP_RETURN. Returns whether it begins a call whose result may differ from one incarnation to the
 * next. It then stands at another, harmless call, and `call` is set to its own.
 */
bool scout_has_arrived(struct scout *, struct thread *, long *call);
/* For a thread that has arrived: returns false if the scout may have changed what it does. It must then start anew. */
bool scout_went_unnoticed(const struct scout *, const struct thread *, long call);
/* Returns whether all files that the process has looked at are as they were. */
bool scout_is_current(const struct scout *);
/* Returns whether the thread's program is CPython. */
bool scout_knows(const struct thread *);
/* Returns whether the thread's getrandom(2) is the one with which CPython seeds the hashes of strings. */
bool scout_is_hash_seed(const struct thread *);

/* ---- start.c, layout.c: a program that has just been loaded ---------------------- */

/* How it is going to start. */
struct start {
	uint64_t entry, stack; /* its first instruction and stack pointer */
	uint64_t *words;       /* a copy of its stack, up to the strings */
	size_t length, capacity;
	uint64_t *auxiliary; /* among them: the pairs of getauxval(3) */
};

/* Reads it from a thread at its first instruction. The caller frees `words`. */
struct start start_read(const struct thread *);
/* Prepares a thread that has returned from execve(2). Returns false if eddy may not change its memory. */
bool start_program(struct thread *);
/* Returns what getauxval(3) would. */
uint64_t start_value(const struct start *, uint64_t key);

/* Moves the program to fixed addresses, and changes the start to fit. Returns false if it can no longer run. */
bool layout_fix(struct thread *, struct start *);

/* ---- launch.c, environment.c, snapshot.c: the first process ---------------------- */

/* Returns whether this system allows tracing. If not, `error` says what to change. Warns of what will not repeat. */
bool launch_probe(struct buffer *error);
/* Returns whether personality(2) is allowed. It gives fixed addresses, and keeps real time out of select(2). */
bool launch_has_personality(void);
/* Starts the guest's program in a directory, up to its execve(2). Returns false with a message in `error`. */
bool launch_program(struct machine *, const char *directory, struct buffer *error);

/* Fills an empty list with the variables of a program, sorted, and ends it with NULL. */
void environment_choose(struct shell_words *, const struct node_options *, bool is_restart);

/* Gives the machine its first process, a new one or a copy. Returns false with a message in `error`. */
bool snapshot_start(struct machine *, struct buffer *error);
/* To be called at each system call of a starting machine. At the right one it keeps a copy, and ends the start. */
void snapshot_consider(struct thread *);
/*
 * To be called at each STOP_RETURN of a machine with a scout. At the right one it keeps a copy, and dismisses the
 * scout. Returns false if it has replaced the process with a new one, and freed the thread.
 */
bool snapshot_scout(struct thread *);
/* Gives a starting machine the time and the randomness of its run. */
void snapshot_end_start(struct machine *);

#endif
#endif
