/*
 * Reads the command by which an author starts a program, as in `eddy glomers 1 java -cp . Main`. A launcher is a
 * program in PATH, such as an interpreter or a build tool. Nodes start in another directory than the author's.
 */
#ifndef LAUNCHER_H
#define LAUNCHER_H

#include "glomers.h"

/*
 * Returns whether the entrant is a folder that gets a scoreboard, and then sets its programs. With a stage, a folder
 * that builds as one program is that program.
 */
bool launcher_names_repository(const struct entrant *, const char *stage, struct repository *);

/*
 * Makes the entrant's command fit to run: a script or a jar gets its interpreter, and a launcher gets the whole paths
 * of folders. Exits, and says what to type, if the command can only work in this directory or names no program.
 */
void launcher_prepare(struct entrant *, const char *stage);

/* Returns whether a run has ended before any code of the author is known to have run. */
bool launcher_has_failed(const struct entrant *, const struct record *);
/* Returns whether the output of a run says that Java has found no main() to start. */
bool launcher_found_no_main(const char *output);

#endif
