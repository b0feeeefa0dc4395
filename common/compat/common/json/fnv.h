/* An earlier name of "fnv.h", for nodes that still use it. */
#include "common/fnv.h"
