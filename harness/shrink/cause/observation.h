/* Runs a scenario once more, and keeps its transcript. That also works if a linked node ends the process. */
#ifndef OBSERVATION_H
#define OBSERVATION_H

#include "harness/screen/screen.h"
#include "harness/shrink/rerun.h"

/* It points into itself, so do not move it. */
struct observation {
	struct history history;
	struct trace trace;
	struct explanation explanation; /* has only begun */
};

/* Does the run, whose outcome is then in `rerun`. Call observation_free() afterwards. */
void observation_make(struct observation *, struct rerun *, const struct parts *);
void observation_free(struct observation *);
/* Returns the row of the fault or the operation with this index in the scenario's list, or 0. */
size_t observation_row(const struct observation *, const struct parts *, enum part, size_t index);
/* Finds the first message of the failing run that the other one lacks, or that fares differently there. */
struct cause_parting observation_parting(struct arena *, const struct observation *failing, const struct observation *);

/*
 * If a scenario ends its process, it cannot explain itself. Then this adds its explanation to the screen, and returns
 * true. The cause may be NULL.
 */
bool observation_explain_end(struct screen *, const struct scenario *, const struct cause *);

#endif
