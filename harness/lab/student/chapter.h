/* A lab's chapter has its code in several languages. A student gets it in one. */
#ifndef CHAPTER_H
#define CHAPTER_H

#include "kit.h"

#define CHAPTER "README.md"

/*
 * Returns the language in which a student gets the lab's program called `stem`: the student's own if the lab has that,
 * or else Python, or else any. Returns NULL if the lab has no such program.
 */
const struct language *chapter_language(
    struct arena *, const struct language *all, const struct language *own, const char *lab_folder, const char *stem);

/*
 * Returns the text with one of each series of code blocks, which is chosen like a program. The blocks of a series are
 * in different languages, and only empty lines separate them.
 */
const char *chapter_choose_blocks(
    struct arena *, const struct language *all, const struct language *own, const char *text);

/* Returns the text with another name wherever a file's name stands as a whole word. */
const char *chapter_rename(struct arena *, const char *text, const char *from, const char *to);

#endif
