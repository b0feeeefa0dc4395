/*
 * Planted: an everyday mistake in C, made at the tenth echo; --mistake says which.
 * No checker sees it: what eddy says of the crash is to be found by the unit tests.
 */
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "node.h"

struct state {
	const char *mistake;
	int echoes;
};

/* Deeper and deeper, as long as there are bytes: there always are. */
static int
descend(volatile const char *bytes)
{
	volatile char copy[1000];

	copy[0] = bytes[0];
	return copy[0] == '\0' ? 0 : descend(copy) + copy[0];
}

static void
make_mistake(const struct state *state, const struct message *m)
{
	volatile int forever = 1, inside = 1;

	if (strcmp(state->mistake, "loop") == 0)
		while (forever)
			;
	if (strcmp(state->mistake, "null") == 0)
		json_object_get(m->body, "what nobody sends")->type = JSON_NULL;
	if (strcmp(state->mistake, "recursion") == 0)
		(void)descend("x");
	if (strcmp(state->mistake, "exit") == 0)
		exit(0);
	if (strcmp(state->mistake, "free") == 0)
		free((char *)m->body + inside); /* not from malloc() */
}

static void
handle_echo(struct node *n, const struct message *m)
{
	struct state *state = node_state(n);
	json_t *value;

	if (node_unpack(n, m, "{s:o}", "echo", &value))
		node_reply(n, m, json_pack("{s:s, s:O}", "type", "echo_ok", "echo", value));
	if (++state->echoes == 10)
		make_mistake(state, m);
}

static const struct route routes[] = {{"echo", handle_echo}, {NULL, NULL}};

static const struct option_spec options[] = {
    {"mistake", "loop, null, recursion, exit or free", OPTION_TEXT, offsetof(struct state, mistake), 0, 0, 0, "free"},
    {0},
};

const struct program echo_crashes_program = {.name = "echo-crashes",
    .summary = "broken: crashes at the tenth echo",
    .state_size = sizeof(struct state),
    .routes = routes,
    .options = options};
