/*
 * A power failure touches only what was appended since the last sync. Of that it may lose the end, from any byte on,
 * and any sectors before, which then read as zeros. The node has promised nothing that depends on such a tail. All
 * else that is wrong with a file was right once, and the node may have promised something that depends on it.
 */
#include "record_line.h"

#include <assert.h>
#include <ctype.h>
#include <stdint.h>
#include <stdlib.h>
#include <zlib.h>

#include "decode.h"
#include "encode.h"
#include "storing.h"

constexpr int HEAD_BYTES = 9; /* the checksum and a space */
constexpr int SECTOR_BYTES = 512;
/* In formats 1 and 2 it was appended: a record or two, such as the incarnation. */
constexpr int FIRST_WRITE_BYTES = 256;

/* How the first line begins. */
#define SYNCED_BEFORE "{\"synced\":\""
constexpr int SYNCED_DIGITS = 16;
#define SYNCED_AFTER "\",\"" STORING_IDENTITY_KEY "\":"

static_assert(HEAD_BYTES + RECORD_REPLACED_LAST + sizeof(SYNCED_BEFORE) + SYNCED_DIGITS <= RECORD_SYNCED_BYTES,
    "only a part of the number would be overwritten");

/* ---- writing ---------------------------------------------------------------- */

/* Computes the head for a line of that length, without its newline. */
static void
make_head(char *head, const char *line, size_t length)
{
	uint32_t sum = (uint32_t)crc32_z(0, (const unsigned char *)line + HEAD_BYTES, length - HEAD_BYTES);

	head[HEAD_BYTES - 1] = ' ';
	for (int i = HEAD_BYTES - 2; i >= 0; i--, sum >>= 4)
		head[i] = "0123456789abcdef"[sum & 0xf];
}

/* Leaves room for the head, and indents. Returns where the line begins. */
static size_t
begin_line(struct buffer *bytes, enum record_kind kind)
{
	size_t start = bytes->length, spaces = HEAD_BYTES + (size_t)kind;

	memset(buffer_reserve(bytes, spaces), ' ', spaces);
	bytes->length += spaces;
	return start;
}

static void
end_line(struct buffer *bytes, size_t start)
{
	make_head(bytes->bytes + start, bytes->bytes + start, bytes->length - start);
	buffer_append_char(bytes, '\n');
}

size_t
record_line_write(struct buffer *bytes, enum record_kind kind, json_t *record)
{
	size_t start = begin_line(bytes, kind), json = bytes->length;

	assert(record != NULL && "the arguments of json_pack(3) were wrong if the record is NULL");
	encode_value(bytes, record);
	end_line(bytes, start);
	return bytes->length - 1 - json;
}

void
record_line_write_first(struct buffer *bytes, enum record_kind kind, json_t *identity, size_t synced)
{
	json_auto_t *record = json_pack("{s:o}", "synced", json_sprintf("%0*zu", SYNCED_DIGITS, synced));

	json_object_update(record, identity);
	record_line_write(bytes, kind, record);
}

void
record_line_copy(struct buffer *bytes, enum record_kind kind, const struct record_line *line)
{
	size_t start = begin_line(bytes, kind);

	buffer_append(bytes, line->json, line->json_length);
	end_line(bytes, start);
}

/* ---- reading ---------------------------------------------------------------- */

struct record_line
record_line_next(const struct buffer *bytes, size_t *at)
{
	struct record_line line = {.start = bytes->bytes + *at};
	const char *end;

	assert(*at < bytes->length);
	end = memchr(line.start, '\n', bytes->length - *at);
	if (end == NULL)
		end = bytes->bytes + bytes->length;
	line.length = (size_t)(end - line.start);
	line.json = line.length > HEAD_BYTES ? line.start + HEAD_BYTES : end;
	for (; line.json < end && *line.json == ' ' && line.kind < RECORD_REPLACED_LAST; line.json++)
		line.kind++;
	line.json_length = (size_t)(end - line.json);
	*at += line.length + 1;
	return line;
}

static bool
has_its_checksum(const char *line, size_t length)
{
	char head[HEAD_BYTES];

	if (length <= HEAD_BYTES)
		return false;
	make_head(head, line, length);
	return memcmp(head, line, HEAD_BYTES) == 0;
}

/* ---- unfinished, or damaged? ------------------------------------------------- */

/* Counts the bytes at `at` that would fit into a head. */
static int
head_bytes(const struct buffer *file, size_t at)
{
	int count = 0;

	for (size_t i = 0; i < HEAD_BYTES && at + i < file->length; i++) {
		unsigned char c = (unsigned char)file->bytes[at + i];

		count += i < HEAD_BYTES - 1 ? isxdigit(c) != 0 : c == ' ';
	}
	return count;
}

/* A sector that also holds earlier lines keeps them, so the zeros at the beginning of a line may be fewer. */
static bool
lacks_a_sector(const struct buffer *file, const struct record_line *line)
{
	static const char zeros[SECTOR_BYTES];
	size_t rest = SECTOR_BYTES - (size_t)(line->start - file->bytes) % SECTOR_BYTES;

	return (line->length >= rest && memcmp(line->start, zeros, rest) == 0) ||
	       memmem(line->start, line->length, zeros, sizeof(zeros)) != NULL;
}

/* Returns whether a line has bytes that are neither of JSON in UTF-8 nor of a lost sector. */
static bool
is_overwritten(const struct record_line *line)
{
	for (size_t i = 0; i < line->length; i++) {
		unsigned char c = (unsigned char)line->start[i];

		if ((c > 0 && c < ' ') || c > 0xf4)
			return true;
	}
	return false;
}

