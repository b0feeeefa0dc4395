/* Says how to build source for which eddy has no recipe. */
#ifndef UNBUILT_H
#define UNBUILT_H

#include "buffer.h"
#include "harness/value/arena.h"

#define UNBUILT_C_FILES "*.[ch] *.cc *.hh *.[ch]pp *.[ch]xx" /* of C and C++, with their headers */

/* A build tool whose projects eddy does not build. Its patterns are for fnmatch(3), with blanks between them. */
struct unbuilt_tool {
	const char *name;
	const char *files;    /* one of these is in the project's folder */
	const char *sources;  /* the files that it compiles */
	const char *products; /* the programs that it makes; NULL: they are binaries */
	const char *command;  /* for a shell, in which each @ stands for the project's folder */
	const char *output;   /* a link in the project's folder that leads to its programs; NULL: they lie below it */
	const char *note;     /* a sentence to add to the advice; NULL: none */
};

/* The list ends with a tool that has no name. */
extern const struct unbuilt_tool unbuilt_tools[];

/* Returns whether the last part of a path fits one of such patterns. */
bool unbuilt_matches(const char *patterns, const char *path);
/* Returns whether a folder is a project of this tool. */
bool unbuilt_is_project_of(const struct unbuilt_tool *, const char *folder);
/* Returns whether it is a project of any tool. */
bool unbuilt_is_project(const char *folder);
/* Returns the command that builds a project, in the arena. */
const char *unbuilt_command(struct arena *, const struct unbuilt_tool *, const char *folder);

/* If a path is such source, a project or a project's file, appends a sentence and returns true. */
bool unbuilt_advise(const char *path, struct buffer *);

#endif
