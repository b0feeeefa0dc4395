/* An earlier name of "capacity.h", for nodes that still use it. */
#include "common/capacity.h"
