/* Names of files as students and learning platforms make them: they may hold any bytes. */
#ifndef NAMES_H
#define NAMES_H

#include "harness/value/arena.h"

#define NAME_GROUPS 8

/*
 * Matches an extended regular expression, whatever the case of the letters. Returns NULL, or NAME_GROUPS texts: the
 * match, and that of each pair of parentheses. Those that took no part are empty.
 */
char **name_match(struct arena *, const char *pattern, const char *name);

/* Returns whether a text is well-formed UTF-8. */
bool name_is_utf8(const char *);
/* Converts a text from Latin-1 to UTF-8. */
const char *name_from_latin1(struct arena *, const char *text);
/* Returns a name as one line of text: control characters, and the bytes of a name that is not UTF-8, become \xNN. */
const char *name_shown(struct arena *, const char *name);

#endif
