/* Finds the programs in an author's repository. It only reads files, and never says what a program is for. */
#ifndef REPOSITORY_H
#define REPOSITORY_H

#include "harness/cluster/compile/c_program.h"

#define REPOSITORY_DEPTH_MAX 8 /* of folders within each other */

/* Each word begins with the repository's path. All of it is in the arena. */
struct repository {
	struct arena *arena;
	struct c_list programs; /* each as `eddy glomers` takes it: source, a script, a jar or a binary */
	size_t source_count;    /* of those that eddy builds */
	struct c_list scripts;  /* for a shell. They are no programs here, since most build, test or remove something */
	struct c_list projects; /* the folders with a Makefile or its like, if eddy leaves files in C or C++ to it */
};

/* Looks in a folder and below it. It leaves out links, hidden and generated files, and other people's code. */
struct repository repository_read(struct arena *, const char *folder);

#endif
