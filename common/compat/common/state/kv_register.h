/* An earlier name of "kv_register.h", for nodes that still use it. */
#include "common/kv_register.h"
