/* An earlier name of "partition_log.h", for nodes that still use it. */
#include "common/partition_log.h"
