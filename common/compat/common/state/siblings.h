/* An earlier name of "siblings.h", for nodes that still use it. */
#include "common/siblings.h"
