/*
 * The operations around a failure, and the faults among them, as SVG for a page with page/shapes.css. Each process has
 * a track, and time goes to the right. It is not to scale, so it needs no times: two bars overlap if their operations
 * do.
 */
#ifndef HISTORY_FIGURE_H
#define HISTORY_FIGURE_H

#include <stdio.h>

#include "harness/explain/explanation.h"

/* The explanation must be finished, and have no messages. Without witnesses the picture has the end of the history. */
void history_figure_write(const struct explanation *, FILE *);

#endif
