/* The master: its files and chunks, where their up-to-date replicas are, and which chunkservers are alive (2.6, 4.5).
 */
#include <sys/param.h>

#include "array.h"
#include "capacity.h"
#include "clocks.h"
#include "gfs_internal.h"

constexpr int CLONES_MAX = 16; /* no chunk is re-replicated while so many leases are being made (4.3) */

/* ---- files ---------------------------------------------------------------------- */

struct gfs_chunk *
gfs_add_chunk(struct gfs *gfs, const char *file)
{
	struct gfs_master *master = &gfs->master;
	struct gfs_chunk *chunk = memory_alloc(sizeof(*chunk));
	json_t *handles;

	if (json_object_get(master->files, file) == NULL)
		json_object_set_new(master->files, file, json_array());
	handles = json_object_get(master->files, file);
	*chunk = (struct gfs_chunk){.gfs = gfs,
	    .handle = (int64_t)master->count,
	    .file = json_object_iter_key(json_object_iter_at(master->files, file)),
	    .index = (int64_t)json_array_size(handles)};
	json_array_append_new(handles, json_integer(chunk->handle));
	ARRAY_GROW(master->chunks, master->count, master->capacity);
	master->chunks[master->count++] = chunk;
	return chunk;
}

/* Returns a file's chunk by its index, or the last one for -1. Returns NULL if there is none. */
static struct gfs_chunk *
find_chunk(const struct gfs_master *master, const char *file, int64_t index)
{
	const json_t *handles = json_object_get(master->files, file);
	const json_t *handle = json_array_get(handles, index == -1 ? json_array_size(handles) - 1 : (size_t)index);

	return handle != NULL ? master->chunks[json_integer_value(handle)] : NULL;
}

int64_t
gfs_least_version(const struct gfs_chunk *chunk)
{
	return chunk->gfs->config.no_versions ? MIN(chunk->version, 1) : chunk->version;
}

static struct gfs_servers
living_holders(const struct gfs_chunk *chunk)
{
	struct gfs_servers living = {};

	for (int i = 0; i < chunk->holders.count; i++)
		if (chunk->gfs->master.peers[chunk->holders.nodes[i]].is_alive)
			gfs_add(&living, chunk->holders.nodes[i]);
	return living;
}

/* ---- clients --------------------------------------------------------------------- */

static size_t
chunks_max(const struct gfs *gfs)
{
	return MIN(GFS_CHUNKS_MAX, node_state_limit(gfs->node, CAPACITY_MESSAGE_BYTES) / gfs->config.chunk_bytes);
}

/* Many clients may complain of one lease, or of one full chunk. Only the first one changes anything. */
void
gfs_on_find_primary(struct gfs *gfs, const struct gfs_message *m)
{
	struct gfs_chunk *chunk = find_chunk(&gfs->master, m->file, -1);
	bool has_failed;

	if (chunk != NULL && m->is_full && m->handle == chunk->handle)
		chunk->is_full = true;
	if (chunk == NULL || chunk->is_full) {
		if (gfs->master.count >= chunks_max(gfs)) {
			node_error(gfs->node, m->raw, ERROR_ABORT, "the file system is full: it has %zu chunks",
			    gfs->master.count);
			return;
		}
		chunk = gfs_add_chunk(gfs, m->file);
		gfs_store_chunk(chunk);
	}
	has_failed = m->handle == chunk->handle && m->version == chunk->version;
	if (chunk->grant == NULL && !has_failed && node_now_ms(gfs->node) < chunk->lease_end_ms)
		node_reply(gfs->node, m->raw, gfs_lease_body(chunk));
	else
		gfs_grant(chunk, node_defer(gfs->node, m->raw));
}

void
gfs_on_locate(struct gfs *gfs, const struct gfs_message *m)
{
	const struct gfs_chunk *chunk = find_chunk(&gfs->master, m->file, m->chunk);
	struct gfs_message answer = {};

	if (chunk == NULL || chunk->version == 0) {
		node_error(gfs->node, m->raw, ERROR_KEY_DOES_NOT_EXIST, "the file has no such chunk");
		return;
	}
	answer.handle = chunk->handle;
	answer.version = gfs_least_version(chunk);
	answer.servers = living_holders(chunk);
	if (answer.servers.count == 0)
		node_error(gfs->node, m->raw, ERROR_TEMPORARILY_UNAVAILABLE, "no up-to-date replica is alive");
	else
		node_reply(gfs->node, m->raw, gfs_answer(gfs, GFS_LOCATE, &answer));
}

