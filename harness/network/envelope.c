/* Messages pass through eddy as bytes. So it only checks that a line is JSON, and finds its parts. */
#include "envelope.h"

#include <stdlib.h>
#include <string.h>

#include "common/json/plain.h"
#include "harness/value/text/json_read.h"
#include "utf8.h"

/* ---- the parts of a message --------------------------------------------------- */

/* PART_REPLY is one of a body. */
enum part { PART_ID, PART_SESSION, PART_SRC, PART_DEST, PART_BODY, PART_REPLY, PART_OTHER };

static enum part
part_named(const char *name, size_t length)
{
	if (length == 2 && memcmp(name, "id", 2) == 0)
		return PART_ID;
	if (length == 3 && memcmp(name, "src", 3) == 0)
		return PART_SRC;
	if (length == 4 && memcmp(name, "dest", 4) == 0)
		return PART_DEST;
	if (length == 4 && memcmp(name, "body", 4) == 0)
		return PART_BODY;
	if (length == 7 && memcmp(name, "session", 7) == 0)
		return PART_SESSION;
	if (length == 11 && memcmp(name, "in_reply_to", 11) == 0)
		return PART_REPLY;
	return PART_OTHER;
}

/* Replaces a buffer's text by what a string stands for. A NUL would end it early, so it becomes U+FFFD. */
static void
decode(struct buffer *to, struct json_span string)
{
	struct arena arena = {0};
	const char *error;
	const struct value *text;

	to->length = 0;
	if (memchr(string.start, '\\', string.length) == NULL) {
		buffer_append(to, string.start + 1, string.length - 2);
	} else {
		text = json_read(&arena, &string.start, string.start + string.length, &error);
		for (const char *c = text->text; c < text->text + text->length; c++)
			if (*c != '\0')
				buffer_append_char(to, *c);
			else
				to->length += utf8_put(buffer_reserve(to, 4), UTF8_REPLACEMENT);
		arena_free(&arena);
	}
	buffer_string(to);
}

struct parts {
	struct json_span of[PART_OTHER + 1]; /* `start` is NULL if the line lacks that part */
	struct buffer *scratch;
};

/* If a key occurs more than once, the last one counts. */
static void
note_part(void *arg, struct json_span key, struct json_span value)
{
	struct parts *parts = arg;
	enum part part = part_named(key.start + 1, key.length - 2);

	if (part == PART_OTHER) {
		decode(parts->scratch, key);
		part = part_named(parts->scratch->bytes, parts->scratch->length);
	}
	parts->of[part] = value;
}

/* ---- Maelstrom's schema --------------------------------------------------- */

/*
 * Maelstrom turns a body's keys into keywords by folding over it. Folding over nothing gives an
 * empty map, so null, an empty array, an empty string and a missing body all count as {}.
 */
static const char *
judge_body(struct parsed_envelope *parsed, struct json_span body)
{
	const char *inside = body.start != NULL ? body.start + 1 : NULL;

	parsed->body = "{}";
	parsed->length = 2;
	if (body.start == NULL || *body.start == 'n' || (*body.start == '"' && body.length == 2) ||
	    (*body.start == '[' && *json_token(&inside, body.start + body.length).start == ']'))
		return NULL;
	if (*body.start != '{')
		return "the body is not an object";
	parsed->body = body.start;
	parsed->length = body.length;
	return NULL;
}

static bool
is_integer(struct json_span value)
{
	for (size_t i = *value.start == '-'; i < value.length; i++)
		if (value.start[i] < '0' || value.start[i] > '9')
			return false;
	return true;
}

