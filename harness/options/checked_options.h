/*
 * Puts into the options how a program in C runs. The program that the user named always runs, as processes unless its
 * sources prove that linking is safe. Its checked build can only add a finding, unless --checked asks for that alone.
 */
#ifndef CHECKED_OPTIONS_H
#define CHECKED_OPTIONS_H

#include "options.h"

/* Gives each node of a --node a process, if it is known to need one. Returns whether it does. */
bool checked_options_unlink(struct options *);

/* Returns whether a program has been compiled from C, and gets a checked build (docs/reference/runtime.md) unasked. */
bool checked_options_wanted(const char *word);
/* Makes that build if it is wanted or asked for. Returns an exit status. It is a part of options_build(). */
int checked_options_build(struct options *);

/*
 * Returns a sentence on how to get the checks, for a program without a checked build. Returns NULL for a built-in node,
 * for another language, and if a warning has given the reason already.
 */
const char *checked_options_advice(struct arena *, const char *word);
/* The same for the program of these options, whose flags may be the reason. */
const char *checked_options_advice_for(struct arena *, const struct options *);
#define CHECKED_OPTIONS_UNCHECKED "this test did not look for memory errors. " /* comes before such a sentence */

/* Returns the path of the checked build that belongs to the plain node of these options, or NULL. */
const char *checked_options_program(const struct options *);
/* Returns whether that build is wanted, but is missing or has no AddressSanitizer. */
bool checked_options_lack_checks(const struct options *);
#define CHECKED_OPTIONS_CANNOT                                                                    \
	"eddy could not look for memory errors. Name another compiler in CC, or skip the checks " \
	"with " NODE_SOURCE_CHECKED_VARIABLE "=off"

/* Puts that program in place of the plain node, in such a way that a simulation stays the same run. */
void checked_options_use(struct options *);
/* The same for a test without its command line. Returns false if this command has made no such build. */
bool checked_options_use_in_test(struct test_options *);
/* Puts the plain program in place of a checked one. Returns false if the options have no such pair. */
bool checked_options_leave(struct options *);

#endif
