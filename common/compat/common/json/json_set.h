/* An earlier name of "json_set.h", for nodes that still use it. */
#include "common/json_set.h"
