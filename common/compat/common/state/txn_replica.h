/* An earlier name of "txn_replica.h", for nodes that still use it. */
#include "nodes/consensus/raft/txn_replica.h"
