/*
 * The short forms of `eddy sim` and `eddy test`, in which bare words name what is tested:
 *
 *	NODE			a node with a record (node_about.h), which names its workload
 *	WORKLOAD PROGRAM	any program, script or source
 *	FILE			a scenario
 *
 * They stand for flags, which join the ones that were typed. So the rest of eddy, and all that it stores, knows only
 * the long form. In Maelstrom bare words are arguments of the node, and they stay so in every line that can run so.
 */
#ifndef SHORT_FORM_H
#define SHORT_FORM_H

#include "flag_types.h"

/* Takes the bare words of a line whose flags are parsed. Returns false after flag_bad() if they name no test. */
bool short_form_take(struct parsing *);

/*
 * Gives the node of a short form what its promise needs, and the workload enough clients. Call it when the rest of the
 * options is finished. Returns false after flag_bad() if the node's record has a mistake, in any form.
 */
bool short_form_finish(struct parsing *);

/*
 * Appends a command that begins with "sim" or "test" and has these options. It gets a short form, unless that would
 * mean another run.
 */
void short_form_write(const struct options *, const char *long_form, struct buffer *);
/* Returns whether a scenario needs no --replay before these words, which end with NULL or are NULL. */
bool short_form_fits_scenario(const char *path, char *const *extra);

#endif
