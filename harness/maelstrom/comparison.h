/* Compares Maelstrom's results for a run with eddy's, field by field. */
#ifndef COMPARISON_H
#define COMPARISON_H

#include "maelstrom_run.h"

/* In rising order. */
enum difference_kind {
	DIFFERENCE_NONE,
	DIFFERENCE_EXAMPLE,   /* two searches have chosen other examples for the same finding */
	DIFFERENCE_UNDECIDED, /* Maelstrom's checker has searched less, or has thrown an exception */
	DIFFERENCE_REAL,
};

struct difference {
	enum difference_kind kind;
	const char *path;                  /* ":stats :by-f :read :count" */
	const struct value *theirs, *ours; /* NULL: it is missing there */
	bool is_of_items;                  /* they are the items of a collection that the other side lacks */
};

struct comparison {
	const struct value *theirs, *ours; /* the results, as they were compared */
	const char *net_caveat;            /* why the counts of messages were not compared; NULL: they were */
	const char *further_cycles;        /* the kinds of cycle that only eddy has in an invalid run; NULL: none */
	const char *gave_up; /* a clause about an exception, or a time-out of the kafka checker; NULL: neither */
	size_t field_count;
	struct difference *differences;
	size_t count, capacity;
	enum difference_kind worst;
	bool disagrees; /* a real difference is in a verdict, or in the anomalies that decide one */
};

/*
 * Compares a judged run that has results of Maelstrom. It leaves out the keys that only eddy has, and the checkers that
 * only draw pictures. Texts and values live as long as the run. Call comparison_free() afterwards.
 */
struct comparison comparison_of(struct maelstrom_run *);
void comparison_free(struct comparison *);

#endif
