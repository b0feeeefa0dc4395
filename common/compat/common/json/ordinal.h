/* An earlier name of "ordinal.h", for nodes that still use it. */
#include "common/ordinal.h"
