/* A compiled program as its symbols describe it. The program eddy-symbols reads them (symbols/main.c). */
#ifndef IMAGE_H
#define IMAGE_H

#include <time.h>

#include "execution.h"
#include "harness/vtime/tracer/machine.h"

struct source_language;
struct thread;

#define IMAGE_FIELDS 6 /* of a line in an answer */

struct image_unit {
	uint64_t number;
	int language; /* DWARF's DW_LANG_ */
	const char *name, *path;
};

struct image {
	struct execution *execution;
	const char *path;
	FILE *questions, *answers;              /* NULL: eddy-symbols does not work */
	const struct source_language *language; /* NULL: it has none of the user's code, and is no interpreter */
	void *of_language;
	struct image_unit *units; /* those of the user */
	size_t unit_count, unit_capacity;
	bool is_built_in;    /* it is one of eddy's own nodes, so the algorithms that it uses are its own code */
	bool is_optimised;   /* some lines share their code */
	uint64_t *addresses; /* at which the user's lines begin, ascending */
	size_t count, capacity;
	time_t built;
	const char *newer;   /* a source that has changed since it was built; NULL: none has */
	uint64_t *code;      /* native.c: what stands at each address */
	uint64_t hook;       /* the address of send_observed() in eddy's runtime; 0: it has none */
	uint64_t send_hook;  /* that of send_line(), which is a stop between two of the hook */
	uint64_t queue_hook; /* that of startup_queue_take() */
	uint64_t defer_hook; /* that of node_defer() */
	uint64_t turn_hook, receive_hook, free_hook; /* those of node_turn(), node_receive() and node_free() */
	uint64_t early_hook, log_hook;               /* those of node_dispatch() and node_log() */
	uint64_t journal;                            /* that of its struct checked_journal */
	uint64_t describe_hook;                      /* that of node_describe() */
	bool uses_runtime; /* it has called node_turn(). A checked build may have the runtime in it, and not use it */
};

/* Returns the image of a thread's process, which all nodes share. NULL: it is a tool of the system. */
struct image *image_of(struct execution *, const struct thread *);

/* Asks a question, and returns the answer in the execution's arena. It is empty if there is none. */
char *image_ask(struct image *, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Splits off the next line of an answer, and returns whether there is one. Missing fields are empty. */
bool image_next(char **answer, const char *fields[IMAGE_FIELDS]);
/* Returns the unit that a line of the answer to "units" describes. */
struct image_unit image_unit_of(const struct image *, const char *fields[IMAGE_FIELDS]);
/* Asks a question, and returns the first number of the answer, or else 0. */
uint64_t image_number(struct image *, const char *question);
/* Returns the path of the source of a function, or "". */
const char *image_source_of(struct image *, const char *function);
/* Returns whether a source of the program is the user's. */
bool image_owns_file(const struct image *, const char *path);
/* Returns the user's line at an address, or NULL. */
struct code_line *image_line(struct image *, uint64_t address);
/* Adds the user's frames at an address: several, if functions were inlined. */
void image_push(struct image *, struct code_stack *, uint64_t address);
/* Returns the stack of a thread whose registers are loaded. If it has no frame of the user's, it may take libraries. */
struct code_stack image_unwind(struct image *, const struct thread *, bool takes_libraries);

/* Returns whether a text begins with a prefix. */
static inline bool
image_begins(const char *text, const char *prefix)
{
	return strncmp(text, prefix, strlen(prefix)) == 0;
}

#endif
