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

constexpr size_t CHART_FILES = 3;

/* These three, with the names of their files. */
extern const struct chart_file {
	const char *names[2]; /* by enum picture_format */
	void (*draw)(const struct history *, enum picture_format, FILE *);
} chart_files[CHART_FILES];

#endif
