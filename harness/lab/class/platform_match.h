/*
 * Finds the rows of a gradebook that a submission belongs to. The submission and the row must have the same identifier
 * of the same kind, and no other row may have it. Names must be equal in Unicode's normal form, and only logins,
 * numbers and addresses are compared without regard to case.
 */
#ifndef PLATFORM_MATCH_H
#define PLATFORM_MATCH_H

#include <jansson.h>

#include "platform_book.h"

/* What the table of grades says about a person or a group. Any text may be empty. */
struct author {
	struct export_name origin; /* what the names of the submission's entries say */
	const char *id, *name;     /* from Blackboard's receipt, or from Gradescope's list */
	const char *label;         /* the name of the submission; it counts only if nothing else is known */
};

/* The rows of a gradebook, by their identifiers. */
struct platform_index {
	struct arena *arena;
	const struct platform_book *book;
	json_t *rows;   /* for each identifier, an array with the indexes of the students who have it */
	json_t *rivals; /* the same for the texts that never select a row, but may mean it */
};

struct platform_match {
	const json_t *rows;  /* indexes of the book's students, borrowed from the index; several only for a group */
	const char *refusal; /* NULL, or why there are no rows */
};

/* Indexes a gradebook, which must outlive the index. */
void platform_index_open(struct platform_index *, struct arena *, const struct platform_book *);
void platform_index_close(struct platform_index *);
/* Returns an author's rows, or the reason why none is certain. */
struct platform_match platform_match(const struct platform_index *, const struct author *);

#endif
