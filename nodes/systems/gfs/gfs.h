/*
 * The Google File System's record append. A file consists of chunks, and each chunk has replicas on several
 * chunkservers. One master knows where they are, and no data passes through it. It gives one replica a lease, and that
 * primary chooses the offset of each record. An append succeeds when all replicas have the record at that offset.
 * Otherwise it is simply done again, and what the failed attempt has written stays.
 *
 * The first node of the cluster is the master. Every node is a chunkserver, and does the work of GFS's client library
 * for its own clients. workloads/gfs/README.md has their protocol.
 *
 *	s->gfs = gfs_new(n, &config);      in start()
 *	gfs_receive(s->gfs, m);            in the handler that you give to GFS_ROUTES
 *	gfs_free(s->gfs);                  in stop()
 *
 * With --data-dir any node may be killed and started again. Without it, none may be started again.
 *
 * Source: Ghemawat, Gobioff and Leung, The Google File System (SOSP 2003), whose sections comments name.
 * nodes/systems/gfs/README.md is a tour through this folder.
 */
#ifndef GFS_H
#define GFS_H

#include "node.h"

#define GFS_REPLICAS_MAX    7
#define GFS_CHUNK_BYTES_MAX 4096
#define GFS_CHUNKS_MAX      131072 /* in all files together */
#define GFS_NAME_MAX        255    /* bytes of a file's name */

struct gfs; /* one node's part in the cluster */

/* All nodes must have the same. */
struct gfs_config {
	int replicas;       /* that each chunk should have, from 1 to GFS_REPLICAS_MAX */
	size_t chunk_bytes; /* up to GFS_CHUNK_BYTES_MAX. A record may have a quarter of it */
	bool no_versions;   /* unsafe, for experiments: the master takes a stale replica for up to date */
};

/* Copies the configuration, and loads what is in --data-dir. */
struct gfs *gfs_new(struct node *, const struct gfs_config *);
/* Call it in stop(), and only there. Does nothing with NULL. */
void gfs_free(struct gfs *);

/* Takes a message of any type in GFS_ROUTES. One that is malformed gets error 12. */
void gfs_receive(struct gfs *, const struct message *);

#define GFS_ROUTES(handler)                                                                                        \
	{"append", handler}, {"read", handler}, {"push", handler}, {"record_append", handler}, {"write", handler}, \
	    {"pad", handler}, {"read_chunk", handler}, {"find_primary", handler}, {"locate", handler},             \
	    {"heartbeat", handler}, {"set_version", handler},                                                      \
	{                                                                                                          \
		"clone", handler                                                                                   \
	}

/* Returns a new object with this node's last replicas, and the master's last chunks, for a program's describe(). */
json_t *gfs_describe(const struct gfs *);

#endif
