/* The folder `independent` of a run whose keys were judged one by one, as jepsen.independent leaves it. */
#ifndef KEY_FOLDERS_H
#define KEY_FOLDERS_H

#include "recording.h"

/*
 * Writes independent/KEY/ in the directory for each key in the results that is a number. It has history.edn,
 * results.edn and timeline.html of this key alone, and linear.svg if no order explains its operations. Returns false,
 * with one line in `error`, if a file could not be written completely.
 */
bool key_folders_write(const struct recording *, const char *directory, struct buffer *error);

#endif
