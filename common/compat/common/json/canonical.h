/* An earlier name of "canonical.h", for nodes that still use it. */
#include "common/canonical.h"
