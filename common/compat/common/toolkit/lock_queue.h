/* An earlier name of "lock_queue.h", for nodes that still use it. */
#include "common/lock_queue.h"
