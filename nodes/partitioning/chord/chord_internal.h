/*
 * What the parts of Chord share. Nodes are known by their index in init's list, which serves as their address.
 *
 *	query			are you a member? query_ok has the pointers; error 11 means no		stabilize.c
 *	notify			I may be your predecessor
 *	find_predecessor	a lookup for a finger or a join; it ends at the last node before the id	lookup.c
 *	get, put		lookups that end at the key's successor
 *	copy			one more hop of a get or put, if its version may be at only one node
 *	found			from the end of a lookup straight to its origin
 *	transfer		keys for a neighbour; transfer_ok says that they are stored		keys.c
 *
 * Lookups travel from node to node, and hop_ok acknowledges each hop.
 */
#ifndef CHORD_INTERNAL_H
#define CHORD_INTERNAL_H

#include <sys/queue.h>

#include "chord.h"
#include "rtt.h"
#include "wire.h"

constexpr int ID_BITS = 52; /* the papers' m; every JSON library keeps such numbers exactly */
constexpr uint64_t ID_SPACE = (uint64_t)1 << ID_BITS;
constexpr int SUCCESSORS = 3; /* the papers' r. So many nodes also hold each key: its successor, and those after it */

constexpr int PERIOD_MS = 1000;     /* between two rounds of stabilize, fix_fingers and merge */
constexpr int TIMEOUT_MIN_MS = 400; /* the bounds of chord_timeout_ms() */
constexpr int TIMEOUT_MAX_MS = 1500;
constexpr int DEAD_TIMEOUTS = 3;   /* a node that leaves a query unanswered for so many time-outs counts as dead */
constexpr int SILENT_MS = 5000;    /* lookups avoid a node for so long after it has missed a hop */
constexpr int HOP_TRIES = 3;       /* a node passes one lookup on at most so often */
constexpr int LOOKUPS_MAX = 4096;  /* lookups of one origin that are under way */
constexpr int FORWARDED_MAX = 256; /* lookups that a node remembers having passed on */

/* Successors clockwise, or predecessors anticlockwise; the nearest first. It never names this node. */
struct node_list {
	int count; /* -1: a message leaves the list out */
	int nodes[SUCCESSORS];
};

enum chord_type { GET, PUT, COPY, FIND_PREDECESSOR, FOUND, QUERY, NOTIFY, TRANSFER };

struct lookup {
	enum chord_type kind; /* GET, PUT, COPY or FIND_PREDECESSOR */
	int origin;
	int64_t serial;  /* random, so that no answer to an earlier incarnation fits */
	int64_t attempt; /* how often the origin has sent it before */
	uint64_t id;
	json_t *key;     /* a string, or NULL for FIND_PREDECESSOR; the `id` of GET and PUT is its hash */
	json_t *version; /* PUT and COPY */
	bool last;       /* the sender takes the receiver for the key's successor */
};

/* messages.c says which members each type has. All pointers are borrowed, and last only as long as the handler runs. */
struct chord_message {
	const struct message *request; /* for the reply */
	int from;
	struct node_list successors, predecessors; /* these three are the sender's pointers */
	int predecessor;
	int64_t epoch;
	struct lookup lookup;
	int64_t serial;   /* of the lookup that has ended, ... */
	json_t *version;  /* ... and what a GET has found; may be NULL */
	json_t *versions; /* {key: version, ...} */
};

typedef void chord_handler_fn(struct chord *, const struct chord_message *);

/* The successor or the predecessor, as a receiver of keys. */
struct neighbour {
	struct chord *chord;
	int node;      /* this node itself if there is none */
	int64_t epoch; /* the last one that it has told */
	json_t *lacks; /* the keys that it must be sent: {key: true, ...} */
	json_t *sent;  /* the transfer on its way: {key: version, ...}; NULL: there is none */
	uint64_t rpc;  /* of that transfer */
};

struct peer_record {
	uint64_t id;
	int64_t silent_until_ms;
};

struct chord {
	struct node *node;
	int self;
	struct peer_record *peers; /* by index, this node included */
	struct rtt round_trips;
	bool merges;

	/* The ring. A member without successors is a ring of its own. */
	bool member;
	struct node_list successors;   /* Zave's succ */
	struct node_list predecessors; /* the first is Zave's prdc; the others only tell which keys belong here */
	bool stabilizing;              /* a stabilize waits for a query */
	bool rectifying;               /* a rectify does, ... */
	struct chord_message saved;    /* ... for the sake of this notify */

