/* An earlier name of "rendezvous.h", for nodes that still use it. */
#include "common/rendezvous.h"
