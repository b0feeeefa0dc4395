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
	const struct workload *workload;
	const char *program; /* what was tested; NULL: unknown */
	const char *command; /* repeats the run; NULL: unknown */
	const char *verdict; /* a sentence */
	bool failed;         /* whatever the results say */
	const struct history *history;
	const struct value *results;
	const struct value *source; /* of source_observe(); NULL: there is none */
	const struct trace *trace;  /* the first messages, if `sent` is more */
	uint64_t sent;
	bool simulated;   /* times are virtual */
	bool lacks_files; /* it is not stored, so its page stands alone */
	const struct remarks *remarks;
	const struct claims *claims;
	const struct explanation *explanation; /* NULL: the run has not failed */
	const struct costs *costs;             /* NULL: it has failed for another reason than a bound */
	const struct screen *screen;           /* the same as text */
};

static inline enum verdict
recording_verdict(const struct recording *r)
{
	return r->failed ? VERDICT_INVALID : r->results != NULL ? verdict_of(r->results) : VERDICT_UNKNOWN;
}

#endif
