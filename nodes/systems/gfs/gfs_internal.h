/*
 * The state of GFS, its messages, and what its files call of each other.
 *
 * Why it works. Each lease has a version, and a set of replicas that have all stored that version before any client
 * hears of it. An append is acknowledged only when all of them have written it, and a replica writes only for its own
 * version. So:
 *
 * 1. When one replica of a lease has taken a newer version, that lease can acknowledge nothing that this replica lacks.
 * 2. The master gives a newer version only to replicas of the last lease, and then to clones of one of these.
 * 3. So a replica has every acknowledged record if its version is at least that of the last lease. Any other is stale.
 *
 * A replica may store a version, and its answer be lost. If the master granted that version to the others, the replica
 * would miss appends and yet look up to date. So the master then begins again, with a higher version.
 *
 * Each message but pad is a request. Its answer, if it gets one, has the same type with "_ok", or is an error.
 *
 *	find_primary	client to master	who has the lease of this file's last chunk?	master.c, lease.c
 *	locate		client to master	which up-to-date replicas has this chunk?
 *	heartbeat	chunkserver to master	I am alive; extend these leases; my replicas
 *	set_version	master to chunkserver	store this version; the first of these is primary	chunkserver.c
 *	clone		master to chunkserver	the same, but copy the primary's replica
 *	read_chunk	any to chunkserver	your replica, if it has at least this version
 *	push		client to chunkserver	keep this record for a moment			append.c
 *	record_append	client to primary	append it, at an offset of your choice
 *	write		primary to secondary	write it at this offset
 *	pad		primary to secondary	fill the rest of the chunk
 *
 * A node sends these to itself, too, so that its three roles are as far apart as in the paper.
 */
#ifndef GFS_INTERNAL_H
#define GFS_INTERNAL_H

#include <assert.h>

#include "gfs.h"
#include "record_log.h"
#include "wire.h"

constexpr int GFS_MASTER = 0; /* its index */
constexpr int GFS_HEARTBEAT_MS = 500;
constexpr int GFS_DEAD_MS = 2500; /* a chunkserver is dead after so long without a heartbeat */
constexpr int GFS_LEASE_MS = 2000;
constexpr int GFS_RPC_MS = 600; /* for one round trip */
#define GFS_PADDING '.'

/* ---- messages ------------------------------------------------------------ */

/* The most frequent types come first. */
enum gfs_type {
	GFS_PUSH,
	GFS_WRITE,
	GFS_RECORD_APPEND,
	GFS_HEARTBEAT,
	GFS_LOCATE,
	GFS_READ_CHUNK,
	GFS_FIND_PRIMARY,
	GFS_SET_VERSION,
	GFS_PAD,
	GFS_CLONE,
	GFS_APPEND, /* these two come from clients */
	GFS_READ,
	GFS_TYPES,
};

/* Some chunkservers, as indices of nodes. Of a lease, the first is the primary. */
struct gfs_servers {
	int count;
	int nodes[GFS_REPLICAS_MAX];
};

/* A request or an answer. messages.c says which members each has. */
struct gfs_message {
	const struct message *raw;
	int from; /* -1: a client */

	const char *file;
	int64_t chunk;  /* its index in the file */
	int64_t handle; /* its number among all chunks */
	int64_t version;
	struct gfs_servers servers;

	int64_t least; /* set_version: the replica must have at least this version; 0: it may be new */
	bool is_full;  /* record_append_ok: the chunk has been padded. find_primary: `handle` was */
	int64_t id;    /* of a pushed record */
	const char *data;
	int64_t offset;
	int64_t replica; /* read: which one the client would like */
	int server;      /* read_ok: who has it */

	/* Arrays of [handle, version]. */
	json_t *leases;   /* to extend; in the answer, those that are extended */
	json_t *replicas; /* all that the chunkserver has, if it was asked for them; in the answer, the stale ones */
	/* The master's. In the answer it asks for a report, which then repeats it; otherwise it is 0. */
	int64_t incarnation;
};

typedef void gfs_handler_fn(struct gfs *, const struct gfs_message *);

/* ---- the master ------------------------------------------------------------ */

struct gfs_chunk {
	struct gfs *gfs;
	int64_t handle;

	/* On the disk. */
	const char *file; /* a key of the master's `files` */
	int64_t version;  /* of the last lease; 0: there was none, and the chunk is empty */
	int64_t offered;  /* the highest version that a replica may have been told */

	int64_t index;              /* in its file */
	bool is_full;               /* a client has said so */
	struct gfs_servers holders; /* known to be up to date; polled, and not stored (2.6.2) */
	int64_t lease_end_ms;       /* of the first holder's lease; 0: it has none */
	struct gfs_grant *grant;    /* a new lease that is being made; NULL: none */
};

struct gfs_peer {
	int64_t heard_ms;
	bool is_alive, has_reported;
};

