/* What `eddy check` answers to people and to scripts. */
#ifndef CHECK_WORDS_H
#define CHECK_WORDS_H

#include "check_judge.h"

/*
 * Appends the answer in words: the verdict, then what is wrong and which operations show it, and last what was judged.
 * `run_flags` are those that were taken from the history's run; NULL: none.
 */
void check_words(struct buffer *, const char *path, const struct judgement *, const char *run_flags);
/* Appends a line for each warning, with the prefix in front. */
void check_warnings(struct buffer *, const char *prefix, const struct value *results);
/* Appends one line: the file's name, a tab, and true, false or unknown. If it is unknown, a tab and the reason follow.
 */
void check_line(struct buffer *, const char *path, const struct value *results);

#endif
