/* Escapes what would mean something to a browser. */
#include "markup.h"

#include "harness/value/excerpt.h"

static inline void
write_character(FILE *out, char c)
{
	switch (c) {
	case '&':
		fputs("&amp;", out);
		return;
	case '<':
		fputs("&lt;", out);
		return;
	case '>':
		fputs("&gt;", out);
		return;
	case '"':
		fputs("&quot;", out);
		return;
	case '\t':
	case '\n':
		putc(' ', out);
		return;
	default:
		/* XML has no way to write control characters. */
		if ((unsigned char)c < ' ' || c == 0x7f)
			fputs("\xef\xbf\xbd", out);
		else
			putc_unlocked(c, out);
	}
}

void
markup_text(FILE *out, const char *text)
{
	for (; *text != '\0'; text++)
		write_character(out, *text);
}

void
markup_lines(FILE *out, const char *text)
{
	for (; *text != '\0'; text++)
		if (*text == '\n')
			fputs("<br>\n", out);
		else
			write_character(out, *text);
}

void
markup_value(FILE *out, const struct value *value, size_t max)
{
	struct buffer text = {0};

	excerpt_json(&text, value, max);
	markup_text(out, buffer_string(&text));
	buffer_free(&text);
}

void
markup_json(FILE *out, const struct buffer *json)
{
	for (size_t at = 0; at < json->length;) {
		const char *text = json->bytes + at, *bracket = memchr(text, '<', json->length - at);
		const size_t length = bracket != NULL ? (size_t)(bracket - text) : json->length - at;

		fwrite(text, 1, length, out);
		if (bracket != NULL)
			fputs("\\u003c", out); /* it can only be in a string */
		at += length + 1;
	}
}
