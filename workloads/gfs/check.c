/*
 * Checks record append. A read must show each record that was acknowledged before it began, whole and at its offset.
 * All other bytes may be anything: padding, copies of records, or parts of them. An example that is wrong:
 *
 *	append {:file "f", :record "<1a>"}		ok {:chunk 0, :offset 4}
 *	read {:file "f", :chunk 0, :replica 1}		ok {:server "n2", :data "<1a>...."}
 */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "array.h"
#include "chunks.h"
#include "harness/check/always_refused.h"
#include "harness/check/final_reads.h"
#include "harness/value/sentence.h"
#include "harness/value/value_table.h"
#include "utf8.h"

enum { OVERLAP, OFFSET_ORDER, DAMAGED, MISSING, REFUSED_RECORD, PHANTOM_CHUNK, ALWAYS_REFUSED, ERRORS };

const struct meaning gfs_meanings[] = {
    [OVERLAP] = {"overlap", "Two records were acknowledged at the same position."},
    [OFFSET_ORDER] = {"offset-order", "A record was put before one that had been acknowledged earlier."},
    [DAMAGED] = {"damaged-record", "A replica has different bytes where an acknowledged record should be."},
    [MISSING] = {"missing-record", "A replica lacks an acknowledged record."},
    [REFUSED_RECORD] = {"refused-record", "A file has a record whose append was refused, or was for another file."},
    [PHANTOM_CHUNK] = {"phantom-chunk", "A read returned a chunk that does not exist."},

    /* Other keys of the result. */
    {"record-count", "How many records were acknowledged."},
    {"duplicate-count",
	"How many records some replica has twice, or at a position other than the acknowledged one. That is allowed."},
    {"padding-count", "How many bytes belong to no record, in the last read of each chunk. They are allowed."},
    {0},
};

#define WHOLE                         \
	SENTENCE("gfs-whole-promise", \
	    "An acknowledged record is whole, at its offset, in every replica that a later read uses.")

const struct meaning gfs_promises[] = {
    {"overlap", "Acknowledged records do not overlap."},
    {"offset-order", "In a chunk, a record comes after every record that was acknowledged before its append began."},
    {"damaged-record", WHOLE},
    {"missing-record", WHOLE},
    {"refused-record", "A file has only the records that were appended to it, and none that got a definite error."},
    {"phantom-chunk", "A file begins with its first append, and a chunk that does not exist gives error 20."},
    {0},
};

struct record {
	const struct op *asked, *done; /* done: NULL if it has not ended */
	bool is_repeated;              /* several appends have this text, so a copy says nothing */
	bool is_duplicated;
};

/* An acknowledged append. */
struct region {
	struct region *next; /* of the same chunk, the latest first */
	const struct op *done;
	int64_t offset;
	const struct value *text;
};

struct chunk {
	struct region *regions;
	int64_t padding; /* in its last read */
};

struct files {
	struct arena *arena;
	const struct history *history;
	struct value_table texts, places; /* of records; [file chunk] of chunks */
	struct value_table names;         /* of the files to which an append has begun */
	struct record *records;
	struct chunk *chunks;
	size_t record_capacity, chunk_capacity;
	int64_t acknowledged, duplicates, padding;
	struct named_error errors[ERRORS];
};

/* ---- values ------------------------------------------------------------------------ */

int64_t
chunks_number(const struct value *map, const char *name)
{
	const struct value *number = value_get(map, name);

	if (number == NULL || number->type != VALUE_INT)
		return -1;
	return number->integer >= 0 && number->integer <= (int64_t)1 << 62 ? number->integer : -1;
}

const struct value *
chunks_text(const struct value *map, const char *name)
{
	const struct value *text = value_get(map, name);

	return text != NULL && text->type == VALUE_STRING ? text : NULL;
}

static bool
is_append(const struct op *op)
{
	return strcmp(op->f, "append") == 0;
}

bool
chunks_has_arguments(const struct op *op)
{
	const struct value *record = chunks_text(op->value, "record");

	if (chunks_text(op->value, "file") == NULL)
		return false;
	if (is_append(op))
		return record != NULL && record->length > 0;
	return strcmp(op->f, "read") == 0 && chunks_number(op->value, "chunk") != -1 &&
	       chunks_number(op->value, "replica") != -1;
}

static bool
has_answer(const struct op *op)
{
	if (!is_append(op))
		return chunks_text(op->value, "data") != NULL;
	return chunks_number(op->value, "chunk") != -1 && chunks_number(op->value, "offset") != -1;
}

static struct chunk *
chunk_of(struct files *files, const struct op *op)
{
	const struct value *place =
	    value_pair(files->arena, value_get(op->value, "file"), value_get(op->value, "chunk"));
	size_t count = files->places.count, i = value_table_add(&files->places, place);

	if (i == count) {
		ARRAY_GROW(files->chunks, count, files->chunk_capacity);
		files->chunks[i] = (struct chunk){0};
	}
	return &files->chunks[i];
}

