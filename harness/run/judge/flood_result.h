/* A flood as a part of a run's results, from which the finding about too many messages explains it. */
#ifndef FLOOD_RESULT_H
#define FLOOD_RESULT_H

#include "harness/network/flood.h"
#include "harness/value/value.h"

/* Returns {:waiting ...}, with :first and :last if messages grew. Its times count from `origin`, as in the history. */
const struct value *flood_result(struct arena *, const struct flood *, int64_t origin);
/* Returns what has cut the run short, as the subject of a sentence. */
const char *flood_subject(struct arena *, const struct value *result);

#endif
