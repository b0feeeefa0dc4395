/*
 * Elle's graph links a transaction only to its direct successors, so a cycle may pass through many transactions that
 * have nothing to do with the anomaly. Results keep Elle's cycles, and explanations take these shortcuts.
 */
#ifndef ELLE_SHORTEN_H
#define ELLE_SHORTEN_H

#include "harness/value/history.h"

/*
 * Returns a cycle of the same kind and form, {:cycle [...] :steps [...]}, in which one step replaces each chain in real
 * time, in one process, or among the versions of one key. Returns anything else as it is.
 */
const struct value *elle_shorten(struct arena *, const struct history *, const struct value *anomaly);

#endif
