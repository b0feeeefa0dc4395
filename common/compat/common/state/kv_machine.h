/* An earlier name of "kv_machine.h", for nodes that still use it. */
#include "common/kv_machine.h"
