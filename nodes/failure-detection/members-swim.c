/*
 * Who is alive? SWIM finds out, and this node tells its clients. swim.h explains how it works, and lists its
 * messages.
 *
 * Promises: from 10 s after the last fault on, every node names exactly the living nodes, if messages take up to
 * 500 ms. A node that is the only survivor meets this deadline in clusters of up to 50. Each node sends about twenty
 * short messages a second, however many nodes there are. A single cut link causes no suspicion if messages take up to
 * 200 ms, since a probe through a helper takes four messages.
 *
 * Source: Das, Gupta and Motivala, SWIM (DSN 2002).
 */
#include "detector.h"
#include "swim.h"

struct members {
	struct swim *swim;
};

static struct swim *
swim_of(struct node *n)
{
	struct members *s = node_state(n);

	return s->swim;
}

static bool
is_alive(struct node *n, int i)
{
	return swim_is_alive(swim_of(n), i);
}

static void
handle_members(struct node *n, const struct message *m)
{
	detector_members(n, m, is_alive);
}

static void
handle_swim(struct node *n, const struct message *m)
{
	swim_receive(swim_of(n), m);
}

static void
start(struct node *n)
{
	struct members *s = node_state(n);

	s->swim = swim_new(n);
}

static void
stop(struct node *n)
{
	swim_free(swim_of(n));
}

static json_t *
describe(struct node *n)
{
	return swim_describe(swim_of(n));
}

static const struct route routes[] = {
    {"members", handle_members},
    SWIM_ROUTES(handle_swim),
    {},
};

const struct program members_swim_program = {
    .name = "members-swim",
    .summary = "SWIM: pings one node at a time, and suspects it before it declares it dead",
    .state_size = sizeof(struct members),
    .start = start,
    .stop = stop,
    .routes = routes,
    .describe = describe,
    .about = NODE_CATALOGUE("members-swim"),
};
