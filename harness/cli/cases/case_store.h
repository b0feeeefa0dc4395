/* The folder of one call of `eddy cases`, a batch, which has a folder for each run. */
#ifndef CASE_STORE_H
#define CASE_STORE_H

#include "case_table.h"

/* Creates STORE/cases/<time>, or a temporary folder if `store` is NULL. Returns its absolute path. Exits on errors. */
const char *case_store_create(struct arena *, const char *store);
/* Creates the folder for a run of the batch, whose numbers count from 1, and returns its path. Exits on errors. */
const char *case_store_add(struct arena *, const char *batch, size_t number, const struct test_case *);
/* Removes a batch with all that is in it. */
void case_store_remove(const char *batch);
/*
 * Removes the runs that earlier calls have noted in the batches beside this one, and notes those of this batch that
 * have ended as expected. A batch that was renamed stays, and so does any file that was added or changed later.
 */
void case_store_prune(struct arena *, const char *batch, const struct case_table *);

#endif
