/* A chunkserver's replicas, and what it does for the master: versions, clones and heartbeats (4.3 to 4.5). */
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "gfs_internal.h"
#include "memory.h"

/* Also finds a replica that was removed. */
static struct gfs_replica *
find_entry(const struct gfs *gfs, int64_t handle)
{
	return handle >= 0 && (size_t)handle < gfs->chunkserver.count ? gfs->chunkserver.replicas[handle] : NULL;
}

struct gfs_replica *
gfs_find_replica(const struct gfs *gfs, int64_t handle)
{
	struct gfs_replica *replica = find_entry(gfs, handle);

	return replica != NULL && replica->data != NULL ? replica : NULL;
}

void
gfs_put_replica(struct gfs *gfs, int64_t handle, int64_t version, const char *data)
{
	struct gfs_chunkserver *server = &gfs->chunkserver;
	struct gfs_replica *old = find_entry(gfs, handle), *replica = memory_alloc(sizeof(*replica));

	assert(handle >= 0 && handle < GFS_CHUNKS_MAX);
	if ((size_t)handle >= server->count) {
		size_t count = 2 * (size_t)handle + 1;

		server->replicas = memory_resize(server->replicas, count, sizeof(struct gfs_replica *));
		while (server->count < count)
			server->replicas[server->count++] = NULL;
	}
	*replica = (struct gfs_replica){
	    .handle = handle, .version = version, .data = data != NULL ? memory_copy(data, strlen(data)) : NULL};
	server->replicas[handle] = replica;
	if (old != NULL)
		free(old->data);
	free(old);
	gfs_store_replica(gfs, handle);
}

void
gfs_on_read_chunk(struct gfs *gfs, const struct gfs_message *m)
{
	const struct gfs_replica *replica = gfs_find_replica(gfs, m->handle);

	if (replica == NULL || replica->version < m->version)
		node_error(
		    gfs->node, m->raw, ERROR_TEMPORARILY_UNAVAILABLE, "this server has no such version of the chunk");
	else
		node_reply(
		    gfs->node, m->raw, gfs_answer(gfs, GFS_READ_CHUNK, &(struct gfs_message){.data = replica->data}));
}

/* ---- versions and clones ------------------------------------------------------------ */

static int64_t
version_of(const struct gfs *gfs, int64_t handle)
{
	const struct gfs_replica *replica = find_entry(gfs, handle);

	return replica != NULL ? replica->version : 0;
}

/* The lease begins now. No client can use it before the master has heard from all its replicas. */
static void
become_primary(struct gfs *gfs, const struct gfs_message *m)
{
	struct gfs_replica *replica = gfs_find_replica(gfs, m->handle);

	replica->lease_end_ms = node_now_ms(gfs->node) + GFS_LEASE_MS;
	for (int i = 1; i < m->servers.count; i++)
		gfs_add(&replica->secondaries, m->servers.nodes[i]);
}

/* Only a clone brings back a removed replica. A late copy of the message that created it would make it empty. */
void
gfs_on_set_version(struct gfs *gfs, const struct gfs_message *m)
{
	const struct gfs_replica *replica = find_entry(gfs, m->handle);
	int64_t version = version_of(gfs, m->handle);

	if (version < m->least || version > m->version || (replica != NULL && replica->data == NULL)) {
		node_error(
		    gfs->node, m->raw, ERROR_PRECONDITION_FAILED, "this replica is stale, or has a later version");
		return;
	}
	if (version < m->version) {
		gfs_put_replica(gfs, m->handle, m->version, replica != NULL ? replica->data : "");
		if (m->servers.nodes[0] == node_index(gfs->node))
			become_primary(gfs, m);
	}
	node_reply(gfs->node, m->raw, gfs_answer(gfs, GFS_SET_VERSION, m));
}

struct clone {
	struct gfs *gfs;
	struct request *master;
	int64_t handle, version;
};

