/* eddy's side of the shim (shim.h): patches a process, and takes over what the shim has done in it. */
#ifndef SHIM_HOST_H
#define SHIM_HOST_H

#include "harness/vtime/tracer/machine.h"

#if TRACER

/* ---- shim_host.c, shim_sites.c: the shim (shim.h) -------------------------------- */

/*
 * Runs a thread to its next stop like thread_resume(), and takes over what the shim has done meanwhile. Unless the stop
 * is a signal, `call` and `args` are loaded.
 */
int shim_resume(struct thread *, int request, int signal);
/* Returns the thread that the scheduler must resume next, since it has already run (handover.h), or NULL. */
struct thread *shim_ran_ahead(const struct machine *);
/* If the thread stands in the shim, puts it at its own instruction, in the same call and with `regs` loaded. */
void shim_leave(struct thread *);
/* Do the work of thread_read() and thread_write() if the shim has sent a copy of that memory, or else return false. */
bool shim_read(const struct thread *, uint64_t address, void *, size_t);
bool shim_write(struct thread *, uint64_t address, const void *, size_t);
/* Shows the clocks to the thread's process if it shares memory with eddy, or else returns false. */
bool shim_set_clock(const struct thread *, const struct vdso_clock *);

/* To be called at each system call. Patches the thread's instruction once it has stopped there often. */
void shim_consider(struct thread *);
/* To be called for each new thread. `shares_memory`: it is a process that runs beside its parent in the same memory. */
void shim_cloned(struct thread *parent, struct thread *child, bool shares_memory);
/* To be called when a process has ended, or has called execve(2). */
void shim_forget(struct tracee *);
/* Returns where a function or label of the shim is in the thread's process. */
uint64_t shim_address(const struct thread *, uintptr_t symbol);
/* Returns the address of the instruction that leads to this address in a trampoline, or 0. */
uint64_t shim_site_of(const struct shim *, uint64_t origin);

#endif
#endif
