/*
 * Unicode's normal form of a name. Only the program eddy links name_form.c, and with it utf8proc. The library has
 * name_form_none.c in its place, so people who simulate their own C files need no utf8proc.
 */
#ifndef NAME_FORM_H
#define NAME_FORM_H

#include "harness/value/arena.h"

enum name_case { NAME_KEEP_CASE, NAME_FOLD_CASE };

/* Returns a name in the form NFC, which has only one way to write each accented letter. Malformed UTF-8 is kept. */
const char *name_form(struct arena *, const char *name, enum name_case);

#endif
