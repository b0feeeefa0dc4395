/*
 * Threads hand over to each other without a stop. Go passes each message through three threads, and the switches
 * between them and eddy would cost more than all that the program computes.
 *
 * Suppose that a thread has woken another one in the shim, and now makes a call that is sure to wait. If no other
 * thread is due, the shim knows which one the scheduler is going to run next. So it saves the registers of the first
 * thread, and loads those that the second one saved when it asked. The second thread then borrows the kernel's thread
 * of the first. After the next stop the scheduler gets these slices one by one, as if each had ended with a stop.
 *
 * The kernel must never act for the wrong thread. So it sends SIGSYS for each system call that a borrower makes outside
 * the shim. At that or any other signal, eddy moves the borrower back to its own thread, where it tries again.
 */
#ifndef HANDOVER_H
#define HANDOVER_H

#include "harness/vtime/tracer/machine.h"

#if TRACER

/* ---- handover.c ------------------------------------------------------------------ */

/* For a thread that has just asked: gives it a context, if the system and its process allow handovers. */
void handover_prepare(struct thread *);
/* Returns the context of a thread that waits in futex(2), or 0 if the shim must not hand over to it. */
uint64_t handover_context(const struct thread *);
/* Completes the offer for a thread that is about to run. */
void handover_offer(const struct thread *, struct shim_memory *);
/*
 * For a thread that has stopped: fills in the offer's `threads`, and all its `slices` but the last. Returns the stop
 * that the thread would have had without a handover.
 */
int handover_collect(struct thread *, const struct shim_memory *, struct shim_offer *, int stop);
/* Gives a displaced thread its vector registers back, and puts the others into its loaded `regs`. */
void handover_restore(struct thread *);

/* ---- shim_*64.c ------------------------------------------------------------------ */

/* Returns the address of the instruction with which the shim stops, or 0 if this processor has no handovers. */
uint64_t handover_stop_address(const struct thread *);
/* Copies the vector registers from one stopped thread to another. A context, unless it is NULL, replaces them. */
void handover_move_vectors(pid_t from, pid_t to, const struct shim_context *);
/* Copies the `registers` of a context. */
void handover_take_registers(struct user_regs_struct *, const struct shim_context *);

#endif
#endif
