/*
 * The tracer runs unmodified programs in virtual time, with ptrace(2) and a seccomp filter.
 *
 * A machine is one node: a process with its threads and children. Only one thread runs at a time. The filter stops it
 * at each system call that may wait, or that tells time, chance or a process id. The tracer answers the call itself, or
 * holds the thread until the kernel can do the call without waiting. A turn is over when all threads are held.
 *
 * calls.c has the table of all system calls. Their handlers are in the folders:
 *
 *	processes/processes.h   threads and processes: how they start, take turns, signal each other and end
 *	time/virtual_time.h     clocks and timers
 *	sockets/sockets.h       TCP, UDP and Unix sockets
 *	files/files.h           a node's files, and power failures
 *	cpu/cpu.h               what differs between processors
 *	shim/shim.h             code inside the program, which makes the frequent calls cheap
 *
 * Times are nanoseconds on the guest's monotonic clock.
 */
#ifndef MACHINE_H
#define MACHINE_H

#include "harness/vtime/guest.h"
#include "traceable.h"

#if TRACER
#include <errno.h>
#include <fcntl.h>
#include <fts.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/ptrace.h>
#include <sys/queue.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "harness/value/number_map.h"
#include "harness/vtime/tracer/cpu/cpu.h"
#include "harness/vtime/tracer/processes/races.h"
#include "harness/vtime/tracer/shim/shim.h"
#include "memory.h"
#include "observer.h"

struct aio_context;
struct alias;
struct bells;
struct ip_host;
struct netlink;
struct scout;
struct shared_segment;
struct shell_words;
struct signal_fd;

#define MACHINE_THREADS_MAX 2000
#define TRACEE_ALARMS_MAX   32
#define TRACEE_COPIES_MAX   64   /* courier.c keeps the copies of descriptors below this */
#define SLICE_CALLS         1000 /* a thread that never waits gives way after so many calls */
#define SHIM_SITES_MAX      32   /* instructions of a process that shim_sites.c keeps track of */
#define SHIM_PAGES_MAX      4    /* pages with their trampolines */
#define MACHINE_START_SEEDS 32   /* so many seeds in a row share the start of a node: see snapshot.c */

/* Numbers of system calls that older headers lack. They are the same on all processors. */
#define CALL_CLOSE_RANGE   436
#define CALL_OPENAT2       437
#define CALL_FACCESSAT2    439
#define CALL_EPOLL_PWAIT2  441
#define CALL_FUTEX_WAITV   449
#define CALL_FCHMODAT2     452
#define CALL_FUTEX_WAKE    454
#define CALL_FUTEX_WAIT    455
#define CALL_FUTEX_REQUEUE 456

/* A timer of setitimer(2), timer_create(2) or timerfd_create(2). */
struct alarm {
	bool used, armed;
	int clock;
	int64_t due, interval;
	int signal;         /* 0: it sends none */
	pid_t thread;       /* gets the signal; 0: the process does */
	union sigval value; /* comes with the signal */
	int fd, copy;       /* of a timerfd: the tracee's descriptor and eddy's copy; otherwise copy is 0 */
};

/* An instruction that makes system calls. */
struct shim_site {
	uint64_t address;
	int stops;
	struct cpu_change original; /* the code that leads to the trampoline now */
	uint64_t jump;              /* what stands there; 0: the site is not patched */
};

/* What eddy has told the shim for one resumption, and what has come of it. */
struct shim_offer {
	int calls, waiter_count;
	uint32_t unread;
	struct thread *waiters[SHIM_WAITERS_MAX];
	uint64_t postponed; /* a bit for each signal that came while the thread was in the shim */

	/* The thread that was resumed, and those that have taken over from it. */
	struct thread *threads[SHIM_HANDOVERS_MAX + 1];
	struct shim_slice slices[SHIM_HANDOVERS_MAX + 1];
	int count, taken; /* of these; the scheduler has seen the first `taken` */
	bool last_asks;   /* all others do */
};

/* The shim of a process, which the children that it forks share. */
struct shim {
	int users;
	struct shim_memory *memory; /* NULL: no site has been frequent enough yet */
	struct shim_site sites[SHIM_SITES_MAX];
	uint64_t trampolines[SHIM_PAGES_MAX];
	size_t site_count, trampoline_pages;
	struct shim_offer offer;
};

