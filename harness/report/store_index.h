/* index.html of the store: a list of its runs, which links to their pages. */
#ifndef STORE_INDEX_H
#define STORE_INDEX_H

#include <glob.h>

#include "recording.h"

#define INDEX_SHRUNK "minimised" /* the folder of a store that has its shrunk runs; it is a store of its own */
#define INDEX_RUNS   1000        /* the newest ones are listed */

/* Writes test.json into a run's folder: what was tested, the command that repeats it, and what came out. */
void index_entry_write(const struct recording *, FILE *);
/* Returns the test.json in a run's folder, or NULL. */
const struct value *index_entry_read(struct arena *, const char *run);
/* Returns the verdict that the test.json in a run's folder names, or NULL. */
const char *index_verdict(struct arena *, const char *run);
/*
 * Lists the runs and the shrunk runs in <store>/index.html, the newest first, but a shrunk run below its original.
 * Returns false, with one line in `error`, if the file could not be written. A run without test.json is listed by its
 * results.edn and its log, as are Maelstrom's.
 */
bool index_write(const char *store, struct buffer *error);
/*
 * Writes that list for `eddy serve`, which also has a page for each of Maelstrom's runs. The folder of one workload may
 * take the place of the store.
 */
void index_serve(const char *store, FILE *);
/* Writes the page of a run that the list calls cancelled. */
void index_write_cancelled(const char *folder, FILE *);
/* Finds the folders of all runs in the store but the shrunk ones, the newest first. Free them with globfree(3). */
void index_find_runs(const char *store, glob_t *runs);

#endif
