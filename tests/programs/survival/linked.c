/* A linked node that turns into one of eddy's own, and fails at a given time. It has no streams to close. */
#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "common/runtime/core.h"
#include "harness/run/workload/registry.h"

struct state {
	char of_program[4096]; /* the state of the right node, which must have no options */
	const char *program, *failure, *victim;
	int64_t at_ms;
};

static void
fail(struct node *n, void *arg)
{
	const struct state *state = arg;

	if (strcmp(state->failure, "exit") == 0)
		exit(0);
	if (strcmp(state->failure, "abort") == 0)
		abort();
	node_fail(n, "failing now");
}

static void
start(struct node *n)
{
	struct state *state = node_state(n);

	n->program = registry_find(state->program);
	assert(n->program->state_size <= sizeof(state->of_program) && n->program->options == NULL);
	if (n->program->start != NULL)
		n->program->start(n);
	if (strcmp(state->victim, "all") != 0 && strcmp(state->victim, node_id(n)) != 0)
		return;
	if (state->at_ms == 0)
		fail(n, state);
	else
		node_after(n, state->at_ms, fail, state, NULL);
}

static const struct route routes[] = {{NULL, NULL}};

static const struct option_spec options[] = {
    {.name = "program", .help = "the right node", .type = OPTION_TEXT, .offset = offsetof(struct state, program)},
    {.name = "failure", .help = "exit, abort or fail", .type = OPTION_TEXT, .offset = offsetof(struct state, failure)},
    {.name = "victim", .help = "a node, or all", .type = OPTION_TEXT, .offset = offsetof(struct state, victim)},
    {.name = "at", .help = "ms after init", .offset = offsetof(struct state, at_ms), .max = INT32_MAX},
    {0},
};

const struct program linked_program = {
    .name = "linked",
    .summary = "broken: fails at a given time",
    .state_size = sizeof(struct state),
    .start = start,
    .routes = routes,
    .options = options,
};
