/* Reads back the test of a stored simulation, so that it can run again. */
#ifndef STORED_TEST_H
#define STORED_TEST_H

#include "scenario.h"

/* Returns the latest run if the folder is a store, and otherwise the folder itself. */
const char *stored_test_folder(struct arena *, const char *folder);

/*
 * Fills a zeroed scenario from a run's `replay` (harness/report/stored_run.h), and changes to the directory in which
 * that run was started. For a run from a seed the scenario has only options. Returns false, with one line in `error`,
 * if the run cannot be repeated. Call scenario_free() in either case.
 */
bool stored_test_read(struct scenario *, const struct value *replay, struct buffer *error);

#endif
