/*
 * Messages pass through eddy as bytes. So a scanner is enough in place of a parser: it only has to
 * know that the line is JSON, and where its parts are.
 */
#include "envelope.h"

#include <assert.h>
#include <string.h>

#include "common/json/plain.h"
#include "harness/value/text/json_scan.h"
#include "harness/value/text/json_usual.h"

/* A usual line stays far below all of Jackson's limits. */
#define USUAL_BYTES_MAX 32768

/* ---- the parts of a message --------------------------------------------------- */

enum part { PART_ID, PART_SRC, PART_DEST, PART_BODY, PART_REPLY, PART_OTHER }; /* PART_REPLY is one of a body */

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
	if (length == 11 && memcmp(name, "in_reply_to", 11) == 0)
		return PART_REPLY;
	return PART_OTHER;
}

static enum part
part_of(struct buffer *scratch, struct span key)
{
	enum part part = part_named(key.start + 1, key.length - 2);

	if (part != PART_OTHER || memchr(key.start, '\\', key.length) == NULL)
		return part;
	span_decode(scratch, key);
	return part_named(scratch->bytes, scratch->length);
}

/* Reads the members of the object that begins here. If a key occurs more than once, the last one counts. */
static bool
scan_members(struct scan *scan, struct buffer *scratch, struct span parts[PART_OTHER + 1])
{
	char c = ',';

	scan->at++;
	if (scan_next(scan) == '}')
		c = '}';
	while (c == ',') {
		struct span key, *part;

		if (!scan_key(scan, &key))
			return false;
		part = &parts[part_of(scratch, key)];
		scan_next(scan);
		part->start = scan->at;
		if (!scan_value(scan, 1))
			return false;
		part->length = (size_t)(scan->at - part->start);
		c = scan_next(scan);
		if (c != ',' && c != '}')
			return scan_fail(scan, "not JSON: a comma or the end of the object was expected");
		scan->at += c == ',';
	}
	scan->at++;
	return true;
}

/* ---- Maelstrom's schema --------------------------------------------------- */

/*
 * Maelstrom turns a body's keys into keywords by folding over it. Folding over nothing gives an
 * empty map, so null, an empty array, an empty string and a missing body all count as {}.
 */
static const char *
judge_body(struct parsed_envelope *parsed, struct span body)
{
	struct scan inside;

	parsed->body = "{}";
	parsed->length = 2;
	if (body.start == NULL || *body.start == 'n')
		return NULL;
	inside = (struct scan){.at = body.start + 1, .end = body.start + body.length};
	if ((*body.start == '[' && scan_next(&inside) == ']') || (*body.start == '"' && body.length == 2))
		return NULL;
	if (*body.start != '{')
		return "the body is not an object";
	parsed->body = body.start;
	parsed->length = body.length;
	return NULL;
}

static const char *
judge(struct parsed_envelope *parsed, const struct span parts[PART_OTHER + 1])
{
	if (parts[PART_SRC].start == NULL && parts[PART_DEST].start == NULL && parts[PART_BODY].start == NULL)
		return parts[PART_REPLY].start != NULL ? "it is only a body, and needs src, dest and body around it"
						       : "it has no src, dest or body. If it is a body, it needs these "
							 "around it. A log line belongs on stderr";
	if (parts[PART_OTHER].start != NULL || parts[PART_REPLY].start != NULL)
		return "a top-level key other than id, src, dest and body";
	if (parts[PART_ID].start != NULL && !span_is_integer(parts[PART_ID]))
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
	span_decode(&parsed->src, parts[PART_SRC]);
	span_decode(&parsed->dest, parts[PART_DEST]);
	return judge_body(parsed, parts[PART_BODY]);
}

static const char *
scan_message(struct scan *scan, struct parsed_envelope *parsed)
{
	struct span parts[PART_OTHER + 1] = {{0}};
	char c = scan_next(scan);

	if (scan->at == scan->end)
		return "an empty line";
	if (c != '{')
		return scan_value(scan, 0) ? "not a JSON object" : scan->error;
	if (!scan_members(scan, &parsed->src, parts))
		return scan->error;
	return scan->dirty ? NULL : judge(parsed, parts);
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

/* Accepts a line that is written as the runtime writes it. Any other line is for the scanner to judge. */
static bool
parse_usual(struct parsed_envelope *parsed, const char *line, size_t length)
{
	const char *at, *end;

	if (length == 0 || length > USUAL_BYTES_MAX || line[length - 1] != '}')
		return false;
	end = line + length - 1;
	at = read_usual_id(line, end, "{\"src\":", &parsed->src);
	at = read_usual_id(at, end, ",\"dest\":", &parsed->dest);
	at = plain_word(at, end, ",\"body\":");
	if (plain_word(at, end, "{") == NULL || json_usual_skip(at, end) != end)
		return false;
	parsed->body = at;
	parsed->length = (size_t)(end - at);
	return true;
}

/* ---- all of it ----------------------------------------------------------- */

const char *
envelope_parse(struct parsed_envelope *parsed, const char *line, size_t length)
{
	struct scan scan;
	const char *why;

	if (parse_usual(parsed, line, length))
		return NULL;
	if (length > 0 && line[length - 1] == '\r')
		length--;
	scan = (struct scan){.at = line, .end = line + length};
	why = scan_message(&scan, parsed);
	if (why == NULL && !scan.dirty && scan.at == scan.end)
		/*
		 * In this case there is no carriage return: the line would have failed one of the
		 * three conditions.
		 */
		return NULL;
	if (length > 0 && memchr(line, '\r', length) != NULL)
		return "a carriage return in the line, which ends it for Maelstrom";
	if (why != NULL || !scan.dirty)
		return why;
	scan_clean(&parsed->clean, line, scan.at);
	scan = (struct scan){.at = parsed->clean.bytes, .end = parsed->clean.bytes + parsed->clean.length};
	why = scan_message(&scan, parsed);
	assert(why != NULL || !scan.dirty);
	return why;
}

void
envelope_free(struct parsed_envelope *parsed)
{
	buffer_free(&parsed->src);
	buffer_free(&parsed->dest);
	buffer_free(&parsed->clean);
}
