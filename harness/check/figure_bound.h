/* A figure is a number in the results of a run. Cases and budgets bound it, as in "servers.msgs-per-op<30". */
#ifndef FIGURE_BOUND_H
#define FIGURE_BOUND_H

#include "harness/value/value.h"

enum relation { RELATION_LT, RELATION_LE, RELATION_GT, RELATION_GE, RELATION_EQ };

struct figure {
	const char *text; /* as written */
	const char *name;
	enum relation relation;
	double bound;
};

/* Parses a word, which it borrows. The name is in the arena. Returns false if the word is no bound. */
bool figure_parse(struct arena *, const char *word, struct figure *);
/* Returns whether a number keeps the bound. */
bool figure_allows(const struct figure *, double number);
/* Returns whether the results have this figure, and keep its bound. */
bool figure_is_met(const struct figure *, const struct value *results);
/* Finds a number by the name that figures have: "ok-fraction", "servers.msgs-per-op", "stable.p95". */
bool results_number(const struct value *results, const char *name, double *);
/* Returns whether the checkers found an anomaly: its value is non-empty, positive or not valid. */
bool results_anomaly(const struct value *results, const char *word);
/* Returns whether the protocol's checker has counted replies to clients that had given up. */
bool results_have_late_replies(const struct value *results);

#endif
