/* What a simulation needs of a stored run with real processes, Maelstrom's or eddy's: its test, and how it failed. */
#ifndef REAL_RUN_H
#define REAL_RUN_H

#include "harness/cluster/cluster.h"
#include "harness/run/judge/failure.h"
#include "harness/shell/shell_words.h"

struct real_run {
	struct shell_words flags;  /* for `eddy sim`, without the program and the seed */
	const char *bin;           /* as it was typed; NULL: it is not known */
	struct shell_words args;   /* of the program, for a simulation: with an empty --data-dir */
	struct shell_words typed;  /* the same as they were */
	const char *variables;     /* names from withheld_list(); NULL or empty: none is known */
	int64_t first_ns, last_ns; /* when it began and ended, since 1970; 0: that is not known */
	bool has_failed;           /* in a known way */
	bool is_only_ignored;      /* it is valid, but Maelstrom ignored a node after a late reply */
	char failure[FAILURE_MAX]; /* its signature, which is empty if only too little has succeeded */
};

/* Returns whether a folder has a run of either harness. That of eddy may also be a simulation. */
bool real_run_is_in(const char *folder);
/* Returns the folder. But a link `latest` that leads to a simulation stands for the newest real run beside it. */
const char *real_run_meant(struct arena *, const char *folder);
/* Reads it into the arena, and starts no program. Returns false with one line in `error`, also for a simulation. */
bool real_run_read(struct real_run *, struct arena *, const char *folder, struct buffer *error);
/*
 * Returns lines, in the arena, on what else can explain its failure than a bug (node_data.h), or NULL. The options are
 * those of its simulation.
 */
const char *real_run_caveats(struct real_run *, struct arena *, const char *folder, const struct cluster_options *);

#endif
