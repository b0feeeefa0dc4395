/* An earlier name of "txn_replica.h", for nodes that still use it. */
#include "nodes/raft/txn_replica.h"
