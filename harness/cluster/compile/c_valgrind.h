/* Asks Valgrind whether a program in C uses memory that it never set. The sanitizers cannot see that. */
#ifndef C_VALGRIND_H
#define C_VALGRIND_H

#include "c_program.h"

/* Returns whether Valgrind is installed. */
bool c_valgrind_is_there(void);
/*
 * Builds the program, and runs it once in a temporary folder. `arguments` are quoted for the shell, and `input` is its
 * stdin. Returns "FILE:LINE: TEXT" for the first use of unset memory that comes from the program's own files. Returns
 * NULL if there is none, or if any step fails.
 */
const char *c_valgrind_find(struct arena *, const char *word, const char *arguments, const char *input);

#endif