/* A replica that has this version already may have been appended to since the source has answered. */
static void
on_copied(struct node *, const struct message *reply, void *arg)
{
	struct clone *clone = arg;
	struct gfs_message m;

	if (gfs_read_answer(clone->gfs, GFS_READ_CHUNK, reply, &m) &&
	    version_of(clone->gfs, clone->handle) < clone->version)
		gfs_put_replica(clone->gfs, clone->handle, clone->version, m.data);
	if (version_of(clone->gfs, clone->handle) == clone->version)
		request_reply(clone->master, gfs_answer(clone->gfs, GFS_CLONE, &m));
	else
		request_error(clone->master, ERROR_ABORT, "the chunk could not be copied");
	free(clone);
}

void
gfs_on_clone(struct gfs *gfs, const struct gfs_message *m)
{
	struct clone *clone = memory_alloc(sizeof(*clone));

	*clone = (struct clone){
	    .gfs = gfs, .master = node_defer(gfs->node, m->raw), .handle = m->handle, .version = m->version};
	node_rpc(gfs->node, node_peer(gfs->node, m->servers.nodes[0]), gfs_request(gfs, GFS_READ_CHUNK, m), GFS_RPC_MS,
	    on_copied, clone, free);
}

/* ---- heartbeats ---------------------------------------------------------------------- */

struct heartbeat {
	struct gfs *gfs;
	int64_t sent_ms;
};

/* An extension counts from the heartbeat, so the lease ends here before it ends at the master. */
static void
on_heartbeat_answer(struct node *, const struct message *reply, void *arg)
{
	struct heartbeat heartbeat = *(struct heartbeat *)arg;
	struct gfs *gfs = heartbeat.gfs;
	json_int_t handle, version;
	struct gfs_replica *replica;
	struct gfs_message m;
	json_t *item;
	size_t i;

	free(arg);
	if (!gfs_read_answer(gfs, GFS_HEARTBEAT, reply, &m))
		return;
	gfs->chunkserver.must_report = m.incarnation != 0;
	gfs->chunkserver.asked_by = m.incarnation;
	json_array_foreach (m.leases, i, item)
		if (json_unpack(item, "[I, I]", &handle, &version) == 0 &&
		    (replica = gfs_find_replica(gfs, handle)) != NULL && replica->version == version &&
		    replica->lease_end_ms != 0)
			replica->lease_end_ms = MAX(replica->lease_end_ms, heartbeat.sent_ms + GFS_LEASE_MS);
	json_array_foreach (m.replicas, i, item)
		if (json_unpack(item, "[I, I]", &handle, &version) == 0 &&
		    (replica = gfs_find_replica(gfs, handle)) != NULL && replica->version == version)
			gfs_put_replica(gfs, handle, version, NULL);
}

static json_t *
list_replicas(const struct gfs_chunkserver *server)
{
	json_t *list = json_array();

	for (size_t i = 0; i < server->count; i++)
		if (server->replicas[i] != NULL && server->replicas[i]->data != NULL)
			json_array_append_new(
			    list, json_pack("[I, I]", (json_int_t)i, (json_int_t)server->replicas[i]->version));
	return list;
}

void
gfs_send_heartbeat(struct gfs *gfs)
{
	struct gfs_chunkserver *server = &gfs->chunkserver;
	struct heartbeat *heartbeat = memory_alloc(sizeof(*heartbeat));
	json_auto_t *busy = server->busy, *report = server->must_report ? list_replicas(server) : NULL;
	const struct gfs_message m = {
	    .leases = json_array_size(busy) > 0 ? busy : NULL, .replicas = report, .incarnation = server->asked_by};

	*heartbeat = (struct heartbeat){.gfs = gfs, .sent_ms = node_now_ms(gfs->node)};
	server->busy = json_array();
	server->must_report = false;
	node_rpc(gfs->node, node_peer(gfs->node, GFS_MASTER), gfs_request(gfs, GFS_HEARTBEAT, &m), GFS_DEAD_MS,
	    on_heartbeat_answer, heartbeat, free);
}
