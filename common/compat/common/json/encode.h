/* An earlier name of "encode.h", for nodes that still use it. */
#include "common/encode.h"