	/* Lookups. */
	int finger[ID_BITS]; /* finger[i] is the successor of this node's id + 2^i; this node itself if unknown */
	int next_finger;
	bool fixing; /* the lookup for that finger is under way */
	TAILQ_HEAD(, pending)
	pending;
	size_t pending_count;
	int64_t forwarded[FORWARDED_MAX];

	/* Keys. */
	int64_t epoch; /* random; a new one tells the neighbours that this node may lack keys that they have sent */
	struct neighbour next, previous;
};

/* ---- identifiers.c -------------------------------------------------------------------- */

/* Returns the identifier of a key or of a node's name. */
uint64_t chord_hash(const char *text);
/* Returns how far it is clockwise from a to b. */
uint64_t chord_distance(uint64_t a, uint64_t b);
/* Return whether x lies in (a, b), and in (a, b], clockwise. From a to a is once round the circle. */
bool chord_between(uint64_t a, uint64_t x, uint64_t b);
bool chord_up_to(uint64_t a, uint64_t x, uint64_t b);

static inline uint64_t
chord_id(const struct chord *c, int node)
{
	return c->peers[node].id;
}

/* These return this node itself if it has none. */
static inline int
chord_successor(const struct chord *c)
{
	return c->successors.count > 0 ? c->successors.nodes[0] : c->self;
}

static inline int
chord_predecessor(const struct chord *c)
{
	return c->predecessors.count > 0 ? c->predecessors.nodes[0] : c->self;
}

/* ---- chord.c -------------------------------------------------------------------------- */

/* Makes this node a member with the pointers that it has, and begins its periodic work after `delay_ms`. */
void chord_become_member(struct chord *, int64_t delay_ms);
/* Returns how long to wait for a peer's reply. */
int64_t chord_timeout_ms(const struct chord *);
/* A peer has replied to a request that was sent at that time. */
void chord_replied(struct chord *, int peer, int64_t sent_ms);

/* ---- stabilize.c ---------------------------------------------------------------------- */

/* Sets the pointers that this node has in the ideal ring of all nodes. */
void chord_initialize(struct chord *);
void chord_join(struct chord *);
void chord_stabilize(struct chord *);
chord_handler_fn chord_on_query, chord_rectify;
/* Looks for a live node between this one and its successor. */
void chord_merge(struct chord *);

/* ---- lookup.c ------------------------------------------------------------------------- */

/* Gets the answer (borrowed), or NULL if none came in time. It may be called before the lookup's start has returned. */
typedef void found_fn(struct chord *, const struct chord_message *answer);

void chord_find_predecessor(struct chord *, uint64_t id, found_fn *);
chord_handler_fn chord_on_lookup, chord_on_found;
void chord_free_lookups(struct chord *);

/* ---- fingers.c ------------------------------------------------------------------------ */

bool chord_is_silent(const struct chord *, int peer);
/* Returns the finger or successor that most closely precedes `id` and is not silent; or else the successor. */
int chord_closest_preceding_node(const struct chord *, uint64_t id);
void chord_fix_fingers(struct chord *);

/* ---- keys.c --------------------------------------------------------------------------- */

/* Checks the stored versions; the node fails if one is malformed. */
void chord_start_keys(struct chord *);
void chord_free_keys(struct chord *);
/* Return all versions by key, and that of one key. Both are borrowed, and may be NULL. */
json_t *chord_versions(const struct chord *);
json_t *chord_version(const struct chord *, const char *key);
/* Stores a version (borrowed), unless this node has a later one. `from` is the node that has it already. */
void chord_keep(struct chord *, const char *key, json_t *version, int from);
chord_handler_fn chord_on_transfer;
/* Sends the neighbours what they lack. */
void chord_transfer(struct chord *);
/* Returns whether the successor has yet to acknowledge this node's version of a key. */
bool chord_awaits_copy(const struct chord *, const char *key);
/* Call these when the successor or the predecessor has told its epoch, and when either has been replaced. */
void chord_set_neighbour(struct neighbour *, int node, int64_t epoch);
/* Call it when the list of predecessors has changed: other keys belong here now. */
void chord_range_changed(struct chord *);

/* ---- messages.c ----------------------------------------------------------------------- */

/* Each returns a new body or array. */
json_t *chord_encode(const struct chord *, enum chord_type, const struct chord_message *);
json_t *chord_encode_list(const struct node *, const void *node_list);
bool chord_is_version(json_t *);
/* A reply goes to its RPC's callback, so it has no handler. */
extern const struct wire_type chord_query_ok;

#endif
