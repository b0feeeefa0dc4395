/* An earlier name of "kv_cell.h", for nodes that still use it. */
#include "common/kv_cell.h"
