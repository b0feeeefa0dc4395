/*
 * Stops a thread between its system calls: after each instruction, or by one of the processor's debug registers. The
 * program's code is never changed, so that a compiler at run time may move or patch it. Only x86-64 has this: on arm64
 * a lock may be a pair of instructions that never succeeds if it is interrupted.
 */
#ifndef BREAKPOINTS_H
#define BREAKPOINTS_H

#include <stdbool.h>
#include <stdint.h>

struct thread;

/* Returns whether the other functions may be called. */
bool breakpoints_work(void);
/* Makes a stopped thread get SIGTRAP whenever it is about to run the instruction at this address; 0: never. */
void breakpoints_set(const struct thread *, uint64_t address);

/* Says why a thread has stopped with SIGTRAP. */
enum trap_cause { CAUSE_PROGRAM, CAUSE_STEP, CAUSE_BREAKPOINT };
enum trap_cause breakpoints_cause(const struct thread *);
/* Returns the address of the thread's next instruction if that is atomic, as those of locks are; or else 0. */
uint64_t breakpoints_atomic_site(const struct thread *);
/* For a step that nobody asked for: the thread has saved its flags during a step, and has now restored them. */
void breakpoints_end_steps(const struct thread *);

#endif
