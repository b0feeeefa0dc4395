/* A shortcut may change what a verdict costs, and never the verdict. harness/README.md lists them all. */
#ifndef SHORTCUTS_H
#define SHORTCUTS_H

/* Returns whether eddy may take shortcuts. With EDDY_SHORTCUTS=off it takes none, so that a test can compare. */
bool shortcuts_are_allowed(void);

#endif
