/*
 * Each line of input is a turn, with the time and at most one message. The node answers with its records, its
 * messages, and "done". Records that are not synced yet stay here, so a kill loses them.
 */
#include "turns.h"

#include <err.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "core.h"
#include "encode.h"
#include "fnv.h"
#include "record_line.h"

struct turns {
	struct node *node;
	json_t *stored; /* from the first line, which need not be init */
	int64_t wall_ms;
	uint64_t random;
	struct buffer unsynced; /* lines as in storage.c */
	bool watched;           /* somebody may look at the node's states */
	int64_t described;      /* bytes of all its states, less what its turns have earned */
};

static int64_t
turn_wall_ms(void *arg)
{
	return ((struct turns *)arg)->wall_ms;
}

/* A counter, mixed as in SplitMix (Steele, Lea and Flood 2014). */
static uint64_t
turn_random(void *arg)
{
	return fnv_mix(((struct turns *)arg)->random += UINT64_C(0x9e3779b97f4a7c15));
}

static void
turn_log(void *, enum log_level, const char *line)
{
	fprintf(stderr, "%s\n", line);
}

static bool
turn_load(void *arg, const char *, const char *, struct buffer *bytes)
{
	json_t *records = ((struct turns *)arg)->stored, *record;
	size_t i;

	json_array_foreach (records, i, record)
		record_line_write(bytes, RECORD_APPENDED, record);
	return true;
}

static void
write_records(struct turns *t, const struct storing *storing)
{
	const char *separator = "";

	if (storing->replace)
		t->unsynced.length = 0;
	buffer_append(&t->unsynced, storing->bytes.bytes, storing->bytes.length);
	if (!storing->sync)
		return;
	if (storing->replace)
		fputs("replace [", stdout);
	for (size_t at = 0; at < t->unsynced.length;) {
		struct record_line line = record_line_next(&t->unsynced, &at);

		if (storing->replace)
			printf("%s%.*s", separator, (int)line.json_length, line.json);
		else
			printf("store %.*s\n", (int)line.json_length, line.json);
		separator = ",";
	}
	if (storing->replace)
		puts("]");
	t->unsynced.length = 0;
}

/* eddy ignores a state that equals the last one. */
static void
show_state(struct turns *t)
{
	struct buffer text = {};
	json_t *state;

	t->described -= NODE_DESCRIBED_PER_TURN;
	if (t->described > NODE_DESCRIBED_AT_FIRST || (state = node_describe(t->node)) == NULL)
		return;
	encode_value(&text, state);
	t->described += (int64_t)text.length + node_omitted_bytes(state);
	json_decref(state);
	fprintf(stderr, "@state %s\n", buffer_string(&text));
	buffer_free(&text);
}

/* Returns whether the node goes on. */
static bool
take_turn(struct turns *t, const char *line, size_t length)
{
	json_auto_t *turn = decode_json(line, length);
	const json_t *paused = json_object_get(turn, "paused");

	if (!json_is_integer(json_object_get(turn, "now")))
		errx(1, "EDDY_SEED is set, but this is no turn of `eddy sim --cooperative`: %.200s", line);
	if (t->stored == NULL)
		t->stored = json_incref(json_object_get(turn, "stored"));
	if (json_is_true(json_object_get(turn, "restarted")))
		node_skip_startup(t->node);
	t->watched |= json_is_true(json_object_get(turn, "watched"));
	t->wall_ms = json_integer_value(json_object_get(turn, "wall"));
	if (paused != NULL)
		node_stood_still(t->node, json_integer_value(json_array_get(paused, 0)),
		    json_integer_value(json_array_get(paused, 1)));
	node_turn(t->node, json_integer_value(json_object_get(turn, "now")));
	if (json_object_get(turn, "body") != NULL)
		node_receive(t->node, line, length);
	if (node_has_failed(t->node))
		return false;
	if (t->watched)
		show_state(t);
	if (node_storing(t->node) != NULL) {
		write_records(t, node_storing(t->node));
		node_has_stored(t->node);
	}
	fputs(buffer_string(node_output(t->node)), stdout);
	buffer_consume(node_output(t->node), node_output(t->node)->length);
	if (node_due(t->node) == INT64_MAX)
		puts("done");
	else
		printf("done %" PRId64 "\n", node_due(t->node));
	return fflush(stdout) == 0;
}

int
turns_main(const struct program *program, int argc, char *argv[], const char *seed)
{
	static const struct host host = {
	    .wall_ms = turn_wall_ms, .random = turn_random, .log = turn_log, .load = turn_load};
	struct turns t = {.random = strtoull(seed, NULL, 10)};
	struct buffer text = {};
	char *line = NULL;
	size_t size = 0;
	bool running = true;

	t.node = node_new(program, &host, &t);
	if (node_configure(t.node, argc, argv, &text) != CONFIGURE_OK)
		errx(2, "%s", buffer_string(&text));
	while (running && getline(&line, &size, stdin) != -1)
		running = take_turn(&t, line, strcspn(line, "\n"));
	node_free(t.node);
	json_decref(t.stored);
	buffer_free(&t.unsynced);
	buffer_free(&text);
	free(line);
	return running ? 0 : 1;
}
