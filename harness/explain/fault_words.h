/* Reads the faults in a history. The nemesis writes each event twice: what it intends, and then what it has done. */
#ifndef FAULT_WORDS_H
#define FAULT_WORDS_H

#include "harness/value/history.h"

/* Whether an operation says that a fault has begun at some node or link. */
bool fault_is_start(const struct op *);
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
