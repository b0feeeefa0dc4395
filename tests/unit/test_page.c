/*
 * Where report.html opens, and which texts of an explanation it has. tests/scripts/more/pages.py tests it in a browser.
 */
#include "runs.h"
#include "value_help.h"

#include "harness/cluster/claims.h"
#include "harness/report/page.h"
#include "harness/run/store/remarks.h"

enum { REQUEST, PASSED, LOST, LOST_AGAIN, REPLY, MESSAGES };

static struct trace trace;
static struct explanation explanation;
static struct screen screen;
static const struct history history;
static const struct remarks remarks;
static const struct claims claims;
static struct recording recording = {.verdict = "Invalid",
    .history = &history,
    .trace = &trace,
    .remarks = &remarks,
    .claims = &claims,
    .explanation = &explanation,
    .screen = &screen};

static int
set_up(void **state)
{
	static const char *const ends[MESSAGES][2] = {
	    {"c1", "n0"}, {"n0", "n1"}, {"n0", "n2"}, {"n1", "n2"}, {"n0", "c1"}};
	struct buffer lines = {0}, error = {0};
	FILE *file;

	(void)state;
	for (int i = 0; i < 2 * MESSAGES; i++)
		buffer_printf(&lines,
		    "{\"type\":\"%s\",\"time\":%d,\"id\":%d,\"message\":{\"src\":\"%s\",\"dest\":\"%s\",\"body\":{}}}"
		    "\n",
		    i % 2 == 0                             ? "send"
		    : i / 2 == LOST || i / 2 == LOST_AGAIN ? "drop"
							   : "recv",
		    1000 * i, i / 2, ends[i / 2][0], ends[i / 2][1]);
	file = fmemopen(lines.bytes, lines.length, "r");
	trace = (struct trace){0};
	assert_true(trace_read(&trace, file, &error));
	fclose(file);
	buffer_free(&lines);
	explanation_begin(&explanation, &history, &trace);
	recording.workload = workload_find("echo");
	recording.results = edn(&explanation.arena, "{:valid? false}");
	return 0;
}

static int
tear_down(void **state)
{
	(void)state;
	trace_free(&trace);
	explanation_free(&explanation);
	screen_free(&screen);
	return 0;
}

static void
tell_and_expect(int told, int decisive)
{
	finding_message(&explanation.finding, &trace.messages[told]);
	assert_ptr_equal(focus_find(&recording).decisive, &trace.messages[decisive]);
}

static void
test_the_first_lost_message_is_decisive(void **state)
{
	(void)state;
	tell_and_expect(REPLY, REPLY);
	tell_and_expect(REQUEST, REQUEST);
	tell_and_expect(PASSED, PASSED);
	tell_and_expect(LOST_AGAIN, LOST_AGAIN);
	tell_and_expect(LOST, LOST);
	explanation.finding.to_ns = 1000; /* an interval opens where it begins */
	assert_null(focus_find(&recording).decisive);
}

static void
test_moments_alone_have_a_place(void **state)
{
	(void)state;
	explanation.finding.seen = "Something is so.";
	assert_false(focus_find(&recording).found);
	finding_moment(&explanation.finding, 3000, "n1", "dies");
	assert_int_equal(focus_find(&recording).place, 4);
}

static void
test_rows_printed_lines_and_hints_stay_text(void **state)
{
	struct scene scene;
	char *page;
	size_t size;
	FILE *file = open_memstream(&page, &size);

	(void)state;
	explanation.finding.title = "n0 died";
	explanation.finding.printed = "  File \"<stdin>\"\nKeyError";
	explanation.advice = "Use <b> & more.";
	finding_moment(&explanation.finding, 3000, "n1", "claims <i>");
	explanation_finish(&explanation);
	screen_add_explanation(&screen, &explanation, NULL);
	scene_make(&scene, &recording);
	page_write(&scene, file);
	fclose(file);
	assert_non_null(strstr(page, ">  File &quot;&lt;stdin&gt;&quot;<br>\nKeyError</dd>"));
	assert_non_null(strstr(page, "<dt>Hint</dt><dd>Use &lt;b&gt; &amp; more.</dd>"));
	assert_non_null(strstr(page, "n1 claims &lt;i&gt;"));
	scene_free(&scene);
	free(page);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_setup_teardown(test_the_first_lost_message_is_decisive, set_up, tear_down),
	    cmocka_unit_test_setup_teardown(test_moments_alone_have_a_place, set_up, tear_down),
	    cmocka_unit_test_setup_teardown(test_rows_printed_lines_and_hints_stay_text, set_up, tear_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
