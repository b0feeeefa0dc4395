/*
 * What each fault and operation that a failure needs (cause.h) has done in the run: the first messages that it lost,
 * delayed or doubled, and the restarts that followed it. These are facts of the log, and hold for any program.
 */
#ifndef NEEDS_H
#define NEEDS_H

#include "cause.h"
#include "finding.h"
#include "transcript.h"

#define NEEDS_MESSAGES 3 /* that are named for a fault: the first one of each type. The others are counted */

enum need_kind {
	NEED_FAULT,     /* the fault in its own words */
	NEED_OPERATION, /* the request of a client */
	NEED_LOST,
	NEED_HELD,
	NEED_DELAYED,
	NEED_DOUBLED,
	NEED_RELEASED,
	NEED_FORGED,
	NEED_RESTART, /* its message is the init */
	NEED_MORE,    /* counts the messages that are not named */
};

struct explanation_change;

/* One line about a fault or an operation. */
struct need {
	size_t row; /* of that fault or operation */
	enum need_kind kind;
	const struct trace_message *message; /* NULL: the line names none */
	const char *text;                    /* "the partition loses row 3 (n1 -> n0 gossip)" */

	/* An observed replay adds these (harness/source/source.h). */
	const char *place;                        /* the line that has sent the message; NULL or empty: unknown */
	const struct explanation_change *changes; /* what its arrival has changed; NULL: nothing is known */
};

struct needs {
	struct need *items; /* by ascending rows */
	size_t count;
};

/* Returns the lines in the finding's arena. They name no message after the finding's end. The cause may be NULL. */
struct needs needs_find(const struct transcript *, const struct finding *, const struct cause *);
/* Returns the name of a kind in explanation.json. */
const char *need_kind_name(enum need_kind);

#endif
