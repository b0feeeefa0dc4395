/*
 * eddy's reader of JSON. It accepts what Jackson does with Cheshire's settings, within Jackson's limits. json_read() in
 * value.h makes values. The functions here only check a text, and say where its parts are.
 */
#ifndef JSON_READ_H
#define JSON_READ_H

#include "harness/value/value.h"

/* A piece of the text. A string has its quotes. */
struct json_span {
	const char *start;
	size_t length;
};

struct json_reader {
	/* The caller sets these, and zeroes the rest. */
	const char *end;
	int depth; /* the arrays and objects that the value is in */
	/* Gets each member of the outermost object, once that member is checked. It may be NULL. */
	void (*member)(void *arg, struct json_span key, struct json_span value);
	void *arg;

	const char *error; /* why the text was refused */
	const char *fault; /* and where */
	bool is_over_limit;
	/* It has white space, or a string or number that common/json/plain.h does not read. */
	bool is_unusual;
	/* Java would print it differently: it has malformed UTF-8, half a surrogate pair or a bare control character.
	 */
	bool is_dirty;

	/* Private. */
	struct arena *arena;       /* NULL: no values are made */
	const struct value *value; /* the last one that was made */
};

/* Checks the value at `at`, and returns the place behind it. Returns NULL, and sets `error`, if it is refused. */
const char *json_skip(struct json_reader *, const char *at);

/*
 * As json_read() in value.h. Afterwards `is_unusual` is also true if a key was repeated, or a zero had a sign. So
 * json_write() gives the same text again if it is false.
 */
const struct value *json_make(struct json_reader *, struct arena *, const char **cursor);

/*
 * Returns the next string, number, word or punctuation mark of a text that has been checked, and moves *cursor behind
 * it. The text may be cut off anywhere. At its end the token is empty.
 */
struct json_span json_token(const char **cursor, const char *end);

/* Returns whether a token is a bracket, a brace, a comma or a colon. */
static inline bool
json_is_punctuation(struct json_span token)
{
	const char c = token.length > 0 ? *token.start : '\0';

	return c == ',' || c == ':' || c == '{' || c == '}' || c == '[' || c == ']';
}

#endif
