/*
 * Remembers what the commands of a build have said and made, in $XDG_CACHE_HOME/eddy/steps. So the build of an
 * unchanged program in C takes the same steps, and shows the same warnings, but runs no tool.
 *
 * A step is known by a digest of all that the program is made from, of the steps before it, and of its own command.
 * Only a step that has succeeded is remembered. If a later one is unknown, those that were skipped run after all.
 */
#ifndef C_CACHE_H
#define C_CACHE_H

#include "c_program.h"
#include "tool.h"

#define C_CACHE_BYTES (256 << 20) /* beyond this, a build first removes the steps that were used longest ago */

/* A step without an answer and without an output only changes the files in the build's temporary folder. */
struct c_step {
	const char *command;
	const char *problem; /* as for tool_run() */
	const char *input;   /* the text that eddy has written into a file for it; NULL: there is none */
	const char *output;  /* the program that it makes; NULL: it makes none */
	char **answer;       /* gets its stdout, in the program's arena; NULL: that goes to stderr */
};

/*
 * Lets the following steps of a program use the cache, unless it depends on something that eddy cannot watch.
 * `folder` is the build's temporary one, or NULL.
 */
void c_cache_begin(struct c_program *, const char *folder);
/* Takes a step, or recalls it. Returns an exit status, as tool_run() does. A cache that does not work is no error. */
int c_cache_take(const struct c_program *, const struct tool *, struct c_step);

#endif
