/*
 * Recognises command lines copied from a web page or a word processor. They contain typographic
 * dashes, quotes and spaces where the shell and eddy expect plain ones.
 */
#ifndef PASTED_H
#define PASTED_H

#include "buffer.h"

/*
 * Names the first typographic character in a word, for use in a message ("a typographic dash").
 * NULL: there is none.
 */
const char *pasted_character(const char *word);

/* Whether the word begins with a typographic character. */
bool pasted_start(const char *word);

/*
 * Appends the word as one would type it: typographic characters become plain ones, and invisible
 * ones are left out.
 */
void pasted_plain(const char *word, struct buffer *plain);

/*
 * Whether the word was meant to be a flag, but is not one because of such characters: for instance,
 * its dashes are typographic, or there is a quote or a space in front. If so, appends the flag that
 * was meant.
 */
bool pasted_flag(const char *word, struct buffer *meant);

#endif
