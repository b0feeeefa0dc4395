/* Reads the faults of a single node, link or message in a history. single_fault.h lists their forms. */
#ifndef SINGLE_WORDS_H
#define SINGLE_WORDS_H

#include "harness/value/history.h"

enum single_form {
	FORM_OTHER, /* also a kill or a pause, which looks like one of several nodes */
	FORM_CUT,
	FORM_MESSAGE,
	FORM_TIMER,
	FORM_NO_EFFECT,
	/* The stops come last. */
	FORM_HEAL,
	FORM_RESTART,
	FORM_RESUME,
};

/* Returns which outcome an operation is. An intent, or a value of the wrong shape, is FORM_OTHER. */
enum single_form single_form_of(const struct op *);
/* Whether it is a heal, a restart or a resumption. */
bool single_is_stop(const struct op *);
/* Whether it acts on a message from or to a service. */
bool single_is_at_service(const struct op *);
/* Returns the id of the message on which an operation of FORM_MESSAGE acts. */
const struct value *single_message_id(const struct op *);
/* Whether it ends all that `start` has begun. */
bool single_ends(const struct op *, const struct op *start);
/* Returns a clause in the arena: "n1 resumes". For FORM_OTHER it returns NULL. */
const char *single_words(struct arena *, const struct op *);
/* The same for FORM_MESSAGE, with words for the message: "the network drops gossip {value: 7} from n0 to n1". */
const char *single_message_words(struct arena *, const struct op *, const char *message);
/* Returns "at 1.000 s has hit nothing: ..." about the first fault that has found nothing to act on, or NULL. */
const char *single_missed(struct arena *, const struct history *);

#endif
