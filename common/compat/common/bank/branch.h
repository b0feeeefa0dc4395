/* An earlier name of "branch.h", for nodes that still use it. */
#include "nodes/transactions/bank/branch.h"
