/* What a word without a flag names on a command line: a scenario, or a program and the way to run it. */
#ifndef BARE_WORD_H
#define BARE_WORD_H

#include "harness/value/arena.h"

/* How to run a program, in the terms of the flags --node and --bin. */
struct bare_program {
	const char *node;      /* the value of --node, if it is one of eddy's nodes or source in C */
	const char *bin;       /* the value of --bin that runs it as a process */
	const char *arguments; /* the words between an interpreter in `bin` and the script; NULL: it needs none */
};

/* Returns how to run the program. A path comes before one of eddy's nodes, and that before a program in PATH. */
struct bare_program bare_word_program(struct arena *, const char *word);
/* The same for one of eddy's nodes, whatever is in this folder. */
struct bare_program bare_word_node(struct arena *, const char *name);
/* Returns what c_program.h calls the value of --node: its source, or its binary. NULL: it is as eddy has shipped it. */
const char *bare_word_in_c(struct arena *, const char *node);
/* Returns a pattern such as "*.py" if the word has the suffix of a script, or else NULL. */
const char *bare_word_script_pattern(const char *word);
/* Returns whether the script exists, and a program of that name runs such scripts. */
bool bare_word_is_interpreter(const char *name, const char *script);

/* Returns whether the word names a file that begins like a scenario, or a pipe. */
bool bare_word_is_scenario(const char *word);
/* Returns whether it names a file that cannot be a program: it is not executable, and has no suffix of a language. */
bool bare_word_is_data(const char *word);

#endif
