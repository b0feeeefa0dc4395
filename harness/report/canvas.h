/* What charts are drawn on. The same calls make an SVG or a PNG. x goes to the right, and y downwards. */
#ifndef CANVAS_H
#define CANVAS_H

#include <stdio.h>

#include "raster.h"

enum picture_format { PICTURE_SVG, PICTURE_PNG };
enum text_anchor { ANCHOR_START, ANCHOR_MIDDLE, ANCHOR_END };
enum ink { INK_GRID, INK_OK, INK_FAIL, INK_INFO, INK_OTHER, INK_VIOLET, INK_TEAL, INK_PINK, INK_GREY, INK_TEXT, INKS };

#define PEN_DASHES 4

struct pen {
	enum ink ink;
	int dashes; /* 0: a solid line; below PEN_DASHES: a pattern */
	bool dots;  /* it marks the points of a path, and does not join them */
	bool fills; /* it paints the area that the path encloses; a PNG only gets the outline */
};

/* Returns a pen for one of many lines. The first 8 differ in colour, and the first 32 in colour or dashes. */
struct pen canvas_pen(int number);

struct canvas {
	enum picture_format format;
	FILE *out;
	struct raster raster; /* only of a PNG */

	/* The path that is being drawn. */
	struct pen pen;
	size_t points;
	double x, y;   /* its last point */
	double length; /* so far, for the dashes */
};

/* The picture is in the file after canvas_end(). Ask ferror(3) whether that worked. */
void canvas_begin(struct canvas *, enum picture_format, int width, int height, const char *title, FILE *);
void canvas_end(struct canvas *);

/* y is the baseline. */
void canvas_text(struct canvas *, double x, double y, enum text_anchor, const char *text);
/* The same in bold red. A PNG gets plain text. */
void canvas_marked_text(struct canvas *, double x, double y, enum text_anchor, const char *text);
/* Shades a rectangle, which gets the name as its tooltip. Call it before anything is drawn there. */
void canvas_shade(struct canvas *, double x, double y, double width, double height, const char *name);

/* A path has any number of points. Nothing else is drawn before it has ended. */
void canvas_path_begin(struct canvas *, struct pen);
void canvas_path_point(struct canvas *, double x, double y);
void canvas_path_end(struct canvas *);
/* Draws a path of two points. */
void canvas_line(struct canvas *, struct pen, double from_x, double from_y, double to_x, double to_y);

#endif
