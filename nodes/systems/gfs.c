/*
 * Files to which many clients append records, as in the Google File System: a master, leases, and chunks with versions.
 * gfs.h describes the parts, and nodes/systems/gfs/gfs_internal.h explains why it works.
 *
 * Promises: an acknowledged record is whole, at its offset, in every replica that a later read is directed to. A file
 * may also contain padding and duplicate records, and its replicas may differ in those. Appends and reads work while
 * the master and an up-to-date replica are alive and connected. For an append, the client's node and the primary must
 * also reach every replica that the master can hear.
 *
 * Assumes: with --data-dir, disks keep what they have synced. Without it, no node is restarted.
 *
 * Differences from the paper: the master is not replicated. There are no directories, snapshots or writes at an offset.
 * nodes/systems/gfs/README.md lists the other differences.
 *
 * Source: Ghemawat, Gobioff and Leung, The Google File System (SOSP 2003).
 */
#include "gfs.h"

struct file_system {
	int64_t replicas, chunk_bytes;
	bool no_versions;
	struct gfs *gfs;
};

static void
handle(struct node *n, const struct message *m)
{
	const struct file_system *fs = node_state(n);

	gfs_receive(fs->gfs, m);
}

static void
start(struct node *n)
{
	struct file_system *fs = node_state(n);
	const struct gfs_config config = {
	    .replicas = (int)fs->replicas, .chunk_bytes = (size_t)fs->chunk_bytes, .no_versions = fs->no_versions};

	fs->gfs = gfs_new(n, &config);
}

static void
stop(struct node *n)
{
	const struct file_system *fs = node_state(n);

	gfs_free(fs->gfs);
}

static json_t *
describe(struct node *n)
{
	const struct file_system *fs = node_state(n);

	return gfs_describe(fs->gfs);
}

static const struct route routes[] = {GFS_ROUTES(handle), {}};

static const struct option_spec options[] = {
    {.name = "replicas",
	.help = "replicas of each chunk",
	.type = OPTION_INT,
	.offset = offsetof(struct file_system, replicas),
	.initial = 3,
	.min = 1,
	.max = GFS_REPLICAS_MAX},
    {.name = "chunk-bytes",
	.help = "size of a chunk; a record may have a quarter of it",
	.type = OPTION_INT,
	.offset = offsetof(struct file_system, chunk_bytes),
	.initial = 256,
	.min = 16,
	.max = GFS_CHUNK_BYTES_MAX},
    {.name = "no-versions",
	.help = "unsafe: the master takes stale replicas for up to date",
	.type = OPTION_FLAG,
	.offset = offsetof(struct file_system, no_versions)},
    {},
};

const struct program gfs_program = {
    .name = "gfs",
    .summary = "record append as in the Google File System: a master, leases, and chunks with versions",
    .state_size = sizeof(struct file_system),
    .start = start,
    .stop = stop,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("gfs"),
};