/* Returns whether a file may be a first write that was not finished: its beginning, or a few zeros. */
static bool
begins_as_records(const struct buffer *file)
{
	if (file->bytes[0] == '\0')
		return file->length <= FIRST_WRITE_BYTES;
	return (size_t)head_bytes(file, 0) == (file->length < HEAD_BYTES ? file->length : HEAD_BYTES);
}

static bool
is_json(const char *text, size_t length)
{
	json_auto_t *value = decode_json(text, length);

	return value != NULL;
}

/*
 * Returns whether a line begins with a whole record that has another byte in place of its newline. What follows is
 * then no longer a line of its own, and may be unfinished.
 */
static bool
has_a_wrong_newline(const struct record_line *line)
{
	char head[HEAD_BYTES] = "";
	unsigned long wanted, sum = 0;

	if (line->length <= HEAD_BYTES)
		return false;
	memcpy(head, line->start, HEAD_BYTES - 1);
	wanted = strtoul(head, NULL, 16);
	for (size_t at = HEAD_BYTES; at + 1 < line->length && line->start[at + 1] != '\0'; at++) {
		sum = crc32_z(sum, (const unsigned char *)line->start + at, 1);
		if (sum == wanted && is_json(line->start + HEAD_BYTES, at + 1 - HEAD_BYTES))
			return true;
	}
	return false;
}

/* Returns whether a line from `at` on shows that all before it was on the disk. */
static bool
was_synced(const struct buffer *file, size_t at)
{
	while (at < file->length) {
		struct record_line line = record_line_next(file, &at);

		if (line.kind != RECORD_OVERTAKING && has_its_checksum(line.start, line.length))
			return true;
	}
	return false;
}

/* Judges the first line that is not intact. `before` is the kind of the line before it. */
static const char *
damage_at(const struct buffer *file, size_t at, enum record_kind before)
{
	int head = head_bytes(file, at);
	struct record_line line = record_line_next(file, &at);
	bool ends_as_json = line.length > 0 && memchr("]}", line.start[line.length - 1], 2) != NULL;

	if (before == RECORD_REPLACED ||
	    (line.start == file->bytes && head == HEAD_BYTES && line.kind >= RECORD_REPLACED))
		return "it was whole when the file got its name";
	if (was_synced(file, at))
		return "records follow that were written after it";
	if (has_a_wrong_newline(&line))
		return "its newline has changed";
	if (line.start == file->bytes && !begins_as_records(file))
		return "the file does not begin with a record";
	if (is_overwritten(&line) && head == HEAD_BYTES)
		return "it has bytes that no record has";
	if (at > file->length) /* the file ends within it */
		return NULL;
	/* Where lines are unmarked, this one may be the snapshot of a rewritten file. */
	if (lacks_a_sector(file, &line) && before != RECORD_UNMARKED)
		return NULL;
	if (head < HEAD_BYTES - 1 && !ends_as_json) /* it has never been a record */
		return NULL;
	return "it was written to its end, but its checksum is wrong";
}

/* Judges a last line that has no newline. No record has the bytes 0x00 or 0xff, which erased sectors have. */
static bool
is_beginning_of_line(const struct buffer *file, const struct record_line *line)
{
	return begins_as_records(file) && !has_a_wrong_newline(line) &&
	       memchr(line->start, 0x00, line->length) == NULL && memchr(line->start, 0xff, line->length) == NULL;
}

static struct record_survey
survey_lines(const struct buffer *file)
{
	struct record_survey survey = {};
	enum record_kind before = RECORD_UNMARKED;

	for (size_t at = 0; at < file->length;) {
		struct record_line line = record_line_next(file, &at);

		if (at > file->length || !has_its_checksum(line.start, line.length)) {
			survey.damage = damage_at(file, survey.bytes, before);
			survey.is_shortened =
			    survey.damage != NULL && at > file->length && is_beginning_of_line(file, &line);
			return survey;
		}
		before = line.kind;
		survey.bytes = at;
		survey.lines++;
	}
	survey.is_shortened = before == RECORD_REPLACED;
	if (survey.is_shortened)
		survey.damage = "it is missing, but was there when the file got its name";
	return survey;
}

/* Returns the number in an intact first line, or 0. A file that was repaired by hand has lost its indentation. */
static uint64_t
synced_bytes(const struct buffer *file)
{
	const size_t digits = strlen(SYNCED_BEFORE), after = digits + SYNCED_DIGITS;
	const struct record_line line = record_line_next(file, &(size_t){});

	if (line.kind == RECORD_UNMARKED || line.json_length < after + strlen(SYNCED_AFTER) ||
	    memcmp(line.json, SYNCED_BEFORE, digits) != 0 ||
	    memcmp(line.json + after, SYNCED_AFTER, strlen(SYNCED_AFTER)) != 0)
		return 0;
	return strtoull(line.json + digits, NULL, 10);
}

struct record_survey
record_line_survey(const struct buffer *file)
{
	struct record_survey survey = survey_lines(file);
	const uint64_t synced = survey.lines > 0 ? synced_bytes(file) : 0;

	if (survey.damage != NULL || survey.bytes >= synced)
		return survey;
	survey.is_shortened = file->length < synced;
	survey.damage = survey.is_shortened ? "the file ends there, but more of it has been synced"
					    : "it was whole when it was synced";
	return survey;
}
