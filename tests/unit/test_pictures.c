/* What the pictures of kafka and of transactions show, for histories that are small enough to read. */
#include "runs.h"

#include "harness/explain/finding.h"
#include "harness/report/bands.h"
#include "harness/report/charts.h"
#include "harness/report/picture_draw.h"

static struct buffer text;
static struct history history;
static struct gallery gallery;

static int
tear_down(void **state)
{
	(void)state;
	buffer_free(&text);
	history_free(&history);
	history = (struct history){0};
	return 0;
}

/* Adds an operation that succeeds at once. */
static void
add(int second, int process, const char *f, const char *asked, const char *answered)
{
	for (int ok = 0; ok <= 1; ok++)
		buffer_printf(&text, "{:type :%s :time %d000000000 :process %d :f :%s :value %s}\n",
		    ok ? "ok" : "invoke", second, process, f, ok ? answered : asked);
}

static void
add_send(int second, int process, const char *key, int offset, int message)
{
	add(second, process, "send", arena_printf(&history.arena, "[[:send \"%s\" %d]]", key, message),
	    arena_printf(&history.arena, "[[:send \"%s\" [%d %d]]]", key, offset, message));
}

static void
add_poll(int second, int process, const char *messages)
{
	add(second, process, "poll", "[[:poll]]", arena_printf(&history.arena, "[[:poll {%s}]]", messages));
}

static void
make_pictures(const char *workload)
{
	const struct workload_checker *checker = &workload_find(workload)->checker;
	struct evidence evidence = {.history = &history};
	struct buffer error = {0};

	assert_true(history_parse(&history, text.bytes, text.length, &error));
	evidence.results = check_one(&history.arena, &history, &(struct check_options){0}, checker->check, NULL);
	gallery = (struct gallery){.arena = &history.arena, .end_ns = history_end(&history)};
	checker->explain.pictures(&gallery, &evidence);
}

static const struct picture *
picture_named(const char *name)
{
	static const struct picture none;

	for (const struct picture *picture = gallery.first; picture != NULL; picture = picture->next)
		if (strcmp(picture->name, name) == 0)
			return picture;
	return &none;
}

static int
plotted(const char *name, const char *series, int second)
{
	const struct plot *plot = &picture_named(name)->plot;

	for (size_t i = 0; i < plot->count; i++)
		if (strcmp(plot->series[i].name, series) == 0)
			return (int)plot->series[i].values[plot_step(second * S_NS, gallery.end_ns)];
	return -2;
}

/* Returns the rows of a grid without their headings. A star follows what is marked. */
static const char *
cells_of(const char *name)
{
	const struct grid *grid = &picture_named(name)->grid;

	buffer_free(&text);
	for (size_t i = 0; i < grid->rows * grid->columns; i++) {
		const struct picture_cell *cell = &grid->cells[i];

		if (i % grid->columns == 0)
			buffer_append_string(&text, "|");
		else
			buffer_printf(
			    &text, " %s%s", cell->text != NULL ? cell->text : ".", cell->is_marked ? "*" : "");
	}
	return buffer_string(&text);
}

static void
test_unseen_and_lag(void **state)
{
	(void)state;
	add(1, 1, "assign", "[\"a\"]", "[\"a\"]");
	add_send(2, 0, "a", 0, 7);
	add_send(3, 0, "a", 1, 8);
	add_poll(5, 1, "\"a\" [[0 7]]");
	add_poll(8, 1, "");
	add_poll(10, 1, "\"a\" [[1 8]]");
	make_pictures("kafka");

	assert_int_equal(plotted("unseen", "key \"a\"", 1), 0);
	assert_int_equal(plotted("unseen", "key \"a\"", 4), 2);
	assert_int_equal(plotted("unseen", "key \"a\"", 9), 1);
	assert_int_equal(plotted("unseen", "key \"a\"", 10), 0);
	assert_int_equal(plotted("realtime-lag", "process 1", 4), -1);
	assert_int_equal(plotted("realtime-lag", "process 1", 5), 2);
	assert_int_equal(plotted("realtime-lag", "process 1", 8), 5);
	assert_int_equal(plotted("realtime-lag", "process 1", 10), 0);
	assert_null(picture_named("order-1")->name);
}

