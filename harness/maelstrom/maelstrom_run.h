/*
 * Reads a folder that the real Maelstrom has stored into the data that eddy's own runs have. It writes nothing, and
 * starts no program.
 *
 *	jepsen.log    -> flags, exceptions, unreadable lines  maelstrom_log.h, maelstrom_flags.h, incidents.c
 *	net-journal   -> counts, answers, trace               fressian.h, net_journal.h, survey.h
 *	history.edn   -> operations with nodes and clients    playback.h
 *	results.edn   -> Maelstrom's own results              comparison.h
 */
#ifndef MAELSTROM_RUN_H
#define MAELSTROM_RUN_H

#include "harness/run/run.h"
#include "maelstrom_flags.h"
#include "survey.h"

/* It points into itself, so do not move it. All texts and values are in the arena of the history. */
struct maelstrom_run {
	const char *folder;
	bool has_flags;       /* otherwise the test has the defaults, and only its workload is known */
	bool has_all_answers; /* each operation fits its messages in the journal */
	struct maelstrom_flags flags;
	struct options options;
	struct maelstrom_log log;
	struct survey survey;
	int64_t origin;                 /* time 0 of the history, on the clock of the journal */
	const struct value *late_reply; /* a service's message to a stopped node, if that has crashed Maelstrom */
	const char *hidden_error;       /* a clause that quotes the first error of a node that was killed; or NULL */

	/* What could not be read is among the warnings of its history. Its remarks have no times. */
	struct run run;
	const struct value *theirs; /* Maelstrom's results; NULL: there are none */
	const struct value *ours;   /* eddy's by the same rules, after maelstrom_run_judge() */
	struct facts our_facts;     /* what these were written from */
	struct judging our_judging;
};

/* Returns whether the real Maelstrom has stored a run in this folder. */
bool maelstrom_run_is_in(const char *folder);
/*
 * Reads such a folder. The workload, which may be NULL, counts if the folder has no flags. Returns false, with one line
 * in `error`, if there is no history that can be read. Call maelstrom_run_free() in either case.
 */
bool maelstrom_run_read(struct maelstrom_run *, const char *folder, const struct workload *, struct buffer *error);
/* Reads only its log, its flags and Maelstrom's results. Call maelstrom_run_free() afterwards. */
void maelstrom_run_open(struct maelstrom_run *, const char *folder);
/*
 * Returns the map in the results.edn of any run, in the arena, or NULL. If the file is there but has none, it sets
 * `why`, unless that is NULL.
 */
const struct value *maelstrom_results_read(struct arena *, const char *folder, const char **why);
/* Reads its messages into an empty trace. */
void maelstrom_run_trace(struct maelstrom_run *, struct trace *);
void maelstrom_run_free(struct maelstrom_run *);

/* ---- maelstrom_judge.c ---- */

/*
 * Sets `ours`, which is the verdict of every command. The run gets the same results, unless only eddy's own rules find
 * a failure: then it gets that. As in Maelstrom, a violation of the protocol changes `ours` only if the test is strict.
 */
void maelstrom_run_judge(struct maelstrom_run *);

/* ---- incidents.c, for maelstrom_run_read() ---- */

/* Adds a violation of the protocol for each line after which Maelstrom has ignored a node. */
void incidents_add_cutoffs(struct maelstrom_run *);
/* Adds one for each reply in the journal that has the src and the dest of its request. It needs the `origin`. */
void incidents_add_unswapped(struct maelstrom_run *);
/* Gives the operations the exceptions that the log has for them, if they lack those. */
void incidents_add_thrown(struct maelstrom_run *);
/* Reads the ends of the nodes' logs, and sets the run's mishap or `late_reply` if they explain a crash. */
void incidents_add_crash(struct maelstrom_run *);

#endif
