/*
 * Writes states.jsonl: the states that nodes report, and what else is needed to cut a run into steps.
 * docs/reference/history.md describes its lines. The file stays empty until some node reports a state.
 */
#ifndef STATE_LOG_H
#define STATE_LOG_H

#include <stdio.h>

#include "harness/cluster/server.h"
#include "harness/value/number_map.h"
#include "remarks.h"

#define STATE_LOG_FILE      "states.jsonl"
#define STATE_LOG_BYTES_MAX ((size_t)64 << 20) /* then the file ends with a gap */

/* Zero-initialise before use, then set `file` and `simulated`. Errors in writing are left for ferror(3). */
struct state_log {
	FILE *file;  /* borrowed; NULL: nothing is written */
	bool is_cut; /* the file is to end with a gap now */
	bool simulated;
	/* The owner sets these when operations begin. Earlier lines have no time. */
	bool begun;
	int64_t origin;

	size_t bytes;
	struct number_map last; /* from the hash of a node's name to that of its last state */
	struct arena scratch;
	struct buffer line;
};

/* Writes a state, unless this incarnation of the node has just reported the same. Text that is no JSON is a string. */
void state_log_state(struct state_log *, struct remark_origin, const struct state_text *);
void state_log_mark(struct state_log *, struct remark_origin, enum server_mark);
void state_log_free(struct state_log *);

#endif
