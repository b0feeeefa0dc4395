/*
 * Late is not never. If a run ends while requests lack their replies, it goes on until these have come, or until
 * silence_wait_ns() has passed. Meanwhile a new client repeats the last request of each tail (silence.h) once a second.
 * Such a reminder is no operation of the history, so no checker sees it. After faults, all faults end first, and the
 * wait begins when the cluster has had its settling time.
 */
#ifndef REMINDERS_H
#define REMINDERS_H

#include "asking.h"

struct reminder;

/* Zero-initialise it. */
struct reminders {
	struct generator *generator;
	struct history *history;
	struct reminder *items;
	size_t count;
	int64_t wait_ns;   /* silence_wait_ns() */
	int64_t open_from; /* an earlier request may have been lost in a fault, so nobody waits for its reply */
	int64_t until;     /* when the reminders end */
};

/* Returns whether there is anything to wait for. Then the generator calls its `done` again at the end. */
bool reminders_begin(struct reminders *, struct generator *);

/* Returns what has become of the reminders for the last operation of a tail. */
enum reminded { REMINDED_NEVER, REMINDED_IN_VAIN, REMINDED_AND_ANSWERED };
enum reminded reminders_outcome(const struct reminders *, const struct op *last);

#endif
