/* The reader of Maelstrom's journals: single values, its limits, and real journals with their expected events. */
#include <zlib.h>

#include "harness/maelstrom/fressian.h"
#include "harness/maelstrom/net_journal.h"
#include "value_help.h"

#define assert_reads(bytes, wanted) assert_reads_n(bytes, sizeof(bytes) - 1, wanted)

/* `wanted` is the last object as JSON, or the error. */
static void
assert_reads_n(const char *bytes, size_t length, const char *wanted)
{
	struct arena arena = {0};
	struct fressian reader = {.file = fmemopen(arena_copy(&arena, bytes, length), length, "r")};
	const struct value *last = &value_nil;
	struct buffer text = {0};

	for (const struct value *value; (value = fressian_read(&reader, &arena)) != NULL;)
		last = value;
	if (reader.error == NULL)
		json_write(&text, last);
	assert_string_equal(reader.error != NULL ? reader.error : buffer_string(&text), wanted);
	fclose(reader.file);
	fressian_free(&reader);
	buffer_free(&text);
	arena_free(&arena);
}

static void
values_are_read(void **state)
{
	(void)state;
	assert_reads("\x4f\xfe", "-2");
	assert_reads("\xf8\x80\0\0\0\0\0\0\0", "-9223372036854775808");
	assert_reads("\xc6\xd9\x09\xff\0\0\0\0\0\0\0\0", "-18446744073709551616");
	assert_reads("\xc6\xd1\0", "0");
	assert_reads("\xca\xdbx\xdby", "\"x/y\"");
	assert_reads("\xc0\xe6\x07\xc1\xe5\xf5", "{\"7\":[true]}");
	assert_reads("\xe2\x03\xed\xa0\xbd\xdd\xed\xb8\x80", "\"\xf0\x9f\x98\x80\""); /* a pair across two chunks */
	assert_reads("\xcd\xe5\xcd\xdbx\xe6\x80\xcc\x01", "[[\"x\"],\"x\"]");
}

static void
damage_is_refused(void **state)
{
	static const char *const damaged[] = {
	    "\x80", "\xa0", "\xcd\xe5\x80", "\xc0\xe5\x01", "\xec\xff", "\xfd", "\xca\x01\x01"};

	(void)state;
	for (size_t i = 0; i < sizeof(damaged) / sizeof(damaged[0]); i++)
		assert_reads_n(damaged[i], strlen(damaged[i]), "it has bytes that Maelstrom does not write");
	assert_reads("\xed\x01", "it ends in the middle of an event");
}

static void
limits_hold_through_the_cache(void **state)
{
	struct buffer nested = {0}, doubled = {0}, wrapped = {0};

	(void)state;
	assert_reads("\xe3\xf8\x7f\0\0\0\0\0\0\0", "an event is longer than 64 MiB");
	assert_reads("\xc6\xd9\x58\0", "a number is longer than 1024 bytes");
	buffer_append_string(&doubled, "\xcd\x01");
	buffer_append_string(&wrapped, "\xcd\x01");
	for (int i = 0; i < 32; i++)
		buffer_printf(&doubled, "\xcd\xe6%c%c", 0x80 + i, 0x80 + i);
	for (int i = 0; i <= FRESSIAN_DEPTH_MAX; i++) {
		buffer_append_string(&nested, "\xe5");
		buffer_printf(&wrapped, "\xcd\xe5\xcc%c%c", 0x50 + i / 256, i % 256);
	}
	assert_reads_n(doubled.bytes, doubled.length, "an event is longer than 64 MiB");
	assert_reads_n(nested.bytes, nested.length, "an event is nested too deeply");
	assert_reads_n(wrapped.bytes, wrapped.length, "an event is nested too deeply");
	buffer_free(&nested);
	buffer_free(&doubled);
	buffer_free(&wrapped);
}

static void
assert_event(const struct net_event *event, const struct value *wanted)
{
	const struct value *message = value_get(wanted, "message");

	assert_non_null(message);
	assert_int_equal(event->id, value_get(wanted, "id")->integer);
	assert_int_equal(event->time, value_get(wanted, "time")->integer);
	assert_string_equal(event->is_send ? "send" : "recv", value_get(wanted, "type")->text);
	assert_int_equal(event->message_id, value_get(message, "id")->integer);
	assert_true(value_equal(event->src, value_get(message, "src")));
	assert_true(value_equal(event->dest, value_get(message, "dest")));
	assert_true(value_equal(event->body, value_get(message, "body")));
}

static void
assert_journal(const char *run)
{
	struct arena arena = {0};
	gzFile file = gzopen(arena_printf(&arena, "%s/expected-events.jsonl.gz", run), "r");
	struct buffer text = {0};
	struct net_journal journal;
	const char *at, *error;

	for (int length; (length = gzread(file, buffer_reserve(&text, BUFSIZ), BUFSIZ)) > 0;)
		text.length += (size_t)length;
	gzclose(file);
	at = buffer_string(&text);
	assert_true(net_journal_open(&journal, run));
	for (const struct net_event *event; (event = net_journal_next(&journal)) != NULL;)
		assert_event(event, json_read(&arena, &at, text.bytes + text.length, &error));
	assert_string_equal(at, "\n");
	assert_null(journal.damage);
	net_journal_close(&journal);
	buffer_free(&text);
	arena_free(&arena);
}

static void
events_are_those_of_maelstroms_reader(void **state)
{
	(void)state;
	assert_journal("tests/maelstrom/echo-values");
	assert_journal("tests/maelstrom/broadcast-lost");
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(values_are_read),
	    cmocka_unit_test(damage_is_refused),
	    cmocka_unit_test(limits_hold_through_the_cache),
	    cmocka_unit_test(events_are_those_of_maelstroms_reader),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
