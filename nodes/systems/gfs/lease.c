/*
 * How the master grants a lease (3.1, 4.5), and creates and re-replicates chunks on the way (4.3):
 *
 * 1. It chooses the replicas: the living ones that are up to date, and new servers if these are too few.
 * 2. The up-to-date ones store a new version. From then on they refuse the old primary, so their data stands still.
 * 3. The new servers copy it.
 * 4. The master stores the version, and tells the clients.
 *
 * If any server fails to answer, the master begins again without it, and with a higher version.
 */
#include <stdlib.h>
#include <sys/param.h>

#include "array.h"
#include "clocks.h"
#include "gfs_internal.h"

struct gfs_grant {
	struct gfs_servers servers; /* of this attempt */
	int up_to_date;             /* so many of them, from the first on, need no copy */
	bool *has_failed;           /* by node: in an earlier attempt */
	struct request **waiting;
	size_t count, capacity;
};

json_t *
gfs_lease_body(const struct gfs_chunk *chunk)
{
	const struct gfs_message m = {
	    .chunk = chunk->index, .handle = chunk->handle, .version = chunk->version, .servers = chunk->holders};

	return gfs_answer(chunk->gfs, GFS_FIND_PRIMARY, &m);
}

void
gfs_free_grant(struct gfs_chunk *chunk)
{
	if (chunk->grant == NULL)
		return;
	free(chunk->grant->has_failed);
	free(chunk->grant->waiting);
	free(chunk->grant);
	chunk->grant = NULL;
	chunk->gfs->master.grant_count--;
}

static void
end(struct gfs_chunk *chunk, bool is_granted)
{
	struct gfs_master *master = &chunk->gfs->master;

	for (size_t i = 0; i < chunk->grant->count; i++)
		request_reply(chunk->grant->waiting[i],
		    is_granted ? gfs_lease_body(chunk)
			       : node_error_body(ERROR_TEMPORARILY_UNAVAILABLE, "no up-to-date replica has answered"));
	if (!is_granted || chunk->holders.count < MIN(chunk->gfs->config.replicas, node_count(chunk->gfs->node)))
		master->unchecked = MIN(master->unchecked, (size_t)chunk->handle);
	gfs_free_grant(chunk);
}

/* ---- step 1 ------------------------------------------------------------------------ */

static void
consider(const struct gfs_chunk *chunk, int node)
{
	struct gfs_grant *grant = chunk->grant;

	if (grant->servers.count < chunk->gfs->config.replicas && chunk->gfs->master.peers[node].is_alive &&
	    !grant->has_failed[node])
		gfs_add(&grant->servers, node);
}

/* The old primary stays first if it can. New chunks go round the cluster, and need no copy. */
static void
choose_servers(const struct gfs_chunk *chunk)
{
	struct gfs_grant *grant = chunk->grant;
	int count = node_count(chunk->gfs->node);

	grant->servers.count = 0;
	for (int i = 0; i < chunk->holders.count; i++)
		consider(chunk, chunk->holders.nodes[i]);
	grant->up_to_date = grant->servers.count;
	for (int i = 0; i < count; i++)
		consider(chunk, (int)((chunk->handle + i) % count));
	if (chunk->version == 0)
		grant->up_to_date = grant->servers.count;
}

/* ---- steps 2 to 4 -------------------------------------------------------------------- */

static timer_fn attempt;

/* Returns whether all have answered. Otherwise it has begun the next attempt. */
static bool
have_all_answered(struct gfs_chunk *chunk, const struct gfs_servers *failed)
{
	for (int i = 0; i < failed->count; i++)
		chunk->grant->has_failed[failed->nodes[i]] = true;
	if (failed->count > 0)
		attempt(chunk->gfs->node, chunk);
	return failed->count == 0;
}

/* Sends this attempt's request to its servers from one index up to another. */
static void
ask(struct gfs_chunk *chunk, enum gfs_type type, int from, int to, int64_t ms, gfs_round_fn *then)
{
	const struct gfs_message m = {.handle = chunk->handle,
	    .version = chunk->offered,
	    .least = gfs_least_version(chunk),
	    .servers = chunk->grant->servers};
	struct gfs_servers some = {};

	for (int i = from; i < to; i++)
		gfs_add(&some, m.servers.nodes[i]);
	gfs_ask_all(chunk->gfs, &some, gfs_request(chunk->gfs, type, &m), ms, then, chunk, NULL);
}

static void
on_cloned(void *arg, const struct gfs_servers *failed)
{
	struct gfs_chunk *chunk = arg;

	if (!have_all_answered(chunk, failed))
		return;
	chunk->version = chunk->offered;
	chunk->holders = chunk->grant->servers;
	chunk->lease_end_ms = node_now_ms(chunk->gfs->node) + clocks_outlast(GFS_LEASE_MS);
	gfs_store_chunk(chunk);
	end(chunk, true);
}

static void
on_version_set(void *arg, const struct gfs_servers *failed)
{
	struct gfs_chunk *chunk = arg;

	if (have_all_answered(chunk, failed))
		ask(chunk, GFS_CLONE, chunk->grant->up_to_date, chunk->grant->servers.count, (int64_t)2 * GFS_RPC_MS,
		    on_cloned);
}

/* A primary that takes the new version gives up its lease. The lease of any other must run out first. */
static void
attempt(struct node *n, void *arg)
{
	struct gfs_chunk *chunk = arg;
	struct gfs_grant *grant = chunk->grant;
	int64_t left_ms = chunk->lease_end_ms - node_now_ms(n);

	choose_servers(chunk);
	if (grant->up_to_date == 0) {
		end(chunk, false);
	} else if (left_ms > 0 && grant->servers.nodes[0] != chunk->holders.nodes[0]) {
		node_after(n, left_ms, attempt, chunk, NULL);
	} else {
		chunk->offered++;
		gfs_store_chunk(chunk);
		ask(chunk, GFS_SET_VERSION, 0, grant->up_to_date, GFS_RPC_MS, on_version_set);
	}
}

void
gfs_grant(struct gfs_chunk *chunk, struct request *client)
{
	struct gfs_grant *grant = chunk->grant;
	bool is_new = grant == NULL;

	if (is_new) {
		grant = chunk->grant = memory_zero(sizeof(*grant));
		grant->has_failed = memory_zero((size_t)node_count(chunk->gfs->node) * sizeof(bool));
		chunk->gfs->master.grant_count++;
	}
	if (client != NULL) {
		ARRAY_GROW(grant->waiting, grant->count, grant->capacity);
		grant->waiting[grant->count++] = client;
	}
	if (is_new)
		attempt(chunk->gfs->node, chunk);
}
