/*
 * What a node keeps in its --data-dir. Each record replaces the earlier ones of its handle.
 *
 *	{"handle", "file", "version", "offered"}	the master's operation log (2.6.3); it has no locations
 *	{"handle", "version", "data"}			a chunkserver's replica; without data, it was removed
 */
#include <string.h>

#include "gfs_internal.h"

struct record {
	int64_t handle, version, offered;
	const char *file, *data;
};

static const struct wire_member members[] = {
    {WIRE_NUMBER(struct record, handle), .max = GFS_CHUNKS_MAX - 1},
    {WIRE_TEXT(struct record, file), .optional = true},
    {WIRE_NUMBER(struct record, version)},
    {WIRE_NUMBER(struct record, offered), .optional = true},
    {WIRE_TEXT(struct record, data), .optional = true, .check = gfs_is_data},
    {},
};

static json_t *
chunk_record(const struct gfs_chunk *chunk)
{
	const struct record record = {
	    .handle = chunk->handle, .file = chunk->file, .version = chunk->version, .offered = chunk->offered};

	return wire_encode(chunk->gfs->node, members, &record);
}

static json_t *
replica_record(const struct gfs *gfs, int64_t handle)
{
	const struct gfs_replica *replica = gfs->chunkserver.replicas[handle];
	const struct record record = {
	    .handle = handle, .version = replica->version, .offered = -1, .data = replica->data};

	return wire_encode(gfs->node, members, &record);
}

void
gfs_store_chunk(const struct gfs_chunk *chunk)
{
	record_log_append(&chunk->gfs->records, chunk_record(chunk));
}

void
gfs_store_replica(struct gfs *gfs, int64_t handle)
{
	record_log_append(&gfs->records, replica_record(gfs, handle));
}

static json_t *
all_records(void *arg)
{
	const struct gfs *gfs = arg;
	json_t *records = json_array();

	for (size_t i = 0; i < gfs->master.count; i++)
		json_array_append_new(records, chunk_record(gfs->master.chunks[i]));
	for (size_t i = 0; i < gfs->chunkserver.count; i++)
		if (gfs->chunkserver.replicas[i] != NULL)
			json_array_append_new(records, replica_record(gfs, (int64_t)i));
	return records;
}

static bool
load(void *arg, json_t *json)
{
	struct gfs *gfs = arg;
	struct gfs_chunk *chunk;
	struct record record;

	if (!wire_decode(gfs->node, members, json, &record))
		return false;
	if (record.file == NULL) {
		gfs_put_replica(gfs, record.handle, record.version, record.data);
		return true;
	}
	if ((size_t)record.handle > gfs->master.count || record.offered < record.version)
		return false;
	chunk = (size_t)record.handle < gfs->master.count ? gfs->master.chunks[record.handle]
							  : gfs_add_chunk(gfs, record.file);
	chunk->version = record.version;
	chunk->offered = record.offered;
	return strcmp(chunk->file, record.file) == 0;
}

void
gfs_load(struct gfs *gfs)
{
	gfs->master.incarnation = 1 + record_log_start(&gfs->records, gfs->node, "gfs", load, all_records, gfs);
}
