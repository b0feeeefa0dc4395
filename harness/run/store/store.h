/*
 * Stores the results of a run in <store>/<workload>/<time>/: history.edn,
 * which Jepsen's own checkers can read, results.edn, results.json, facts.edn, node-logs/,
 * messages.jsonl, states.jsonl, jepsen.log, history.txt, elle/ if transactions
 * formed cycles, and node-files/ if traced nodes wrote any. The links
 * <store>/latest and <store>/<workload>/latest point to the newest run, and so
 * does <store>/current, which Jepsen makes when a run begins.
 *
 * A run that crashed has STORE_CRASH in place of results: {"node": its name or null, "how": one line for people,
 * "by-itself": whether the node exited or died of a signal, "hung": whether a simulated turn did not end,
 * "operations": how many lines the history has}. It also has "not-started" if the system could not start the node,
 * and STORE_UNDECIDED if the end proves no bug, so that the verdict is unknown.
 */
#ifndef STORE_H
#define STORE_H

#include <stdio.h>

#include "harness/run/run.h"
#include "harness/run/test.h"

#define STORE_CRASH     "crash.json"
#define STORE_UNDECIDED "undecided"
/* The names of the variables that real nodes had, and that a simulation would withhold (withheld_list()). */
#define STORE_VARIABLES "variable-names.txt"
#define STORE_CANCELLED "cancelled" /* an empty file: a sweep has begun this run, but ended without counting it */
#define STORE_NAME_MAX  48          /* bytes of the name of a run's folder */

struct store;

/*
 * Creates the directories, and opens the logs unless the options say `results_only`. Returns NULL, with one line in
 * `error`, if that fails.
 */
struct store *store_open(const struct test_options *, struct buffer *error);
/* Moves the links to the run whose folder has this name. It reports failure alike. */
bool store_point_at(const struct test_options *, const char *name, struct buffer *error);
/* From now on, store_open() in this process copies the name of each new folder to this place, unless it is NULL. */
void store_note_names(char name[STORE_NAME_MAX]);
/* Puts STORE_CANCELLED into the folder of this name. It reports failure alike. */
bool store_cancel(const struct test_options *, const char *name, struct buffer *error);
/* Returns the path of the run's directory, which lives as long as the store. */
const char *store_path(const struct store *);
/* Return messages.jsonl, states.jsonl, jepsen.log and history.txt, which store_finish() closes. */
FILE *store_messages(struct store *);
FILE *store_states(struct store *);
FILE *store_jepsen_log(struct store *);
FILE *store_history_txt(struct store *);
/* Sets `path` to the path of a node's log. */
void store_node_log(const struct store *, const char *node, struct buffer *path);
/* Writes the facts of a run that has results (stored_facts.h). It reports failure like store_finish(). */
bool store_facts(struct store *, const struct run *, const struct test_options *, struct buffer *error);
/*
 * Writes the history and the results. Returns false, with one line in `error`, if any file could not be written
 * completely.
 */
bool store_finish(struct store *, const struct run *, struct buffer *error);
/*
 * Linked nodes share eddy's memory, and the damage may show only after their run. So if this process crashes before the
 * next call, the folder loses its verdict and gets STORE_CRASH.
 */
void store_distrust(const struct store *);
/* Frees the store. NULL is allowed. */
void store_close(struct store *);

/* Returns the workload after which the folder above a run is named, or NULL. */
const struct workload *store_workload_of(const char *run);

#endif
