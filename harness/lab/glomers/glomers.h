/*
 * The Gossip Glomers: challenges on which any program for Maelstrom is marked, without a student's folder. The file
 * workloads/lab-kit/glomers has all that is special to them. Its words are quoted as in a shell:
 *
 *	control NAME FLAGS BOUND              like `workload`, but for one that no challenge has
 *	workload NAME FLAGS BOUND             a program knows this workload if it replies to what the bound counts
 *	challenge NAME TITLE NODE ARGUMENTS   a challenge of the last workload, and our node for it
 *		takes --topology              the user may give this flag to the lines that follow
 *		mark TITLE FLAGS BOUNDS       a run that decides the mark; the figures are those of the first one
 *		glance SECONDS                the first mark is tried for so long first; see glomers_run_glance()
 *		entry FLAGS                   makes a short test of the first mark; see marking_denies_entry()
 *		search TITLE FLAGS            a sweep or swarm behind the mark, which decides nothing
 *		                              with --as-maelstrom it repeats a mark, and counts the seeds that pass
 *		beyond TITLE FLAGS            a search that asks for more than the challenge does
 *		costs largest                 a pass shows where most of its messages and its time go
 *		note TEXT                     what the mark does not say
 *
 * Each run is a command of eddy's in a process of its own, so the user can type the same.
 */
#ifndef GLOMERS_H
#define GLOMERS_H

#include "harness/cli/cases/case_judge.h"
#include "harness/lab/student/submission.h"
#include "harness/report/junit.h"
#include "harness/report/record.h"
#include "harness/screen/screen.h"
#include "harness/shell/shell_words.h"
#include "repository.h"

#define GLOMERS_PAGES "https://fly.io/dist-sys/"

#define GLOMERS_NOT_REACHED "not reached" /* a result on the scoreboard */

/* In the folder of a command. */
#define GLOMERS_OUTPUT  "output.txt"
#define GLOMERS_FIGURES "figures.edn" /* of our node */

#define GLOMERS_CHALLENGES_MAX 32
#define GLOMERS_TESTS_MAX      5 /* marks or searches of one challenge */
#define GLOMERS_COSTS          3 /* figures on the scoreboard */

/* A line `mark`, `search` or `beyond`. */
struct challenge_test {
	const char *title; /* may be empty */
	const struct test_case *run;
	bool is_beyond;
};

struct challenge {
	const char *name, *title;
	const struct test_case *probe; /* the line `workload`, which its challenges share */
	char *const *node;             /* our node and its arguments; the list ends with NULL */
	struct challenge_test marks[GLOMERS_TESTS_MAX], searches[GLOMERS_TESTS_MAX];
	int mark_count, search_count;
	const char *glance_s;          /* NULL: it has no glance */
	const struct test_case *entry; /* NULL: it is always reached */
	bool shows_costs, takes_topology;
	const char *note; /* NULL: none */
};

struct glomers {
	struct challenge challenges[GLOMERS_CHALLENGES_MAX];
	int count;
	const struct test_case *control; /* the line `control` */
};

/* The program that is marked. Of the submission only the flags count: it has no lab and no folder. */
struct entrant {
	const struct submission *submission;
	const char *bin;
	char *const *arguments;           /* the list ends with NULL */
	char *const *variables;           /* for --env; likewise */
	char *const *flags;               /* the user's that may change a result, without --topology; likewise */
	const char *topology;             /* NULL: the default */
	bool is_brief;                    /* nobody reads its screens, so no run is shrunk; glomers_score() sets this */
	bool is_checked;                  /* it is in C, and has a checked build; glomers_mark() sets this */
	bool real;                        /* it runs in real time, even if it could be simulated */
	int search_s;                     /* real time for each search; 0: there are none */
	int message_limit;                /* of each simulation; 0: the default */
	int init_timeout_s, turn_limit_s; /* likewise */
};

/* ---- glomers.c ---- */

/*
 * Reads the challenges into the arena. Those that take a topology get this one in their flags and their title, unless
 * it is NULL. Exits with a message if the file is missing or has a mistake.
 */
const struct glomers *glomers_load(struct arena *, const char *topology);

/* ---- glomers_run.c ---- */

/* What has come of one command. All of it is in the submission's arena. */
struct glomers_run {
	const char *command;          /* quoted for a shell */
	const char *again;            /* the same with its store */
	const char *folder;           /* its store; NULL: the command has not run */
	const struct test_case *test; /* NULL: it is a search, or a run of our node */
	struct job job;
	struct record record;
	const char *not_simulated; /* why it ran in real time; NULL: it was simulated */
	const char *undecided;     /* the store of that simulation, if it shows a loop; otherwise NULL */
};

