/* What the files that test one program on its challenges share. */
#ifndef MARKING_H
#define MARKING_H

#include "glomers.h"

/* A test that the program has already taken. */
struct taken_test {
	const struct test_case *test;
	struct glomers_run run;
	const struct taken_test *next;
};

struct marking {
	const struct entrant *entrant;
	struct arena *arena;
	const char *out;
	const char *not_simulated; /* why all runs are in real time; NULL: they need not be */
	const char *warnings;      /* of the checked build and of the compiler, after a failure */
	struct junit junit;
	const struct glomers *glomers;
	const struct taken_test *taken;
	int locks[GLOMERS_CHALLENGES_MAX]; /* descriptors; 0: there is none yet */
};

/* What has come of a challenge. */
struct mark {
	const struct challenge *challenge;
	/* Up to the first that is not valid. That of our node follows those of all marks, if it has a folder. */
	struct glomers_run runs[GLOMERS_TESTS_MAX + 1];
	int count;
	const struct glomers_run *last; /* of the marks */
	struct ranked_list findings;    /* beside the result */
	const char *error_in_c;         /* the folder of a run of the checked build that has one; NULL: there is none */
	const char *checked;            /* otherwise what that build has to say of valid runs, as lines */
	bool valid;                     /* all runs are */
	bool lacks_verdict;             /* the last run is unknown, or has not started the program */
	bool at_a_glance;               /* it has failed in its first seconds */
	const char *why;                /* it has failed; NULL: it has passed */
};

/* ---- glomers_mark.c ---- */

/* Returns why the built program is missing, or NULL. Sets `not_simulated` if it can only run in real time. */
const char *marking_check_program(struct marking *);
/*
 * Returns whether the program has a checked build that can be simulated. Without the tracer, only a node on the runtime
 * can. The runs that give the result never use it.
 */
bool marking_build_checked(const struct entrant *);
/* Waits until no other eddy tests this challenge in the same folder. The lock ends with the process. */
void marking_lock(struct marking *, const struct challenge *);
/* Returns the folder for a challenge's run of some kind. They are counted from 0. */
const char *marking_folder(const struct marking *, const struct challenge *, const char *kind, int index);
/*
 * Runs the tests of a challenge, and `with_ours` also our own node. It prints nothing. A test with the same flags as an
 * earlier one is not run again, but only judged by its own bounds.
 */
const struct mark *marking_run(struct marking *, const struct challenge *, bool with_ours);
/*
 * For a program that has failed an easier challenge: simulates the short test of the line `entry`. Returns whether the
 * program gives wrong answers in it, crashes, or floods the network. Returns false if the whole test costs nothing.
 */
bool marking_denies_entry(struct marking *, const struct challenge *);
/* Returns the finding by which eddy's own verdict differs from a pass, or NULL. */
const struct ranked *mark_objection(const struct mark *);

/* ---- glomers_probe.c ---- */

/*
 * Asks the program which workloads it answers, and leaves only their challenges in `chosen`. Returns what it has
 * learnt about the others. With `may_use_real_time` it asks again in real time if the simulation finds no workload.
 */
struct glomers_doubt marking_probe(struct marking *, const struct challenge **chosen, bool may_use_real_time);
/* Returns the finding of a run that is not valid in one line, or else `otherwise`. */
const char *marking_finding(const struct marking *, const struct glomers_run *, const char *otherwise);

#endif
