/* Writes the facts into the map that results.edn has. Screens, pages and signatures are all made from that map. */
#ifndef RESULTS_H
#define RESULTS_H

#include "judging.h"

#define RESULTS_UNDECIDED "undecided" /* the part that says why the verdict is unknown, if no checker says it */

/*
 * Returns the checkers' maps with all facts, and the verdict under :valid?. It is in the arena of the facts. Returns
 * NULL if the facts have no part.
 */
const struct value *results_write(const struct judging *, const struct facts *);
/* Returns whether a fact from a file has all that results_write() needs of its kind. */
bool results_can_write(const struct fact *);

#endif
