/*
 * The cluster of one run: the nodes under test and Maelstrom's services. It
 * starts them at staggered times, sends each node init and the workload's set-up
 * request, kills, pauses and restarts nodes when the nemesis asks for it, and
 * stops everything (maelstrom.db, and the set-up of clients in jepsen.core).
 */
#ifndef CLUSTER_H
#define CLUSTER_H

#include "client.h"
#include "harness/network/loop.h"
#include "harness/network/net.h"
#include "server.h"

/*
 * Services and nodes start at random moments within this time, as Maelstrom's do when the JVM is busy. The network
 * knows all their names before the first one starts: a message to a node that has not started yet is delivered after
 * that node's init, and is reported as a warning.
 */
#define CLUSTER_STAGGER_MS 20
/*
 * With --strict-start the network knows a name only once its node has started: an earlier message to it is a protocol
 * error, as it could be under Maelstrom on a slow machine. To always catch a node that writes to all peers right after
 * init_ok, the node with the highest number starts CLUSTER_BEHIND_MS after the first answer to init, or after
 * CLUSTER_WAIT_MS if there is no answer.
 */
#define CLUSTER_BEHIND_MS 5
#define CLUSTER_WAIT_MS   1000

struct cluster;

struct cluster_options {
	const char *const *nodes; /* the nodes' ids */
	int node_count;
	struct node_options node;
	double init_timeout_s; /* how long a node may take to answer init; 0: INIT_TIMEOUT_MS, as in Maelstrom */
	bool strict_start;
	bool fresh_reads; /* see services_keep_fresh() */
};

/* A request that every node gets once all have answered init, and the schema of its reply. All zero: no request. */
struct cluster_setup {
	const struct value *body;
	const struct rpc *rpc;
};

/* Callbacks, called from the loop. */
struct cluster_events {
	/* All nodes are set up. */
	loop_fn *ready;
	/*
	 * A node could not be started or set up. `why` is one line or more, to be read behind the node's id. ready() is
	 * not called after it, and failed() only once. See cluster_ending().
	 */
	void (*failed)(void *arg, int node, const char *why);
	/* Appends the path of the file for a node's log. NULL: nodes have no log files. */
	void (*log_path)(void *arg, const char *node, struct buffer *path);
	/* The same for the directory that keeps the files of a traced node. */
	void (*files_path)(void *arg, const char *node, struct buffer *path);
	void *arg;
	struct server_events server;
};

/*
 * Starts the cluster and returns at once; ready() or failed() follows. The clients, the options and the arena, which
 * keeps the bodies of replies, must outlive the cluster. Free it with cluster_stop().
 */
struct cluster *cluster_start(struct clients *, const struct cluster_options *, const struct cluster_setup *,
    uint64_t seed, struct arena *, const struct cluster_events *);
/* Only within failed(): returns how the node has failed. */
struct ending cluster_ending(const struct cluster *);
/* Returns a node by its index, or NULL if it has not been started yet. It belongs to the cluster. */
struct server *cluster_server(const struct cluster *, int node);

/* The following functions are for a cluster that is set up. */

/* Kills a node, as server_kill() does. Returns false if it was dead already. */
bool cluster_kill(struct cluster *, int node);
/*
 * Starts a killed node again, with its disk, and sends it init. Calls revived(arg) (may be NULL) when it has answered
 * init, unless it is killed before that. Returns false, and calls nothing, if the node was alive.
 */
bool cluster_revive(struct cluster *, int node, loop_fn *revived, void *arg);
/*
 * Kills a node, wipes its disk, and starts it again, unless a kill keeps it down. From now on its init has `members` as
 * its initial_member_ids. That value must outlive the cluster.
 */
void cluster_wipe(struct cluster *, int node, const struct value *members);
/* Pauses a node until cluster_resume(), or until it is killed. Returns false if it is dead or already paused. */
bool cluster_pause(struct cluster *, int node);
/*
 * Lets a paused node run again. A restarted node whose answer to init timed out during the pause is restarted once
 * more, since the pause was to blame. Returns false if the node was not paused.
 */
bool cluster_resume(struct cluster *, int node);
/* Return whether the node is dead, or paused, now. */
bool cluster_is_dead(const struct cluster *, int node);
bool cluster_is_paused(const struct cluster *, int node);
/* Returns whether a fault has ever killed or paused the node, or failed its disk. */
bool cluster_was_stopped(const struct cluster *, int node);

/* Simulated nodes only: see node_clocks_disturb(). */
void cluster_disturb_clocks(struct cluster *, int node, int64_t jump_ms, int64_t drift_ppm);
/*
 * Simulated nodes only: see disk_disturb(). A node whose disk fails ends. It is started again after CLUSTER_RESTART_MS,
 * or as soon as its disk works again; if it is killed in the meantime, only by cluster_revive().
 */
#define CLUSTER_RESTART_MS 1000
void cluster_disturb_disk(struct cluster *, int node, int permille, int64_t sync_ms);

/* In bytes. */
struct disk_use {
	size_t fullest;               /* on one disk, now */
	uint64_t stored, most_stored; /* so far: by all nodes, and by one of them */
	const char *why_no_fullest;   /* a clause on why that is not known; NULL: it is */
	const char *why_no_stored;    /* the same for the other two */
};
/* Returns how the nodes have used their disks. The disk of a traced node is its directory. */
struct disk_use cluster_disk_use(const struct cluster *);
/* Returns how many writes and syncs have met a faulty disk so far. */
uint64_t cluster_disk_disturbances(const struct cluster *);

/* Stops all nodes and services without warning them, and frees the cluster. NULL is allowed. */
void cluster_stop(struct cluster *);

/* Returns the ending of a node that has not answered this request of the set-up, or else has answered wrongly. */
struct ending cluster_setup_ending(struct arena *, const char *request, bool has_answered);

#endif
