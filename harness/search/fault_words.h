/* The faults of a scenario in plain words. */
#ifndef FAULT_WORDS_H
#define FAULT_WORDS_H

#include "harness/explain/trace.h"
#include "scenario.h"

/*
 * Returns what happens at the start of a fault with this index among the scenario's events, in the arena: "n1 is
 * killed, right after it sent vote_ok to n0; the restart is at 3.100 s". The trace is of a run of the scenario, and may
 * be empty. `stopped_ns` says when that run last stopped each kind of fault (struct rerun), and may be NULL.
 */
const char *fault_words(
    struct arena *, const struct scenario *, size_t event, const struct trace *, const int64_t *stopped_ns);

#endif
