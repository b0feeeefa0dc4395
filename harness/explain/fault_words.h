/* Reads the faults in a history. The nemesis writes each event twice: what it intends, and then what it has done. */
#ifndef FAULT_WORDS_H
#define FAULT_WORDS_H

#include "harness/value/history.h"

/* The functions that fault_name_bare() gives to a fault whose kind the history does not name. */
#define FAULT_BARE_START "start-fault"
#define FAULT_BARE_STOP  "stop-fault"

/*
 * The nemesis of Jepsen's older tests has only :start and :stop, while :start otherwise ends a kill. For such a history
 * it returns a copy in the arena, in which their outcomes have the two functions above. It returns any other as it is.
 */
const struct history *fault_name_bare(struct arena *, const struct history *);

/* Whether an operation says that a fault has begun at some node or link. */
bool fault_is_start(const struct op *);
/*
 * Returns the operation in which the nemesis has announced this outcome, or else the operation itself. The fault takes
 * effect somewhere between the two, and Maelstrom may need more than a second for a kill.
 */
const struct op *fault_intent_of(const struct history *, const struct op *outcome);
/* Whether it stops the faults of some kind. There may be none to stop. */
bool fault_is_stop(const struct op *);
/* Whether its value is a clause that says what a kill has done to a node's files. */
bool fault_is_aftermath(const struct op *);
/* Whether it stops the faults of the kind of `start`. */
bool fault_is_ended_by(const struct op *start, const struct op *);
/* Whether it is a fault that acts on what has been sent already, or ends the sending. */
bool fault_follows_sending(const struct op *);
/* Returns the map of such a start, from each node to its parameters or to the set of nodes that it does not hear. */
const struct value *fault_targets(const struct op *);
/* Returns a clause for a start or a stop of this history, in the arena: "n1 is killed". */
const char *fault_words(struct arena *, const struct history *, const struct op *);

#endif
