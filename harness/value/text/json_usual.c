/* Descends into arrays and objects, and leaves their tokens to plain.h. */
#include "json_usual.h"

#include "common/json/plain.h"

#define DEPTH_MAX 32

static const char *skip_container(const char *at, const char *end, int depth);

static inline const char *
skip_value(const char *at, const char *end, int depth)
{
	int64_t number;

	switch (at < end ? *at : '\0') {
	case '{':
	case '[':
		return depth < DEPTH_MAX ? skip_container(at, end, depth + 1) : NULL;
	case '"':
		return plain_string(at, end);
	case 't':
		return plain_word(at, end, "true");
	case 'f':
		return plain_word(at, end, "false");
	case 'n':
		return plain_word(at, end, "null");
	default:
		return plain_integer(at, end, &number);
	}
}

/* Skips the object or array that begins here. */
static const char *
skip_container(const char *at, const char *end, int depth)
{
	const char close = *at == '{' ? '}' : ']';

	if (++at < end && *at == close)
		return at + 1;
	do {
		if (close == '}' && (at = plain_word(plain_string(at, end), end, ":")) == NULL)
			return NULL;
		if ((at = skip_value(at, end, depth)) == NULL || at == end)
			return NULL;
	} while (*at++ == ',');
	return at[-1] == close ? at : NULL;
}

const char *
json_usual_skip(const char *at, const char *end)
{
	return skip_value(at, end, 0);
}
