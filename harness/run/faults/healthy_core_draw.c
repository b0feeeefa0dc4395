/* Draws a core, and the lasting faults of the nodes outside it. */
#include "healthy_core.h"

#include <stdlib.h>

#define SPEC "lasting" /* how the nodes were chosen, in histories and scenarios */

/* What happens to a node outside the core. A clean promise only has the first three. */
enum fate {
	FATE_KILLED,
	FATE_PAUSED,
	FATE_ISOLATED,
	FATE_DEAF,    /* it hears nobody, but is heard */
	FATE_MUTE,    /* nobody hears it, but it hears */
	FATE_BRIDGED, /* it has lost its links with some nodes */
	FATE_ONE_WAY, /* it has lost one direction of some links */
};
#define FATES 7

struct drawing {
	struct outage next; /* the faults that will last */
	struct core_promise promise;
	unsigned allowed;
	struct random *random;
};

static bool
is_possible(const struct drawing *d, enum fate fate)
{
	enum fault_kind kind = fate == FATE_KILLED ? FAULT_KILL : fate == FATE_PAUSED ? FAULT_PAUSE : FAULT_PARTITION;

	return (d->allowed & FAULT_BIT(kind)) != 0 && (fate <= FATE_ISOLATED || !d->promise.clean);
}

static enum fate
draw_fate(struct drawing *d)
{
	enum fate fate;

	do
		fate = (enum fate)random_below(d->random, FATES);
	while (!is_possible(d, fate));
	return fate;
}

/* One link at least is cut. */
static void
cut_links(struct drawing *d, int node, enum fate fate)
{
	int n = d->next.node_count, certain = (node + 1 + (int)random_below(d->random, (uint64_t)n - 1)) % n;

	for (int other = 0; other < n; other++) {
		bool in = fate != FATE_MUTE, out = fate != FATE_DEAF;

		if (other == node || (fate >= FATE_BRIDGED && other != certain && random_below(d->random, 3) > 0))
			continue;
		if (fate == FATE_ONE_WAY) {
			in = random_below(d->random, 2) == 0;
			out = !in;
		}
		d->next.deaf[node * n + other] |= in;
		d->next.deaf[other * n + node] |= out;
	}
}

/* A node that is down stays down. */
static void
put_outside(struct drawing *d, const struct outage *now, int node)
{
	enum fate fate = now->killed[node] ? FATE_KILLED : now->paused[node] ? FATE_PAUSED : draw_fate(d);

	if (fate == FATE_KILLED)
		d->next.killed[node] = true;
	else if (fate == FATE_PAUSED)
		d->next.paused[node] = true;
	else
		cut_links(d, node, fate);
}

/* Liars are in no core. Half of the cores are as small as the promise allows. */
static void
draw_outsiders(struct drawing *d, const struct outage *now)
{
	int n = now->node_count, room = n - core_quorum(d->promise.size, n);
	int *order;

	if (room > 1 && random_below(d->random, 2) == 0)
		room = 1 + (int)random_below(d->random, (uint64_t)room);
	for (int node = 0; node < n; node++)
		room -= now->liars[node];
	order = random_order(d->random, n);
	for (int i = 0; i < n && n > 1; i++)
		if (now->liars[order[i]] || room-- > 0)
			put_outside(d, now, order[i]);
	free(order);
}

struct outage
core_draw_outage(
    const struct outage *now, struct core_promise promise, unsigned allowed, struct random *random, struct arena *arena)
{
	struct drawing d = {outage_none(now->node_count, now->liars, arena), promise, allowed, random};

	if ((allowed & CORE_FAULTS) != 0)
		draw_outsiders(&d, now);
	return d.next;
}

/* ---- events -------------------------------------------------------------- */

static void
add_stopped(struct fault_list *list, enum fault_kind kind, const bool *stopped, int node_count, struct arena *arena)
{
	struct fault_target *targets = arena_zero(arena, (size_t)node_count * sizeof(*targets));
	struct fault_event event = {.kind = kind, .start = true, .spec = SPEC, .targets = targets};

	for (int node = 0; node < node_count; node++)
		if (stopped[node])
			targets[event.target_count++].node = node;
	if (event.target_count > 0)
		fault_list_add(list, &event);
}

static void
add_partition(struct fault_list *list, const struct outage *next, struct arena *arena)
{
	struct partition *links = arena_alloc(arena, sizeof(*links));
	bool any = false;

	*links = (struct partition){.n = next->node_count, .drops = next->deaf, .permille = 1000};
	for (int link = 0; link < links->n * links->n; link++)
		any |= links->drops[link];
	if (any)
		fault_list_add(list,
		    &(struct fault_event){.kind = FAULT_PARTITION, .start = true, .spec = SPEC, .partition = links});
}

void
outage_add_starts(struct fault_list *list, const struct outage *outage, struct arena *arena)
{
	add_partition(list, outage, arena);
	add_stopped(list, FAULT_PAUSE, outage->paused, outage->node_count, arena);
	add_stopped(list, FAULT_KILL, outage->killed, outage->node_count, arena);
}

/* A stop ends a fault at all nodes, so the faults of the outsiders begin again after it. */
void
core_draw(struct fault_list *list, const struct outage *now, struct core_promise promise, unsigned allowed,
    struct random *random, struct arena *arena)
{
	const struct outage next = core_draw_outage(now, promise, allowed, random, arena);

	for (int kind = 0; kind < FAULT_ROWS; kind++)
		if ((now->open & FAULT_BIT(kind)) != 0 && faults[kind].stop_f != NULL)
			fault_list_add(list, &(struct fault_event){.kind = (enum fault_kind)kind});
	outage_add_starts(list, &next, arena);
}
