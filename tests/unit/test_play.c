/* The page relies on two properties of `view`: a period may begin anywhere, and a new line leaves the past alone. */
#include "runs.h"

#include <inttypes.h>

#include "harness/play/play.h"

#define SEEDS  6
#define NODES  3
#define LINES  30 /* random ones, beside those of a recorded run */
#define RUN_NS (4 * S_NS)

static const char *const clusters[] = {
    "-w lin-kv --node lin-kv",
    "-w lin-kv --node lin-kv-plain --latency-dist exponential",
    "-w broadcast --node broadcast-flood --nemesis partition --nemesis-interval 1",
    "-w g-counter --node g-counter-seq-kv",
    "-w bank --node bank-2pc",
};

struct game {
	struct arena arena;
	struct random random;
	const char *head, *events;
};

/* Returns "" if the line has no such member. */
static const char *
text_of(const json_t *line, const char *name)
{
	const char *text = json_string_value(json_object_get(line, name));

	return text != NULL ? text : "";
}

static int64_t
number_of(const json_t *line, const char *name)
{
	return json_integer_value(json_object_get(line, name));
}

static bool
is(const json_t *line, const char *type)
{
	return strcmp(text_of(line, "type"), type) == 0;
}

/* Returns the lines of the answer, as a new array. */
static json_t *
ask(struct game *g, const char *command)
{
	json_t *lines = json_array();
	char *text;
	size_t length;
	FILE *out = open_memstream(&text, &length);

	assert_non_null(out);
	play_answer(g->head, arena_printf(&g->arena, "%s\n%s", command, g->events), out);
	fclose(out);
	for (const char *at = text; *at != '\0'; at += length + 1) {
		json_t *line = json_loadb(at, length = strcspn(at, "\n"), 0, NULL);

		if (line == NULL || is(line, "error"))
			fail_msg("%s%s gets %.*s", g->head, command, (int)length, at);
		json_array_append_new(lines, line);
	}
	free(text);
	return lines;
}

/* ---- random scenarios ---------------------------------------------------- */

static int
below(struct game *g, size_t bound)
{
	return (int)random_below(&g->random, bound);
}

static const char *
random_fault(struct game *g)
{
	static const char *const on_node[] = {"kill", "restart", "restart", "pause", "resume", "resume", "timer"};
	static const char *const on_message[] = {"drop", "hold", "copy", "release"};
	const int src = below(g, NODES), dest = (src + 1 + below(g, NODES - 1)) % NODES;

	switch (below(g, 6)) {
	case 0:
		return arena_printf(&g->arena, "%s n%d n%d", below(g, 2) ? "cut" : "heal", src, dest);
	case 1:
	case 2:
		return arena_printf(&g->arena, "%s n%d", on_node[below(g, sizeof(on_node) / sizeof(*on_node))], src);
	default:
		return arena_printf(&g->arena, "%s n%d n%d 0",
		    on_message[below(g, sizeof(on_message) / sizeof(*on_message))], src, dest);
	}
}

static const char *
random_op(struct game *g)
{
	json_auto_t *offers = ask(g, "offer");
	const json_t *offer = json_array_get(offers, (size_t)below(g, json_array_size(offers)));
	const char *value = text_of(offer, "value");

	return arena_printf(&g->arena, "%d %s %s", below(g, NODES), text_of(offer, "f"), *value ? value : "nil");
}

/* Puts the line before the first later one. */
static void
add_random_line(struct game *g, int64_t time)
{
	const bool is_op = below(g, 4) == 0;
	const double seconds = (double)time / S_NS;
	const char *later = g->events;

	while (strtod(later + strcspn(later, " "), NULL) <= seconds)
		later += strcspn(later, "\n") + 1;
	g->events = arena_printf(&g->arena, "%.*s%s %.9f %s\n%s", (int)(later - g->events), g->events,
	    is_op ? "op" : "fault", seconds, is_op ? random_op(g) : random_fault(g), later);
}

static int64_t
random_time(struct game *g)
{
	return 1 + (int64_t)random_below(&g->random, RUN_NS - 1);
}

static void
draw_scenario(struct game *g)
{
	json_auto_t *recorded = ask(g, "record");
	const json_t *line;
	size_t i;

	json_array_foreach (recorded, i, line) {
		const char *event = text_of(line, "text");

		if (strncmp(event, "op ", 3) == 0 || strncmp(event, "fault ", 6) == 0)
			g->events = arena_printf(&g->arena, "%s%s", g->events, event);
	}
	g->events = arena_printf(&g->arena, "%send %d\nconclude\n", g->events, (int)(RUN_NS / S_NS));
	for (i = 0; i < LINES; i++)
		add_random_line(g, random_time(g));
}

