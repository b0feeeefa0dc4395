/* Makes, describes and frees one node's part. */
#include <stdlib.h>
#include <string.h>

#include "gfs_internal.h"
#include "memory.h"
#include "shapes.h"

static void
tick(struct node *n, void *arg)
{
	gfs_send_heartbeat(arg);
	if (node_index(n) == GFS_MASTER)
		gfs_master_tick(arg);
}

struct gfs *
gfs_new(struct node *n, const struct gfs_config *config)
{
	struct gfs *gfs = memory_zero(sizeof(*gfs));

	assert(config->replicas >= 1 && config->replicas <= GFS_REPLICAS_MAX);
	assert(config->chunk_bytes >= 4 && config->chunk_bytes <= GFS_CHUNK_BYTES_MAX);
	gfs->node = n;
	gfs->config = *config;
	gfs->master.files = json_object();
	gfs->master.started_ms = node_now_ms(n);
	gfs->master.peers = memory_alloc((size_t)node_count(n) * sizeof(*gfs->master.peers));
	for (int i = 0; i < node_count(n); i++)
		gfs->master.peers[i] = (struct gfs_peer){.heard_ms = node_now_ms(n), .is_alive = true};
	gfs->chunkserver = (struct gfs_chunkserver){.pushed = json_object(), .busy = json_array(), .must_report = true};
	gfs_load(gfs);
	node_every(n, GFS_HEARTBEAT_MS, tick, gfs, NULL);
	return gfs;
}

void
gfs_free(struct gfs *gfs)
{
	if (gfs == NULL)
		return;
	for (size_t i = 0; i < gfs->master.count; i++) {
		gfs_free_grant(gfs->master.chunks[i]);
		free(gfs->master.chunks[i]);
	}
	for (size_t i = 0; i < gfs->chunkserver.count; i++) {
		if (gfs->chunkserver.replicas[i] != NULL)
			free(gfs->chunkserver.replicas[i]->data);
		free(gfs->chunkserver.replicas[i]);
	}
	free(gfs->master.chunks);
	free(gfs->master.peers);
	free(gfs->chunkserver.replicas);
	json_decref(gfs->master.files);
	json_decref(gfs->chunkserver.pushed);
	json_decref(gfs->chunkserver.busy);
	free(gfs);
}

/* ---- for people -------------------------------------------------------------------- */

static json_t *
describe_chunk(const struct gfs_chunk *chunk)
{
	json_t *holders = json_array();

	for (int i = 0; i < chunk->holders.count; i++)
		json_array_append_new(holders, json_string(node_peer(chunk->gfs->node, chunk->holders.nodes[i])));
	return json_pack("{s:I, s:s, s:I, s:I, s:o}", "handle", (json_int_t)chunk->handle, "file", chunk->file, "chunk",
	    (json_int_t)chunk->index, "version", (json_int_t)chunk->version, "holders", holders);
}

static json_t *
describe_replica(const struct gfs *gfs, int64_t handle, const struct gfs_replica *replica)
{
	return json_pack("{s:I, s:I, s:b, s:I}", "handle", (json_int_t)handle, "version", (json_int_t)replica->version,
	    "is_primary", node_now_ms(gfs->node) < replica->lease_end_ms, "bytes", (json_int_t)strlen(replica->data));
}

json_t *
gfs_describe(const struct gfs *gfs)
{
	bool is_master = node_index(gfs->node) == GFS_MASTER;
	json_t *description = json_pack("{s:s}", "role", is_master ? "master" : "chunkserver");
	json_t *replicas = json_array();
	size_t count = 0;

	if (is_master) {
		json_t *chunks = json_array();

		for (size_t i = gfs->master.count; i-- > 0 && json_array_size(chunks) < SHAPE_ROWS;)
			json_array_insert_new(chunks, 0, describe_chunk(gfs->master.chunks[i]));
		shape_add_some(description, "chunks", chunks, gfs->master.count);
	}
	for (int64_t handle = (int64_t)gfs->chunkserver.count; handle-- > 0;) {
		const struct gfs_replica *replica = gfs_find_replica(gfs, handle);

		if (replica != NULL && count++ < SHAPE_ROWS)
			json_array_insert_new(replicas, 0, describe_replica(gfs, handle, replica));
	}
	return shape_add_some(description, "replicas", replicas, count);
}
