/* Writes a run as traces in Zipkin's JSON, version 2, which Jaeger takes, too (docs/reference/costs.md). */
#ifndef ZIPKIN_H
#define ZIPKIN_H

#include <stdio.h>

#include "harness/explain/transcript.h"

struct zipkin_counts {
	size_t traces, spans;
};

/*
 * Writes an array with a span for each message that is no reply. Each request of a client begins a trace, and so does
 * each message that follows from no other. The run's last event gets the time `end_us`, in microseconds since 1970.
 * Ask ferror(3) whether that worked.
 */
struct zipkin_counts zipkin_write(const struct transcript *, int64_t end_us, FILE *);

#endif
