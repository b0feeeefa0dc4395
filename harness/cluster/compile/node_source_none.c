/* The linker takes this file from the library only if node_source.c has not written another one in its place. */
#include "node_source.h"

const char *const node_source_path = NULL;
const struct program *const node_source_program = NULL;
const char *const node_source_digest = NULL;
const char *const node_source_maker = NULL;
const char *const node_source_folder = NULL;