/* Returns "Record "<7abc>" was acknowledged at 1.204 s, at offset 24 of chunk 0 of "f1"". */
static const char *
region_text(const struct files *files, const struct region *region)
{
	const struct value *value = region->done->value;

	return arena_printf(files->arena,
	    "Record %s was acknowledged at %.3f s, at offset %" PRId64 " of chunk %" PRId64 " of %s",
	    check_text(files->arena, region->text), named_error_seconds(region->done), region->offset,
	    chunks_number(value, "chunk"), check_text(files->arena, value_get(value, "file")));
}

/* ---- appends ----------------------------------------------------------------------- */

static void
note_record(struct files *files, const struct op *asked)
{
	size_t count = files->texts.count, i = value_table_add(&files->texts, value_get(asked->value, "record"));

	value_table_add(&files->names, value_get(asked->value, "file"));
	if (i < count) {
		files->records[i].is_repeated = true;
		return;
	}
	ARRAY_GROW(files->records, count, files->record_capacity);
	files->records[i] = (struct record){.asked = asked, .done = op_partner(files->history, asked)};
}

static int64_t
end_of(const struct region *region)
{
	return region->offset + (int64_t)region->text->length;
}

static void
judge_append(struct files *files, const struct op *op)
{
	struct chunk *chunk = chunk_of(files, op);
	struct region *region = arena_zero(files->arena, sizeof(*region));
	const char *text;

	*region = (struct region){.next = chunk->regions,
	    .done = op,
	    .offset = chunks_number(op->value, "offset"),
	    .text = value_get(op->value, "record")};
	chunk->regions = region;
	files->acknowledged++;
	for (const struct region *other = region->next; other != NULL; other = other->next) {
		bool overlaps = region->offset < end_of(other) && other->offset < end_of(region);

		if (!overlaps && (region->offset > other->offset || other->done > op_partner(files->history, op)))
			continue;
		text = arena_printf(files->arena, "%s, and has %zu bytes. Record %s", region_text(files, other),
		    other->text->length, check_text(files->arena, region->text));
		named_error_tell(files->arena, &files->errors[overlaps ? OVERLAP : OFFSET_ORDER], other->done, op,
		    "%s%s got offset %" PRId64 " of the same chunk.", text, overlaps ? "" : " was appended later, but",
		    region->offset);
		return;
	}
}

/* ---- reads ------------------------------------------------------------------------- */

/* Returns some bytes of a text for a message. It takes a few more rather than cut a character of UTF-8. */
static const char *
excerpt(struct arena *arena, const struct value *data, size_t begin, size_t length)
{
	size_t end = length < data->length - begin ? begin + length : data->length;

	begin = utf8_start(data->text, begin);
	while (end < data->length && utf8_continues(data->text[end]))
		end++;
	return check_text(arena, value_string_n(arena, data->text + begin, end - begin));
}

static void
report_region(struct files *files, const struct op *read, const struct region *region)
{
	struct arena *arena = files->arena;
	const struct value *data = value_get(read->value, "data"), *server = chunks_text(read->value, "server");
	size_t offset = (size_t)region->offset, length = region->text->length;
	const char *seen, *elsewhere = strstr(data->text, region->text->text);
	bool is_short = offset >= data->length;

	if (server == NULL)
		seen = "was told that the chunk does not exist";
	else if (is_short)
		seen =
		    arena_printf(arena, "got the replica of %s, which has only %zu bytes", server->text, data->length);
	else
		seen = arena_printf(arena, "got the replica of %s, which has %s there", server->text,
		    excerpt(arena, data, offset, length));
	named_error_tell(arena, &files->errors[is_short ? MISSING : DAMAGED], region->done, read,
	    "%s. A read that began at %.3f s %s.%s", region_text(files, region),
	    named_error_seconds(op_partner(files->history, read)), seen,
	    elsewhere == NULL
		? ""
		: arena_printf(arena, SENTENCE("gfs-record-elsewhere", " It has the record at offset %td."),
		      elsewhere - data->text));
}

/* Judges a whole record that a read has found at some offset. */
static void
judge_copy(struct files *files, const struct op *read, struct record *record, size_t offset)
{
	const struct value *file = value_get(read->value, "file"),
			   *done = record->done != NULL ? record->done->value : NULL;
	bool is_refused = record->done != NULL && record->done->type == OP_FAIL;
	bool is_elsewhere = chunks_number(done, "offset") != (int64_t)offset ||
			    chunks_number(done, "chunk") != chunks_number(read->value, "chunk");

	if (record->is_repeated)
		return;
	if (is_refused || !value_equal(file, value_get(record->asked->value, "file")))
		named_error_tell(files->arena, &files->errors[REFUSED_RECORD],
		    record->done != NULL ? record->done : record->asked, read,
		    "A client sent record %s %sto %s%s. But a read of %s has it.",
		    check_text(files->arena, value_get(record->asked->value, "record")), is_refused ? "" : "only ",
		    check_text(files->arena, value_get(record->asked->value, "file")),
		    is_refused ? ", and got a definite error" : "", check_text(files->arena, file));
	else if (record->done != NULL && record->done->type == OP_OK && is_elsewhere && !record->is_duplicated) {
		record->is_duplicated = true;
		files->duplicates++;
	}
}

