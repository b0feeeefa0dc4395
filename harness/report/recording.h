/* All that is known of a run, from which its explanation, its pages and its pictures are made. */
#ifndef RECORDING_H
#define RECORDING_H

#include "harness/check/check.h"
#include "harness/screen/screen.h"

struct claims;
struct remarks;
struct workload;

/* Everything is borrowed. */
struct recording {
	const struct workload *workload;      /* NULL: a model of `eddy check` has judged the history */
	const char *model;                    /* the name of that model */
	const char *program;                  /* what was tested; NULL: unknown */
	const char *command;                  /* repeats the run; NULL: unknown */
	const char *scenario;                 /* the path of the run's own scenario, which repeats it; NULL: none */
	const char *verdict;                  /* a sentence */
	const char *figures;                  /* sentences that follow it, as on a terminal; NULL: none */
	const char *folder;                   /* whose files the page may link to; NULL: it stands alone */
	const uint64_t *seed, *original_seed; /* its own, and that of the run it was shrunk from; NULL: unknown */
	const struct history *history;
	const struct value *results;
	const struct value *source; /* of source_observe(); NULL: there is none */
	const struct trace *trace;  /* the first messages, if `sent` is more */
	uint64_t sent;
	bool simulated; /* times are virtual */
	bool is_slow;   /* as in struct evidence */
	const struct remarks *remarks;
	const struct claims *claims;
	const struct explanation *explanation; /* NULL: the run has not failed */
	const struct explanation *listing;     /* has the rows of a run that has not failed; NULL: it lists none */
	const struct costs *costs;             /* NULL: it has failed for another reason than a bound */
	const struct screen *screen;           /* the same as text */
};

/* Returns the explanation whose rows the screen has, or NULL. */
static inline const struct explanation *
recording_rows(const struct recording *r)
{
	return r->explanation != NULL ? r->explanation : r->listing;
}

static inline enum verdict
recording_verdict(const struct recording *r)
{
	return r->results != NULL ? verdict_of(r->results) : VERDICT_UNKNOWN;
}

#endif
