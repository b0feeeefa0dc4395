/* What `eddy check` answers to people and to scripts. */
#ifndef CHECK_WORDS_H
#define CHECK_WORDS_H

#include "check_judge.h"

/* Appends the checkers' own lines on why the results are not valid. */
void check_reasons(struct buffer *, const struct value *results);
/*
 * Returns a sentence on what the history was judged as, or NULL if nothing was judged. `run_flags` are those that were
 * taken from the history's run; NULL: none.
 */
const char *check_reading(struct arena *, const struct judgement *, const char *run_flags);
/* Appends a whole answer in plain lines, for a lab: the verdict, the reasons, the warnings and that sentence. */
void check_words(struct buffer *, const char *path, const struct judgement *, const char *run_flags);
/* Appends a line for each warning, with the prefix in front. */
void check_warnings(struct buffer *, const char *prefix, const struct value *results);
/* Appends one line: the file's name, a tab, and true, false or unknown. If it is unknown, a tab and the reason follow.
 */
void check_line(struct buffer *, const char *path, const struct value *results);

#endif
