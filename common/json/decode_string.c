/* Strings: first checked in place, then converted to the characters that they stand for. */
#include <string.h>

#include "decode_internal.h"
#include "utf8.h"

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
		} else if (utf8_next_strictly(&d->at, d->end) < 0) {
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