static const char *
judge(struct parsed_envelope *parsed, const struct json_span parts[PART_OTHER + 1])
{
	if (parts[PART_SRC].start == NULL && parts[PART_DEST].start == NULL && parts[PART_BODY].start == NULL)
		return parts[PART_REPLY].start != NULL ? "it is only a body, and needs src, dest and body around it"
						       : "it has no src, dest or body. If it is a body, it needs these "
							 "around it. A log line belongs on stderr";
	if (parts[PART_OTHER].start != NULL || parts[PART_REPLY].start != NULL ||
	    (parts[PART_SESSION].start != NULL && !parsed->allows_session))
		return "a top-level key other than id, src, dest and body";
	if (parts[PART_ID].start != NULL && !is_integer(parts[PART_ID]))
		return "id is not an integer";
	if (parts[PART_SRC].start == NULL)
		return "no src";
	if (*parts[PART_SRC].start == 'n')
		return "src is null. A node learns its id from node_id in init, and must send nothing before that";
	if (*parts[PART_SRC].start != '"')
		return "src is not a string";
	if (parts[PART_DEST].start == NULL)
		return "no dest";
	if (*parts[PART_DEST].start != '"')
		return "dest is not a string";
	if (parts[PART_SESSION].start != NULL && is_integer(parts[PART_SESSION]))
		parsed->session = strtoll(parts[PART_SESSION].start, NULL, 10);
	decode(&parsed->src, parts[PART_SRC]);
	decode(&parsed->dest, parts[PART_DEST]);
	return judge_body(parsed, parts[PART_BODY]);
}

/* ---- text that Java would print differently ----------------------------------- */

/* Copies one escape or character. */
static const char *
clean_next(struct buffer *to, const char *start, const char *end, bool is_in_string, bool keeps_surrogates)
{
	const char *at = start + 2;
	int32_t c;

	if (*start == '\\') {
		if (start[1] == 'u' && is_surrogate(unicode_escape(&at, end)) && !keeps_surrogates)
			buffer_append_char(to, '?');
		else
			buffer_append(to, start, (size_t)(at - start));
		return at;
	}
	if ((c = utf8_next(&start, end)) < ' ' && is_in_string)
		buffer_printf(to, "\\u%04x", (unsigned)c);
	else
		to->length += utf8_put(buffer_reserve(to, 4), c);
	return start;
}

static void
clean(struct buffer *to, const char *at, const char *end, bool keeps_surrogates)
{
	to->length = 0;
	for (bool is_in_string = false; at < end; at = clean_next(to, at, end, is_in_string, keeps_surrogates))
		is_in_string ^= *at == '"';
}

/* ---- the usual line --------------------------------------------------------- */

/* Reads the id that follows `before` into `text`. Like plain_word(), it takes and returns NULL. */
static inline __attribute__((always_inline)) const char *
read_usual_id(const char *at, const char *end, const char *before, struct buffer *text)
{
	const char *start = plain_word(at, end, before);

	if (start == NULL || (at = plain_string(start, end)) == NULL)
		return NULL;
	text->length = 0;
	buffer_append(text, start + 1, (size_t)(at - start - 1));
	text->bytes[--text->length] = '\0'; /* in place of the closing quote */
	return at;
}

/* Accepts a line that is written as the runtime writes it, so that only its body needs the reader. */
static bool
parse_usual(struct parsed_envelope *parsed, const char *line, size_t length)
{
	struct json_reader reader = {.depth = 1};
	const char *at;

	if (length == 0 || length > JSON_STRING_MAX || line[length - 1] != '}')
		return false;
	reader.end = line + length - 1;
	at = read_usual_id(line, reader.end, "{\"src\":", &parsed->src);
	at = read_usual_id(at, reader.end, ",\"dest\":", &parsed->dest);
	at = plain_word(at, reader.end, ",\"body\":");
	if (plain_word(at, reader.end, "{") == NULL || json_skip(&reader, at) != reader.end || reader.is_unusual)
		return false;
	parsed->body = at;
	parsed->length = (size_t)(reader.end - at);
	return true;
}

/* ---- arrays of pairs --------------------------------------------------------- */

/* Moves past the next token if it is this punctuation mark, and returns whether it has. */
static bool
take_mark(const char **at, const char *end, char mark)
{
	const char *behind = *at;
	const struct json_span token = json_token(&behind, end);

	if (token.length != 1 || *token.start != mark)
		return false;
	*at = behind;
	return true;
}

static bool fold(struct buffer *, const char **at, const char *end, bool is_message);

