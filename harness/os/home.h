/*
 * Finds the files that come with eddy. They are found from the path of the running
 * program, so an installation and a checkout both work wherever they are moved to.
 */
#ifndef HOME_H
#define HOME_H

/* Each with its place under the prefix of an installation, and in a checkout. */
enum home_part {
	HOME_DATA,            /* share/eddy, the root: has README.md, docs/, examples/ and workloads/ */
	HOME_WORKLOADS,       /* share/eddy/workloads, workloads: all their files but the workloads' own sources */
	HOME_DOCS,            /* share/eddy/docs, docs */
	HOME_PROGRAMS,        /* lib/eddy/bin, build/bin: the nodes. Those with planted bugs are in ../broken */
	HOME_HEADERS,         /* include/eddy, the root: the folder that has common/node.h */
	HOME_NODE_LIBRARY,    /* lib/libeddy-common.a, build/libcommon.a */
	HOME_LEAN_LIBRARY,    /* lib/libeddy-common.a, build/libeddy-common.a: the same without debug information */
	HOME_HARNESS_LIBRARY, /* lib/libeddy.a, build/libeddy.a */
	HOME_CHECKED_MAIN,    /* lib/eddy/checked-main.o, build/checked-main.o */
	HOME_SYMBOLS,         /* lib/eddy/eddy-symbols, build/eddy-symbols */
	HOME_PARTS,
};

/* Gives HOME_SYMBOLS another path. */
#define HOME_SYMBOLS_VARIABLE "EDDY_SYMBOLS"

/* Makes the files of another eddy count, unless its path is NULL. Call it before the other functions. */
void home_set_program(const char *path);

/*
 * Returns the path where a part belongs, which is valid for good. The part may be missing: eddy can be copied alone.
 * The path is absolute, unless eddy is in neither an installation nor a checkout. The current directory then stands in
 * for the checkout.
 */
const char *home_path(enum home_part);

/* Returns the name by which this program was called, without its folder. A link gives it another one than "eddy". */
const char *home_called(void);
/* Returns whether that name is "maelstrom". */
bool home_is_maelstrom(void);

/* Returns whether eddy is in an installation. */
bool home_is_installed(void);

/* Returns the checkout that an absolute path is in, which the caller frees, or NULL. */
char *home_checkout(const char *path);

#endif
