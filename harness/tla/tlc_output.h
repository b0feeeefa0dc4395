/* Reads the log of a search by TLC. */
#ifndef TLC_OUTPUT_H
#define TLC_OUTPUT_H

#include "tlc.h"

/* Sets the results of a search whose job has ended. */
void tlc_output_read(struct arena *, struct tlc_search *);

/*
 * Returns the definitions that apply a rule, as "propose (Raft.tla:12)", or NULL if it finds none. It looks for
 * Rule("name" in the modules that the search has read.
 */
const char *tlc_output_find_rule(struct arena *, const struct tlc_search *, const char *name);

#endif