/* ---- chunkservers ------------------------------------------------------------------ */

/* Reads [handle, version]. Returns NULL if that is no chunk. */
static struct gfs_chunk *
read_item(const struct gfs_master *master, json_t *item, json_int_t *version)
{
	json_int_t handle;

	if (json_unpack(item, "[I, I]", &handle, version) == -1 || handle < 0 || (size_t)handle >= master->count)
		return NULL;
	return master->chunks[handle];
}

/* Returns the leases that are extended. One that is being replaced is not, or the master might wait for ever. */
static json_t *
extend_leases(struct gfs *gfs, const struct gfs_message *m)
{
	int64_t now = node_now_ms(gfs->node);
	json_t *extended = json_array(), *item;
	json_int_t version;
	size_t i;

	json_array_foreach (m->leases, i, item) {
		struct gfs_chunk *chunk = read_item(&gfs->master, item, &version);

		if (chunk == NULL || chunk->version != version || now >= chunk->lease_end_ms || chunk->grant != NULL)
			continue;
		chunk->lease_end_ms = now + clocks_outlast(GFS_LEASE_MS);
		json_array_append(extended, item);
	}
	return extended;
}

/*
 * Returns the stale replicas. A report may be old, but a replica's version never goes back, so what it lists is true.
 * It is complete only if this incarnation has asked for it: an older one lacks the chunks that were created since.
 */
static json_t *
take_report(struct gfs *gfs, const struct gfs_message *m)
{
	json_t *stale = json_array(), *item;
	json_int_t version;
	size_t i;

	json_array_foreach (m->replicas, i, item) {
		struct gfs_chunk *chunk = read_item(&gfs->master, item, &version);

		if (chunk != NULL && version >= gfs_least_version(chunk))
			gfs_add(&chunk->holders, m->from);
		else if (chunk != NULL)
			json_array_append(stale, item);
	}
	if (m->incarnation == gfs->master.incarnation)
		gfs->master.peers[m->from].has_reported = true;
	gfs->master.unchecked = 0;
	return stale;
}

void
gfs_on_heartbeat(struct gfs *gfs, const struct gfs_message *m)
{
	struct gfs_peer *peer = &gfs->master.peers[m->from];
	json_auto_t *extended = m->leases != NULL ? extend_leases(gfs, m) : NULL;
	json_auto_t *stale = m->replicas != NULL ? take_report(gfs, m) : NULL;
	const struct gfs_message answer = {
	    .leases = extended, .replicas = stale, .incarnation = peer->has_reported ? 0 : gfs->master.incarnation};

	peer->heard_ms = node_now_ms(gfs->node);
	peer->is_alive = true;
	node_reply(gfs->node, m->raw, gfs_answer(gfs, GFS_HEARTBEAT, &answer));
}

/* Returns how many are alive. A dead one must report again when it is back, so that its stale replicas are removed. */
static int
find_dead(struct gfs *gfs)
{
	int alive = 0;

	for (struct gfs_peer *peer = gfs->master.peers; peer < gfs->master.peers + node_count(gfs->node); peer++) {
		if (peer->is_alive && node_now_ms(gfs->node) - peer->heard_ms >= GFS_DEAD_MS) {
			peer->is_alive = peer->has_reported = false;
			gfs->master.unchecked = 0;
		}
		alive += peer->is_alive;
	}
	return alive;
}

/* A new lease also brings a chunk's replicas back to their number. After a start, the reports must come first. */
void
gfs_master_tick(struct gfs *gfs)
{
	struct gfs_master *master = &gfs->master;
	int alive = find_dead(gfs), goal = MIN(alive, gfs->config.replicas);

	if (node_now_ms(gfs->node) - master->started_ms < GFS_DEAD_MS)
		return;
	for (; master->unchecked < master->count && master->grant_count < CLONES_MAX; master->unchecked++) {
		struct gfs_chunk *chunk = master->chunks[master->unchecked];
		int living = living_holders(chunk).count;

		if (living > 0 && living < goal)
			gfs_grant(chunk, NULL);
	}
}