static void
for_each_game(void (*check)(struct game *))
{
	for (size_t i = 0; i < sizeof(clusters) / sizeof(clusters[0]); i++) {
		for (unsigned seed = 1; seed <= SEEDS; seed++) {
			struct game g = {.events = ""};

			random_seed(&g.random, seed, "game", i);
			g.head = arena_printf(&g.arena,
			    "format 2\nrun %s --node-count %d --concurrency 2n --latency 80 --rate 10 --time-limit %d "
			    "--seed %u -- --data-dir disk\n",
			    clusters[i], NODES, (int)(RUN_NS / S_NS), seed);
			draw_scenario(&g);
			check(&g);
			arena_free(&g.arena);
		}
	}
}

/* ---- what a view tells --------------------------------------------------- */

/* Views the run from a time to its end. Returns the lines up to the time `last`, as a new array. */
static json_t *
view(struct game *g, int64_t from, int64_t last)
{
	json_auto_t *lines = ask(g, arena_printf(&g->arena, "view %" PRId64 " %" PRId64, from, (int64_t)RUN_NS));
	json_t *early = json_array(), *line;
	int64_t limit = INT64_MAX;
	size_t i;

	json_array_foreach (lines, i, line) {
		if (is(line, "ready"))
			limit = number_of(line, "time") + last;
		if (number_of(line, "time") <= limit)
			json_array_append(early, line);
	}
	assert_true(limit < INT64_MAX && json_array_size(early) > NODES);
	return early;
}

/* Keeps all lines about a message, as long as a copy of it is under way. */
static void
follow_message(json_t *picture, const char *key, json_t *news)
{
	const json_t *line;
	size_t i;
	int copies = 0;

	if (is(news, "send"))
		json_object_set_new(picture, key, json_array());
	assert_int_equal(json_array_append(json_object_get(picture, key), news), 0);
	json_array_foreach (json_object_get(picture, key), i, line)
		copies += is(line, "send") + is(line, "copy") - is(line, "receive") - is(line, "drop");
	if (copies == 0)
		json_object_del(picture, key);
}

static void
follow_timer(json_t *picture, const char *key, json_t *news)
{
	if (json_object_get(news, "wait") != NULL)
		json_object_set(picture, key, news);
	else
		json_object_del(picture, key);
}

/* Returns the states, the timers, the outage and the messages under way at a time, as a new object. */
static json_t *
picture_at(struct game *g, int64_t from, int64_t time)
{
	json_auto_t *lines = view(g, from, time);
	json_t *picture = json_pack("{s:[], s:[], s:[]}", "dead", "paused", "cuts"), *line;
	size_t i;

	json_array_foreach (lines, i, line) {
		if (is(line, "state"))
			json_object_set(picture, text_of(line, "node"), json_object_get(line, "text"));
		else if (is(line, "timer"))
			follow_timer(picture, arena_printf(&g->arena, "timer %s", text_of(line, "node")), line);
		else if (is(line, "outage"))
			json_object_update_existing(picture, line);
		else if (json_object_get(line, "id") != NULL)
			follow_message(picture, arena_printf(&g->arena, "%" PRId64, number_of(line, "id")), line);
	}
	return picture;
}

/* Takes both values. */
static void
assert_same(const struct game *g, int64_t time, json_t *expected, json_t *actual)
{
	if (!json_equal(expected, actual)) {
		fprintf(stderr, "%s%s\nexpected: %s\nactual:   %s\n", g->head, g->events,
		    json_dumps(expected, JSON_SORT_KEYS), json_dumps(actual, JSON_SORT_KEYS));
		fail_msg("the views differ for %" PRId64 " ns", time);
	}
	json_decref(expected);
	json_decref(actual);
}

/* ---- the properties ------------------------------------------------------ */

static void
begins_anywhere(struct game *g)
{
	const int64_t from = random_time(g), later = (from + RUN_NS) / 2;

	if (below(g, 2) == 0)
		add_random_line(g, from);
	assert_same(g, from, picture_at(g, 0, from), picture_at(g, from, from));
	assert_same(g, from, picture_at(g, 0, later), picture_at(g, from, later));
}

static void
keeps_the_past(struct game *g)
{
	for (int i = 0; i < 3; i++) {
		const int64_t time = random_time(g);
		json_t *before = view(g, 0, time - 1);

		add_random_line(g, time);
		assert_same(g, time, before, view(g, 0, time - 1));
	}
}

static void
test_a_period_begins_anywhere(void **state)
{
	(void)state;
	for_each_game(begins_anywhere);
}

static void
test_a_line_keeps_the_past(void **state)
{
	(void)state;
	for_each_game(keeps_the_past);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_a_period_begins_anywhere),
	    cmocka_unit_test(test_a_line_keeps_the_past),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
