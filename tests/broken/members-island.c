/*
 * Planted: every node takes only itself for alive.
 * To be found by the checker of members, under :missing-member.
 */
#include "detector.h"

static bool
is_alive(struct node *n, int i)
{
	return i == node_index(n);
}

static void
handle_members(struct node *n, const struct message *m)
{
	detector_members(n, m, is_alive);
}

static const struct route routes[] = {{"members", handle_members}, {NULL, NULL}};

const struct program members_island_program = {
    .name = "members-island",
    .summary = "broken: takes only itself for alive",
    .routes = routes,
};
