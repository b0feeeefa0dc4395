/*
 * A broker of Kafka: partitioned logs with leaders, in-sync replicas and failover. It answers the four requests of the
 * workload kafka, and needs the service lin-kv. nodes/quorums/kafka-isr.c is a complete program and says why it works,
 * and nodes/quorums/isr/README.md has a tour of the files.
 */
#ifndef ISR_H
#define ISR_H

#include "node.h"

#define ISR_PARTITIONS_MAX 32 /* a reply to a poll has up to a mebibyte from each */
#define ISR_REPLICAS_MAX   9

/* All nodes of a cluster need the same options. The first two must stay as they are for as long as the data does. */
struct isr_options {
	int64_t partitions;           /* up to ISR_PARTITIONS_MAX; 0: one for each node */
	int64_t replication_factor;   /* from 1 to ISR_REPLICAS_MAX; in a smaller cluster, all nodes are replicas */
	int64_t min_insync_replicas;  /* from 1 on; if a partition has fewer replicas, it needs all of them */
	int64_t replica_lag_ms;       /* the least lag for which a follower leaves the ISR. Time-outs follow from it */
	bool acks_all;                /* an entry is acknowledged when it is committed; false: when it is appended */
	bool unclean_leader_election; /* a replica outside the ISR may become the leader */
};

struct isr_broker;

/* For start(). Loads what the node has stored, and calls node_fail() if that does not fit the options. */
struct isr_broker *isr_new(struct node *, const struct isr_options *);
/* For repairs_short_file(). Returns whether these options keep a second copy of every committed entry. */
bool isr_repairs_short_file(const struct node *, const struct isr_options *);
/* For stop(). NULL is ignored. */
void isr_free(struct isr_broker *);

/*
 * These handle the requests of clients. A malformed request gets error 12, one of more than a mebibyte 12 or 14, and
 * one that finds too many others waiting 11, or 0 if it is a commit. If a leader does not answer in time, a read gets
 * error 11 and a write 0.
 */
void isr_send(struct isr_broker *, const struct message *);
void isr_poll(struct isr_broker *, const struct message *);
void isr_commit_offsets(struct isr_broker *, const struct message *);
void isr_list_committed_offsets(struct isr_broker *, const struct message *);

/* Handles a message from another broker. ISR_ROUTES(handler) are the rows for a program's table of routes. */
void isr_receive(struct isr_broker *, const struct message *);
#define ISR_ROUTES(handler)                                                                           \
	{"produce", handler}, {"consume", handler}, {"offset_fetch", handler}, {"response", handler}, \
	    {"fetch", handler}, {"fetched", handler}, {"diverging", handler},                         \
	{                                                                                             \
		"new_epoch", handler                                                                  \
	}

/* For describe(). Returns a new object with the first few partitions of which this node is a replica. */
json_t *isr_describe(struct isr_broker *);

#endif
