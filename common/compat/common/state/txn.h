/* An earlier name of "txn.h", for nodes that still use it. */
#include "common/txn.h"
