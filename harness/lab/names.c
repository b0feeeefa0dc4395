/* Matches names, and makes them fit to be shown. */
#include "names.h"

#include <jansson.h>
#include <regex.h>
#include <stdlib.h>

#include "buffer.h"
#include "common/json/unicode.h"
#include "memory.h"

#define PATTERNS_KEPT 16

/* Returns NULL if the pattern is malformed. Compiling costs far more than matching, so the latest patterns are kept. */
static const regex_t *
compiled(const char *pattern)
{
	static struct kept_pattern {
		char *text; /* NULL: this place is free */
		regex_t regex;
	} kept[PATTERNS_KEPT];
	static int next;
	struct kept_pattern *oldest = &kept[next];

	for (int i = 0; i < PATTERNS_KEPT; i++)
		if (kept[i].text != NULL && strcmp(kept[i].text, pattern) == 0)
			return &kept[i].regex;
	if (oldest->text != NULL)
		regfree(&oldest->regex);
	free(oldest->text);
	oldest->text = NULL;
	if (regcomp(&oldest->regex, pattern, REG_EXTENDED | REG_ICASE) != 0)
		return NULL;
	oldest->text = memory_copy(pattern, strlen(pattern));
	next = (next + 1) % PATTERNS_KEPT;
	return &oldest->regex;
}

char **
name_match(struct arena *arena, const char *pattern, const char *name)
{
	const regex_t *regex = compiled(pattern);
	regmatch_t found[NAME_GROUPS];
	char **groups;

	if (regex == NULL || regexec(regex, name, NAME_GROUPS, found, 0) != 0)
		return NULL;
	groups = arena_alloc(arena, NAME_GROUPS * sizeof(*groups));
	for (int i = 0; i < NAME_GROUPS; i++)
		groups[i] = arena_copy(arena, found[i].rm_so >= 0 ? name + found[i].rm_so : name,
		    (size_t)(found[i].rm_eo - found[i].rm_so));
	return groups;
}

bool
name_is_utf8(const char *text)
{
	json_auto_t *string = json_string(text);

	return string != NULL;
}

const char *
name_from_latin1(struct arena *arena, const char *text)
{
	char *utf8 = arena_zero(arena, 2 * strlen(text) + 4), *end = utf8;

	for (; *text != '\0'; text++)
		end += utf8_put(end, (unsigned char)*text);
	return utf8;
}

const char *
name_shown(struct arena *arena, const char *name)
{
	bool utf8 = name_is_utf8(name);
	struct buffer text = {0};
	const char *shown;

	for (const unsigned char *c = (const unsigned char *)name; *c != '\0'; c++)
		buffer_printf(&text, *c < ' ' || (*c > '~' && !utf8) ? "\\x%02x" : "%c", *c);
	shown = arena_copy(arena, buffer_string(&text), text.length);
	buffer_free(&text);
	return shown;
}
