/* An earlier name of "work_queue.h", for nodes that still use it. */
#include "common/work_queue.h"
