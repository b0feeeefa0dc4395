/*
 * The master (section 5.2) assigns the tablets of dead servers, and balances the others. No data passes through it,
 * and clients never ask it. Each round begins with what METADATA and Chubby say, so any node can take over.
 */
#include <stdlib.h>

#include "bigtable_internal.h"
#include "memory.h"

/* What the master knows in one round. */
struct round {
	struct node *node;
	struct lock *servers;
	struct kv_cell metadata;
	int *load; /* for each server: how many tablets it has */
};

/* Returns whether the session that has a tablet still lasts. */
static bool
is_served(const struct round *r, const struct location *tablet)
{
	return bigtable_lock_holder(&r->servers[tablet->server]) == tablet->session;
}

/* Returns the live server with the fewest tablets, or -1. */
static int
least_loaded(const struct round *r)
{
	int best = -1;

	for (int i = 0; i < node_count(r->node); i++)
		if (bigtable_lock_holder(&r->servers[i]) != NO_SESSION && (best < 0 || r->load[i] < r->load[best]))
			best = i;
	return best;
}

/* Assigns a tablet that has no server. */
static void
assign(struct round *r, struct location tablet, int64_t version)
{
	tablet.server = least_loaded(r);
	if (tablet.server < 0)
		return;
	tablet.session = bigtable_lock_holder(&r->servers[tablet.server]);
	tablet.version = version;
	if (bigtable_metadata_replace(r->node, &tablet, 1))
		r->load[tablet.server]++;
}

/* Asks for a move if the tablet's server has two more than another. By rule 1, the master cannot just take it. */
static void
balance(struct round *r, const struct location *tablet)
{
	struct node *n = r->node;
	int target = least_loaded(r);

	if (target < 0 || r->load[tablet->server] < r->load[target] + 2)
		return;
	node_send(n, node_peer(n, tablet->server),
	    json_pack("{s:s, s:s, s:s, s:I}", "type", "move", "tablet", tablet->start, "server", node_peer(n, target),
		"session", (json_int_t)bigtable_lock_holder(&r->servers[target])));
	r->load[tablet->server]--;
	r->load[target]++;
}

/* Finds a place for each tablet. A new table begins with one tablet for all keys. */
static void
place_tablets(struct round *r)
{
	struct location tablet;

	if (bigtable_metadata_count(&r->metadata) == 0)
		assign(r, (struct location){.start = "", .log = "gfs/log-first"}, 0);
	for (int i = 0; bigtable_metadata_get(r->node, &r->metadata, i, &tablet); i++)
		if (is_served(r, &tablet))
			r->load[tablet.server]++;
	for (int i = 0; bigtable_metadata_get(r->node, &r->metadata, i, &tablet); i++) {
		if (is_served(r, &tablet))
			balance(r, &tablet);
		else
			assign(r, tablet, tablet.version + 1);
	}
}

static void
watch_server(struct node *, void *lock)
{
	bigtable_lock_watch(lock);
}

/* Reads METADATA before the locks. In the other order, a session that has just begun could look like a dead one. */
static void
run_round(struct node *n, struct lock *servers)
{
	size_t count = (size_t)node_count(n);
	struct round r = {.node = n, .servers = servers, .load = memory_zero(count * sizeof(*r.load))};

	bigtable_metadata_init(&r.metadata);
	if (kv_cell_read(n, &r.metadata) == TASK_OK) {
		task_each(n, watch_server, servers, count, sizeof(*servers));
		place_tablets(&r);
	}
	kv_cell_free(&r.metadata);
	free(r.load);
}

/* Every node waits for the master lock. Two masters would waste work, but do no harm: METADATA checks versions. */
void
bigtable_run_master(struct node *n, void *arg)
{
	struct bigtable *table = arg;
	struct lock *lock = &table->master_lock;

	do {
		if (bigtable_lock_holder(lock) != lock->session)
			bigtable_lock_watch(lock);
		if (bigtable_lock_holder(lock) == lock->session || bigtable_lock_holder(lock) == NO_SESSION)
			bigtable_lock_hold(lock);
		if (bigtable_lock_is_held(lock))
			run_round(n, table->servers);
	} while (task_sleep(n, ROUND_MS) == TASK_OK);
}
