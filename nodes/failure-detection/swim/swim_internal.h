/* What the parts of SWIM share: the failure detector (probe.c), the dissemination (news.c) and the entry (swim.c). */
#ifndef SWIM_INTERNAL_H
#define SWIM_INTERNAL_H

#include "swim.h"

constexpr int PERIOD_MS = 100;   /* from one probe to the next, the paper's T'; here probes overlap */
constexpr int DIRECT_MS = 600;   /* a probe waits this long before it asks others for help ... */
constexpr int PROBE_MS = 1500;   /* ... and this long in all */
constexpr int SUSPECT_MS = 3000; /* a suspected node has this long to refute */
constexpr int HELPERS = 3;       /* nodes that are asked for help; the paper's k */
constexpr int NEWS_MAX = 8;      /* updates about other nodes in one ack */
constexpr int REPEATS = 3;       /* a node sends each update this many times log2(nodes); the paper's lambda */

/* Within one incarnation, a later status overrides an earlier one (section 4.2). DEAD is the paper's Confirm. */
enum status { ALIVE, SUSPECT, DEAD, STATUSES };

/* A statement about one node. In a message it is [id, status, incarnation], such as ["n2", "suspect", 0]. */
struct update {
	int node;
	enum status status;
	int64_t incarnation;
};

/* An entry of the membership list: what this node believes of one node. */
struct member {
	enum status status;
	int64_t incarnation; /* only the member itself makes a greater one */
	int64_t since_ms;    /* when this node came to believe it */
	int repeats_left;    /* how many more acks will carry it */
};

struct swim {
	struct node *node;
	int64_t started_ms;
	struct member *members; /* by index, this node included */
	int *targets;           /* all peers, in the order in which this round probes them */
	int next_target;        /* the place in `targets` whose turn it is */
};

/* ---- probe.c ------------------------------------------------------------------------ */

/* Starts the protocol periods: from now on this node probes one peer in each. */
void swim_start_probing(struct swim *);
/* Pings a peer, and suspects it if neither it nor a helper answers within PROBE_MS. */
void swim_probe(struct swim *, int peer);

/* `about` is the update in the request, borrowed and not checked yet. It names this node, or the peer `target`. */
void swim_handle_ping(struct swim *, const struct message *, json_t *about);
void swim_handle_ping_req(struct swim *, const struct message *, int target, json_t *about);

/* ---- news.c ------------------------------------------------------------------------- */

/* Believes an update, unless something newer is known. Refutes it if it accuses this node. */
void swim_believe(struct swim *, struct update);
/* The same for an update from a message (borrowed). Ignores it if it is malformed. */
void swim_hear(struct swim *, json_t *update);

/* Returns what this node believes of node i, as a new update for a message. */
json_t *swim_encode_member(const struct swim *, int i);
/* Returns a new array for an ack: the update about `subject`, then those that were sent least often so far. */
json_t *swim_news(struct swim *, int subject);

#endif
