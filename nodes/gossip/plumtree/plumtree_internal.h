/*
 * What the parts of Plumtree share. A sender is one incarnation of a node, and numbers its values from 0. So the
 * paper's mID is a sender and a number, and one count says which of a sender's values a node has.
 *
 *	gossip	here are values of this sender				eager.c
 *	prune	push me no more of this sender's values
 *	graft	push me them again, beginning with this one
 *	ihave	I have so many values of each of these senders		lazy.c
 *
 * ihave_ok looks like an ihave, and answers for the same senders. Only a gossip that answers a graft has several
 * values, and only that may say that there are `more`.
 */
#ifndef PLUMTREE_INTERNAL_H
#define PLUMTREE_INTERNAL_H

#include "plumtree.h"
#include "rtt.h"
#include "wire.h"

constexpr int DISPATCH_MS = 500;    /* announcements are collected for so long */
constexpr int IHAVE_MS = 2000;      /* an ihave waits so long for its answer */
constexpr int TIMEOUT_MIN_MS = 250; /* the bounds of the wait for a value that was announced */
constexpr int TIMEOUT_MAX_MS = 2000;
constexpr int THRESHOLD = 3; /* a node changes its parent to save so many hops */

constexpr size_t GOSSIP_BYTES = (size_t)1 << 20; /* about so much in the answer to a graft; the rest follows */
constexpr int EARLY_MAX = 1024; /* values of a sender that wait for one before them; more must come again */
constexpr int IHAVE_MAX = 1024; /* senders in one ihave; the others follow when the peer has caught up */

constexpr int NO_PARENT = -1;
constexpr int ROUND_UNKNOWN = -1;

/* A peer, as far as one sender's values go. */
struct branch {
	bool eager;     /* it is in eagerPushPeers; a neighbour that is not is in lazyPushPeers */
	bool announced; /* it has announced a value that is missing here, and has not been asked for it since */
	int64_t has;    /* how many values it has said it has */
};

/* One sender's values, and this node's place in that sender's tree. */
struct tree {
	struct plumtree *plumtree;
	char *sender;
	json_t *values;          /* those that were delivered, by number: the paper's receivedMsgs */
	json_t *early;           /* {number: value, ...} behind a gap */
	int parent;              /* the one peer that is not pruned; at the root this node itself */
	int64_t round;           /* hops from the root, as the parent has last told them */
	bool has_grafted;        /* a time-out has led to a graft, and the parent has sent nothing since */
	struct branch *branches; /* by peer */
	bool is_timed;           /* a timer runs, ... */
	int64_t awaited;         /* ... and by its end this node should have so many values */
};

/* A peer, for all senders. */
struct link {
	struct plumtree *plumtree;
	int peer;
	bool is_neighbour;
	int64_t incarnation; /* the one that all `has` are about; 0: none was heard */
	bool must_greet;     /* it gets an ihave even if there is nothing to announce */
	bool is_waiting;     /* an ihave is on its way, ... */
	int64_t sent_ms;     /* ... since then */
};

struct plumtree {
	struct node *node;
	plumtree_deliver_fn *deliver;
	int64_t incarnation;
	json_t *own_sender; /* a string: the name under which this node broadcasts */
	struct link *links; /* by peer */
	struct tree **trees;
	size_t tree_count, tree_capacity;
	json_t *places; /* {sender: its index in `trees`, ...} */
	struct rtt round_trips;
};

enum plumtree_type { GOSSIP, PRUNE, GRAFT, IHAVE };

/* messages.c says which members each type has. All pointers are borrowed. */
struct plumtree_message {
	const struct message *request; /* for the reply */
	int from;                      /* the peer that has sent it */
	const char *sender;            /* whose tree it is about */
	int64_t first;                 /* the number of the first value */
	json_t *values;
	int64_t round; /* the hops that the values have made before this one */
	bool more;
	int64_t incarnation; /* of `from` */
	json_t *have;        /* {sender: [count, round], ...} */
};

typedef void plumtree_handler_fn(struct plumtree *, const struct plumtree_message *);

/* One member of an ihave. */
struct announcement {
	int64_t count;
	int64_t round;
};

/* ---- trees.c -------------------------------------------------------------------------- */

/* Returns a sender's tree. In a new one all neighbours are eager. */
struct tree *plumtree_tree(struct plumtree *, const char *sender);
void plumtree_free_trees(struct plumtree *);

static inline int64_t
plumtree_count(const struct tree *tree)
{
	return (int64_t)json_array_size(tree->values);
}

static inline int64_t
plumtree_next_round(int64_t round)
{
	return round != ROUND_UNKNOWN ? round + 1 : ROUND_UNKNOWN;
}

/* Takes a value (borrowed), and delivers what is next in order. Returns false if it is known, or cannot be kept. */
bool plumtree_take(struct tree *, int64_t number, json_t *value);

/* ---- eager.c -------------------------------------------------------------------------- */

plumtree_handler_fn plumtree_on_gossip, plumtree_on_prune, plumtree_on_graft;
/* Makes a peer the parent, asks it for all that is missing, and prunes the parent before it. */
void plumtree_graft(struct tree *, int peer);

/* ---- lazy.c --------------------------------------------------------------------------- */

/* Sends each neighbour an ihave with what it is not known to have. A timer_fn; `arg` is the plumtree. */
void plumtree_dispatch(struct node *, void *arg);
plumtree_handler_fn plumtree_on_ihave;

/* ---- messages.c ----------------------------------------------------------------------- */

/* Each returns a new value. */
json_t *plumtree_encode(const struct plumtree *, enum plumtree_type, const struct plumtree_message *);
json_t *plumtree_encode_announcement(const struct tree *);
/* Returns false if the JSON is malformed. */
bool plumtree_decode_announcement(json_t *, struct announcement *);
/* A reply goes to its RPC's callback, so it has no handler. */
extern const struct wire_type plumtree_ihave_ok;

#endif
