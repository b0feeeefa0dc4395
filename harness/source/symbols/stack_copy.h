/* Unwinds a copy of a thread's stack, as perf(1) does. Only eddy itself may read the memory of its nodes. */
#ifndef STACK_COPY_H
#define STACK_COPY_H

#include <elfutils/libdwfl.h>

/* If the question is "frames ..." (main.c), reads the stack from stdin, prints the frames, and returns true. */
bool stack_copy_answer(Dwfl *, const char *question);

#endif
