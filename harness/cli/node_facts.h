/* A node's record in words, with all that it leaves out filled in. `eddy list`, the manual and the menu show these. */
#ifndef NODE_FACTS_H
#define NODE_FACTS_H

#include <jansson.h>

#include "harness/shell/shell_words.h"

struct node_break;

/*
 * Returns a new object with the facts of a node that has a record. Its members are strings in Markdown, named as in
 * struct node_about; one that the record says nothing about is missing. "breaks" is an array of objects, "checks" has
 * the flags of its promise, and "play" has the words of node_facts_add_play().
 */
json_t *node_facts(const char *node);

/* Returns the command of one of its breaks, or NULL. It names a scenario by its path from the root of the project. */
const char *node_facts_break_command(struct arena *, const char *node, const struct node_break *);

/* Adds the words after `eddy play` that give such a node a cluster that is small and slow enough to watch. */
void node_facts_add_play(struct shell_words *, const char *node);

#endif
