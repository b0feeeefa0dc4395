/* An earlier name of "rtt.h", for nodes that still use it. */
#include "common/rtt.h"
