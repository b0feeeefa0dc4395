/* A command line as a list of words. It is built word by word, or split from text. */
#ifndef SHELL_WORDS_H
#define SHELL_WORDS_H

#include "buffer.h"
#include "harness/value/arena.h"

#define SHELL_WORDS_MAX 512

struct shell_words {
	struct arena *arena;
	char *items[SHELL_WORDS_MAX + 1]; /* ends with NULL, if the struct was zeroed before use */
	int count;
};

/* Returns an empty line that lasts as long as the arena. */
struct shell_words *shell_words_new(struct arena *);
/* Adds a copy of the word. eddy exits with a message if there are more than SHELL_WORDS_MAX. */
void shell_words_add(struct shell_words *, const char *word);
/* Adds two words. */
void shell_words_add_flag(struct shell_words *, const char *flag, const char *value);
/* Adds a list that ends with NULL. The list itself may be NULL. */
void shell_words_add_list(struct shell_words *, char *const *list);
/* Adds the words of a text, which blanks separate. The text may be NULL. */
void shell_words_add_all(struct shell_words *, const char *text);

/*
 * Appends a word so that a shell, and shell_words_split(), reads exactly this word again. It is put
 * in 'quotes' if needed.
 */
void shell_words_quote(struct buffer *line, const char *word);
/* The same for a list that ends with NULL, with a space before each word. The list itself may be NULL. */
void shell_words_quote_all(struct buffer *line, const char *const *words);

/*
 * Splits a line into words, as a shell does with plain and 'quoted' ones. The words are copied into
 * the arena. Returns their number, or -1 if a quote is not closed, a word contains a NUL, or there
 * are more than `max` words.
 */
int shell_words_split(struct arena *, const char *text, size_t length, char **words, int max);

#endif
