/* A student may hand in several times. If the names of the entries have dates, one of these attempts is graded. */
#ifndef DEADLINE_H
#define DEADLINE_H

#include "roster.h"

#define DEADLINE_FORM "a date and an optional time, as in the names of the submissions: '2031-05-17 23:59'"
#define DEADLINE_NOTE "before the deadline" /* in the note of an attempt, if there were later ones */

/* Returns the last second that a deadline includes, in the form of an attempt's date. Returns NULL if it is no date. */
const char *deadline_parse(struct arena *, const char *text);
/* Returns such a date as people write it, which deadline_parse() reads again. */
const char *deadline_in_words(struct arena *, const char *date);

struct chosen_attempt {
	bool is_dated;
	const char *note;    /* says which attempt was taken; NULL: there was no choice */
	const char *refusal; /* NULL, or why none was taken */
};

/* Leaves a student only the entries of the last attempt up to the deadline, which may be NULL. */
struct chosen_attempt deadline_choose(struct arena *, struct student *, const char *deadline);

#endif
