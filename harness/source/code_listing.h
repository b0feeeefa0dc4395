/*
 * Prints functions as they stand in their files. A star marks each line that ran, and a dot one without code:
 *
 *	   30 * | def handle_broadcast(value):
 *	   31 . |     global seen
 *	   32 * |     seen.add(value)  => seen = {2}
 *	   33 * |     for peer in peers:
 *	   34 * |         send(peer, type="gossip", message=value)  <- sends row 3
 *
 * code_steps.h and code_ran.h choose the functions and write their headings, and code_order.h sorts them.
 */
#ifndef CODE_LISTING_H
#define CODE_LISTING_H

#include "execution.h"

#define CODE_LISTING_LINES 200 /* of longer code, a screen lists only the functions that matter most */

/* A function from its head to its end, with the closures in it. */
struct passage {
	const struct code_line *line;  /* the first one that was marked */
	const struct code_line *outer; /* a line of the outermost function that has a mark */
	int first, last;               /* the numbers of lines in that file */
};

/* Set `execution`, and zero the rest. Nothing is freed, as in an execution. */
struct code_listing {
	struct execution *execution;
	struct passage *passages; /* in the order in which they were first marked */
	size_t count, capacity;
	struct number_map marks; /* by files and lines */
	bool has_dot;            /* among the lines that were written */
};

/* What stands beside a line that ran. */
struct code_mark {
	const struct code_line *line;
	const char *values, *label; /* NULL: none */
	const char *other_step; /* "n1 ran for row 2", if the mark is not only that of the heading's step; or NULL */
	bool matters;           /* its function is listed even if the code is long */
};

/* Marks a line, and adds its function. Returns the mark, for the caller to fill in. */
struct code_mark *code_listing_mark(struct code_listing *, const struct code_line *);
/* Lets the functions matter that have changed the variables in a step, if they are marked. */
void code_listing_note_changes(struct code_listing *, const struct code_step *);
/* Returns the mark of a line of a passage, or NULL. */
struct code_mark *code_listing_find(struct code_listing *, const struct passage *, int number);
/* Removes the passages in which no mark matters. */
void code_listing_keep_what_matters(struct code_listing *);
/* Returns how many lines all its functions have. */
size_t code_listing_length(const struct code_listing *);
/* Returns whether a line is a part of a passage. */
bool passage_has(const struct passage *, const struct code_line *);

/* Appends the lines of one of its passages. */
void code_listing_write(struct buffer *, struct code_listing *, const struct passage *);
/* Appends the sentences that explain stars which may be missing, and dots. */
void code_listing_write_legend(struct buffer *, bool is_partial, bool has_dot);

#endif