static void
test_many_keys_share_a_series(void **state)
{
	(void)state;
	for (int key = 0; key < 100; key++)
		add_send(1 + key, 0, arena_printf(&history.arena, "%d", key), 0, 1);
	make_pictures("kafka");
	assert_int_equal(plotted("unseen", "93 others", 100), 93);
	assert_string_equal(gallery.last->title, "The order of key \"63\" (faulty key 64 of 100)");
}

static void
test_order_of_a_faulty_key(void **state)
{
	(void)state;
	add_send(1, 0, "right", 0, 1);
	add_send(2, 0, "a", 5, 1);
	add_send(3, 0, "a", 9, 2);
	add_send(4, 1, "a", 9, 3);
	add_poll(5, 2, "\"a\" [[5 1] [9 2]] \"right\" [[0 1]]");
	make_pictures("kafka");
	assert_string_equal(cells_of("order-1"), "| 5 9*| 1 .| . 2*| . 3*| 1 2*");
	assert_null(picture_named("order-2")->name);
}

static void
test_long_log_keeps_its_errors(void **state)
{
	(void)state;
	for (int offset = 0; offset < 300; offset++) {
		const int message = offset == 250 ? 1050 : 1000 + offset;

		if (offset != 250)
			add_send(1 + offset, 0, "a", offset, message);
		for (int process = 1; process <= 5; process++)
			add_poll(1 + offset, process, arena_printf(&history.arena, "\"a\" [[%d %d]]", offset, message));
	}
	make_pictures("kafka");
	assert_non_null(strstr(cells_of("order-1"), " 49 50 51 "));
	assert_non_null(strstr(cells_of("order-1"), " 250|"));
	assert_non_null(strstr(picture_named("order-1")->note, "20 of 300 offsets, and 40 of the 119 operations"));
}

static void
test_lost_update(void **state)
{
	const struct picture_box *boxes;

	(void)state;
	add(1, 0, "txn", "[[:w 1 5]]", "[[:w 1 5]]");
	add(2, 1, "txn", "[[:w 2 1] [:r 1 nil] [:w 1 6]]", "[[:w 2 1] [:r 1 5] [:w 1 6]]");
	add(3, 2, "txn", "[[:r 1 nil] [:w 1 7]]", "[[:r 1 5] [:w 1 7]]");
	make_pictures("txn-rw-register");
	assert_non_null(gallery.first);
	boxes = gallery.first->boxes;
	for (int i = 0; i < 2; i++) {
		assert_string_equal(boxes[i].lines[boxes[i].from], "read 5 from key 1");
		assert_string_equal(boxes[i].lines[boxes[i].to], i == 0 ? "write 6 to key 1" : "write 7 to key 1");
	}
}

static void
test_drawing(void **state)
{
	char *svg;
	size_t length;
	FILE *out = open_memstream(&svg, &length);

	(void)state;
	add_send(1, 0, "<b>", 0, 1);
	add_send(1, 2, "<b>", 0, 2);
	add_poll(2, 1, "\"<b>\" [[0 2]]");
	make_pictures("kafka");
	for (const struct picture *picture = gallery.first; picture != NULL; picture = picture->next)
		picture_draw(picture, &history, out);
	chart_latencies(&history, PICTURE_SVG, out);
	chart_quantiles(&history, PICTURE_SVG, out);
	fclose(out);

	assert_non_null(strstr(svg, "The order of key"));
	assert_null(strstr(svg, "<b>"));
	assert_non_null(strstr(svg, "each operation, ms: send"));
	assert_non_null(strstr(svg, "that succeeded, ms: poll"));
	free(svg);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_teardown(test_unseen_and_lag, tear_down),
	    cmocka_unit_test_teardown(test_many_keys_share_a_series, tear_down),
	    cmocka_unit_test_teardown(test_order_of_a_faulty_key, tear_down),
	    cmocka_unit_test_teardown(test_long_log_keeps_its_errors, tear_down),
	    cmocka_unit_test_teardown(test_lost_update, tear_down),
	    cmocka_unit_test_teardown(test_drawing, tear_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