/*
 * Simulates only the first seconds of a test. Returns whether they show an anomaly that no later operation could make
 * good. Then the user need not wait for the rest.
 */
bool glomers_run_glance(
    struct glomers_run *, const struct entrant *, const struct test_case *, const char *seconds, const char *folder);
/*
 * Runs the program once, in a new folder. It is simulated, unless `not_simulated` says why not. `own` are further
 * flags, or NULL, which the command for people leaves out.
 */
struct glomers_run glomers_run_once(
    const struct entrant *, const struct test_case *, const char *own, const char *folder, const char *not_simulated);
/* Simulates a test that is likely to pass, for the scoreboard. It stores only the results, unless the run fails. */
struct glomers_run glomers_run_lean(const struct entrant *, const struct test_case *, const char *folder);
/*
 * Simulates the marks of a challenge, and then our own node if there is a folder for it, `jobs` at a time. `folders`
 * ends with NULL, and `runs` gets a run for each. All runs behind the first mark that is not passed are stopped and
 * removed, and have no `folder`. So the outcome is that of running them in order. Nothing runs any more on return.
 */
void glomers_run_together(
    struct glomers_run runs[], const struct entrant *, const struct challenge *, const char *const folders[]);
/* Returns a simulation as it is, or a run in real time if the simulation could not decide the test. */
struct glomers_run glomers_run_settle(const struct entrant *, const struct glomers_run *simulated);
/* Simulates our own node on the first mark of a challenge. */
struct glomers_run glomers_run_ours(const struct entrant *, const struct challenge *, const char *folder);
/* Returns the command of that simulation, quoted for a shell. */
const char *glomers_command_of_ours(const struct submission *, const struct challenge *);
/* Returns the user's command for this program on one challenge, or with NULL on all. It is quoted for a shell. */
const char *glomers_command_for(const struct entrant *, const struct challenge *);
/* Does c_review_run() for the whole of a test. Returns whether `folder` now has a run with an error in C. */
bool glomers_run_review(const struct entrant *, const struct test_case *, const char *folder);
/* Does a search, until a run fails or its time is up. With a `known` kind of finding, it looks only for graver ones. */
struct glomers_run glomers_run_search(
    const struct entrant *, const struct test_case *, const char *known, const char *folder);

/* ---- glomers_verdict.c ---- */

/* Returns whether a run is valid, and keeps the bounds of its test. */
bool glomers_passes(const struct test_case *, const struct record *);
/* Returns whether a node has broken a rule of the protocol that Maelstrom lets pass. The results may be NULL. */
bool glomers_has_violations(const struct value *results);
/* Returns whether a limit on messages has ended the run. */
bool glomers_has_too_many_messages(const struct record *);
/* Returns the flood that has cut a run short (flood_result.h), or NULL. */
const struct value *glomers_flood(const struct record *);
/* Returns whether a node has ended by itself while clients were at work. */
bool glomers_has_crashed(const struct record *);
/* Returns whether one of eddy's own limits has ended it, and no bound of the test. */
bool glomers_lacks_verdict(const struct test_case *, const struct record *);
/* Returns whether a run that no budget has ended has the verdict unknown. It neither passes nor fails a challenge. */
bool glomers_is_unknown(const struct record *);
/* Returns how the run of a mark has ended, as words that follow "the test". They may be in the arena. */
const char *glomers_verdict_words(struct arena *, const struct test_case *, const struct record *);

/* ---- glomers_figures.c ---- */

#define GLOMERS_MESSAGES "servers.msgs-per-op" /* the name of a figure */

/* Returns a map from the names of the figures that are shown to their numbers. The run must have results. */
const struct value *glomers_figures_of(struct arena *, const struct glomers_run *);
/* Sets the messages per operation, and the median and the maximum latency, as text. NULL: the results lack one. */
void glomers_costs_of(struct arena *, const struct value *results, const char *costs[GLOMERS_COSTS]);
/* Prints the figures of the program beside those of our node, and the bounds. */
void glomers_figures(struct arena *, const struct challenge *, const struct value *theirs, const struct value *ours);
/* Returns a line for each bound of the case, with the figure of the results unless they are NULL; NULL: it has none. */
const char *glomers_bounds(struct arena *, const struct test_case *, const struct value *results);
/* Returns in words which bounds of the case the results miss, or NULL if they keep all. */
const char *glomers_missed(struct arena *, const struct test_case *, const struct value *results);

