/*
 * What the parts of Chord share. Nodes are known by their index in init's list, which serves as their address.
 *
 * The ring (stabilize.c):
 *
 *	query			are you a member? query_ok has {successors, predecessor, epoch}; error 11 means no
 *	notify			{predecessors, epoch}: I may be your predecessor
 *
 * Lookups (lookup.c) travel from node to node. Each has {origin, serial, attempt}, and hop_ok acknowledges each hop.
 *
 *	find_predecessor	{id}: for a finger or a join; it ends at the last node before the identifier
 *	get			{key, last}: ends at the key's successor; the hop to it has "last": true
 *	put			{key, version, last}: the same
 *	found			{serial, successors or version}: from the end straight to the origin
 *
 * Keys (keys.c) move between neighbours:
 *
 *	transfer		{versions: {key: version, ...}}; transfer_ok says that they are stored
 */
#ifndef CHORD_INTERNAL_H
#define CHORD_INTERNAL_H

#include <sys/queue.h>

#include "chord.h"
#include "rtt.h"

#define ID_BITS    52 /* the papers' m; every JSON library keeps such numbers exactly */
#define ID_SPACE   ((uint64_t)1 << ID_BITS)
#define SUCCESSORS 3 /* the papers' r. So many nodes also hold each key: its successor, and those after it */

#define PERIOD_MS      1000 /* between two rounds of stabilize, fix_fingers and merge */
#define TIMEOUT_MIN_MS 400  /* the bounds of chord_timeout_ms() */
#define TIMEOUT_MAX_MS 1500
#define DEAD_TIMEOUTS  3    /* a node that leaves a query unanswered for so many time-outs counts as dead */
#define SILENT_MS      5000 /* lookups avoid a node for so long after it has missed a hop */
#define HOP_TRIES      3    /* a node passes one lookup on at most so often */
#define LOOKUPS_MAX    4096 /* lookups of one origin that are under way */
#define FORWARDED_MAX  256  /* lookups that a node remembers having passed on */

/* Successors clockwise, or predecessors anticlockwise; the nearest first. It never names this node. */
struct node_list {
	int count;
	int nodes[SUCCESSORS];
};

/* The answer to a query. */
struct member_state {
	struct node_list successors;
	int predecessor;
	int64_t epoch;
};

/* A notify. */
struct notification {
	int from;
	struct node_list predecessors;
	int64_t epoch;
};

enum lookup_kind { FIND_PREDECESSOR, GET, PUT, LOOKUP_KINDS };

struct lookup {
	enum lookup_kind kind;
	int origin;
	int64_t serial;  /* random, so that no answer to an earlier incarnation fits */
	int64_t attempt; /* how often the origin has sent it before */
	uint64_t id;
	json_t *key;     /* GET and PUT: a string; `id` is its hash */
	json_t *version; /* PUT */
	bool last;       /* the sender takes the receiver for the key's successor */
};

/* A found. */
struct answer {
	int from;
	int64_t serial;
	struct node_list successors; /* FIND_PREDECESSOR: those of `from` */
	json_t *version;             /* GET; may be NULL */
};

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
	struct notification saved;     /* ... for the sake of this notify */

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
void chord_rectify(struct chord *, const struct notification *);
/* Looks for a live node between this one and its successor. */
void chord_merge(struct chord *);

/* ---- lookup.c ------------------------------------------------------------------------- */

/* Gets the answer (borrowed), or NULL if none came in time. It may be called before the lookup's start has returned. */
typedef void found_fn(struct chord *, const struct answer *);

void chord_find_predecessor(struct chord *, uint64_t id, found_fn *);
/* Take a lookup that a peer has passed on, and an answer. */
void chord_handle_lookup(struct chord *, const struct lookup *);
void chord_handle_found(struct chord *, const struct answer *);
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
/* Sends the neighbours what they lack. */
void chord_transfer(struct chord *);
/* Call these when the successor or the predecessor has told its epoch, and when either has been replaced. */
void chord_set_neighbour(struct neighbour *, int node, int64_t epoch);
/* Call it when the list of predecessors has changed: other keys belong here now. */
void chord_range_changed(struct chord *);

/* ---- messages.c ----------------------------------------------------------------------- */

/* Each returns a new array or body. */
json_t *chord_encode_list(const struct chord *, const struct node_list *);
json_t *chord_encode_state(const struct chord *);
json_t *chord_encode_notify(const struct chord *);
json_t *chord_encode_lookup(const struct chord *, const struct lookup *, bool last);
json_t *chord_encode_found(const struct chord *, enum lookup_kind, const struct answer *);

/* Each returns false if the message is malformed. The results borrow from it. */
bool chord_is_version(json_t *);
bool chord_decode_state(const struct chord *, const struct message *, struct member_state *);
bool chord_decode_notify(const struct chord *, const struct message *, struct notification *);
bool chord_decode_lookup(const struct chord *, const struct message *, struct lookup *);
bool chord_decode_found(const struct chord *, const struct message *, struct answer *);
bool chord_decode_transfer(const struct message *, json_t **versions);

#endif
