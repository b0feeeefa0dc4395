/*
 * Faults of a single node, link or message. Only scenarios have them. Each is an event of one of the usual kinds
 * (fault.h), but a stop leaves the other faults of its kind in force. The history has:
 *
 *	kill, pause		:kill {"n1" :killed}, :pause {"n1" :paused}
 *	restart, resume		:restart-one {"n1" :started}, :resume-one {"n1" :resumed}
 *	cut			:start-partition [:link {"n0" #{"n1"}, "n1" #{"n0"}}]
 *	heal			:heal-link with the same value
 *	drop, hold, ...		:drop ["n0" "n1" number id], and so on
 *	timer			:fire-timer {"n1" nanoseconds-skipped}
 *
 * A start that finds nothing to act on is :no-effect with the reason, and such a stop is left out. When the last fault
 * of a kind has ended, the nemesis adds the usual stop of that kind with the value :none-left. So a reader that only
 * asks which kinds are in force need not follow nodes and links.
 */
#ifndef SINGLE_FAULT_H
#define SINGLE_FAULT_H

#include "fault.h"

#define SINGLE_NO_EFFECT "no-effect"

/* What a verb acts on. The value is the number of words that name it. */
enum single_object { SINGLE_NODE = 1, SINGLE_LINK = 2, SINGLE_MESSAGE = 3 };

struct single_verb {
	const char *name; /* in a scenario */
	enum single_object object;
	enum fault_kind kind;
	bool stops; /* it ends a fault of that kind */
};

struct single_fault {
	const struct single_verb *verb;
	const char *src, *dest; /* the ends of a link or a message; for a node both are its name */
	size_t number;          /* of a message: see net_intercept_one() */
};

/* What the history says of an event. */
struct single_outcome {
	const char *f; /* NULL: nothing */
	const struct value *value;
	bool has_effect;
};

/* Returns the verb of this name, or NULL. */
const struct single_verb *single_verb_find(const char *name);
/* Returns whether a fault, which may be NULL, acts on a message from or to a service. */
bool single_fault_is_at_service(const struct single_fault *);
/* Applies an event that is `single`. The value of the outcome is in the arena. */
struct single_outcome single_fault_apply(const struct fault_world *, const struct fault_event *, struct arena *);

#endif
