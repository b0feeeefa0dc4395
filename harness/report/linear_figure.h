/*
 * linear.svg: where the search for an order of a register's operations ended. Each process has a track, and time goes
 * to the right. Lines join the operations in the orders that were tried; the step that is impossible is red.
 */
#ifndef LINEAR_FIGURE_H
#define LINEAR_FIGURE_H

#include <stdio.h>

#include "harness/value/history.h"

/* Returns whether the result, in the form of knossos.linear, names an operation of the history that does not fit. */
bool linear_figure_fits(const struct history *, const struct value *result);
/* Draws a result for which that is so. The history has the operations of this register alone, by ascending index. */
void linear_figure_write(const struct history *, const struct value *result, FILE *);

#endif
