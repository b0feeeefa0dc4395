/* Looks for errors in C. The run goes the usual way to its screen, which is read back from the store. */
#include "c_review.h"

#include <stdio.h>

#include "harness/cli/sim/wanted.h"
#include "harness/lab/folder.h"
#include "harness/run/child/in_child.h"

static int
store_run(void *options)
{
	return run_single(options, NULL);
}

enum checked_outcome
c_review_run(const struct submission *s, const struct options *options, enum checked_extent extent, const char *store)
{
	const enum checked_outcome outcome = checked_run_try(options, extent);
	struct options stored = *options;

	folder_remove(store);
	if (outcome != CHECKED_FAILS)
		return outcome;
	stored.test.store = store;
	stored.jobs = s->jobs;
	if (s->confine != NULL && s->minimise_s == 0)
		stored.minimise_s = 0;
	in_child_run(store_run, &stored, true);
	return outcome;
}

void
c_review_print(const struct submission *s, const char *store)
{
	puts(
	    "\nThe checked build found a misuse of memory or the runtime. The result above is from the plain build.\n");
	submission_print_screen(s, store, true);
}
