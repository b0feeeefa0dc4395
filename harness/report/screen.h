/*
 * A failure on one screen: what went wrong, a timeline of it, what it needs, and where to go on. That is all that a
 * terminal, a lab and the Gossip Glomers show without -v.
 *
 * A screen is a list of lines that each have a kind. They may be added in any order, since the kind decides where and
 * in which colour a line is printed. A stored run that has failed keeps its screen in SCREEN_FILE, so that another
 * process can print it.
 */
#ifndef SCREEN_H
#define SCREEN_H

#include <stdio.h>

#include "recording.h"

#define SCREEN_FILE     "screen.tsv"
#define SCREEN_ROWS_MAX 12 /* of the timeline; the least important ones are left out */

/* In the order in which they are printed. The rows of the timeline are sorted by their times. */
enum screen_kind {
	SCREEN_TITLE,
	SCREEN_SEEN,
	SCREEN_EXPECTED,

	SCREEN_FAULT, /* the rows of the timeline */
	SCREEN_FACT,
	SCREEN_CLIENT,
	SCREEN_MESSAGE,

	SCREEN_PRINTED, /* never broken into lines */

	SCREEN_CAUSE, /* all of them make one paragraph */
	SCREEN_HINT,

	SCREEN_DIAGRAM, /* a path or a command, never broken either */
	SCREEN_LOGS,
	SCREEN_REPLAY,
	SCREEN_SHRINK,
	SCREEN_KINDS,
};

/* Zero-initialise before use. */
struct screen {
	struct buffer lines; /* each has a kind, a time in nanoseconds and a text, with tabs between them */
};

/* Adds each line of the text. NULL adds nothing. */
void screen_add(struct screen *, enum screen_kind, const char *text);
/* The same for a row of the timeline. One at STORY_UNTIMED comes last. */
void screen_add_at(struct screen *, enum screen_kind, int64_t ns, const char *text);
/* Adds all lines of another screen, which may be NULL. */
void screen_add_all(struct screen *, const struct screen *other);
/* Removes the rows of this time whose text has this beginning. Returns whether there were any. */
bool screen_remove_at(struct screen *, int64_t ns, const char *beginning);
bool screen_has(const struct screen *, enum screen_kind);
void screen_free(struct screen *);

/* Writes SCREEN_FILE into a folder. Returns false, and appends one line to `error`, if that fails. */
bool screen_save(const struct screen *, const char *folder, struct buffer *error);
/* The same, but adds the lines to those that the folder has saved. It does nothing if that has saved none. */
bool screen_amend(const struct screen *, const char *folder, struct buffer *error);
/* Adds the lines that a run's folder has saved, and the path of its diagram. Returns false if it has saved none. */
bool screen_load(struct screen *, const char *folder);

/* ---- screen_story.c ---- */

/* Adds all that is known of a run that has failed. Its command is left out if the screen has one already. */
void screen_add_run(struct screen *, const struct recording *);

/* ---- screen_print.c ---- */

/*
 * Prints the screen. A terminal gets lines of its width, and colours unless NO_COLOR is set. Control characters, which
 * nodes may have written, become '?'.
 */
void screen_print(const struct screen *, FILE *);

enum screen_mood { SCREEN_GOOD, SCREEN_DOUBTFUL, SCREEN_BAD };

/* Prints a verdict that belongs above a screen: "SUBJECT: WORDREST", with the word in the colour of the mood. */
void screen_print_verdict(const char *subject, enum screen_mood, const char *word, const char *rest, FILE *);

#endif
