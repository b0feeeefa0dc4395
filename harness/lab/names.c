/* Matches names, and makes them fit to be shown. */
#include "names.h"

#include <jansson.h>
#include <regex.h>

#include "buffer.h"

char **
name_match(struct arena *arena, const char *pattern, const char *name)
{
	regmatch_t found[NAME_GROUPS];
	char **groups = NULL;
	regex_t regex;

	if (regcomp(&regex, pattern, REG_EXTENDED | REG_ICASE) != 0)
		return NULL;
	if (regexec(&regex, name, NAME_GROUPS, found, 0) == 0) {
		groups = arena_alloc(arena, NAME_GROUPS * sizeof(*groups));
		for (int i = 0; i < NAME_GROUPS; i++)
			groups[i] = arena_copy(arena, found[i].rm_so >= 0 ? name + found[i].rm_so : name,
			    (size_t)(found[i].rm_eo - found[i].rm_so));
	}
	regfree(&regex);
	return groups;
}

bool
name_is_utf8(const char *text)
{
	json_auto_t *string = json_string(text);

	return string != NULL;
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
