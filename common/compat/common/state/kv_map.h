/* An earlier name of "kv_map.h", for nodes that still use it. */
#include "common/kv_map.h"
