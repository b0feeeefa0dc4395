/* How a node has ended a run early, as data. Signatures, explanations and labs go by this, never by a message. */
#ifndef ENDING_H
#define ENDING_H

#include <stddef.h>

#define ENDING_ENDLESS_CALLS "it-made-system-calls-for-seconds-without-waiting" /* a signature */

enum ending_kind {
	ENDING_NONE,
	ENDING_EXITED,       /* by itself, with the status `number` */
	ENDING_SIGNALLED,    /* by the signal `number` */
	ENDING_RACE,         /* its race detector has reported a data race */
	ENDING_HUNG,         /* a turn of a simulated process did not end, and would not in real time */
	ENDING_SPINS,        /* the same, but in real time a thread, a message or the clock might end the loop */
	ENDING_STOPPED,      /* eddy has stopped it, since it broke a rule of its turns, or its pipe broke */
	ENDING_AT_LIMIT,     /* eddy has stopped it at one of eddy's own limits */
	ENDING_UNSUPPORTED,  /* it did something that cannot be simulated */
	ENDING_NOT_STARTED,  /* it could not be started */
	ENDING_NO_ANSWER,    /* to `request` */
	ENDING_WRONG_ANSWER, /* to `request` */
	ENDING_SILENT,       /* it answered none of `number` requests of clients; only this does not end the run */
	ENDING_NO_NODE,      /* the test itself could not go on: its options, its workload or its store */
};

/* Returns whether eddy has stopped the node because its turn did not end. */
static inline bool
ending_is_endless_turn(enum ending_kind kind)
{
	return kind == ENDING_HUNG || kind == ENDING_SPINS;
}

/* Returns whether this ending is due to eddy, and so proves nothing. The verdict is unknown then. */
static inline bool
ending_is_undecided(enum ending_kind kind)
{
	return kind == ENDING_SPINS || kind == ENDING_AT_LIMIT || kind == ENDING_UNSUPPORTED;
}

/* Its strings are borrowed. */
struct ending {
	enum ending_kind kind;
	int number;
	bool is_error_in_c;  /* a checked build has aborted, and the `errors` of its remains are the report */
	const char *request; /* the type of a request of the set-up: "init", "topology" */
	/*
	 * The words for the failure signature (harness/run/judge/failure.h). Scenario files record them, so they never
	 * change, however messages are worded. NULL: the kind and the number say it all.
	 */
	const char *signature;
};

/* Returns whether that turn has sent the same messages again and again, `number` in all. No clock has ended it. */
static inline bool
ending_is_flood(const struct ending *ending)
{
	return ending->kind == ENDING_SPINS && ending->number > 0;
}

/* What a node has left that may explain its end. No string is NULL. */
struct remains {
	const char *errors;     /* lines of stderr: the beginning of its crash report, or else the last ones */
	const char *last_error; /* the last of them */
	const char *advice;     /* whole lines that follow from how it ended */
	const char *handling;   /* the message of the turn in which a simulated node ended, as JSON */
	size_t lines;           /* how many it has written to stdout */
	size_t unfinished;      /* the bytes behind the last of them */
	size_t unread;          /* the bytes that wait on the stdin of a process in real time */
};

#endif
