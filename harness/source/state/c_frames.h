/*
 * Tells which line of a program in C was running between two breakpoints. The program must not be optimised.
 *
 * That need not be the line of the first breakpoint: in `total = sum(log)` the write follows the last line of sum().
 * So the answer is a line of a call that has lasted all the time. It has made any change, or called what did.
 */
#ifndef C_FRAMES_H
#define C_FRAMES_H

#include "harness/source/image.h"

/* The calls of one node. Zero-initialise it. */
struct c_frames {
	struct arena arena;
	struct number_map calls; /* by their functions and frame pointers */
	struct c_call *last;     /* that of the latest breakpoint; NULL: other code may have run since then */
	size_t roots;            /* how many calls have come from a library since c_frames_break() */
};

/*
 * For a thread at the breakpoint of a line, with its registers loaded. Returns the lines that were running since the
 * last one, the innermost first. The stack is empty if they are unknown.
 */
struct code_stack c_frames_advance(struct c_frames *, struct image *, const struct thread *, struct code_line *);
/* The same for a node that has left the user's code, or waits. */
struct code_stack c_frames_leave(const struct c_frames *);
/* Notes that the next changes are not those of the last line: a step has begun, or another thread has run. */
void c_frames_break(struct c_frames *);
/* Forgets all calls, since lines have run unseen. It frees the memory, and the struct may be used again. */
void c_frames_forget(struct c_frames *);

#endif
