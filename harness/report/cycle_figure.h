/* The cycle of a finding, as SVG for a page with page/shapes.css. Each transaction links to its row. */
#ifndef CYCLE_FIGURE_H
#define CYCLE_FIGURE_H

#include <stdio.h>

#include "harness/explain/explanation.h"

/* Writes nothing if the finding is no cycle. */
void cycle_figure_write(const struct explanation *, FILE *);
/* Returns 2 for the row of T2, and 0 for a row that is not in the cycle. */
size_t cycle_figure_number(const struct explanation *, size_t row);

#endif
