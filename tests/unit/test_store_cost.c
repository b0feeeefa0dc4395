/* What a stored run costs grows no faster than the run: counted in bytes that are described, and that are kept. */
#include "runs.h"

#include <stdio.h>
#include <stdlib.h>

#include "harness/explain/trace.h"
#include "shapes.h"

static void
simulate_stored(struct run *run, const char *flags)
{
	char command[512];

	snprintf(command, sizeof(command), "%s --node-count 1 --store %s/store", flags, directory);
	simulate(run, command);
	assert_int_equal(run_exit_status(run), 0);
}

/* A single node of this program is right, and describes all its values: many megabytes in all. */
static void
test_a_growing_state_is_described_less_often(void **state)
{
	static const struct {
		const char *flags;
		size_t least_bytes; /* only states that have changed are kept, and reads change nothing */
	} tests[] = {
	    {"-w txn-list-append --node broken:txn-torn --rate 400 --time-limit 12", 4 << 20},
	    {"-w txn-list-append --node broken:txn-torn --max-txn-length 1 --rate 400 --time-limit 12", 2 << 20},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(tests) / sizeof(tests[0]); i++) {
		struct run run;
		size_t bytes = 0;

		simulate_stored(&run, tests[i].flags);
		for (const struct remark *r = run.remarks.items; r < run.remarks.items + run.remarks.count; r++)
			bytes += r->head + strlen(r->text) + r->tail;
		assert_in_range(bytes, tests[i].least_bytes, (4 << 20) + 512 * run.net.all.received);
		assert_true(run.remarks.items[run.remarks.count - 1].at.time > 11 * S_NS);
		run_free(&run);
	}
}

/* These nodes show a few of their keys, but look at all of them. */
static void
test_omitted_items_count_too(void **state)
{
	static const char *const nodes[] = {"txn-list-append --node txn-list-append",
	    "txn-rw-register --node txn-rw-register-plain", "kafka --node kafka", "kafka --node kafka-plain"};

	(void)state;
	for (size_t i = 0; i < sizeof(nodes) / sizeof(nodes[0]); i++) {
		char flags[256];
		struct run run;
		size_t omitted = 0;

		snprintf(flags, sizeof(flags), "-w %s --max-writes-per-key 1 --rate 1000 --time-limit 8", nodes[i]);
		simulate_stored(&run, flags);
		for (const struct remark *r = run.remarks.items; r < run.remarks.items + run.remarks.count; r++)
			if (r->kind == REMARK_STATE && strstr(r->member, "_omitted") != NULL)
				omitted += strtoul(r->text, NULL, 10);
		assert_in_range(4 * omitted, 1 << 20, (4 << 20) + 512 * run.net.all.received);
		assert_true(run.remarks.items[run.remarks.count - 1].at.time > 7 * S_NS);
		run_free(&run);
	}
}

static void
test_a_short_run_has_every_state(void **state)
{
	struct run run;
	size_t added = 0, changes = 0;

	(void)state;
	simulate_stored(&run, "-w g-set --node g-set --rate 100 --time-limit 10");
	for (size_t i = 0; i < run.history.count; i++)
		added += run.history.ops[i].type == OP_OK && strcmp(run.history.ops[i].f, "add") == 0;
	assert_in_range(added, 300, 700);
	for (const struct remark *r = run.remarks.items; r < run.remarks.items + run.remarks.count; r++)
		changes += r->kind == REMARK_STATE && strcmp(r->member, "elements") == 0;
	assert_int_equal(changes, 1 + added);
	/* The other remarks are those of "elements_omitted", and one each of "role" and "silent". */
	assert_int_equal(run.remarks.count, changes + (added - SHAPE_ITEMS) + 2);
	run_free(&run);
}

static void
read_latest(struct trace *trace)
{
	struct buffer error = {0};
	char path[512];
	FILE *file;

	snprintf(path, sizeof(path), "%s/store/latest/messages.jsonl", directory);
	assert_non_null(file = fopen(path, "r"));
	assert_true(trace_read(trace, file, &error));
	fclose(file);
}

static void
test_pictures_need_only_excerpts(void **state)
{
	struct trace whole = {0}, brief = {.brief = true};
	struct buffer expected = {0}, got = {0};
	struct run run;

	(void)state;
	simulate_stored(&run, "-w broadcast --node broadcast --rate 100 --time-limit 6");
	run_free(&run);
	read_latest(&whole);
	read_latest(&brief);
	assert_int_equal(brief.message_count, whole.message_count);
	assert_in_range(brief.arena.used, 1, brief.message_count * TRACE_EXCERPT_MAX);
	for (size_t i = 0; i < whole.message_count; i++) {
		trace_excerpt(&expected, &whole.messages[i], 200);
		trace_excerpt(&got, &brief.messages[i], 200);
	}
	assert_string_equal(buffer_string(&got), buffer_string(&expected));
	buffer_free(&expected);
	buffer_free(&got);
	trace_free(&whole);
	trace_free(&brief);
}

/* Each body, and then what json_write() makes of it. */
static const char *const bodies[][2] = {{"{\"a\":[1,true]}", "{\"a\":[1,true]}"}, {"{\"a\":-0}", "{\"a\":0}"},
    {"{\"a\":1,\"a\":2}", "{\"a\":2}"}, {"{\"a\": \"\\/\"}", "{\"a\":\"/\"}"}, {"{\"a\":1e2}", "{\"a\":100.0}"}};

/* Each message but the last one of a trace has two events. */
static void
assert_has_messages(const struct trace *trace, size_t count)
{
	assert_int_equal(trace->message_count, count);
	assert_int_equal(trace->event_count, 2 * count - 1);
	for (size_t i = 0; trace->brief && i < count; i++)
		assert_string_equal(trace->messages[i].excerpt, bodies[i][1]);
}

static void
test_one_pass_fills_two_traces_to_their_limits(void **)
{
	constexpr size_t count = sizeof(bodies) / sizeof(bodies[0]);
	struct buffer log = {}, error = {};

	for (size_t i = 0; i < count; i++)
		buffer_printf(&log,
		    "{\"type\":\"send\",\"time\":0,\"id\":%zu,\"message\":{\"src\":\"n0\",\"dest\":\"n1\",\"body\":%s}}"
		    "\n"
		    "{\"type\":\"%s\",\"time\":0,\"id\":%zu,\"why\":\"loss\"}\n",
		    i * i, bodies[i][0], i % 2 == 0 ? "recv" : "drop", i * i);
	for (size_t limits = 0; limits < count * count; limits++) {
		struct trace whole = {.limit = 1 + limits / count},
			     brief = {.limit = 1 + limits % count, .brief = true};
		FILE *file = fmemopen(log.bytes, log.length, "r");

		assert_true(trace_read_both(&whole, &brief, file, &error));
		assert_has_messages(&whole, whole.limit);
		assert_has_messages(&brief, brief.limit);
		fclose(file);
		trace_free(&whole);
		trace_free(&brief);
	}
	buffer_free(&log);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(test_a_growing_state_is_described_less_often),
	    cmocka_unit_test(test_omitted_items_count_too), cmocka_unit_test(test_a_short_run_has_every_state),
	    cmocka_unit_test(test_pictures_need_only_excerpts),
	    cmocka_unit_test(test_one_pass_fills_two_traces_to_their_limits)};

	return cmocka_run_group_tests(tests, make_directory, remove_directory);
}
