/*
 * A run is judged in one of two ways, which docs/reference/verdicts.md has as a table. In eddy's way, all that eddy
 * proves to be broken fails the run. In Maelstrom's way (test_options.as_maelstrom), only Jepsen's checkers do.
 * There is no third way. These functions decide on the broken promises that those checkers overlook.
 */
#ifndef JUDGING_H
#define JUDGING_H

#include "ranks.h"

struct check_options;

/* Returns whether what Jepsen's checker overlooks decides the verdict. So it does with --fail-on. */
bool judging_is_strict(const struct check_options *);
/* Returns whether such a finding of this kind (ranks.h) fails its run. */
bool judging_fails(const struct check_options *, const char *kind);
/* The same for any finding. `usually`: whether it would without a choice. No choice excuses one of the first rank. */
bool judging_choose(struct rank_choice, const char *kind, bool usually);

#endif