/* What one of the descriptors 0, 1 and 2 is. */
enum standard { STANDARD_UNKNOWN, STANDARD_PIPE, STANDARD_REPLACED };

/* What a process does on SIGSEGV, as rt_sigaction(2) has it. */
struct fault_action {
	uint64_t handler, flags, restorer, mask;
};

/* The last call of a process for a facility that is absent. */
struct denial {
	long call;
	int error;
	int calls_left; /* until it is forgotten */
};

/* A traced process. */
struct tracee {
	pid_t pid, id; /* the real process id, and the one that it is told */
	pid_t parent_id;
	int pidfd;
	uint64_t pages;    /* the address of eddy's pages in it (shim.h); 0: it has none yet */
	struct shim *shim; /* NULL: none yet */
	bool unpatchable;  /* it gets no further patches */
	bool hashes;       /* its program has drawn the seed of scout_is_hash_seed() */
	bool has_alarms;   /* it has used one of `alarms` */
	enum standard standard[3];
	struct fault_action fault_action;
	struct aio_context *aio;                /* a list */
	struct alarm alarms[TRACEE_ALARMS_MAX]; /* the first one is ITIMER_REAL */
	int copies[TRACEE_COPIES_MAX];          /* for courier.c; 0 or less: none */
	pid_t senders[NSIG];                    /* the told id of the process that has last sent it each signal */
	struct signal_fd *signal_fds;
	struct denial denial;
};

enum thread_state {
	THREAD_READY,
	THREAD_PREEMPTED, /* at a system call that its handler has not seen yet */
	THREAD_HELD,      /* in a system call, whose handler is asked again when something has changed */
	THREAD_WAITING,   /* for the end of a child */
	THREAD_VFORKED,   /* until its child has called execve(2) or has ended */
	THREAD_EXITED,    /* a main thread, which is kept until the others have ended */
};

/* What a held thread waits for. It is zeroed for each system call. */
struct hold {
	bool again;   /* the handler has held this call before */
	bool pausing; /* it could go on, but has done so too often without waiting */
	bool timed;
	bool yields; /* its time is too short for a timer: it only lets other threads go first */
	bool dozes;  /* it has been given a far later deadline, since it does nothing but nap */
	int64_t deadline;
	struct pollfd *fds; /* eddy's copies of descriptors */
	size_t fd_count, fd_capacity;
	int pin;                /* see descriptors_pin(); 0: none */
	bool awaits_input;      /* it waits for the machine's stdin, too, which needs no copy */
	bool stirred;           /* one of them was ready */
	bool interrupted;       /* a signal is pending for the thread */
	bool masked;            /* the call blocks the signals in `mask`, and no others */
	uint64_t mask, awaited; /* `awaited`: the signals of sigtimedwait(2) */
	uint64_t futex;
	uint32_t bitset;
	bool reads, writes; /* see streams_resume() */
	size_t done;        /* bytes that eddy has read or written for it so far */
	int attempts;       /* that have failed, of a call that is tried at intervals */
};

/* What calibration.c knows of a thread. */
struct calibration {
	int calls, getcpus;    /* its first system calls, and those of getcpu(2) in a row */
	int64_t slow_readings; /* so many of its next readings of the clock take time */
	uint64_t steps;        /* of the clock in a row, that it has brought about by spinning */
};

/* A call that a thread has handed over through the shim. */
struct asked {
	bool waits; /* the thread stands in the shim, and `regs` are not loaded */
	uint64_t site;
	bool was_prepared; /* by handover_prepare() */
	uint64_t context;  /* the address of its struct shim_context; 0: it takes no part in handovers */
	bool is_displaced; /* it waits, and only that context has its registers */
	struct shim_question question;
	struct buffer stores; /* struct shim_record: what the shim is to write to its memory */
};

