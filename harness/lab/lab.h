/*
 * A lab: the folder workloads/<name>/lab, or workloads/<name>/lab-<more> for the lab <name>-<more>. Its file `stages`
 * says what a student must do. docs/reference/labs.md describes each line:
 *
 *	week 3 Gossip
 *	flags -w broadcast --rate 20
 *	without algorithms replication.h
 *	build 30 partitions
 *		run --nemesis partition servers.msgs-per-op<30
 *		seeds 3
 *		run --swarm --nemesis partition,loss
 *		seeds 50
 *		hint What becomes of a value whose message is lost?
 */
#ifndef LAB_H
#define LAB_H

#include "harness/cli/cases/casefile.h"

/* The Gossip Glomers are listed beside the labs. */
#define GLOMERS_NAME  "glomers"
#define GLOMERS_USAGE "eddy " GLOMERS_NAME " 3c ./my-node"

#define LAB_STAGES_MAX 20
#define LAB_SERIES_MAX 16    /* lines `run` in a stage */
#define LAB_SEEDS_MAX  10000 /* of each */
#define LAB_WORDS_MAX  64    /* in a line with flags */
#define LAB_NUMBER_MAX 1000  /* weeks, points and lines */
#define LAB_HINTS      3     /* the most of a stage; the last of so many costs points */

enum task { TASK_BUILD, TASK_BREAK, TASK_JUDGE, TASK_REPAIR, TASKS };
extern const char *const lab_tasks[TASKS]; /* their names */

/* A line `run` with its `seeds`: so many runs with the same flags. */
struct run_line {
	const struct test_case *run; /* flags of eddy sim, and budgets */
	int seeds;
	int line;
	const struct test_case *shared; /* what comes from a line `flags`; NULL: nothing does */
	int shared_line;
};

struct stage {
	enum task task;
	int number;                                         /* from 1 on */
	int line, allows_line, forbids_line, programs_line; /* in the file, for messages; 0: there is none */
	int points;
	const char *title;
	struct run_line lines[LAB_SERIES_MAX]; /* TASK_BREAK has one, and TASK_JUDGE none */
	int line_count;
	const struct test_case *allows, *forbids; /* TASK_JUDGE: flags of eddy check, and anomalies to be found */
	const char *wrong, *right;                /* TASK_BREAK: programs; NULL: the reference and its bug */
	int most; /* events of a scenario, operations of a history, or changed lines of a repair */
	const char *hints[LAB_HINTS];
	int hint_count;
};

/* All that it points to is in the arena that it was read into. */
struct lab {
	const char *name, *folder, *title;
	int week;
	char *without[LAB_WORDS_MAX + 1]; /* the libraries that a node must not use (libraries.h); ends with NULL */
	int without_line;
	struct stage stages[LAB_STAGES_MAX];
	int stage_count;
};

/* Fills in all but name and folder. Returns false, with "LINE: what" in `error`, if the text has a mistake. */
bool lab_parse(struct lab *, struct arena *, const char *text, struct buffer *error);
/*
 * Checks that the flags, budgets, programs and anomalies that the stages name exist and go together. Returns 0, or an
 * exit status after a message with the file, the line and a remedy. This may start the program of a workload outside
 * the tree.
 */
int lab_check(const struct lab *, struct arena *);
/* Returns the folders of such workloads as the stages spell them, ending with NULL. The lab must have been checked. */
char **lab_workloads(const struct lab *, struct arena *);

/* Reads the lab with this name or, if the name has a slash, in this folder. Exits with a message if there is none. */
const struct lab *lab_load(struct arena *, const char *name);
/* Prints all labs, by week. */
void lab_list(struct arena *);

#endif
