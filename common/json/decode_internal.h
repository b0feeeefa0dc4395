/*
 * What the files of the decoder share: decode.c reads values, decode_string.c
 * strings, and decode_line.c messages. Functions that read move d->at behind what
 * they have read. Those that fail leave it anywhere.
 */
#ifndef DECODE_INTERNAL_H
#define DECODE_INTERNAL_H

#include "decode.h"
#include "plain.h"

struct decode {
	const char *at, *end;
	int depth, deepest; /* of the value that is being read, and of the deepest object or array so far */
	bool partly;        /* replace what jansson cannot hold, as decode_line_partly() does */
	struct buffer text; /* the last key or escaped string */
};

/* A string as it is written, without its quotes. */
struct quoted {
	const char *start;
	size_t length;
	bool escaped; /* it has escapes */
};

/* Skips white space. Returns the next byte, or 0 at the end. A NUL gives 0 as well, and is just as wrong in JSON. */
static inline char
decode_next(struct decode *d)
{
	for (; d->at < d->end; d->at++)
		if (*d->at > ' ' || (*d->at != ' ' && *d->at != '\t' && *d->at != '\n' && *d->at != '\r'))
			return *d->at;
	return '\0';
}

/* Reads this character, if it is the next one. */
static inline bool
decode_take(struct decode *d, char c)
{
	if ((d->at == d->end || *d->at != c) && decode_next(d) != c)
		return false;
	d->at++;
	return true;
}

/* Reads the '{' or '['. */
static inline void
decode_enter(struct decode *d)
{
	d->at++;
	if (d->depth > d->deepest)
		d->deepest = d->depth;
}

/* ---- decode_string.c --------------------------------------------------------- */

/* Reads a string, from its opening quote on. Returns false if it is malformed. */
bool decode_any_quoted(struct decode *, struct quoted *);

/* The same, but quick for a plain string. */
static inline bool
decode_quoted(struct decode *d, struct quoted *quoted)
{
	const char *behind = plain_string(d->at, d->end);

	if (behind == NULL)
		return decode_any_quoted(d, quoted);
	*quoted = (struct quoted){.start = d->at + 1, .length = (size_t)(behind - d->at - 2)};
	d->at = behind;
	return true;
}

/* Puts the characters that a string stands for into `text`, with a NUL behind them that is not counted. */
void decode_unquote(struct buffer *text, const struct quoted *);

/* ---- decode.c ------------------------------------------------------------------ */

/* Reads a value. Returns a new reference, or NULL. */
json_t *decode_value(struct decode *);
/* Returns whether only white space is left. */
bool decode_is_done(struct decode *);

/* Called for each member of an object. It must read the value, where `d` stands, and returns false if it cannot. */
typedef bool member_fn(struct decode *d, const struct quoted *key, void *arg);

/* Reads an object, from its '{' on. It is inline so that the calls of `member` are direct. */
static inline __attribute__((always_inline)) bool
decode_members(struct decode *d, member_fn *member, void *arg)
{
	struct quoted key;

	decode_enter(d);
	if (decode_take(d, '}'))
		return true;
	do
		if (decode_next(d) != '"' || !decode_quoted(d, &key) || !decode_take(d, ':') || !member(d, &key, arg))
			return false;
	while (decode_take(d, ','));
	return decode_take(d, '}');
}

/* Puts a key into d->text. Returns false if there is a NUL in it: jansson has no such keys. */
bool decode_unquote_key(struct decode *, const struct quoted *key);
/* Reads a member's value into `object`, and leaves its key in d->text. Returns the value (borrowed), or NULL. */
json_t *decode_put_member(struct decode *, const struct quoted *key, json_t *object);

#endif
