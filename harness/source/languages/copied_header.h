/* Recognises a library for C or C++ that is a single header, which people copy beside their own files. */
#ifndef COPIED_HEADER_H
#define COPIED_HEADER_H

#include "harness/source/execution.h"

/*
 * Returns whether a file is such a header: it is longer than any that people write for a node, or it is long and opens
 * with a notice of copyright that the source of the `program` lacks. That path need not be a file.
 */
bool copied_header_is_library(struct execution *, const char *path, const char *program);

#endif
