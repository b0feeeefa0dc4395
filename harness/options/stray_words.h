/* Finds a word that was meant for the flag before it, and would silently become the node or its argument. */
#ifndef STRAY_WORDS_H
#define STRAY_WORDS_H

#include "flag_types.h"

/*
 * Call it once the short form has taken its words. Returns false after flag_bad() if the line has a word as in
 * `--nemesis partition kill` or `--as-maelstrom false`.
 */
bool stray_words_refuse(struct parsing *);

#endif
