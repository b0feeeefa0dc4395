/* Writes the values and the names of a node's variables for people. */
#ifndef DATUM_WORDS_H
#define DATUM_WORDS_H

#include "datum.h"

/*
 * Returns a datum in about `room` bytes. Of a longer list it keeps the items from the index `focus` on. What has no
 * value to show becomes "...", too.
 */
const char *datum_words(struct arena *, const struct datum *, size_t room, size_t focus);
/* Returns a path as the language writes it, such as "log[3].term". That to all variables is empty. */
const char *datum_name(struct arena *, const struct datum_path *);
/* The same for the variable to which it belongs, without indices and keys: "log[].term", or "log" for "log[3]". */
const char *datum_variable(struct arena *, const struct datum_path *);
/* Returns the name of the first part that could not be read, or "the state". */
const char *datum_unread_name(struct arena *, const struct state_reading *);

#endif
