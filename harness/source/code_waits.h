/* Tells where the threads of a silent node wait. */
#ifndef CODE_WAITS_H
#define CODE_WAITS_H

#include "execution.h"

/* Appends a sentence for each of the first places. It appends nothing unless eddy has looked for them. */
void code_waits_write(struct buffer *, struct execution *);

#endif
