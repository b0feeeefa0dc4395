/* Keeps the values of environment variables out of pages and logs, which people share. */
#ifndef VARIABLES_H
#define VARIABLES_H

#include "harness/value/arena.h"

/* Returns a copy of a text in which each `--env NAME=VALUE`, however a shell quotes it, has become `--env NAME`. */
const char *variables_hide(struct arena *, const char *text);

#endif
