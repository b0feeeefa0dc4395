/* Finds the row of a gradebook that belongs to the author of a submission. It never takes one of several. */
#ifndef PLATFORM_MATCH_H
#define PLATFORM_MATCH_H

#include "platform_book.h"

/* What the table of marks says about a person. Any text may be empty. */
struct author {
	enum platform platform; /* that the id is from */
	const char *id, *name;
	const char *label; /* of the submission; empty if it has several authors */
};

/*
 * Returns how many rows fit, and sets *found to one of them. A submission from the gradebook's own platform fits by
 * that platform's id alone. Any other fits by a login, a number or an e-mail address, or failing that by the full name.
 */
size_t platform_match(const struct platform_book *, const struct author *, struct book_student **found);

#endif