struct gfs_master {
	json_t *files;             /* {name: [handle, ...], ...} */
	struct gfs_chunk **chunks; /* by handle */
	size_t count, capacity;
	struct gfs_peer *peers; /* by node */
	int64_t incarnation;    /* from 1 on */
	int64_t started_ms;
	size_t unchecked; /* the chunks from this one on may have too few replicas */
	int grant_count;
};

/* ---- a chunkserver ----------------------------------------------------------- */

struct gfs_replica {
	int64_t handle, version;
	char *data; /* NULL: it was stale and is removed. Its version stays, so that it never goes back */

	/* Of a primary. */
	int64_t lease_end_ms; /* 0: this is no primary */
	struct gfs_servers secondaries;
};

struct gfs_chunkserver {
	struct gfs_replica **replicas; /* by handle; NULL: there never was one */
	size_t count;
	json_t *pushed; /* {id: record, ...}, the oldest first */
	json_t *busy;   /* [[handle, version], ...] of the leases that were used since the last heartbeat */
	bool must_report;
	int64_t asked_by; /* the incarnation of the master that wants the report; 0: none */
};

/* ---- a client ------------------------------------------------------------------ */

constexpr int GFS_CACHED = 8; /* leases */

struct gfs_lease {
	char file[GFS_NAME_MAX + 1]; /* "": the entry is free */
	int64_t chunk, handle, version;
	struct gfs_servers servers;
	int64_t used_ms;
};

struct gfs {
	struct node *node;
	struct gfs_config config;
	struct record_log records;
	struct gfs_master master; /* empty at the other nodes */
	struct gfs_chunkserver chunkserver;
	struct gfs_lease cache[GFS_CACHED];
};

/* ---- client.c -------------------------------------------------------------------- */

gfs_handler_fn gfs_on_append, gfs_on_read;

/* ---- master.c -------------------------------------------------------------------- */

gfs_handler_fn gfs_on_find_primary, gfs_on_locate, gfs_on_heartbeat;
/* Adds a chunk at the end of a file, which need not exist yet. It is not stored. */
struct gfs_chunk *gfs_add_chunk(struct gfs *, const char *file);
/* Returns the version that an up-to-date replica has at least. */
int64_t gfs_least_version(const struct gfs_chunk *);
/* Finds dead chunkservers, and chunks with too few replicas. */
void gfs_master_tick(struct gfs *);

/* ---- lease.c --------------------------------------------------------------------- */

/* Makes a new lease, unless that is under way, and then answers a find_primary. The request may be NULL. */
void gfs_grant(struct gfs_chunk *, struct request *);
void gfs_free_grant(struct gfs_chunk *);
/* Returns the answer to a find_primary, for a chunk with a lease. */
json_t *gfs_lease_body(const struct gfs_chunk *);

/* ---- chunkserver.c ----------------------------------------------------------------- */

gfs_handler_fn gfs_on_set_version, gfs_on_clone, gfs_on_read_chunk;
/* Returns NULL if there is none, or if it was removed. */
struct gfs_replica *gfs_find_replica(const struct gfs *, int64_t handle);
/* Replaces a replica, or removes it if the data is NULL, and stores that. Copies the data. Ends its lease. */
void gfs_put_replica(struct gfs *, int64_t handle, int64_t version, const char *data);
void gfs_send_heartbeat(struct gfs *);

/* ---- append.c ---------------------------------------------------------------------- */

gfs_handler_fn gfs_on_push, gfs_on_record_append, gfs_on_write, gfs_on_pad;

/* ---- messages.c -------------------------------------------------------------------- */

bool gfs_has(const struct gfs_servers *, int node);
/* Adds a node, unless it is there or the set is full. */
void gfs_add(struct gfs_servers *, int node);
/* Returns whether a value is a text of printable ASCII that fits into a chunk. */
bool gfs_is_data(json_t *);

/* These return new bodies. */
json_t *gfs_request(const struct gfs *, enum gfs_type, const struct gfs_message *);
json_t *gfs_answer(const struct gfs *, enum gfs_type, const struct gfs_message *);
/* Reads the answer to a request. Returns false if it is NULL, an error, or malformed. */
bool gfs_read_answer(const struct gfs *, enum gfs_type, const struct message *, struct gfs_message *);

/* Gets the servers that have not answered with success in time. */
typedef void gfs_round_fn(void *arg, const struct gfs_servers *failed);
/*
 * Sends a request (stolen) to each server, and calls the function when all have answered or timed out. If there is no
 * server, it does so at once. `drop` is as for node_rpc().
 */
void gfs_ask_all(
    struct gfs *, const struct gfs_servers *, json_t *body, int64_t ms, gfs_round_fn *, void *arg, drop_fn *);

/* ---- records.c ----------------------------------------------------------------------- */

/* Each stores what the state has already, before any message of this turn leaves. */
void gfs_store_chunk(const struct gfs_chunk *);
void gfs_store_replica(struct gfs *, int64_t handle);
void gfs_load(struct gfs *);

#endif
