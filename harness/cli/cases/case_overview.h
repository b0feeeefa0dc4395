/* The results of a table of cases on one screen, for a visitor. The table's first group must not be empty. */
#ifndef CASE_OVERVIEW_H
#define CASE_OVERVIEW_H

#include "case_table.h"

/* Returns the number of lines that the header and the first group will take. */
int case_overview_height(const struct case_table *);
/* Prints the names of the columns. */
void case_overview_print_header(void);
/*
 * Call it for each row in order, once the row has ended. After the last row of a workload in the first group, it prints
 * a line for the workload's nodes and one for its planted bug.
 */
void case_overview_add(const struct case_table *, size_t row);
/* Prints one line for all other workloads. All rows must have ended. */
void case_overview_print_others(const struct case_table *);
/* Prints commands to try next, with the workload of the first group that has the most cases. */
void case_overview_print_next(const struct case_table *);

#endif
