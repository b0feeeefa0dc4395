/*
 * Kademlia, a distributed hash table. Nodes and keys have identifiers, and the distance of two is their XOR. A key is
 * stored at the k nodes that are closest to it. A node knows up to k others for each power of two of the distance, and
 * finds any key in O(log n) hops, by asking ever closer nodes itself.
 *
 * Here a key has versions, each a time and a value, and the latest one wins. So keys are registers that converge.
 *
 *	tables_start(n);                                 in start(); the keys are kept in tables.h
 *	s->dht = kademlia_new(n, &config);
 *	kademlia_receive(s->dht, m);                     in the handler that you give to KADEMLIA_ROUTES
 *	kademlia_get(s->dht, key, node_defer(n, m), f);  in the handler of a client's request
 *	kademlia_free(s->dht);                           in stop()
 *
 * Source: Maymounkov and Mazières, Kademlia: A Peer-to-peer Information System Based on the XOR Metric (IPTPS 2002).
 * nodes/partitioning/kademlia/README.md is a tour through this folder.
 */
#ifndef KADEMLIA_H
#define KADEMLIA_H

#include "node.h"

#define KADEMLIA_K_MAX       20
#define KADEMLIA_ENTRY_BYTES ((size_t)64 << 10) /* of a key with its value; the program must refuse longer ones */
#define KADEMLIA_LOOKUPS_MAX 4096               /* under way at one node; further requests get error 11 */

struct kademlia; /* one node's part in the table */

struct kademlia_config {
	int k;     /* contacts in a bucket, and copies of a key; from 1 to KADEMLIA_K_MAX, and the same at all nodes */
	int alpha; /* questions of a lookup at a time; at least 1 */
};

/* Copies the configuration. */
struct kademlia *kademlia_new(struct node *, const struct kademlia_config *);
/* Call it in stop(), and only there. Does nothing with NULL. */
void kademlia_free(struct kademlia *);

/* Must answer the request. The value is borrowed, and NULL if no node that was asked has the key. */
typedef void kademlia_done_fn(struct request *, json_t *value);

/*
 * Finds the latest version of a key at the nodes closest to it, and stores it at those that lack it. The function may
 * be called before this returns.
 */
void kademlia_get(struct kademlia *, const char *key, struct request *, kademlia_done_fn *);
/*
 * Stores a value (borrowed) at those nodes, as a later version than any that this node has got or put. Calls the
 * function when one of them has it. If none answers, this node stores the value itself, and hands it over later.
 */
void kademlia_put(struct kademlia *, const char *key, json_t *value, struct request *, kademlia_done_fn *);

/* Takes a message of any type in KADEMLIA_ROUTES. One that is malformed gets error 12, and a client's error 10. */
void kademlia_receive(struct kademlia *, const struct message *);

#define KADEMLIA_ROUTES(handler)                                             \
	{"find_node", handler}, {"find_value", handler}, {"store", handler}, \
	{                                                                    \
		"ping", handler                                              \
	}

/* Returns a new object with the node's identifier, its buckets and its keys, for a program's describe(). */
json_t *kademlia_describe(const struct kademlia *);

#endif
