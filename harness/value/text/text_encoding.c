/* Recognises the encoding by the first two or three bytes, and tidies line ends and spaces in place. */
#include "text_encoding.h"

#include <ctype.h>
#include <string.h>

#include "utf8.h"

#define BYTE_ORDER_MARK 0xfeff

static int32_t
unit(const unsigned char *bytes, bool big_endian)
{
	return big_endian ? bytes[0] << 8 | bytes[1] : bytes[1] << 8 | bytes[0];
}

/* Reads the code point at *at, and moves behind it. */
static int32_t
next(const unsigned char **at, const unsigned char *end, bool big_endian)
{
	int32_t c = unit(*at, big_endian), low;

	*at += 2;
	if (!is_surrogate(c))
		return c;
	low = end - *at >= 2 ? unit(*at, big_endian) : 0;
	if (!is_high_surrogate(c) || !is_low_surrogate(low))
		return UTF8_REPLACEMENT;
	*at += 2;
	return surrogate_pair(c, low);
}

static void
convert(struct buffer *text, bool big_endian)
{
	const unsigned char *at = (const unsigned char *)text->bytes, *end = at + text->length / 2 * 2;
	struct buffer out = {0};

	if (unit(at, big_endian) == BYTE_ORDER_MARK)
		at += 2;
	while (at < end)
		out.length += utf8_put(buffer_reserve(&out, 4), next(&at, end, big_endian));
	buffer_free(text);
	*text = out;
}

void
text_to_utf8(struct buffer *text)
{
	const char *bytes = text->bytes;

	if (text->length >= 3 && memcmp(bytes, "\xef\xbb\xbf", 3) == 0)
		buffer_consume(text, 3);
	else if (text->length >= 2 && (memcmp(bytes, "\xff\xfe", 2) == 0 || (bytes[0] != '\0' && bytes[1] == '\0')))
		convert(text, false);
	else if (text->length >= 2 && (memcmp(bytes, "\xfe\xff", 2) == 0 || (bytes[0] == '\0' && bytes[1] != '\0')))
		convert(text, true);
}

/* The length of the unusual space that the text begins with; 0: there is none. */
static size_t
unusual_space(const char *text, size_t length)
{
	static const char *const spaces[] = {"\u00a0", "\u2007", "\u200b", "\u202f", "\ufeff"};

	for (size_t i = 0; i < sizeof(spaces) / sizeof(spaces[0]); i++)
		if (length >= strlen(spaces[i]) && memcmp(text, spaces[i], strlen(spaces[i])) == 0)
			return strlen(spaces[i]);
	return 0;
}

/* The same for a terminal's code for a colour, such as ESC [ 3 2 m. */
static size_t
colour_code(const char *text, size_t length)
{
	size_t end = 2;

	if (length < end || text[1] != '[')
		return 0;
	while (end < length && (isdigit((unsigned char)text[end]) || text[end] == ';'))
		end++;
	return end < length && text[end] == 'm' ? end + 1 : 0;
}

void
text_tidy(struct buffer *text, const char *quotes)
{
	char quote = '\0'; /* the one that is open in this line */
	bool escaped = false;

	text_to_utf8(text);
	while (text->length > 0 && text->bytes[text->length - 1] == '\0')
		text->length--;
	for (size_t i = 0; i < text->length; i++) {
		char *c = &text->bytes[i];

		if (*c == '\r' && (i + 1 == text->length || c[1] != '\n'))
			*c = '\n';
		if (*c == '\n' || (*c == quote && !escaped))
			quote = '\0';
		else if (quote == '\0' && (*c & 0x80) != 0)
			memset(c, ' ', unusual_space(c, text->length - i));
		else if (quote == '\0' && *c == '\033')
			memset(c, ' ', colour_code(c, text->length - i));
		else if (quote == '\0' && !escaped && (*c == '"' || *c == '\'') && strchr(quotes, *c) != NULL)
			quote = *c;
		escaped = *c == '\\' && !escaped && quote != '\'';
	}
}
