/*
 * Lets other code look into traced programs while they run (harness/source/). The scheduler never learns of the
 * stops that an observer adds, so the run stays the same. Observed programs get no shim and no snapshots.
 */
#ifndef OBSERVER_H
#define OBSERVER_H

#include <stddef.h>
#include <stdint.h>

struct machine;
struct thread;

struct observer {
	/* The thread stands at the first instruction of a new program. */
	void (*executed)(struct thread *);
	/* A turn of the machine begins. */
	void (*turn)(struct machine *);
	/* Is called in place of shim_resume(), and calls that until there is a stop that the scheduler is to see. */
	int (*resume)(struct thread *, int request, int signal);
	/* Undoes its breakpoints in a copy of the thread's code. */
	void (*hide)(const struct thread *, uint64_t address, void *code, size_t length);
	/* The machine is about to be killed, or its processes have ended. */
	void (*ending)(struct machine *);
};

/* That of all machines in this process, or NULL. Set it before the run. */
extern const struct observer *observer;

#endif
