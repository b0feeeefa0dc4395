/* A message storm as a part of a run's results, from which why_storm() explains it. */
#ifndef STORM_RESULT_H
#define STORM_RESULT_H

#include "harness/network/storm.h"
#include "harness/value/value.h"

/* Returns {:valid? false, :kind ...}. Its times count from `origin`, as those of the history do. */
const struct value *storm_result(struct arena *, const struct storm *, int64_t origin);
/* Returns a clause on such a result, for a run that has gone on. */
const char *storm_title(struct arena *, const struct value *result);
/* Returns the warning for a storm that storm_probe() has found. */
const char *storm_warning(struct arena *, const struct storm *);

#endif
