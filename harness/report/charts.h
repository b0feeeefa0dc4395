/* Latencies and rates over time. Faults are shaded, and latencies have a panel for each kind of operation. */
#ifndef CHARTS_H
#define CHARTS_H

#include <stdio.h>

#include "canvas.h"
#include "harness/value/history.h"

/* Each operation as a dot, coloured by its outcome. */
void chart_latencies(const struct history *, enum picture_format, FILE *);
/* The quantiles 0.5, 0.95, 0.99 and 1 of the operations that succeeded. */
void chart_quantiles(const struct history *, enum picture_format, FILE *);
/* Completions by second, by function and outcome. */
void chart_rate(const struct history *, enum picture_format, FILE *);

#endif
