/*
 * Checks the survivors of a lasting fault (effects.h). It is a part of the liveness phase:
 *
 * 1. The survivors read every key until they agree. Nobody writes, since a new write may repair the damage.
 *    Then only one of them writes, which the others must learn without having anything to say themselves.
 * 2. The nodes of the cores do every kind of operation (liveness.h).
 * 3. The survivors read what has changed. Then they write every key and some new ones, and read again.
 *
 * A request that fails is repeated for the time of --liveness. The same time may pass without any effect arriving.
 *
 * The questions follow from the history alone. So scenarios do not list them, and they adapt to a shrunk run.
 */
#ifndef SURVIVORS_H
#define SURVIVORS_H

#include "harness/run/faults/healthy_core.h"
#include "harness/value/history.h"

struct generator;
struct survivor_check;

/* Begins step 1 at this time of the history. The survivors are flags by node, and borrowed. */
struct survivor_check *survivors_begin(struct generator *, const struct outage *, const bool *survivors, int64_t time);
/* Begins step 3. */
void survivors_resume(struct survivor_check *);
/* Returns whether the survivors have broken a promise. */
bool survivors_have_failed(const struct survivor_check *);
/*
 * Returns the result of the liveness phase with :survivors {:nodes :key-count :questions}. After a failure it is
 * invalid, and has :errors, each with its :kind and an example as the rules word it (rules.h). The survivors is NULL if
 * the run had no survivors to check, and :nodes is then empty.
 */
const struct value *survivors_result(const struct survivor_check *, struct arena *, const struct value *liveness);
/* NULL is allowed. */
void survivors_free(struct survivor_check *);

#endif
