/* A table of typographic characters and the plain ones that they replace. */
#include "pasted.h"

#include <stdint.h>

#include "utf8.h"

static const struct kind {
	int32_t first, last;
	char plain; /* '\0': the character is invisible, and is left out */
	const char *name;
} kinds[] = {
    {0xa0, 0xa0, ' ', "a no-break space"},
    {0xab, 0xab, '"', "a typographic quote"},
    {0xad, 0xad, '\0', "an invisible hyphen"},
    {0xb4, 0xb4, '\'', "a typographic quote"},
    {0xbb, 0xbb, '"', "a typographic quote"},
    {0x2000, 0x200a, ' ', "a typographic space"},
    {0x200b, 0x200f, '\0', "an invisible character"},
    {0x2010, 0x2015, '-', "a typographic dash"},
    {0x2018, 0x201b, '\'', "a typographic quote"},
    {0x201c, 0x201f, '"', "a typographic quote"},
    {0x2028, 0x2029, ' ', "a typographic space"},
    {0x202f, 0x202f, ' ', "a no-break space"},
    {0x2032, 0x2032, '\'', "a typographic quote"},
    {0x2033, 0x2033, '"', "a typographic quote"},
    {0x2039, 0x203a, '\'', "a typographic quote"},
    {0x205f, 0x205f, ' ', "a typographic space"},
    {0x2060, 0x2060, '\0', "an invisible character"},
    {0x2212, 0x2212, '-', "a typographic dash"},
    {0x2e3a, 0x2e3b, '-', "a typographic dash"},
    {0x3000, 0x3000, ' ', "a typographic space"},
    {0xfe58, 0xfe58, '-', "a typographic dash"},
    {0xfe63, 0xfe63, '-', "a typographic dash"},
    {0xfeff, 0xfeff, '\0', "an invisible character"},
    {0xff0d, 0xff0d, '-', "a typographic dash"},
};

static const struct kind *
kind_of(int32_t c)
{
	for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++)
		if (c >= kinds[i].first && c <= kinds[i].last)
			return &kinds[i];
	return NULL;
}

const char *
pasted_character(const char *word)
{
	const char *end = word + strlen(word);

	while (word < end) {
		const struct kind *kind = kind_of(utf8_next(&word, end));

		if (kind != NULL)
			return kind->name;
	}
	return NULL;
}

bool
pasted_start(const char *word)
{
	return word[0] != '\0' && kind_of(utf8_next(&word, word + strlen(word))) != NULL;
}

void
pasted_plain(const char *word, struct buffer *plain)
{
	const char *end = word + strlen(word);

	while (word < end) {
		const char *start = word;
		const struct kind *kind = kind_of(utf8_next(&word, end));

		if (kind == NULL)
			buffer_append(plain, start, (size_t)(word - start));
		else if (kind->plain != '\0')
			buffer_append_char(plain, kind->plain);
	}
}

/* Looks only at the flag's name, since its value may well contain typographic characters. */
static bool
has_pasted_name(const char *word)
{
	char name[64];

	strlcpy(name, word, sizeof(name));
	name[strcspn(name, "=")] = '\0';
	return pasted_character(name) != NULL;
}

bool
pasted_flag(const char *word, struct buffer *meant)
{
	struct buffer plain = {0};
	const char *name;
	size_t length;
	bool flag;

	if (!has_pasted_name(word))
		return false;
	pasted_plain(word, &plain);
	name = buffer_string(&plain);
	name += strspn(name, "'\" ");
	flag = name[0] == '-';
	name += strspn(name, "-");
	/*
	 * A word processor turns two dashes into a single long one. So a long name gets two dashes,
	 * and a single letter gets one.
	 */
	length = strcspn(name, "= '\"");
	if (flag)
		buffer_printf(meant, "%s%s", length == 1 ? "-" : "--", name);
	while (flag && meant->length > 2 && strchr("'\" ", meant->bytes[meant->length - 1]) != NULL)
		meant->length--;
	buffer_free(&plain);
	return flag;
}
