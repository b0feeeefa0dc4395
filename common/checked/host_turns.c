/* The runtime's host for turns once more, with the hooks of process.c. */
#include "checked_internal.h"

#define turns_main    checked_turns_main
#define node_new      checked_node_new
#define node_free     checked_node_free
#define node_turn     checked_node_turn
#define node_receive  checked_node_receive
#define node_describe checked_node_describe

#include "common/runtime/turns.c"
