/*
 * Bigtable, with one value in each row. Every node is a tablet server, runs the client library for its own clients, and
 * may become the master. All that lasts is in the service lin-kv.
 *
 * Source: Chang et al., Bigtable: A Distributed Storage System for Structured Data (OSDI 2006), whose sections comments
 * name. nodes/systems/bigtable/README.md is a tour through this folder.
 */
#ifndef BIGTABLE_H
#define BIGTABLE_H

#include "node.h"

#define BIGTABLE_THRESHOLD_MAX 512 /* for both numbers in the configuration */

struct bigtable; /* one node's part in the cluster */

struct bigtable_config {
	int64_t log_records; /* a commit log with so many records is compacted; at least 1 */
	int64_t split_rows;  /* a tablet with so many rows splits; at least 2 */
	bool no_lock_check;  /* unsafe, for experiments: a server goes on serving when its lock has expired */
};

/* Call it in start(). Copies the configuration. */
struct bigtable *bigtable_new(struct node *, const struct bigtable_config *);
/* Call it in stop(), and only there. */
void bigtable_free(struct bigtable *);

/* Takes a client's "read", "write" or "cas", and answers it now or later. */
void bigtable_request(struct bigtable *, const struct message *);
/* Takes a node's "apply", "load" or "move". One that is malformed gets error 12. */
void bigtable_receive(struct bigtable *, const struct message *);

/* Returns a new object with this node's role, lock and tablets, for a program's describe(). */
json_t *bigtable_describe(const struct bigtable *);

#endif
