/* Which eddy this is. */
#ifndef VERSION_H
#define VERSION_H

/*
 * What harness/make/version.sh printed when this eddy was built. It changes with every commit, so it is in an object of
 * its own, outside the libraries: nothing but eddy is linked again.
 */
extern const char *const version_of_eddy;

#endif
