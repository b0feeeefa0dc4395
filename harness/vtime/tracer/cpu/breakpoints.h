/*
 * Stops a thread between its system calls: after each instruction, or by one of the processor's debug registers. The
 * program's code is never changed, so that a compiler at run time may move or patch it. Only x86-64 has this: on arm64
 * a lock may be a pair of instructions that never succeeds if it is interrupted.
 */
#ifndef BREAKPOINTS_H
#define BREAKPOINTS_H

#include <stdint.h>

struct thread;

/* Returns whether the other functions may be called. */
bool breakpoints_work(void);
/* Makes a stopped thread get SIGTRAP whenever it is about to run the instruction at this address; 0: never. */
void breakpoints_set(const struct thread *, uint64_t address);

/* Says why a thread has stopped with SIGTRAP. */
enum trap_cause { CAUSE_PROGRAM, CAUSE_STEP, CAUSE_BREAKPOINT };
enum trap_cause breakpoints_cause(const struct thread *);

struct instruction {
	uint64_t address;
	enum { INSTRUCTION_OTHER, INSTRUCTION_ATOMIC, INSTRUCTION_CALL, INSTRUCTION_RETURN } kind;
};
/* Returns the instruction that a stopped thread runs next. */
struct instruction breakpoints_next_instruction(const struct thread *);
/* Returns where a function goes back to, for a thread that stands at its first instruction. */
uint64_t breakpoints_return_address(const struct thread *);
/* For a step that nobody asked for: the thread has saved its flags during a step, and has now restored them. */
void breakpoints_end_steps(const struct thread *);

#endif
