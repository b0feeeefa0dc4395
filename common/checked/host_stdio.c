/* The runtime's host for pipes once more, with the hooks of process.c. So other builds pay nothing for these. */
#include "checked_internal.h"

#define node_main           checked_main
#define turns_main          checked_turns_main
#define node_new            checked_node_new
#define node_free           checked_node_free
#define node_turn           checked_node_turn
#define node_receive        checked_node_receive
#define memory_serve_json() ((void)0)

#include "common/runtime/stdio.c"

#undef memory_serve_json
