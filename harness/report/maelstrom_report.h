/* What the explanation and the page of one of Maelstrom's runs need beside those of eddy's own. */
#ifndef MAELSTROM_REPORT_H
#define MAELSTROM_REPORT_H

#include "harness/maelstrom/maelstrom_run.h"
#include "harness/screen/screen.h"

/*
 * Finds the crash of a node in a judged run, or else its failure, or else why it did not finish. Returns false if
 * there is none of these.
 */
bool maelstrom_report_find(struct finding *, const struct maelstrom_run *);
/* Returns what follows the verdict in a headline. It is empty unless only eddy's own rules find a failure. */
const char *maelstrom_report_own_verdict(const struct maelstrom_run *);
/* Adds what could not be read of a judged run, and Maelstrom's verdict if it is another one. */
void maelstrom_report_add_caveats(struct screen *, const struct maelstrom_run *);
/* Adds the command that simulates a failed run, with the name of the program that it would start. */
void maelstrom_report_add_next(struct screen *, const struct maelstrom_run *);
/* Returns the next command after these valid results, or NULL. */
const char *maelstrom_report_after_pass(struct arena *, const struct maelstrom_run *, const struct value *results);
/* Writes report.html for a judged run. */
void maelstrom_report_page(struct maelstrom_run *, FILE *);

#endif
