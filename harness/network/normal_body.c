/* Splits a body into its strings and numbers. Punctuation is skipped. */
#include "normal_body.h"

#include <string.h>

#include "harness/value/digest.h"
#include "harness/value/text/json_read.h"

#define DIGITS_MAX 18 /* of a count */

struct scanner {
	const char *at, *end;
	struct body_text word; /* a string with its opening quote, or a number, true, false or null */
	bool is_type;          /* the word is the value of "type" */
	bool is_reply;         /* by the words so far */
};

static struct scanner
scanner_of(struct body_text body)
{
	return (struct scanner){.at = body.bytes, .end = body.bytes + body.length};
}

static bool
is_same(struct body_text a, struct body_text b)
{
	return a.length == b.length && (a.length == 0 || memcmp(a.bytes, b.bytes, a.length) == 0);
}

static bool
is_word(const struct scanner *s, const char *word)
{
	return is_same(s->word, (struct body_text){word, strlen(word)});
}

static bool
scan(struct scanner *s)
{
	struct json_span token;

	do
		token = json_token(&s->at, s->end);
	while (json_is_punctuation(token));
	if (token.length == 0)
		return false;
	s->word = (struct body_text){token.start, token.length - (token.length > 1 && s->at[-1] == '"')};
	return true;
}

static bool
ends_in(struct body_text word, const char *ending)
{
	size_t length = strlen(ending);

	return word.length > length && memcmp(word.bytes + word.length - length, ending, length) == 0;
}

/* Finds the next word that belongs to the normalised body. */
static bool
next(struct scanner *s)
{
	s->is_type = is_word(s, "\"type");
	while (scan(s)) {
		bool answers = is_word(s, "\"in_reply_to");

		if (answers || is_word(s, "\"msg_id")) {
			s->is_reply |= scan(s) && answers && !is_word(s, "null");
			continue;
		}
		while (s->is_type && ends_in(s->word, "_ok_ok"))
			s->word.length -= strlen("_ok");
		s->is_reply |= s->is_type && (is_word(s, "\"error") || ends_in(s->word, "_ok"));
		return true;
	}
	return false;
}

/* Returns -1 unless the word is a whole number that is not negative. */
static int64_t
count_of(struct body_text word)
{
	int64_t count = 0;

	for (size_t i = 0; i < word.length; i++) {
		if (word.bytes[i] < '0' || word.bytes[i] > '9' || i == DIGITS_MAX)
			return -1;
		count = count * 10 + (word.bytes[i] - '0');
	}
	return count;
}

struct normal_body
normal_body_of(struct body_text body)
{
	struct scanner s = scanner_of(body);
	uint64_t hash = 0, type = 0;

	while (next(&s)) {
		hash = digest_bytes(hash, s.word.bytes, s.word.length);
		if (s.is_type && type == 0)
			type = digest_bytes(0, s.word.bytes, s.word.length);
	}
	return (struct normal_body){hash, type, s.is_reply};
}

bool
normal_body_quotes(struct body_text request, struct body_text body)
{
	for (struct scanner r = scanner_of(request); next(&r);)
		for (struct scanner b = scanner_of(body); (r.is_type || count_of(r.word) >= 0) && next(&b);)
			if (r.is_type == b.is_type && is_same(r.word, b.word))
				return true;
	return false;
}
