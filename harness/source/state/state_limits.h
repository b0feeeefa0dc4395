/* Keeps the most important reason why the state lines of a replay may lack something, for one sentence. */
#ifndef STATE_LIMITS_H
#define STATE_LIMITS_H

#include "harness/source/execution.h"

/* The least important one comes first. */
enum state_limit {
	LIMIT_NONE,
	LIMIT_OPTIMISED,  /* changes have no lines */
	LIMIT_UNRECORDED, /* a variable points into memory that is no block, or the record has ended */
	LIMIT_NO_RECORD,  /* the build keeps none, or only that of JSON values */
	LIMIT_TOO_LARGE,  /* a variable is */
	LIMIT_WORK,       /* later steps are not read */
	LIMIT_STATE_TYPE, /* that of node_state() is unknown */
	LIMIT_LANGUAGE,   /* some of the user's compiled code is not in C */
};

/* Notes a limit. It copies the name of the variable, which may be NULL. */
void state_limits_note(struct execution *, enum state_limit, const char *variable);
/* Puts the sentence into the map of source.json, if there is one. */
void state_limits_put(struct execution *, struct value *map, bool has_steps);

#endif
