/* The host of a node that is a process under `eddy sim --cooperative` (docs/reference/cooperation.md). */
#ifndef TURNS_H
#define TURNS_H

#include "host.h"

/* Like node_main(), but time, randomness and the disk are the simulator's. `seed` is the value of EDDY_SEED. */
int turns_main(const struct program *, int argc, char *argv[], const char *seed);

#endif
