/* An earlier name of "tables.h", for nodes that still use it. */
#include "common/tables.h"
