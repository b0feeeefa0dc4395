/*
 * The state of Kademlia, its messages, and what its files call of each other.
 *
 * Why a lookup ends at the closest node. Bucket i of a node has contacts whose identifiers first differ from its own in
 * bit i. A bucket is never empty if its range has a node. Take the bucket whose range has the closest node to a key.
 * All its contacts are closer to the key than the bucket's owner, and share more leading bits with the closest node.
 * So every node but the closest knows a closer one.
 *
 * Why the registers converge. A node that has a version of a key tells it to the k closest nodes that it knows, until
 * each has acknowledged it. It does so anew when its contacts change, also by a restart. A stale contact is pinged
 * until it answers or is replaced, so no contact stays stale once all nodes can talk again. Then, by the same argument,
 * the latest version reaches the closest node and its neighbours.
 *
 * This assumes that dead nodes come back with their data. If they stay dead, a bucket may have no living contact until
 * a lookup finds one. If they lose their data, nobody tells them again what they have acknowledged. In both cases a get
 * repairs the key: it stores the latest version that it finds at those of the k closest nodes that lack it.
 *
 * These are the paper's four RPCs. Each answer has the same type with "_ok".
 *
 *	find_node	which k nodes do you know closest to this identifier?
 *	find_value	the same for a key, and which version of it do you have?
 *	store		keep these versions, unless you have later ones
 *	ping		are you alive?
 *
 * Every message tells its receiver that the sender is alive. So the buckets need almost no messages of their own.
 */
#ifndef KADEMLIA_INTERNAL_H
#define KADEMLIA_INTERNAL_H

#include <assert.h>

#include "clocks.h"
#include "kademlia.h"
#include "wire.h"

constexpr int KADEMLIA_BITS = 52; /* of an identifier, so that every JSON library keeps it exactly */
constexpr int KADEMLIA_TICK_MS = 500;
constexpr int KADEMLIA_RPC_MS = 800; /* for one round trip */

/* ---- messages ------------------------------------------------------------ */

enum kademlia_type { KADEMLIA_FIND_VALUE, KADEMLIA_FIND_NODE, KADEMLIA_STORE, KADEMLIA_PING };

/* Indices of nodes, the closest first. */
struct kademlia_nodes {
	int count;
	int nodes[KADEMLIA_K_MAX];
};

/* A request or an answer. messages.c says which members each has. A version is [time, value]. */
struct kademlia_message {
	int64_t target;
	const char *key;
	json_t *versions; /* {key: version, ...} */

	struct kademlia_nodes closest;
	json_t *version; /* NULL: none */
};

/* ---- state --------------------------------------------------------------- */

struct kademlia_contact {
	int node;
	int64_t heard_ms, pinged_ms;
	int failures; /* time-outs since it was last heard */
};

struct kademlia_bucket {
	struct kademlia_contact contacts[KADEMLIA_K_MAX]; /* the one that was seen least recently first */
	int count;
	int replacement;   /* the last node for which there was no room; -1: none */
	int64_t looked_ms; /* when a lookup last had its target in this range */
};

struct kademlia {
	struct node *node;
	struct kademlia_config config;
	int64_t *ids; /* by node. On a real network each message would have the identifier of its sender */
	struct kademlia_bucket buckets[KADEMLIA_BITS];
	bool has_changed; /* the set of living contacts, since the last tick */
	int lookups;      /* under way */

	/*
	 * The versions themselves are in the table "keys". The table "told" has for each key the ids of the nodes that
	 * have acknowledged this node's version, or a later one.
	 */
	struct hybrid clock;
	json_t *untold;  /* {key that some of its closest nodes may lack: true, ...} */
	json_t *movable; /* the same for keys that any node may lack: only these move when the contacts change */
};

/* ---- buckets.c ----------------------------------------------------------- */

/* Returns the identifier of a node's name, or of a key. */
int64_t kademlia_id(const char *);
/* Fills the buckets from the list of nodes. */
void kademlia_init_buckets(struct kademlia *);
/* Returns the bucket whose range has an identifier, or NULL for this node's own. */
struct kademlia_bucket *kademlia_bucket_of(struct kademlia *, int64_t id);

/* A node has sent a message, or has failed to answer one. */
void kademlia_heard(struct kademlia *, int node);
void kademlia_missed(struct kademlia *, int node);
/* Returns whether a node is a contact that has stopped answering. */
bool kademlia_is_stale(struct kademlia *, int node);
/* Returns the k closest of this node and its contacts that are not stale. */
struct kademlia_nodes kademlia_closest(const struct kademlia *, int64_t target);
/* Pings the contacts that have failed to answer, and refreshes a bucket. */
void kademlia_tend_buckets(struct kademlia *);

/* ---- lookup.c ------------------------------------------------------------ */

/* Looks up an identifier, only to meet the nodes around it. */
void kademlia_explore(struct kademlia *, int64_t target);

/* ---- keys.c -------------------------------------------------------------- */

/* Finds the stored keys that may have to move. */
void kademlia_init_keys(struct kademlia *);
bool kademlia_is_version(json_t *);
/* Returns whether a version is later than another. Either may be NULL, which is the earliest. */
bool kademlia_is_later(json_t *version, json_t *than);
/* Returns this node's version of a key (borrowed), or NULL. */
json_t *kademlia_version_of(const struct kademlia *, const char *key);
/* Stores a version (borrowed), unless the node has a later one. */
void kademlia_keep(struct kademlia *, const char *key, json_t *version);
/* Tells the closest nodes of each key what they may lack. */
void kademlia_hand_over(struct kademlia *);

/* ---- messages.c ---------------------------------------------------------- */

/* Gets the node that was asked, and its answer, or NULL if there was none in time. */
typedef void kademlia_answer_fn(struct kademlia *, int node, const struct kademlia_message *, void *arg);
/* Sends a request, and notes in the buckets how that ends. The function may be NULL. `drop` is as for node_rpc(). */
void kademlia_ask(struct kademlia *, int node, enum kademlia_type, const struct kademlia_message *,
    kademlia_answer_fn *, void *arg, drop_fn *drop);

#endif
