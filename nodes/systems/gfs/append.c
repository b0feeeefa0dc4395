/* A chunkserver's part in a record append, as the primary and as a secondary (3.1, 3.3). */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "gfs_internal.h"
#include "memory.h"

constexpr int PUSHED_MAX = 4096; /* records that wait for their append; the oldest makes room */

/* ---- pushed records -------------------------------------------------------------- */

struct key {
	char text[24];
};

static struct key
key_of(int64_t id)
{
	struct key key;

	snprintf(key.text, sizeof(key.text), "%" PRId64, id);
	return key;
}

void
gfs_on_push(struct gfs *gfs, const struct gfs_message *m)
{
	json_t *pushed = gfs->chunkserver.pushed;
	const struct key key = key_of(m->id);

	if (json_object_size(pushed) >= node_limit(gfs->node, "gfs pushed", PUSHED_MAX, 64))
		json_object_del(pushed, json_object_iter_key(json_object_iter(pushed)));
	json_object_set_new(pushed, key.text, json_string(m->data));
	node_reply(gfs->node, m->raw, gfs_answer(gfs, GFS_PUSH, m));
}

/*
 * Returns a pushed record (a new reference) and forgets it, or returns NULL. A request whose record is gone gets no
 * answer. It is usually a copy, and an error could overtake the answer to the original.
 */
static json_t *
take_pushed(struct gfs *gfs, int64_t id)
{
	const struct key key = key_of(id);
	json_t *record = json_incref(json_object_get(gfs->chunkserver.pushed, key.text));

	json_object_del(gfs->chunkserver.pushed, key.text);
	return record;
}

/* ---- mutations --------------------------------------------------------------------- */

/* Returns the replica that a message is about, or NULL unless it has exactly that version. */
static struct gfs_replica *
current_replica(const struct gfs *gfs, const struct gfs_message *m)
{
	struct gfs_replica *replica = gfs_find_replica(gfs, m->handle);

	return replica != NULL && replica->version == m->version ? replica : NULL;
}

/* Writes a text at an offset. A replica that is shorter than that gets padding in between. */
static void
write_at(struct gfs *gfs, struct gfs_replica *replica, size_t offset, const char *text)
{
	size_t length = strlen(replica->data), size = strlen(text);

	if (offset + size > length) {
		replica->data = memory_resize(replica->data, offset + size + 1, 1);
		memset(replica->data + length, GFS_PADDING, offset + size - length);
		replica->data[offset + size] = '\0';
	}
	for (size_t i = 0; i < size; i++)
		replica->data[offset + i] = text[i];
	gfs_store_replica(gfs, replica->handle);
}

/* The version keeps out the late writes of an earlier primary, which could cover an acknowledged record. */
void
gfs_on_write(struct gfs *gfs, const struct gfs_message *m)
{
	struct gfs_replica *replica = current_replica(gfs, m);
	json_auto_t *record = take_pushed(gfs, m->id);

	if (record == NULL)
		return;
	if (replica == NULL || (size_t)m->offset + json_string_length(record) > GFS_CHUNK_BYTES_MAX) {
		node_error(
		    gfs->node, m->raw, ERROR_ABORT, "this server has no such place in that version of the chunk");
		return;
	}
	write_at(gfs, replica, (size_t)m->offset, json_string_value(record));
	node_reply(gfs->node, m->raw, gfs_answer(gfs, GFS_WRITE, m));
}

void
gfs_on_pad(struct gfs *gfs, const struct gfs_message *m)
{
	struct gfs_replica *replica = current_replica(gfs, m);

	if (replica != NULL)
		write_at(gfs, replica, gfs->config.chunk_bytes, "");
}

/* ---- the primary --------------------------------------------------------------------- */

struct mutation {
	struct gfs *gfs;
	struct request *client;
	int64_t offset;
};

/* Nothing is undone after a failure. The region stays inconsistent, and the client tries again. */
static void
on_written(void *arg, const struct gfs_servers *failed)
{
	struct mutation *mutation = arg;
	const struct gfs_message m = {.offset = mutation->offset};

	if (failed->count > 0)
		request_error(mutation->client, ERROR_TIMEOUT, "%s has not written the record",
		    node_peer(mutation->gfs->node, failed->nodes[0]));
	else
		request_reply(mutation->client, gfs_answer(mutation->gfs, GFS_RECORD_APPEND, &m));
	free(mutation);
}

/* Nobody waits for the secondaries here: padding promises nothing. */
static void
pad(struct gfs *gfs, struct gfs_replica *replica, const struct gfs_message *m)
{
	if (strlen(replica->data) < gfs->config.chunk_bytes) {
		gfs_on_pad(gfs, m);
		for (int i = 0; i < replica->secondaries.count; i++)
			node_send(gfs->node, node_peer(gfs->node, replica->secondaries.nodes[i]),
			    gfs_request(gfs, GFS_PAD, m));
	}
	node_reply(gfs->node, m->raw, gfs_answer(gfs, GFS_RECORD_APPEND, &(struct gfs_message){.is_full = true}));
}

static void
note_busy(struct gfs *gfs, const struct gfs_replica *replica)
{
	json_auto_t *lease = json_pack("[I, I]", (json_int_t)replica->handle, (json_int_t)replica->version);

	for (size_t i = 0; i < json_array_size(gfs->chunkserver.busy); i++)
		if (json_equal(json_array_get(gfs->chunkserver.busy, i), lease))
			return;
	json_array_append(gfs->chunkserver.busy, lease);
}

void
gfs_on_record_append(struct gfs *gfs, const struct gfs_message *m)
{
	struct gfs_replica *replica = current_replica(gfs, m);
	json_auto_t *record = take_pushed(gfs, m->id);
	struct gfs_message order = *m;
	struct mutation *mutation;

	if (replica == NULL || node_now_ms(gfs->node) >= replica->lease_end_ms) {
		node_error(gfs->node, m->raw, ERROR_ABORT, "this server lacks that lease");
		return;
	}
	if (record == NULL)
		return;
	order.offset = (int64_t)strlen(replica->data);
	if ((size_t)order.offset + json_string_length(record) > gfs->config.chunk_bytes) {
		pad(gfs, replica, m);
		return;
	}
	write_at(gfs, replica, (size_t)order.offset, json_string_value(record));
	note_busy(gfs, replica);
	mutation = memory_alloc(sizeof(*mutation));
	*mutation = (struct mutation){.gfs = gfs, .client = node_defer(gfs->node, m->raw), .offset = order.offset};
	gfs_ask_all(
	    gfs, &replica->secondaries, gfs_request(gfs, GFS_WRITE, &order), GFS_RPC_MS, on_written, mutation, free);
}
