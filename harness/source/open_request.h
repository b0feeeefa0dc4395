/* What a node has run for the request that it never replied to (harness/explain/unanswered.h). */
#ifndef OPEN_REQUEST_H
#define OPEN_REQUEST_H

#include "episode.h"
#include "harness/explain/finding.h"

/*
 * Returns the episode of its arrival, with the callbacks of all requests that the node has sent for it. On our runtime
 * it points at the line that deferred the request, or else at the end of its handler. Elsewhere it points at the line
 * of the error that the node has `printed`, which may be NULL.
 */
struct episode open_request_episode(const struct episodes *, const struct trace_message *request, const char *printed);
/* Adds the "handler" and the "deferred-at" of a finding's request to a map, as far as they are known. */
void open_request_put(struct value *map, struct execution *, const struct finding *);

#endif
