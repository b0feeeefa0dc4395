/* Reads back the test of a stored simulation, so that it can run again. */
#ifndef STORED_TEST_H
#define STORED_TEST_H

#include "harness/report/store_index.h"
#include "scenario.h"

#define STORED_TEST_DEFAULT "store" /* the store for the run on a terminal's screen, if the options name none */
#define STORED_TEST_SHRUNK  INDEX_SHRUNK

/*
 * Returns the folder of the newest run in a store, which may be a shrunk one. For NULL it returns the failure that was
 * last shown here (last_failure.h), unless STORED_TEST_DEFAULT has a newer run.
 */
const char *stored_test_latest(struct arena *, const char *store);
/* The same for a command that opens the run. It warns if the user has seen a later failure. */
const char *stored_test_meant(struct arena *, const char *store);
/* Returns the store that has the run of stored_test_latest(NULL). */
const char *stored_test_default(struct arena *);

/* Returns the latest run if the folder is a store, and otherwise the folder itself. */
const char *stored_test_folder(struct arena *, const char *folder);

/*
 * Fills a zeroed scenario from a run's `replay` (harness/report/stored_run.h), and changes to the directory in which
 * that run was started. For a run from a seed the scenario has only options. Returns false, with one line in `error`,
 * if the run cannot be repeated. Call scenario_free() in either case.
 */
bool stored_test_read(struct scenario *, const struct value *replay, struct buffer *error);

#endif
