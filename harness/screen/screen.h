/*
 * An explanation as text: the code, the rows of the run, what the failure needs, the finding, and where to go on. A
 * terminal shows the end and can scroll, so nothing is cut to fit. Pipes, labs, JUnit and the page show the same lines.
 *
 * A screen is a list of lines that each have a kind. They may be added in any order, since the kind decides where and
 * in which colour a line is printed. A stored run that has failed keeps its screen in SCREEN_FILE, so that another
 * process can print it.
 */
#ifndef SCREEN_H
#define SCREEN_H

#include <stdio.h>

#include "harness/explain/explanation.h"

#define SCREEN_FILE    "screen.tsv"
#define SCREEN_UNTIMED INT64_MAX

struct test_options;
struct workload;

/* In the order in which they are printed. The rows keep the order in which they were added. */
enum screen_kind {
	SCREEN_CAVEAT,

	SCREEN_SOURCE, /* a line that begins with a blank is code: it is dimmed if it has not run */

	/* Paragraphs with empty lines between them. A line that begins with a blank is laid out like a row. */
	SCREEN_COST,

	SCREEN_EXTENT, /* how much of the run the rows are */
	SCREEN_FAULT,  /* the rows; a tab stands before the place in the source */
	SCREEN_WITNESS,
	SCREEN_CHANGE, /* of a node's variables, under its row */
	SCREEN_GAP,    /* stands for rows that are left out */
	SCREEN_MESSAGE,

	SCREEN_NEED,  /* a line that begins with a blank is laid out like a row */
	SCREEN_CAUSE, /* all of them make one paragraph */

	SCREEN_TITLE,
	SCREEN_SEEN,
	SCREEN_EXPECTED,
	SCREEN_TRAIL,
	SCREEN_PRINTED, /* never broken into lines */
	SCREEN_HINT,

	SCREEN_DIAGRAM, /* a path or a command, never broken either */
	SCREEN_LOGS,
	SCREEN_MISTAKES,
	SCREEN_AGAIN,
	SCREEN_REPLAY,
	SCREEN_DEBUG,
	SCREEN_SHRINK,
	SCREEN_NEXT, /* commands, with commas between them */

	/* These are not printed. */
	SCREEN_SUMMARY,  /* replaces the finding on a short screen */
	SCREEN_SENTENCE, /* the finding in one sentence, for closing.h, if the title is gone or says less */
	SCREEN_KINDS,
};

struct screen_line {
	enum screen_kind kind;
	int64_t time;
	const char *text;
};

/* Zero-initialise before use. */
struct screen {
	struct buffer lines; /* each has a kind, a time in nanoseconds and a text, with tabs between them */
};

/* Adds each line of the text. NULL adds nothing. */
void screen_add(struct screen *, enum screen_kind, const char *text);
/* The same for a row, which has a time. */
void screen_add_at(struct screen *, enum screen_kind, int64_t ns, const char *text);
/* Adds a line of screen_lines(), even an empty one. */
void screen_add_line(struct screen *, const struct screen_line *);
/* Adds all lines of another screen, which may be NULL. */
void screen_add_all(struct screen *, const struct screen *other);
/* Removes the lines of a kind. */
void screen_remove(struct screen *, enum screen_kind);
/* Makes it say the finding once, and removes the paths that `eddy why` can tell. */
void screen_shorten(struct screen *);
/* Returns the lines in the order of printing, in the arena. Leaves out those that are malformed. */
struct screen_line *screen_lines(struct arena *, const struct screen *, size_t *count);
/* Returns those of one kind with newlines between them, in the arena, or NULL. */
const char *screen_text(struct arena *, const struct screen *, enum screen_kind);
bool screen_is_row(enum screen_kind);
bool screen_has(const struct screen *, enum screen_kind);
void screen_free(struct screen *);

/* Writes SCREEN_FILE into a folder. Returns false, and appends one line to `error`, if that fails. */
bool screen_save(const struct screen *, const char *folder, struct buffer *error);
/* Adds the lines that a run's folder has saved, and the paths of its diagram and logs. Returns false if it has saved
 * none. */
bool screen_load(struct screen *, const char *folder);

/* ---- screen_explanation.c ---- */

/* Adds a finished explanation. It names the page with the usual mistakes of the workload, unless that is NULL. */
void screen_add_explanation(struct screen *, const struct explanation *, const struct workload *);
/* Returns the needs and the other sentences of the cause as plain lines, in the arena, or NULL if there are none. */
const char *screen_cause_text(struct arena *, const struct screen *);
/*
 * Finds the source lines of a finished explanation. Unless the run's folder is NULL, it adds the command that debugs
 * the run.
 */
void screen_observe(struct screen *, struct explanation *, const struct test_options *, const char *folder);

/* ---- screen_costs.c ---- */

/* Adds the costs of a run, unless it has no messages. */
void screen_add_costs(struct screen *, const struct costs *, enum costs_view);
/* Returns a clause about the repeats that go on while the clients are quiet, or NULL if there are none. */
const char *screen_endless_repeats(struct arena *, const struct costs *);

/* ---- screen_print.c ---- */

/*
 * Prints the screen. A terminal gets lines of its width, and colours unless NO_COLOR is set. Control characters, which
 * nodes may have written, become '?'.
 */
void screen_print(const struct screen *, FILE *);
/* Returns how many lines the window of a stream has. 0: it is no terminal, or does not tell. */
int screen_window_height(FILE *);
/* Appends what a pipe would get. */
void screen_write(struct buffer *, const struct screen *);
/* Prints it on stdout, between two empty lines. An empty screen prints nothing. */
void screen_print_apart(const struct screen *);
/* Prints text that a node may have written, with '?' for whatever a terminal would not just show. */
void screen_print_plain(FILE *, const char *text, size_t length);
/*
 * The same, broken between words and at newlines into lines of `width` columns. The first line has `column` characters
 * already, and the others are indented by `margin`.
 */
void screen_print_wrapped(FILE *, const char *text, int column, int margin, int width);

enum screen_mood { SCREEN_GOOD, SCREEN_DOUBTFUL, SCREEN_BAD };

/* The arguments of the next function. */
struct screen_verdict {
	const char *subject;
	enum screen_mood mood;
	const char *word, *rest;
};

/* Prints a verdict that belongs above a screen: "SUBJECT: WORDREST", with the word in the colour of the mood. */
void screen_print_verdict(const char *subject, enum screen_mood, const char *word, const char *rest, FILE *);

#endif
