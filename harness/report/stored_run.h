/* Reads back what a run left in the store: history.edn, results.edn and messages.jsonl. */
#ifndef STORED_RUN_H
#define STORED_RUN_H

#include "harness/explain/finding.h"
#include "harness/explain/trace.h"
#include "harness/run/workload/workload.h"

#define STORED_CAUSE    "cause.txt"    /* only of a run with which experiments were made */
#define STORED_REPLAY   "replay.json"  /* only of a simulation */
#define STORED_SCENARIO "scenario"     /* only of a run from a scenario: a copy that no later run replaces */
#define STORED_SLOW_KEY "slow-network" /* in test.json, if the evidence `is_slow` */

/* Zero-initialise before use. */
struct stored_run {
	const struct workload *workload;
	struct history history;      /* the results live in its arena, too */
	const struct value *results; /* an empty map if the run has crashed */
	struct trace trace;
	const char *cause;                   /* NULL: none is stored */
	const struct value *replay, *source; /* STORED_REPLAY and SOURCE_FILE; NULL: it is missing or damaged */
	struct maelstrom_run *maelstrom;     /* NULL: eddy has stored the run */
	bool is_slow;                        /* as in struct evidence */
};

/*
 * Reads the run in this directory. The workload is known from the directory's path, <store>/<workload>/<time>, unless
 * it is given, or the results are those of one outside the tree. Returns false, with one line in `error`, if a file is
 * missing or cannot be understood. Only the cause and messages.jsonl may be missing.
 *
 * A run of the real Maelstrom gets the results of eddy's checkers (harness/maelstrom/maelstrom_run.h).
 */
bool stored_run_read(struct stored_run *, const char *directory, const struct workload *, struct buffer *error);
void stored_run_free(struct stored_run *);
/* Notes in the user's cache that eddy wrote this STORED_REPLAY into the folder. It ignores a cache that it cannot
 * write. */
void stored_run_note_own(const struct value *replay, const char *directory);
/* Returns whether the cache has that note for the run, so that its command is one that this user gave. */
bool stored_run_is_own(const struct stored_run *, const char *directory);
/* Returns what an explanation needs. It points into the run. */
struct evidence stored_run_evidence(const struct stored_run *);

/* The workload of that name, or NULL. For a folder it is one that can only explain results (outside.h). */
const struct workload *stored_run_workload(const char *name);

#endif
