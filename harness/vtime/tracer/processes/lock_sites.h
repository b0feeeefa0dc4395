/*
 * Finds the atomic instructions that a program runs. A lock that is free takes no system call, but always one of these.
 *
 * Some stretches of a thread, from one system call to the next, are run in single steps. A step costs as much as a
 * traced system call, and decoding one message can take 25,000. So a function that has been entered before runs at full
 * speed, to a breakpoint at its return address, unless it is near a leading one. A function leads if a stretch has
 * ended inside it: a handler leads to the write of its reply, and so does whatever calls the handler.
 *
 * Nearly all sites are in code that is stepped for the first time. So such code earns its own steps, and there are only
 * a few for what is known. A type of message that has not been followed yet gets some more.
 */
#ifndef LOCK_SITES_H
#define LOCK_SITES_H

#include "harness/value/random.h"

struct thread;

#define LOCK_SITES_MAX 512   /* further ones are not noted */
#define FUNCTION_BITS  65536 /* for the functions that were entered, by a hash of their addresses */
#define MESSAGE_TYPES  256   /* that are told apart, by a hash */

/* A library's lock is passed many times in one handler, and each pass is a place of its own. */
struct lock_site {
	uint64_t address;
	int next_pass; /* the one for races.c to try next time */
};

struct function_set {
	uint8_t bits[FUNCTION_BITS / 8];
};

/* A machine's part. Zero-initialise it before use. */
struct lock_sites {
	struct lock_site items[LOCK_SITES_MAX];
	size_t count;
	int messages;
	int steps_left; /* a stretch may overdraw them */
	struct function_set entered, leading;
	struct function_set stepped;     /* the same for each 16 bytes of code */
	bool is_followed[MESSAGE_TYPES]; /* the type has had its steps */
};

/* A thread's part. */
struct stretch {
	bool on;
	int steps;
	bool calling;       /* its last instruction was a call */
	int depth, deepest; /* of calls, below the last leading function; and how deep it steps in any case */
	uint64_t skipped;   /* the function that it runs over */
	uint64_t return_to; /* it runs freely until this address; 0: it is stepping */
	uint64_t in_vain;   /* stretches since it last entered a new function */
};

/* To be called for each message to a machine that is to be searched, with a hash of its type. */
void lock_sites_grant(struct lock_sites *, uint64_t type);
/* To be called when a thread is about to run to its next system call. */
void lock_sites_end_stretch(struct lock_sites *, struct stretch *);
/* Then decides whether it is watched on the way. */
void lock_sites_draw_stretch(struct lock_sites *, struct stretch *, struct random *);
/* To be called when a thread in a stretch has made a step, or has come to `return_to`. */
void lock_sites_step(struct lock_sites *, struct stretch *, const struct thread *);

#endif
