/* Tells where the threads of a silent node wait. */
#ifndef CODE_WAITS_H
#define CODE_WAITS_H

#include "episode.h"

/*
 * Appends a sentence for each of the first places, and one if nothing reads stdin any longer. It appends nothing unless
 * eddy has looked for them.
 */
void code_waits_write(struct buffer *, const struct episodes *);

#endif