struct thread {
	TAILQ_ENTRY(thread) link;
	struct machine *machine;
	struct tracee *tracee;
	pid_t tid, id;   /* the real id, and the one that it is told */
	pid_t former_id; /* in a restart from a snapshot, the C library knows the thread by this id; otherwise `id` */
	enum thread_state state;
	struct user_regs_struct regs; /* at the beginning of its system call */
	long call;
	uint64_t args[6];
	bool answered; /* the kernel is to skip the call */
	struct asked asked;
	int slice; /* calls that it may still make before it gives way */
	struct hold hold;
	struct racer racer;
	bool missed_signal; /* one may have come while it was preempted */
	int spins;          /* how often in a row it has looked for something in vain, without waiting */
	int naps;           /* its latest calls in a row that were very short sleeps */
	struct calibration calibration;
	uint64_t clear_tid; /* the futex that its end wakes */
	pid_t vforked;      /* THREAD_VFORKED: the child */
	pid_t forked;       /* the told id that its fork has yet to return; 0: none */
};

enum { PIPE_THEIR_INPUT = 3, PIPE_ENDS };

/* What a copy of a machine takes over, apart from its process. */
struct machine_state {
	int pipes[PIPE_ENDS]; /* eddy's ends of stdin, stdout and stderr, non-blocking; the other end of stdin */
	dev_t pipe_device;
	ino_t pipe_inodes[3];
	pid_t next_id;  /* for the next thread or process */
	int processors; /* that it has been told of; 0: it has not asked */
	uint64_t drawn; /* random words that it has been given */
	uint64_t ticks; /* of the processor's cycle counter, on top of the time */
};

/* What eddy knows of a machine's pipes. */
struct streams {
	struct buffer input;  /* for stdin, as soon as the pipe takes it */
	size_t unread;        /* bytes in that pipe */
	struct buffer parked; /* those bytes, if they are kept for a shim and not really there */
	bool miscounted;      /* the kernel may have read some of them */
	bool piped;           /* the pipes of stdout and stderr may have bytes */
	size_t untaken;       /* bytes of output since machine_poll() last took the lines */
};

struct machine {
	struct guest *guest;
	TAILQ_HEAD(, thread)
	threads; /* those that have not run for longest come first */
	int thread_count, tracee_count;
	pid_t root; /* the process whose end is the node's */
	struct machine_state state;
	int64_t now, wall;
	struct random random;
	struct races races;
	bool loaded;         /* its first process still stands at its exec */
	bool starting;       /* time and chance are not yet those of this seed: see snapshot.c */
	struct scout *scout; /* follows the start of a node that was killed; NULL: none does */
	bool signalled;      /* a held thread may have a pending signal */
	bool spoke;          /* it has printed something */
	bool knows_peers;    /* it has read the names of the other nodes */
	int64_t spun_at;     /* when time last had to pass for a thread that spins without system calls */
	int spin_stops;      /* how often in quick succession */
	struct streams streams;
	struct ip_host *host;
	struct bells *bells;                  /* of its sockets (sockets.h); NULL: it has never had one */
	struct netlink *netlinks;             /* a list of its sockets of that family */
	struct alias *aliases;                /* the names of its Unix sockets */
	char *transient;                      /* see paths_transient(); NULL: it has not needed that folder */
	struct number_map real_ids, told_ids; /* of all processes that it has had, each by the other kind */
	struct shared_segment *segments;
	size_t segment_count, segment_capacity;
	struct buffer scratch; /* room for the work of one function */
};

/* Handles the system call at which a thread has stopped. Returns true if the thread goes on, false to hold it. */
typedef bool sys_fn(struct thread *);

/* ---- tracer.c: a machine's life --------------------------------------------------- */

/* These do the work of a guest_driver. machine_turn() returns when the machine is due. */
struct machine *machine_start(struct guest *, struct buffer *error);
int64_t machine_turn(struct machine *, const struct buffer *message);
void machine_end(struct machine *);

/* ---- refusal.c: what cannot be simulated ----------------------------------------- */

/*
 * Ends the run, since the program does what cannot be simulated: "it uses sockets". These words are also the failure
 * signature (ending.h), so they never change. Returns false.
 */
bool refusal(struct thread *, const char *what);
/* The same, with a signature that differs from the words, and lines that say more. */
bool refusal_with(struct thread *, const char *signature, const char *what, const char *lines);
/* Lets the call fail with this errno, since its facility is absent. Returns true. */
bool refusal_deny(struct thread *, int error);
/* To be called at each system call, and at the end of a process. If that fails soon after a denial, eddy warns. */
void refusal_consider(const struct thread *);
void refusal_exiting(const struct thread *);
/* Append "apache2", and "the program apache2 called semget()". */
void refusal_name_program(const struct thread *, struct buffer *);
void refusal_name_call(const struct thread *, long call, struct buffer *);

