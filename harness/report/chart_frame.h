/* The frame of a chart: seconds to the right, a value upwards, and faults shaded. A picture may have several. */
#ifndef CHART_FRAME_H
#define CHART_FRAME_H

#include "canvas.h"
#include "harness/value/history.h"

/* Units of the picture. */
#define CHART_WIDTH  900
#define CHART_HEIGHT 260 /* of a chart that stands alone */
#define CHART_LEFT   64
#define CHART_RIGHT  (CHART_WIDTH - 16)

struct chart {
	struct canvas *canvas;
	int top, height;  /* its place on the canvas, with the title and the labels */
	int64_t end;      /* of the run, in nanoseconds */
	double low, high; /* the values at the bottom and at the top */
	bool log;         /* the scale is logarithmic; low is above 0 */
};

/* Returns 1, 2 or 5 times a power of ten, so that about `count` such steps fill a range above 0. */
double chart_round_step(double range, int count);
/* Raises `high` to the value, if that is above it. */
void chart_make_room(struct chart *, double value);
/* Draws the title, the history's faults, the labels and the grid. */
void chart_draw_frame(struct chart *, const struct history *, const char *title);
/* Return where a time or a value is on the canvas. One outside the frame is at its edge. */
double chart_x(const struct chart *, int64_t ns);
double chart_y(const struct chart *, double value);
/* Draws an entry of a legend. y is the baseline of its name. */
void chart_name_pen(struct chart *, double x, double y, const char *name, struct pen);

#endif
