/*
 * What a workload's own pictures show, as data. The workload fills it in (explainer.h), and
 * harness/report/picture_draw.h draws it. All of it lives in the arena of its gallery.
 */
#ifndef PICTURE_H
#define PICTURE_H

#include "harness/value/history.h"

#define PLOT_STEPS      400 /* equal parts of the history's time */
#define PLOT_SERIES_MAX 24

/* Quantities over time. */
struct plot {
	struct plot_series {
		const char *name;
		double values[PLOT_STEPS]; /* below 0: there is none in that step */
	} * series;
	size_t count;
	bool is_stacked;   /* areas on top of each other, in place of lines; they need a value in every step */
	const char *event; /* names a vertical line at `event_ns`; NULL: there is none */
	int64_t event_ns;
};

struct picture_cell {
	const char *text; /* NULL: it is empty */
	bool is_marked;
};

/* A table. Its first row and its first column are headings. A marked heading in the first row shades its column. */
struct grid {
	struct picture_cell *cells; /* row by row */
	size_t rows, columns;
};

/* A box with lines of text. An arrow leaves it at the line `from`, and that of the other box arrives at `to`. */
struct picture_box {
	const char *title;
	const char **lines;
	size_t count, from, to;
};

enum picture_kind { PICTURE_PLOT, PICTURE_GRID, PICTURE_BOXES };

struct picture {
	const char *name;  /* of its file, without a suffix; no node or client may choose it */
	const char *title; /* one line */
	const char *note;  /* sentences on how to read it */
	enum picture_kind kind;
	union {
		struct plot plot;
		struct grid grid;
		struct picture_box boxes[2];
	};
	struct picture *next;
};

/* The pictures of a run. Set the first two members, and zero the rest. */
struct gallery {
	struct arena *arena;
	int64_t end_ns; /* where plots end */
	struct picture *first, *last;
};

/* Appends a copy of the picture. */
void gallery_add(struct gallery *, const struct picture *);

/* Returns the step of a plot in which a time lies. */
size_t plot_step(int64_t ns, int64_t end_ns);
/* Returns "process 3 at n1", or "process 3" if the history names no nodes. */
const char *picture_client(struct arena *, const struct op *);
/* Returns a value as EDN that is short enough for a label. */
const char *picture_label(struct arena *, const struct value *);

#endif
