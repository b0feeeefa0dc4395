/* Finds the programs in an author's repository. It only reads files, and never says what a program is for. */
#ifndef REPOSITORY_H
#define REPOSITORY_H

#include <time.h>

#include "harness/cluster/compile/c_program.h"
#include "harness/cluster/compile/unbuilt.h"

#define REPOSITORY_DEPTH_MAX 8 /* of folders within each other */

/* A file or folder that may be a node. */
struct candidate {
	const char *word; /* as `eddy glomers` takes it: source, a script, a jar or a binary */
	const char *name; /* for people */
};

/* The topmost folder with a Makefile or its like, above source that eddy leaves to that tool. */
struct project {
	const struct unbuilt_tool *tool;
	const char *folder;
	const char *newest_source;
	struct timespec edited, built; /* the times of its newest source and of its newest product */
	bool has_entry;                /* a source may define a program */
	bool has_program;              /* it has been built */
	bool is_stale;                 /* a source has changed since then, so its programs are no candidates */
	struct project *next;
};

/* Each path begins with the repository's own. All of it is in the arena. */
struct repository {
	struct arena *arena;
	const char *folder;
	struct candidate *programs;
	size_t count;
	size_t source_count;   /* of the programs, those that eddy builds */
	struct c_list scripts; /* for a shell. They are no programs here, since most build, test or remove something */
	struct c_list old_builds; /* binaries in a language whose source eddy builds itself */
	struct project *projects; /* those that have an entry */
};

/* Looks in a folder and below it. It leaves out links, hidden and generated files, and other people's code. */
struct repository repository_read(struct arena *, const char *folder);
/*
 * Returns whether a candidate is only a module: a script without a sign of an entry point, which another script
 * imports. Such a file often fails when it is started alone.
 */
bool repository_is_module(const struct repository *, const struct candidate *);

#endif
