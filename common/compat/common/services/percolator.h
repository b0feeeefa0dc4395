/* An earlier name of "percolator.h", for nodes that still use it. */
#include "nodes/transactions/percolator/percolator.h"
