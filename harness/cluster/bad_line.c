/* Text that was printed by mistake is distinguished from a message with a mistake in it. */
#include "bad_line.h"

#include <fnmatch.h>

#include "encode.h"
#include "harness/network/envelope.h"
#include "harness/value/sentence.h"
#include "harness/value/text/json_read.h"

#define CANNOT_BE_READ "printed-a-message-that-cannot-be-read"

/* Returns the first character from `at` on that is not blank, or 0. */
static char
first_character(const char *at, const char *end)
{
	while (at < end && (*at == ' ' || *at == '\t' || *at == '\r'))
		at++;
	return at < end ? *at : '\0';
}

bool
bad_line_is_empty(const char *line, size_t length)
{
	return first_character(line, line + length) == '\0';
}

struct breach
bad_line_empty(struct buffer *cause, const char *before, size_t length)
{
	cause->length = 0;
	buffer_printf(cause, "printed an empty line%s: each line of stdout must be exactly one message",
	    before != NULL ? " after the one quoted" : "");
	return (struct breach){.rule = "stdout",
	    .signature = "printed-an-empty-line",
	    .cause = buffer_string(cause),
	    .line = before != NULL ? before : "",
	    .length = length,
	    .cuts_off = true};
}

/* Returns whether a line is correct JSON as far as it goes, but ends too early. */
static bool
is_unfinished(const char *line, const char *end)
{
	struct json_reader reader = {.end = end};

	return json_skip(&reader, line) == NULL && !reader.is_over_limit && first_character(reader.fault, end) == '\0';
}

struct breach
bad_line_unreadable(struct buffer *cause, const char *line, size_t length, const char *why)
{
	static const char mark[] = "\xef\xbb\xbf";
	const char *end = line + length, *brace = memchr(line, '{', length);
	struct breach breach = {.rule = "json", .line = line, .length = length, .cuts_off = true};

	cause->length = 0;
	if (length >= strlen(mark) && memcmp(line, mark, strlen(mark)) == 0) {
		breach.signature = "printed-a-line-that-begins-with-a-byte";
		buffer_append_string(
		    cause, "printed a line that begins with a byte order mark: write UTF-8 without one");
	} else if (first_character(line, end) != '{') {
		breach.rule = "stdout";
		breach.signature = "printed-other-text";
		buffer_append_string(cause, "printed other text, but stdout is for messages only: log to stderr");
	} else if (is_unfinished(line, end)) {
		breach.signature = CANNOT_BE_READ;
		buffer_append_string(
		    cause, SENTENCE("unfinished-line", "ended a line in the middle of a message: a message "
						       "must be on one line, not spread over several"));
	} else {
		breach.signature = CANNOT_BE_READ;
		buffer_printf(cause, "printed a message that cannot be read: %s%s", why,
		    first_character(brace + 1, end) == '\'' ? "; JSON needs double quotes" : "");
	}
	breach.cause = buffer_string(cause);
	return breach;
}

struct breach
bad_line_rest(struct buffer *cause, const char *line, size_t length, size_t used)
{
	const char *brace = memchr(line + used, '{', length - used);
	struct breach breach = {
	    .rule = "glued", .signature = "printed-two-messages-on-a-line", .line = line, .length = length};
	struct parsed_envelope second = {};
	struct buffer dest = {};

	cause->length = 0;
	if (brace != NULL && envelope_parse(&second, brace, (size_t)(line + length - brace)) == NULL) {
		encode_string(&dest, second.dest.bytes, second.dest.length);
		buffer_printf(cause,
		    SENTENCE("glued-messages dest",
			"printed two messages on one line, so the second one, to %s, was lost: "
			"print each message and its newline in one piece"),
		    buffer_string(&dest));
	} else {
		breach.rule = "trailing-text";
		breach.signature = "printed-text-after-a-message";
		breach.warning = true;
		buffer_append_string(
		    cause, SENTENCE("trailing-text",
			       "printed text after a message on the same line, which is ignored: log to stderr"));
	}
	envelope_free(&second);
	buffer_free(&dest);
	breach.cause = buffer_string(cause);
	return breach;
}

bool
bad_line_is_reply(const struct value *body)
{
	const struct value *type = value_get(body, "type"), *in_reply_to = value_get(body, "in_reply_to");

	if (in_reply_to != NULL && in_reply_to->type != VALUE_NIL)
		return true;
	return type != NULL && type->type == VALUE_STRING &&
	       (strcmp(type->text, "error") == 0 || fnmatch("*_ok", type->text, 0) == 0);
}

struct breach
bad_line_address(struct buffer *cause, enum bad_address kind, const char *id, size_t length)
{
	static const struct {
		const char *rule, *signature, *before_id, *after_id;
	} kinds[] = {
	    [BAD_SRC] = {"src", "sent-a-message-whose-src-is-not-there", "sent a message whose src ",
		" does not exist: src must be the node's own id"},
	    [BAD_DEST] = {"dest", "sent-a-message-whose-dest-is-not-there", "sent a message whose dest ",
		" does not exist: no node, service or client has that name"},
	    [BAD_GONE] = {"src", "sent-a-message-whose-src-is-not-there", "sent a message under the name of ",
		", a client that is gone: src must be the node's own id, or a client that still waits"},
	    [BAD_SELF] = {"src", "speaks-as", "sent a message to itself with src ", ": a reply must swap src and dest"},
	    [BAD_LATE] = {"late-reply", "answered-too-late", "answered too late: ",
		" has timed out and is gone: a client waits 5 s for a reply (10 s for init), and that includes "
		"the time in the queue, so answer well before or not at all"},
	    [BAD_TWICE] = {"init-twice", "answered-init-twice", "answered init twice: ",
		" already got its init_ok. Maelstrom closes that client then, and ignores a node that writes to it "
		"afterwards"},
	    [BAD_EARLY] = {"early", NULL, "wrote to ",
		" before that node had started: on a slow machine Maelstrom would ignore the sender from then on "
		"(--strict-start makes this an error)"},
	};

	cause->length = 0;
	buffer_append_string(cause, kinds[kind].before_id);
	if (kind == BAD_SELF)
		buffer_append(cause, id, length);
	else
		encode_string(cause, id, length);
	buffer_append_string(cause, kinds[kind].after_id);
	return (struct breach){.rule = kinds[kind].rule,
	    .signature = kinds[kind].signature,
	    .cause = buffer_string(cause),
	    .warning = kind == BAD_EARLY,
	    .cuts_off = kind != BAD_EARLY && kind != BAD_SELF};
}
