/*
 * Failure signatures: a few words that say how a run failed, to compare it with
 * other runs. They are precise enough to tell apart two bugs that the same
 * checker finds: a lost write is not a stale read.
 */
#ifndef FAILURE_H
#define FAILURE_H

#include "harness/cluster/watchdog.h"
#include "harness/run/run.h"

#define FAILURE_MAX 512 /* bytes, with the NUL; words that do not fit are left out */

#define FAILURE_ERROR_IN_C "error-in-c" /* the section for what a checked build has found */

/*
 * Sets `failure` to the signature of a run: the sections of its results that are not valid, each with the kind of
 * error, the gravest first. For example "workload:lost-at-some protocol:dest-is-not-there", "workload:lost-update",
 * "liveness:write" or "crash:exited-with-status-2:panic-no-leader crash:at:raft.go:12". It is empty if the run is
 * valid, if only :stats is not, or if data has leaked into it.
 */
void failure_of_run(char failure[FAILURE_MAX], const struct run *);
/*
 * Earlier releases knew a crash only by the node's last line, and their scenarios and stores have that signature. This
 * sets `failure` to it, or empties it if no node has crashed.
 */
void failure_of_last_words(char failure[FAILURE_MAX], const struct run *);
/*
 * Does failure_of_run() for a run that ended its process with EXIT_CRASH or 128 + a signal, under watchdog_report_to().
 * `output` is what the linked-in nodes wrote to stderr.
 */
void failure_of_end(char failure[FAILURE_MAX], int status, enum watchdog_finding, const char *output);
/*
 * Returns whether `other` is the same failure: it has the first word of `failure`, and no words that `failure` lacks.
 * All words of the section liveness count as one, and beside a mere stall the workload may have words of its own.
 * A register's false error, or a cas of another value, also counts as a lost write or a stale read, and the reverse.
 */
bool failure_is_same(const char *failure, const char *other);
/* Returns whether the first of some words, the gravest failure, is of the section liveness. */
bool failure_is_stall(const char *words);
/* Returns whether such a failure breaks its run off, as a crash does. */
bool failure_ends_run(const char *failure);
/* Returns whether it is a storm, or a turn that sends or calls the system without end. */
bool failure_is_flood(const char *failure);
/* Returns whether a text is a signature, or "valid". */
bool failure_is_signature(const char *text);
/*
 * Returns whether a failure includes the first word of a recorded signature. Checkers may have learned to find more
 * since. `roughly` compares only sections, for signatures whose kinds had other names.
 */
bool failure_is_as_recorded(const char *failure, const char *recorded, bool roughly);
/* Returns whether a section of the results ("availability") is in the signature. */
bool failure_has(const char *failure, const char *section);

/*
 * Sets `is_slow` in the facts whose errors only say that something came late or never. Beside its facts, the run needs
 * only its history, its workload and `final_from`.
 */
void failure_mark_slow(struct run *);
/* Returns whether a node has answered a client that had given up, and no fault excuses that. */
bool failure_has_late_reply(const struct run *);

#endif
