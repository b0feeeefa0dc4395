/* Compares the names that a program imports with those that forbidden headers declare. */
#include "libraries.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "harness/explain/words.h"
#include "harness/lab/folder.h"
#include "harness/os/home.h"

#define NAME_LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_"

char **
libraries_named(struct arena *arena, const char *word)
{
	const char *home = home_path(HOME_HEADERS);
	const bool is_all = strcmp(word, LIBRARIES_ALGORITHMS) == 0;
	char **none = arena_zero(arena, 2 * sizeof(*none));
	const char *suffix = strrchr(word, '.');

	if (!is_all && (suffix == NULL || strcmp(suffix, ".h") != 0 || word + strspn(word, NAME_LETTERS) != suffix))
		return none;
	if (!is_all && folder_has(arena, home, arena_printf(arena, "common/%s", word))) {
		none[0] = arena_printf(arena, "%s/common/%s", home, word);
		return none;
	}
	return listing_paths(arena, home, arena_printf(arena, "/nodes/*/*/%s", is_all ? "*.h" : word));
}

static bool
is_forbidding(const char *word)
{
	return word != NULL && strcmp(word, LIBRARIES_EXCEPT) != 0;
}

/* Returns the words after LIBRARIES_EXCEPT. The list ends with NULL, and may be empty. */
static char *const *
exceptions(const struct lab *lab)
{
	char *const *word = lab->without;

	while (is_forbidding(*word))
		word++;
	return *word != NULL ? word + 1 : word;
}

static bool
is_exception(const struct lab *lab, const char *header)
{
	for (char *const *word = exceptions(lab); *word != NULL; word++)
		if (strcmp(*word, header) == 0)
			return true;
	return false;
}

const char *
libraries_words(struct arena *arena, const struct lab *lab)
{
	const char *all = is_exception(lab, "raft.h") ? "eddy's algorithms" : "eddy's algorithms (such as raft.h)";
	const char *names[LAB_WORDS_MAX];
	const char *phrase;
	size_t count = 0;

	for (char *const *word = lab->without; is_forbidding(*word); word++)
		names[count++] = strcmp(*word, LIBRARIES_ALGORITHMS) == 0 ? all : *word;
	if (count == 0)
		return NULL;
	phrase = words_list(arena, names, count);
	count = 0;
	for (char *const *word = exceptions(lab); *word != NULL; word++)
		names[count++] = *word;
	return count > 0 ? arena_printf(arena, "%s, except for %s", phrase, words_list(arena, names, count)) : phrase;
}

static bool
has_line(const char *text, const char *line, size_t length)
{
	for (; *text != '\0'; text += strspn(text, "\n")) {
		if (strcspn(text, "\n") == length && strncmp(text, line, length) == 0)
			return true;
		text += strcspn(text, "\n");
	}
	return false;
}

/*
 * Returns the first name that a header declares and the program imports, or NULL. A declaration begins in the first
 * column, and its names stand before its first parenthesis. Calls in macros and inline functions are indented.
 */
static const char *
first_used(struct arena *arena, char *header, const char *imports)
{
	for (const char *line; (line = strsep(&header, "\n")) != NULL;) {
		const char *end = line + strcspn(line, "(/");

		for (const char *name = line; isalpha((unsigned char)*line) && name < end; name++) {
			const size_t length = strspn(name, NAME_LETTERS);

			if (length > 0 && strspn(name + length, "([,;") > 0 && has_line(imports, name, length))
				return arena_copy(arena, name, length);
			name += length;
		}
	}
	return NULL;
}

const char *
libraries_check(struct arena *arena, const struct lab *lab, const char *folder, const char *source)
{
	const char *why, *imports = folder_text(arena, folder, LIBRARIES_IMPORTS, &why);

	if (imports == NULL) /* only C has eddy's library */
		return folder_has(arena, folder, LIBRARIES_IMPORTS) ? why : NULL;
	for (char *const *word = lab->without; is_forbidding(*word); word++) {
		for (char **path = libraries_named(arena, *word); *path != NULL; path++) {
			const char *name = first_used(arena, folder_text(arena, ".", *path, &why), imports);

			if (name == NULL || is_exception(lab, folder_base(*path)))
				continue;
			printf("This lab asks you to write that part yourself. You may not use %s.\n",
			    libraries_words(arena, lab));
			return arena_printf(arena, "%s uses %s from eddy's %s, which this lab forbids", source, name,
			    folder_base(*path));
		}
	}
	return NULL;
}
