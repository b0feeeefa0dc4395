/*
 * Lets TLC, the model checker for TLA+, search for a behaviour of a specification that explains the steps of a run.
 * The specification extends examples/specs/Steps.tla, which reports how far the search has come.
 */
#ifndef TLC_H
#define TLC_H

#include "harness/shell/process_pool.h"
#include "steps.h"

#define TLC_VARIABLE "TLA2TOOLS" /* names tla2tools.jar */
#define TLC_FOLDER   "tlc"       /* in the folder of a run: the trace, and TLC's configurations and logs */
#define TLC_TRACE    "trace.ndjson"
#define TLC_LIMIT_S  1800 /* of one search */

#define TLC_ADVICE                                                                                               \
	"Download tla2tools.jar, version 1.8.0 or later, from https://github.com/tlaplus/tlaplus/releases, and " \
	"set " TLC_VARIABLE " to its path"

/* What all searches share. The paths are absolute, and in the arena. */
struct tlc {
	struct arena arena;
	const char *jar;
	const char *library;  /* examples/specs */
	const char *module;   /* the file of the specification */
	const char *settings; /* the text of the .cfg beside that; "" if there is none */
	bool is_users;        /* the module is not from the library */
};

/*
 * Finds Java, TLC and the specification, which is a file or the name of one in the library. Returns false, with the
 * cause and the remedy in `error`. Free the arena in either case.
 */
bool tlc_find(struct tlc *, const char *specification, struct buffer *error);

enum tlc_outcome { TLC_ACCEPTED, TLC_REJECTED, TLC_VIOLATED /* an invariant of the user */, TLC_FAILED };

/* One search. Its texts and values are in the arena of struct tlc. */
struct tlc_search {
	/* Set by the caller. */
	const char *folder;  /* of the run */
	const char *nodes;   /* from tlc_prepare() */
	size_t lines;        /* so many steps are to be explained */
	const char *without; /* a rule that is removed; NULL: none is */

	/* Set by tlc_run(). */
	enum tlc_outcome outcome;
	const char *log;     /* the path of TLC's output */
	size_t line;         /* TLC_REJECTED: of the first step that is not explained, from 1. Otherwise 0 if unknown */
	size_t sent;         /* TLC_REJECTED: so many of its messages are explained */
	const char *trouble; /* TLC_VIOLATED and TLC_FAILED: what went wrong, in whole lines */
	/* The nearest miss at that place: two maps with the same keys. NULL: nothing could be compared. */
	const struct value *of_program, *of_specification;
	const struct value *rules; /* a map from their names to sentences */
	const struct value *notes; /* further sentences about that step */

	struct job job;
};

/*
 * Makes TLC_FOLDER anew in the folder of a run, and writes the trace there. Returns the set of nodes in TLA+, or NULL
 * with one line in `error`.
 */
const char *tlc_prepare(struct tlc *, const char *folder, const struct steps *, struct buffer *error);
/* Does these searches, on all processors. A signal ends eddy. */
void tlc_run(struct tlc *, struct tlc_search *, size_t count);
/* Removes TLC_FOLDER again. */
void tlc_clean(struct tlc *, const char *folder);

#endif
