/* The linker takes this file from the library only for programs that were not given a version, such as tests. */
#include "version.h"

const char *const version_of_eddy = "unknown";
