/* Finds the compiler for a user's program in C, on the machine where eddy runs. */
#ifndef C_COMPILER_H
#define C_COMPILER_H

/*
 * Returns the command for a user who has not set CC. That is the first compiler that can build our own nodes, or else
 * the first that exists, or else "cc". The search begins with the compiler that built eddy.
 * Messages name the source. The result is never freed.
 */
const char *c_compiler_default(const char *source);

#endif