static bool
fold_member(struct buffer *to, const char **at, const char *end, char separator, bool is_of_message)
{
	const struct json_span key = json_token(at, end);
	const char *value;

	if (*key.start != '"' || !take_mark(at, end, separator))
		return false;
	buffer_append(to, key.start, key.length);
	buffer_append_char(to, ':');
	value = *at;
	if (is_of_message && part_named(key.start + 1, key.length - 2) == PART_BODY && take_mark(&value, end, '['))
		return fold(to, at, end, false);
	*at = json_skip(&(struct json_reader){.end = end}, value);
	buffer_append(to, value, (size_t)(*at - value));
	return true;
}

/* Appends an object, or an array of pairs, as an object. The JSON has been checked. */
static bool
fold(struct buffer *to, const char **at, const char *end, bool is_message)
{
	const bool has_pairs = take_mark(at, end, '[');

	if (!has_pairs && !take_mark(at, end, '{'))
		return false;
	buffer_append_char(to, '{');
	while (!take_mark(at, end, has_pairs ? ']' : '}')) {
		if (take_mark(at, end, ','))
			buffer_append_char(to, ',');
		if ((has_pairs && !take_mark(at, end, '[')) ||
		    !fold_member(to, at, end, has_pairs ? ',' : ':', is_message) ||
		    (has_pairs && !take_mark(at, end, ']')))
			return false;
	}
	buffer_append_char(to, '}');
	return true;
}

bool
envelope_fold_pairs(struct buffer *to, const char *line, size_t length)
{
	const char *end = line + length;

	if (json_skip(&(struct json_reader){.end = end}, line) == NULL || !fold(to, &line, end, true))
		return false;
	buffer_append(to, line, (size_t)(end - line));
	return true;
}

/* ---- all of it ----------------------------------------------------------- */

static const char *
parse_line(struct parsed_envelope *parsed, const char *line, const char *end)
{
	struct parts parts = {.scratch = &parsed->src};
	struct json_reader reader = {.end = end, .member = note_part, .arg = &parts};
	const char *behind = json_skip(&reader, line), *at = line;

	if ((behind != end || reader.is_unusual) && line < end && memchr(line, '\r', (size_t)(end - line)) != NULL)
		return "a carriage return in the line, which ends it for Maelstrom";
	if (behind == NULL && json_token(&at, end).length == 0)
		return "an empty line";
	if (behind == NULL) {
		parsed->why.length = 0;
		buffer_printf(
		    &parsed->why, "%s: %s", reader.is_over_limit ? "over Jackson's limits" : "not JSON", reader.error);
		return buffer_string(&parsed->why);
	}
	if (behind[-1] != '}')
		return "not a JSON object";
	if (parsed->dirty_length == 0)
		parsed->used = (size_t)(behind - line);
	if (!reader.is_dirty)
		return judge(parsed, parts.of);
	parsed->dirty_length = (size_t)(behind - line);
	clean(&parsed->clean, line, behind, false);
	return parse_line(parsed, parsed->clean.bytes, parsed->clean.bytes + parsed->clean.length);
}

const char *
envelope_parse(struct parsed_envelope *parsed, const char *line, size_t length)
{
	parsed->dirty_length = 0;
	parsed->used = length;
	parsed->session = 0;
	if (parse_usual(parsed, line, length))
		return NULL;
	return parse_line(parsed, line, line + length - (length > 0 && line[length - 1] == '\r'));
}

void
envelope_restore_surrogates(struct parsed_envelope *parsed, const char *line)
{
	struct parts parts = {.scratch = &parsed->src};
	struct json_reader reader = {.member = note_part, .arg = &parts};

	if (parsed->dirty_length == 0)
		return;
	clean(&parsed->clean, line, line + parsed->dirty_length, true);
	reader.end = parsed->clean.bytes + parsed->clean.length;
	json_skip(&reader, parsed->clean.bytes);
	judge(parsed, parts.of);
}

void
envelope_free(struct parsed_envelope *parsed)
{
	buffer_free(&parsed->src);
	buffer_free(&parsed->dest);
	buffer_free(&parsed->clean);
	buffer_free(&parsed->why);
}
