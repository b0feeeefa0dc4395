/* Says when a command has a checked build of its node (docs/reference/checked.md), and puts it into the options. */
#ifndef CHECKED_OPTIONS_H
#define CHECKED_OPTIONS_H

#include "options.h"

/* Returns whether a --bin that has been built is the source of a node in C, and gets that build unasked. */
bool checked_options_wanted(const char *bin);
/* Makes that build if it is wanted or asked for. Returns an exit status. It is a part of options_build(). */
int checked_options_build(struct options *);

/* Returns the path of the checked build that belongs to the plain node of these options, or NULL. */
const char *checked_options_program(const struct options *);

/* Puts that program in place of the plain node, in such a way that a simulation stays the same run. */
void checked_options_use(struct options *);

#endif
