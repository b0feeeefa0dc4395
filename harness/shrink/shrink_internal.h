/*
 * What the modules of shrinking share. shrink_steps.h has those that decide what to try, attempts.c and rerun_workers.c
 * run it, scenario_edit.c makes the smaller scenarios.
 */
#ifndef SHRINK_INTERNAL_H
#define SHRINK_INTERNAL_H

#include "harness/explain/finding.h"
#include "shrink.h"

/* When the operations were invoked that witness a failure (finding.h). */
struct witnesses {
	int64_t times[FINDING_OPS];
	size_t count;
};

/* Returns those of a run that the workload's checker has rejected. Any other run has none. */
struct witnesses witnesses_of(const struct run *, const struct test_options *);
/* Returns whether an operation of that run is one of them. */
bool witnesses_have(const struct witnesses *, const struct listed_op *);

/*
 * The parts of a scenario that is being made smaller. The operations are those of the main phase, then of the liveness
 * phase, then of the final phase.
 */
struct parts {
	struct options options;
	struct op_list operations; /* with `lists_finals` unset: see parts_list_finals() */
	struct fault_list faults;
	struct choice_list choices;
	struct arena *arena; /* for what changed faults point to */
	bool drawn;          /* the lists are not used: operations and faults are drawn from the seed */
};

/* Copies the parts of a recorded scenario. The arena must live as long as they and all that are made from them. */
struct parts parts_of(const struct scenario *, struct arena *);
struct parts parts_copy(const struct parts *);
void parts_free(struct parts *);
/* Appends them as the text of a scenario. */
void parts_write(struct buffer *, const struct parts *);
/* Does scenario_parse() on that text, so the scenario shares nothing with them. */
bool parts_to_scenario(const struct parts *, struct scenario *, struct buffer *error);

/*
 * The lists that can be shortened: the operations of the main phase; their keys, if the workload tells them; the
 * faults, each a start with its stop; the nodes that faults strike, where they are several; the choices; and the
 * workers, of which each node always has the same number.
 */
enum part { PART_OPS, PART_KEYS, PART_FAULTS, PART_TARGETS, PART_CHOICES, PART_WORKERS };

/* Returns the length of a list; for workers, how many each node has. */
size_t parts_count(const struct parts *, enum part);
/* Returns the key of an operation, or NULL. Two operations have the same key if the same read would check them. */
const struct value *parts_key(struct arena *, const struct parts *, size_t index);
/* Returns the time of the last operation or fault event of the main phase; 0 if there is none. */
int64_t parts_last_event(const struct parts *);
/* Returns whether operations of the liveness phase are listed. */
bool parts_list_probes(const struct parts *);
/* Returns whether the operations of the final phase are listed: `lists_finals` of op_list.h. */
bool parts_list_finals(const struct parts *);

/*
 * These functions return a smaller scenario, and leave the old one as it is. Free each with parts_free().
 *
 * parts_keep() shortens one list to the items for which `keep` is true. parts_without_node() removes a node with its
 * workers. parts_continuing() lets the workload continue after the main
 * phase, and removes the listed operations of the liveness phase (`probes`) and of the final phase (`finals`).
 * parts_without_range() leaves out the items in [begin, end). parts_from() leaves out the main phase between two times,
 * and moves what follows forward. parts_until() ends the main phase at an earlier time, and moves the final operations
 * forward by as much.
 */
struct parts parts_keep(const struct parts *, enum part, const bool *keep);
struct parts parts_without_node(const struct parts *, int node);
struct parts parts_continuing(const struct parts *, bool probes, bool finals);
/* Ends all faults with the main phase, and prolongs that to include the listed operations of the liveness phase. */
struct parts parts_joining_probes(const struct parts *);
struct parts parts_without_kinds(const struct parts *, unsigned kinds); /* a set of FAULT_BIT */
struct parts parts_without_range(const struct parts *, enum part, size_t begin, size_t end);
struct parts parts_from(const struct parts *, int64_t begin, int64_t end);
struct parts parts_until(const struct parts *, int64_t end);

#endif