/* ---- streams.c: stdin, stdout and stderr ----------------------------------------- */

/* Gives the machine eddy's ends of three new pipes, and `theirs` the others. Returns false with errno set. */
bool streams_open(struct machine *, int theirs[3]);
/* Returns which of the three a file is, or -1. */
int streams_identify(const struct machine *, const struct stat *);
/* Returns whether a descriptor of the thread is 0, 1 or 2, and still the machine's pipe of that number. */
bool streams_is_standard(const struct thread *, int fd);
/* To be called when a process of the machine closes or replaces one of these descriptors. */
void streams_forget(struct machine *);
/* Passes on the input that is due. Returns whether there was any, and the program had room for it. */
bool streams_feed(struct machine *);
/* Returns how many bytes are in the pipe of stdin. */
size_t streams_unread(struct machine *);
/*
 * To be called before a thread runs. Notes that the kernel is going to read stdin for it, if its handler has set
 * `hold.reads`, or to write stdout or stderr, if it has set `hold.writes`. Other threads may have run since then.
 */
void streams_resume(const struct thread *);
/* Moves what is in the pipes of stdout and stderr to the guest. Returns whether there was anything. */
bool streams_drain(struct machine *);
/* Gives the guest bytes as if they had come through one of these pipes, which must be empty. */
void streams_print(struct machine *, int stream, const char *, size_t);
/* Tells the shim of a thread that is about to run what it may read and print. Returns `unread`. */
uint32_t streams_offer(const struct thread *, struct shim_memory *);
/* Puts the parked input into the pipe. To be called before anything but the shim can look there. */
void streams_unpark(struct machine *);
/* Notes that the shim has read so many of the bytes that were readable. */
void streams_consumed(struct machine *, size_t);

/* ---- calls.c: the table of system calls ------------------------------------------ */

/* Installs the filter in this process. Returns false, with errno set, if the system refuses. */
bool calls_filter(void);
/* Returns whether the filter stops each call with this number for its handler. */
bool calls_are_traced(int call);
/* Calls the handler of the thread's system call. */
sys_fn calls_handle;
/*
 * For a thread at STOP_CALL: handles a call that the scheduler never sees, and returns true. Such a call is no point at
 * which threads switch, so a run does not depend on whether it has stopped.
 */
bool calls_intercept(struct thread *);

/* ---- descriptors.c: waiting for them; transfer.c: reading and writing them ------- */

/* Adds a descriptor to those that the thread waits for, and returns eddy's copy; -1 if it is not open. */
int descriptors_watch(struct thread *, int fd, short events);
/* Returns whether one of them is ready. */
bool descriptors_ready(struct thread *);
/* Reads and discards all that one of eddy's own descriptors has. */
void descriptors_drain(int fd);
/* Closes the thread's copies. */
void descriptors_forget(struct thread *);
/* Lets the first argument of the thread's call keep leading to this copy's file, whatever other threads close. */
void descriptors_pin(struct thread *, int copy);
/* Closes the copies and that file, when the call is over. */
void descriptors_release(struct thread *);
/* For calls_intercept(): if the thread closes or replaces descriptors, notes that and returns true. */
bool descriptors_intercept(struct thread *);
sys_fn sys_poll, sys_select, sys_epoll_wait, sys_read, sys_write;

/* ---- hardware.c: the computer that a program sees -------------------------------- */

/* Returns whether a file is /etc/hosts. */
bool hardware_is_hosts(const struct stat *);
/*
 * If eddy's descriptor, with this fstat(2), is that file or one in /proc or /sys that has another text for programs,
 * appends that and returns true.
 */
bool hardware_text(struct machine *, int fd, const struct stat *, struct buffer *);
sys_fn sys_affinity, sys_getcpu, sys_sysinfo, sys_uname, sys_statfs;

/* ---- entropy.c: randomness ------------------------------------------------------- */

/* Writes random bytes from the seed to its memory. Returns how many, or -EFAULT. */
int64_t entropy_fill(struct thread *, uint64_t address, uint64_t length);
sys_fn sys_getrandom;

#endif
#endif