/* ---- glomers_ours.c ---- */

/* Returns the figures of a run of our node, and keeps them in its folder. Returns NULL if it has no results. */
const struct value *glomers_ours_keep(const struct submission *, const struct challenge *, const struct glomers_run *);
/* Returns the figures in this folder, if the same build of eddy has made them with the same command. Otherwise NULL. */
const struct value *glomers_ours_recall(const struct submission *, const struct challenge *, const char *folder);

/* ---- glomers_explain.c ---- */

/*
 * Adds to an empty screen why a valid run misses a bound of its case, or else why a node was ignored or clients timed
 * out, and returns whether any of that is so. Otherwise it explains the first failed operation if there are many, or
 * else the first error 13.
 */
bool glomers_explain(struct arena *, const struct glomers_run *, struct screen *);

/* ---- glomers_costs.c ---- */

/*
 * Prints the largest costs of a run that has passed, if the challenge shows them. Otherwise it prints a note if the
 * nodes go on repeating what has been answered.
 */
void glomers_costs(struct arena *, const struct challenge *, const struct glomers_run *);

/* ---- glomers_trim.c ---- */

/*
 * Leaves only the output and the results, less than 10 MB in all, in the folders of `out` whose names begin with
 * `prefix`. The folder `spared`, which may be NULL, stays whole.
 */
void glomers_trim(struct arena *, const char *out, const char *prefix, const char *spared);

/* ---- glomers_mark.c ---- */

/*
 * Marks the program on the challenge `stage`, on all parts of one ("3"), or with NULL on those of the workloads that it
 * knows. Prints the outcome, and returns an exit status.
 */
int glomers_mark(struct entrant *, const char *stage);

/* Fills a zeroed list with the challenges that `stage` names, or with all. Exits if the user's words fit none. */
void glomers_choose(const struct entrant *, const struct glomers *, const char *stage, const struct challenge **chosen);
/* Creates the folder for the results, and returns it. */
const char *glomers_create_out(const struct submission *);

/* ---- glomers_score.c ---- */

/* Why a program has no result for some challenge, although it may be meant for one. */
struct glomers_doubt {
	enum glomers_doubt_kind {
		DOUBT_NONE,
		DOUBT_NO_NODE,       /* it exits with 0 and never answers init, or is a library */
		DOUBT_NO_BUILD,      /* it does not compile */
		DOUBT_NO_START,      /* it crashes or hangs before it answers init */
		DOUBT_WORKLOAD,      /* it crashes on the workload of `challenge`, and not as it does on any request */
		DOUBT_ANY_CHALLENGE, /* it answers no workload, and crashes or violates the protocol */
	} kind;
	const char *finding;               /* one line, with the error that the program printed */
	const struct challenge *challenge; /* whose test shows the finding; NULL: any does */
};

/* What has come of a program. Its texts are in the submission's arena. */
struct glomers_scores {
	struct glomers_score {
		const char *result;               /* in a few words; NULL: the program does not know the workload */
		enum junit_outcome outcome;       /* JUNIT_SKIPPED: the program has not reached the challenge */
		const char *finding;              /* why it has not passed, or has passed with a warning; or NULL */
		const char *costs[GLOMERS_COSTS]; /* only if the challenge is about them */
	} of[GLOMERS_CHALLENGES_MAX];             /* in the order of the challenges */
	bool has_any;                             /* a challenge has a result */
	struct glomers_doubt doubt;

	/* The caller sets these, and zeroes the rest. */
	void (*changed)(void *arg); /* is called after each new result */
	void *arg;
};

/*
 * Marks the program on each challenge of `stage` whose workload it knows, and prints nothing on stdout. Each result is
 * that of glomers_mark() for the challenge alone, but a challenge that would fail may be "not reached" instead. Only
 * summaries stay in the folder `out`, which must exist.
 */
void glomers_score(
    struct glomers_scores *, struct entrant *, const struct glomers *, const char *stage, const char *out);

/* ---- glomers_board.c ---- */

/*
 * Marks each program of a repository with the entrant's flags and arguments, and prints the scoreboard. If there is no
 * program, or none can be confined, it says what to do instead. Returns an exit status.
 */
int glomers_board(const struct entrant *, const struct repository *, const char *stage);

#endif