/* Looks at all that stands between a '<' and a '>'. Returns how many bytes belong to no record. */
static int64_t
scan(struct files *files, const struct op *read)
{
	const struct value *data = value_get(read->value, "data");
	size_t begin = data->length, other = data->length;

	for (size_t i = 0; i < data->length; i++) {
		size_t number;

		begin = data->text[i] == '<' ? i : begin;
		if (data->text[i] != '>' || begin > i)
			continue;
		number =
		    value_table_find(&files->texts, value_string_n(files->arena, data->text + begin, i + 1 - begin));
		if (number != VALUE_TABLE_NONE) {
			judge_copy(files, read, &files->records[number], begin);
			other -= i + 1 - begin;
		}
		begin = data->length;
	}
	return (int64_t)other;
}

/* A chunk without an acknowledged record may exist all the same, since an attempt that has failed may have made it. */
static void
judge_existence(struct files *files, const struct op *read, const struct chunk *chunk)
{
	const struct value *file = value_get(read->value, "file"), *server = chunks_text(read->value, "server");
	int64_t number = chunks_number(read->value, "chunk");
	bool has_file = value_table_find(&files->names, file) != VALUE_TABLE_NONE;

	if (server == NULL || chunk->regions != NULL || (has_file && number != FAR_CHUNK))
		return;
	named_error_tell(files->arena, &files->errors[PHANTOM_CHUNK], NULL, read,
	    "A read of chunk %" PRId64 " of %s got a replica of %s at %.3f s, and not error 20. But %s.", number,
	    check_text(files->arena, file), server->text, named_error_seconds(read),
	    has_file ? "no record was acknowledged in that chunk" : "no append to that file had begun");
}

static void
judge_read(struct files *files, const struct op *read)
{
	struct chunk *chunk = chunk_of(files, read);
	const struct value *data = value_get(read->value, "data");
	const struct region *first = NULL;
	int64_t padding = scan(files, read);

	files->padding += padding - chunk->padding;
	chunk->padding = padding;
	judge_existence(files, read, chunk);
	for (const struct region *region = chunk->regions; region != NULL; region = region->next)
		if (region->done < op_partner(files->history, read) &&
		    (end_of(region) > (int64_t)data->length ||
			memcmp(data->text + region->offset, region->text->text, region->text->length) != 0))
			first = region;
	if (first != NULL)
		report_region(files, read, first);
}

/* ---- the history --------------------------------------------------------------------- */

/* Returns the first operation that is not one of this workload, or NULL. */
static const struct op *
judge(struct files *files)
{
	const struct history *history = files->history;

	for (const struct op *op = history->ops; op < history->ops + history->count; op++) {
		if (!op_is_client(op))
			continue;
		if (op->type == OP_INVOKE && is_append(op) && chunks_has_arguments(op))
			note_record(files, op);
		if (op->type != OP_OK)
			continue;
		if (op->pair < 0 || !chunks_has_arguments(op) || !has_answer(op))
			return op;
		if (is_append(op))
			judge_append(files, op);
		else
			judge_read(files, op);
	}
	return NULL;
}

const struct value *
check_gfs(struct arena *arena, const struct history *history, const struct check_options *options)
{
	struct files files = {.arena = arena, .history = history};
	struct value *result = value_collection(arena, VALUE_MAP);
	const struct op *odd;

	if (history->fault != NULL)
		return check_failed(arena, "%s", history->fault);
	for (int i = 0; i < ALWAYS_REFUSED; i++)
		files.errors[i].name = gfs_meanings[i].name;
	files.errors[ALWAYS_REFUSED].name = ALWAYS_REFUSED_ERROR;
	odd = judge(&files);
	value_table_free(&files.texts);
	value_table_free(&files.places);
	value_table_free(&files.names);
	free(files.records);
	free(files.chunks);
	if (odd != NULL)
		return check_failed(arena, "operation %" PRId64 " is not an append or read of the workload gfs: %s",
		    odd->index, check_text(arena, odd->value));
	always_refused_judge(arena, history, options, NULL, &files.errors[ALWAYS_REFUSED]);
	named_errors_put(arena, result, files.errors, ERRORS,
	    final_reads_answered(arena, history) ? NULL : "a chunk could not be read in the end");
	value_put_int(arena, result, "record-count", files.acknowledged);
	value_put_int(arena, result, "duplicate-count", files.duplicates);
	value_put_int(arena, result, "padding-count", files.padding);
	return result;
}
