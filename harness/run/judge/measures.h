/* The figures that eddy measures for budgets (budgets.h), beside those of the checkers. */
#ifndef MEASURES_H
#define MEASURES_H

#include "harness/explain/trace.h"
#include "harness/run/run.h"

enum measure {
	MEASURE_FASTEST,
	MEASURE_SLOWEST,
	MEASURE_STALL,
	MEASURE_MISSING,
	MEASURE_VANISHED,
	MEASURE_ANSWER_BYTES,
	MEASURE_MESSAGE_BYTES, /* from here to MEASURE_SERVICES: measured from messages */
	MEASURE_PEERS,
	MEASURE_BUSIEST,
	MEASURE_HUB,
	MEASURE_STRAY,
	MEASURE_IDLE,
	MEASURE_SEQ_KV,
	MEASURE_LIN_KV,
	MEASURE_OTHER_SERVICES,
	MEASURE_SERVICES,
	MEASURE_DISK_BYTES,
	MEASURE_BUSIEST_DISK,
	MEASURE_CHANGES,
	MEASURE_WIPED,
	MEASURE_UNKNOWN,
	MEASURES
};

/* A figure of a run, and the place in the run that decided it, if there is one. */
struct measured {
	int64_t number;
	const char *absence; /* a clause on why the run has no such figure; NULL: it has been measured */
	int64_t from_ns, to_ns;
	const struct op *op;
	const struct trace_message *message;
};

/* Fills in a zeroed array. With an empty trace, the figures about messages mean nothing. */
void measures_take(struct measured measured[MEASURES], struct arena *scratch, const struct test_options *,
    const struct run *, const struct trace *);
/* Counts the messages between nodes that have this type. */
struct measured measures_of_type(const struct trace *, const char *type);
/* Returns whether one node has sent the message to another one. */
bool measures_is_between_nodes(const struct trace *, const struct trace_message *);

#endif
