/*
 * Builds a program in C (c_program.h), anywhere: into a binary, or into an eddy that can simulate it. The compiler is
 * $CC or cc; $CFLAGS and $LDFLAGS are added to its flags, and its messages go to stderr.
 *
 * The functions return an exit status: 0, or after a message on stderr EXIT_ARGUMENTS for a source that
 * cannot be read, or EXIT_CRASH for one that does not build.
 */
#ifndef NODE_SOURCE_H
#define NODE_SOURCE_H

#include <stdint.h>

#include "c_program.h"

struct program;

enum node_product {
	NODE_PROGRAM, /* for eddy and Maelstrom; optimised only as far as a debugger can follow */
	NODE_TESTED,  /* the same, for a command that asks for NODE_CHECKED next: both are made at once */
	NODE_LISTED,  /* NODE_PROGRAM, and OUTPUT.imports with a line for each name that it takes from libraries */
	NODE_CHECKED, /* a program that finds errors in C (checked_build.h) */
	NODE_RACE_DETECTOR, /* one that finds data races */
	NODE_SIMULATOR,     /* an eddy whose `sim --node SOURCE` compiles nothing, if SOURCE is spelled as here */
};

/* Returns whether programs in C get a checked build unasked. They do unless this variable is "off". */
#define NODE_SOURCE_CHECKED_VARIABLE "EDDY_CHECKED"
bool node_source_is_checked(void);

/* Builds the file `output`. A plain build sets the program's facts. With `quiet` the compiler says nothing. */
int node_source_build(const char *word, enum node_product, const char *output, bool quiet);
/* Sets the facts of a binary that leads back to its sources, and says so if they are stale. It ignores other files. */
void node_source_examine(const char *binary);

/*
 * Prepares the simulation of a --node, and sets its facts. For a source, another eddy replaces this process and gets
 * the same command line: a temporary simulator, or this one again if the nodes need processes. For the binary of a node
 * that is linked in already, that only happens in the second case.
 */
int node_source_simulate(const char *word);
/* Call it first in main(): a temporary simulator removes its own files, and finds those of the eddy that made it. */
void node_source_begin(void);

/* What such a simulator was built with. All are NULL in any other eddy. */
extern const char *const node_source_path;
extern const struct program *const node_source_program;
extern const char *const node_source_maker;  /* the path of the eddy that has made a temporary one */
extern const char *const node_source_folder; /* the folder in which it has made that */
extern const char *const node_source_digest; /* for the function below */

/* Returns the digest of the compiled node and of eddy's libraries. Only a simulator may call it. */
uint64_t node_source_simulator_digest(void);

#endif
