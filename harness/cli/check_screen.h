/* What `eddy check` shows: the summary of a pass, or a failure as `eddy why` explains it, also as a page. */
#ifndef CHECK_SCREEN_H
#define CHECK_SCREEN_H

#include "check_judge.h"
#include "check_run.h"

/* Prints the answer for the history at this path. It names the file of its page, unless that is NULL. */
void check_screen(const char *path, const struct judgement *, const struct check_run *, const char *page);
/* Writes report.html for an invalid history. `remark` stands below the verdict, and may be NULL. */
void check_page(const char *path, const struct judgement *, const struct check_run *, const char *remark, FILE *);

#endif
