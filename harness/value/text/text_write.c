/* Writes strings as Clojure's pr-str and as Cheshire do. */
#include "text_write.h"

#include <stdint.h>

#include "utf8.h"

/* What follows the backslash in an escape. */
static const char letters[256] = {
    ['"'] = '"', ['\\'] = '\\', ['\b'] = 'b', ['\f'] = 'f', ['\n'] = 'n', ['\r'] = 'r', ['\t'] = 't'};

/* Writes up to the first byte that may need a \u, and returns that place. */
static const char *
write_usual(struct buffer *out, const char *p, const char *end)
{
	char *to = buffer_reserve(out, 2 * (size_t)(end - p));

	for (; p < end; p++) {
		const unsigned char c = (unsigned char)*p;

		if (letters[c] != '\0') {
			*to++ = '\\';
			*to++ = letters[c];
		} else if (c >= 0x20 && c != 0xed) {
			*to++ = (char)c;
		} else {
			break;
		}
	}
	out->length = (size_t)(to - out->bytes);
	return p;
}

void
text_write(struct buffer *out, const char *text, size_t length, enum text_form form)
{
	const char *end = text + length;
	int32_t surrogate;

	buffer_append_char(out, '"');
	for (const char *p = text; (p = write_usual(out, p, end)) < end; p++) {
		if ((surrogate = utf8_lone_surrogate(p, end)) >= 0) {
			buffer_printf(out, form == TEXT_JSON ? "\\u%04X" : "\\u%04x", (unsigned)surrogate);
			p += 2;
		} else if (form == TEXT_JSON && (unsigned char)*p < 0x20) {
			buffer_printf(out, "\\u%04X", (unsigned)*p);
		} else {
			buffer_append_char(out, *p);
		}
	}
	buffer_append_char(out, '"');
}
