/*
 * Provokes races between the threads of a machine (--races, docs/reference/tracing.md). The scheduler asks at each stop
 * whether the thread goes on. All answers follow from the seed.
 *
 * Threads have random priorities, and the highest runs until a change point puts it last, as in PCT (Burckhardt et al.,
 * A Randomized Scheduler with Probabilistic Guarantees of Finding Bugs, ASPLOS 2010). That alone finds little here:
 * computing takes no time, so a handler ends before the next message comes. Therefore messages also wait for company,
 * and a thread may stall for some milliseconds. Its runtime then starts the next handler, as on a busy machine.
 */
#ifndef RACES_H
#define RACES_H

#include "harness/vtime/guest.h"
#include "lock_sites.h"

struct machine;
struct thread;

/* A thread's part. */
struct racer {
	int64_t priority;      /* 0: not drawn yet */
	int64_t stalled_until; /* it does not run before this time */
	struct stretch stretch;
	uint64_t breakpoint; /* where the processor stops it; 0: nowhere */
};

/* A machine's part. */
struct races {
	enum race_points points; /* RACES_NONE also after a thread has spun for want of a stalled one */
	bool begun;
	size_t earlier_lines; /* that earlier incarnations have printed */
	struct random random;
	int64_t last_priority; /* below all others */
	int64_t input_due;     /* messages wait for company until this time */
	int64_t busy_until;    /* until then threads work on a message, and stalls are worth their time */
	int64_t delays_from;   /* no delay begins before this time */
	uint64_t stall_odds;   /* one in so many system calls stalls its thread */

	struct lock_sites sites;
	size_t tries;
	struct lock_site *site; /* at which a thread is to stall for the messages in hand; NULL: none */
	int pass, passes;       /* how often threads are to pass it before that, and how often they have */
};

/* Prepares the races of a new machine. */
void races_begin(struct machine *);
/* To be called before a message is added to the machine's input. May set `input_due`. */
void races_message(struct machine *, const struct buffer *message);
/* To be called when the machine has been given input. */
void races_fed(struct machine *);
/* Returns whether of two threads that can run the first goes before the second, although it has waited less long. */
bool races_prefers(struct thread *, struct thread *);
/* Returns whether a thread that has stopped at a system call gives way to the others. May set `stalled_until`. */
bool races_preempt(struct thread *);
/* Puts a thread behind all others. */
void races_demote(struct thread *);
/* Ends all stalls, and begins no more. For a thread that spins without system calls, maybe for a stalled one. */
void races_give_up(struct machine *);

/* To be called before a thread runs to its next system call. */
void races_step(struct thread *);
/* Prepares a thread for running, and returns the request of ptrace(2) that resumes it. */
int races_resume(struct thread *);
/* What a SIGTRAP means. */
enum trap { TRAP_OF_PROGRAM, TRAP_GO_ON, TRAP_STALLED };
enum trap races_trapped(struct thread *);

#endif
