/* Reads the files in which runs keep a single map, such as results.edn and test.json. */
#ifndef VALUE_FILE_H
#define VALUE_FILE_H

#include "value.h"

#define VALUE_FILE_MAX ((size_t)256 << 20) /* bytes */

/*
 * Returns the map in this file of a folder. It is EDN if the name ends in ".edn", and otherwise JSON. Returns NULL if
 * the file is missing, too long or damaged, or has another value.
 */
const struct value *value_file_map(struct arena *, const char *folder, const char *name);

#endif
