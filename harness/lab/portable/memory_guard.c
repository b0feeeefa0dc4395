/* Only Linux lists the children of a process. macOS does not limit the memory of the plain build either. */
#include "harness/lab/memory_guard.h"

void
memory_guard_begin(size_t)
{
}
