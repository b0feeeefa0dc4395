/* Times, values and lists as they stand in a sentence. All results are in the arena. */
#ifndef WORDS_H
#define WORDS_H

#include "harness/value/value.h"

/* A time in nanoseconds: "3.512 s". */
const char *words_time(struct arena *, int64_t ns);
/* The same for a duration, in the unit that fits: "0.8 ms". */
const char *words_duration(struct arena *, int64_t ns);
/* A value as JSON. A long one loses its middle. */
const char *words_value(struct arena *, const struct value *);
/* A word with its indefinite article: "an echo". */
const char *words_article(struct arena *, const char *word);
/* A number with a noun that takes an s in the plural: "1 node", "2 nodes". */
const char *words_count(struct arena *, size_t count, const char *noun);
/* Names joined as in a sentence: "n1, n2 and n3". Of many only the first are named: "n1, n2, n3 and 20 others". */
const char *words_list(struct arena *, const char *const *names, size_t count);
/* The same for the strings in a collection, which may be NULL. */
const char *words_names(struct arena *, const struct value *names);
/* Two texts with a separator between them. If one is NULL or empty, it returns the other. */
const char *words_join(struct arena *, const char *first, const char *separator, const char *second);
/* The text of a buffer, which it frees. */
const char *words_take(struct arena *, struct buffer *);

#endif
