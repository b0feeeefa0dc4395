/* Finds the files about a built-in node that come with eddy. All paths are in the arena. */
#ifndef NODE_FILES_H
#define NODE_FILES_H

#include "harness/value/arena.h"

/* Returns where a file of the project is on this machine, or NULL if it is missing, as in a handout for students. */
const char *node_files_path(struct arena *, const char *from_root);
/* Returns the path of the node's C file, or NULL if it is missing. */
const char *node_files_source(struct arena *, const char *node);
/* Returns the paths of the workload's scenarios that name the node with --node. The list ends with NULL. */
char **node_files_scenarios(struct arena *, const char *workload, const char *node);

#endif
