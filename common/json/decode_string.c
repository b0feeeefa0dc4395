/* Strings: first checked in place, then converted to the characters that they stand for. */
#include <string.h>

#include "decode_internal.h"
#include "unicode.h"

/* ---- UTF-8 ------------------------------------------------------------------ */

/* Returns the length of a sequence in bytes, or 0 if it is overlong, a surrogate, or beyond U+10FFFF (RFC 3629). */
static size_t
sequence(const char *from, const char *end)
{
	const unsigned char *at = (const unsigned char *)from;
	unsigned char low = 0x80, high = 0xbf;
	size_t length = at[0] < 0xe0 ? 2 : at[0] < 0xf0 ? 3 : 4;

	if (at[0] < 0xc2 || at[0] > 0xf4 || (size_t)(end - from) < length)
		return 0;
	if (at[0] == 0xe0)
		low = 0xa0;
	else if (at[0] == 0xed)
		high = 0x9f;
	else if (at[0] == 0xf0)
		low = 0x90;
	else if (at[0] == 0xf4)
		high = 0x8f;
	if (at[1] < low || at[1] > high)
		return 0;
	for (size_t i = 2; i < length; i++)
		if ((at[i] & 0xc0) != 0x80)
			return 0;
	return length;
}

/* ---- strings ---------------------------------------------------------------- */

/* Returns what a backslash and this letter stand for, or 0 if that is no escape. */
static char
meaning(char letter)
{
	switch (letter) {
	case '"':
	case '\\':
	case '/':
		return letter;
	case 'b':
		return '\b';
	case 'f':
		return '\f';
	case 'n':
		return '\n';
	case 'r':
		return '\r';
	case 't':
		return '\t';
	default:
		return '\0';
	}
}

/* Skips an escape, from its backslash on. jansson cannot hold half a surrogate pair. */
static bool
skip_escape(struct decode *d)
{
	int32_t c;

	if (d->end - d->at < 2)
		return false;
	d->at += 2;
	if (d->at[-1] != 'u')
		return meaning(d->at[-1]) != '\0';
	c = unicode_escape(&d->at, d->end);
	return c >= 0 && (d->partly || !is_surrogate(c));
}

bool
decode_any_quoted(struct decode *d, struct quoted *quoted)
{
	const char *start = ++d->at;
	size_t length;

	quoted->escaped = false;
	while (d->at < d->end) {
		unsigned char c = (unsigned char)*d->at;

		if (c == '"') {
			quoted->start = start;
			quoted->length = (size_t)(d->at++ - start);
			return true;
		}
		if (c < 0x20)
			return false;
		if (c == '\\') {
			quoted->escaped = true;
			if (!skip_escape(d))
				return false;
		} else if (c < 0x80) {
			d->at++;
		} else if ((length = sequence(d->at, d->end)) > 0) {
			d->at += length;
		} else {
			return false;
		}
	}
	return false;
}

/* Half a surrogate pair becomes a NUL, so that the text is no valid id or key. Only decode_line_partly() allows it. */
void
decode_unquote(struct buffer *text, const struct quoted *quoted)
{
	const char *at = quoted->start, *end = at + quoted->length;
	int32_t c;
	char *to;

	text->length = 0;
	to = buffer_reserve(text, quoted->length + 1);
	if (!quoted->escaped) {
		memcpy(to, at, quoted->length);
		to += quoted->length;
		at = end;
	}
	while (at < end) {
		if (*at != '\\') {
			*to++ = *at++;
			continue;
		}
		at += 2;
		if (at[-1] == 'u') {
			c = unicode_escape(&at, end);
			to += utf8_put(to, is_surrogate(c) ? 0 : c);
		} else {
			*to++ = meaning(at[-1]);
		}
	}
	*to = '\0';
	text->length = (size_t)(to - text->bytes);
}
