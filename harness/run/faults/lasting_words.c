/* Reads and writes the words of --core. */
#include <string.h>

#include "lasting.h"

#define ALL_WORD "survivors"

static const char *const kind_names[LASTING_KINDS] = {
    "death", "second-death", "isolation", "cut-link", "deaf-node", "mixed"};

static int
find_word(const char *word, const char *const *names, int count)
{
	while (count > 0 && strcmp(word, names[count - 1]) != 0)
		count--;
	return count - 1;
}

static bool
take_word(struct core_promise *promise, const char *word)
{
	const int kind = find_word(word, kind_names, LASTING_KINDS);

	if (strcmp(word, ALL_WORD) == 0 || kind == LASTING_MIXED)
		promise->survives = LASTING_ALL;
	else if (kind == LASTING_SECOND_DEATH)
		promise->survives |= LASTING_BIT(LASTING_DEATH) | LASTING_BIT(LASTING_SECOND_DEATH);
	else if (kind >= 0)
		promise->survives |= LASTING_BIT(kind);
	else if (strcmp(word, "clean") == 0)
		promise->clean = true;
	else if (strcmp(word, "spare-first") == 0)
		promise->spares_first = true;
	else if (strcmp(word, "read-only") == 0)
		promise->read_only = true;
	else
		return false;
	return true;
}

const char *
lasting_parse(struct core_promise *promise, const char *text, struct arena *arena)
{
	char *rest = arena_copy(arena, text, strlen(text));
	const char *word = strsep(&rest, ",");
	const int size = find_word(word, core_size_names, CORE_SIZES);

	if (size < 0)
		return arena_printf(arena,
		    "'%s' is not one of all, all-but-one, two-thirds, majority, one; begin with a size, as in "
		    "majority," ALL_WORD,
		    word);
	*promise = (struct core_promise){.size = (enum core_size)size};
	while ((word = strsep(&rest, ",")) != NULL)
		if (!take_word(promise, word))
			return arena_printf(arena,
			    "'%s' cannot follow the size; add ',clean' or '," ALL_WORD "', or some of death, "
			    "second-death, isolation, cut-link, deaf-node, spare-first and read-only",
			    word);
	if (promise->survives == 0 && (promise->spares_first || promise->read_only))
		return "spare-first and read-only limit the check of the survivors; add '," ALL_WORD "'";
	if (promise->survives != 0 && promise->size == CORE_ALL)
		return "a core of all nodes leaves none to fail; take a smaller size, as in majority," ALL_WORD;
	if (promise->survives != 0 && lasting_promised(*promise) == 0)
		return "clean excludes a cut link and a deaf node; leave it out";
	return NULL;
}

static void
append_kinds(unsigned kinds, const char *separator, struct buffer *text)
{
	for (int kind = 0; kind < LASTING_KINDS; kind++)
		if ((kinds & LASTING_BIT(kind)) != 0)
			buffer_printf(text, "%s%s", kind_names[kind], kinds >> (kind + 1) != 0 ? separator : "");
}

void
lasting_write(struct core_promise promise, struct buffer *text)
{
	buffer_printf(text, "%s%s%s", core_size_names[promise.size], promise.clean ? ",clean" : "",
	    promise.survives != 0 ? "," : "");
	if (promise.survives == LASTING_ALL)
		buffer_append_string(text, ALL_WORD);
	else
		append_kinds(promise.survives, ",", text);
	buffer_printf(text, "%s%s", promise.spares_first ? ",spare-first" : "", promise.read_only ? ",read-only" : "");
}

void
lasting_describe(struct core_promise promise, struct buffer *text)
{
	static const char *const conditions[CORE_SIZES] = {
	    [CORE_ALL_BUT_ONE] = ", at one of three or more nodes",
	    [CORE_TWO_THIRDS] = ", if more than two thirds remain",
	    [CORE_MAJORITY] = ", if a majority remains",
	};

	if (lasting_promised(promise) == LASTING_ALL)
		buffer_append_string(text, "any lasting fault");
	else
		append_kinds(lasting_promised(promise) & ~LASTING_BIT(LASTING_MIXED), ", ", text);
	if (conditions[promise.size] != NULL)
		buffer_append_string(text, conditions[promise.size]);
	if (promise.spares_first)
		buffer_append_string(text, "; depends on the first node");
	if (promise.read_only)
		buffer_append_string(text, "; some keys become read-only");
}
