/*
 * Two nodes that decode each declared message and send it back: one through JSON objects (wire.h), the other without
 * them (wire_direct.h). They must print the same bytes, whatever they get. For a unit test and a fuzz target.
 */
#ifndef WIRE_PATHS_H
#define WIRE_PATHS_H

#include <string.h>

#include "common/runtime/host.h"
#include "wire_direct.h"

struct paths_point {
	int x;
	int64_t y;
};

struct paths_sample {
	int64_t term, at, hint;
	int leader, colour;
	bool granted, urgent;
	const char *key;
	json_t *value, *items, *whole;
	struct paths_point nested, pair, flat;
};

struct paths_state {
	bool is_direct;
	int fitting, bodiless; /* how many messages were well-formed, and how many came without an object */
};

static const char *const paths_colours[] = {"red", "green", NULL};

static const struct wire_member paths_point[] = {
    {WIRE_NUMBER(struct paths_point, x)},
    {WIRE_INTEGER(struct paths_point, y), .optional = true},
    {0},
};

static const struct wire_member paths_members[] = {
    {WIRE_NUMBER(struct paths_sample, term), .min = 1},
    {WIRE_INTEGER(struct paths_sample, at), .as = "time"},
    {WIRE_NUMBER(struct paths_sample, hint), .optional = true},
    {WIRE_NODE(struct paths_sample, leader), .lenient = true},
    {WIRE_NAME(struct paths_sample, colour, paths_colours), .optional = true},
    {WIRE_FLAG(struct paths_sample, granted)},
    {WIRE_FLAG(struct paths_sample, urgent), .optional = true},
    {WIRE_TEXT(struct paths_sample, key), .optional = true},
    {WIRE_JSON(struct paths_sample, value), .optional = true},
    {WIRE_ARRAY(struct paths_sample, items), .lenient = true},
    {WIRE_STRUCT(struct paths_sample, nested, paths_point), .optional = true},
    {WIRE_TUPLE(struct paths_sample, pair, paths_point), .optional = true},
    {WIRE_INLINE(struct paths_sample, flat, paths_point)},
    {0},
};

static const struct wire_member paths_whole[] = {
    {WIRE_JSON(struct paths_sample, value), .optional = true},
    {WIRE_WHOLE(struct paths_sample, whole)},
    {WIRE_ALSO(paths_point)},
    {0},
};

static const struct wire_member paths_exact[] = {{WIRE_EXACTLY(2)}, {0}};
static const struct wire_member paths_more[] = {{WIRE_JSON(struct paths_sample, whole), .optional = true}, {0}};

static const struct wire_type paths_types[] = {
    {"sample", paths_members}, {"whole", paths_whole}, {"exact", paths_exact}, {"bare", NULL}};

static void
paths_echo(struct node *n, const struct message *m)
{
	struct paths_state *state = node_state(n);
	struct paths_sample sample = {0};
	const struct wire_type *type = state->is_direct ? WIRE_DIRECT_READ(n, paths_types, m, &sample)
							: WIRE_READ(n, paths_types, m->body, &sample);

	state->fitting += type != NULL;
	state->bodiless += m->body == NULL;
	if (type == NULL)
		node_send(n, m->src, json_pack("{s:s, s:O?}", "type", "misfit", "term", wire_direct_get(n, m, "term")));
	else if (state->is_direct)
		wire_direct_send(n, m->src, type, &sample, paths_more, &sample);
	else
		node_send(n, m->src, wire_add(n, wire_message(n, type, &sample), paths_more, &sample));
}

static const struct route paths_routes[] = {{"sample", paths_echo}, {"whole", paths_echo}, {"exact", paths_echo},
    {"bare", paths_echo}, {"undeclared", paths_echo}, {NULL, NULL}};

static const struct program paths_program = {
    .name = "paths", .state_size = sizeof(struct paths_state), .routes = paths_routes};

static int64_t
paths_wall_ms(void *arg)
{
	(void)arg;
	return 1700000000000;
}

static uint64_t
paths_random(void *arg)
{
	(void)arg;
	return UINT64_MAX;
}

static void
paths_log(void *arg, enum log_level level, const char *line)
{
	(void)arg;
	(void)level;
	(void)line;
}

/* Returns n0 of a cluster of two, after its init. Free it with node_free(). */
static struct node *
paths_node(bool is_direct)
{
	static const struct host host = {.wall_ms = paths_wall_ms, .random = paths_random, .log = paths_log};
	static const char init[] = "{\"src\":\"c0\",\"dest\":\"n0\",\"body\":{\"type\":\"init\",\"msg_id\":1,"
				   "\"node_id\":\"n0\",\"node_ids\":[\"n0\",\"n1\"]}}";
	struct node *n = node_new(&paths_program, &host, NULL);
	struct paths_state *state = node_state(n);

	state->is_direct = is_direct;
	if (is_direct)
		wire_direct_handler(n, paths_echo);
	node_receive(n, init, strlen(init));
	return n;
}

/* Gives a line to both nodes at that time, and returns whether they print the same. */
static bool
paths_agree(struct node *tree, struct node *direct, int64_t now_ms, const char *line, size_t length)
{
	struct buffer *expected = node_output(tree), *got = node_output(direct);

	expected->length = got->length = 0;
	node_turn(tree, now_ms);
	node_turn(direct, now_ms);
	node_receive(tree, line, length);
	node_receive(direct, line, length);
	return strcmp(buffer_string(expected), buffer_string(got)) == 0;
}

#endif
