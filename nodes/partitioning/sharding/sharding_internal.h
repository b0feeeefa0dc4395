/* The state of a node of the sharded store, and what its modules offer each other. Programs include sharding.h. */
#ifndef SHARDING_INTERNAL_H
#define SHARDING_INTERNAL_H

#include "client_sessions.h"
#include "kv_map.h"
#include "ring.h"
#include "rtt.h"
#include "sharding.h"

constexpr int SHARDS = 8;
constexpr int GROUPS_MAX = SHARDS;     /* that serve shards */
constexpr int CONTROLLER = GROUPS_MAX; /* in place of a group's number */
constexpr int RETRY_MS = 25;           /* before a refused request is tried again */
constexpr int PATIENCE_MS = 900;       /* clients wait for a second or longer */
constexpr int WAIT_MAX_MS = 3500;      /* for another group's reply */

/* ---- the controller's state ---------------------------------------------- */

/* A shard's last move. Moves are numbered from 1, across all shards. */
struct plan {
	int64_t move; /* 0: the shard has never moved */
	int from, to; /* groups; `to` is the owner */
};

enum standing { GROUP_MEMBER, GROUP_JOINING, GROUP_LEAVING, GROUP_LEFT };

struct configuration {
	struct plan plans[SHARDS];
	int64_t finished; /* the last move that is finished; only the one after it can be in progress */
	int group_count;
	enum standing standings[GROUPS_MAX];
	int64_t eras[GROUPS_MAX]; /* how often each group has come back after it had left */
};

/* Who may run a node's group in its current era: a directory id (admission.c), or one of these. */
constexpr int64_t SEAT_CLOSED = 0; /* not known: it was taken before there were seats, or nobody has founded them yet */
constexpr int64_t SEAT_FREE = -1;

struct controller {
	struct raft *raft;                  /* NULL: it runs on other nodes, ... */
	struct configuration configuration; /* ... and this is what it has told us last */
	int64_t *seats;                     /* by node */
	struct client_sessions *sessions;   /* of administrators */
	const struct sharding *sharding;
};

/* ---- a group's state ----------------------------------------------------- */

/* What a group has of a shard. */
struct shard {
	int64_t step; /* the last one that the group has taken; 0: none */
	bool serves;
	int heir;          /* the group for which it was last frozen; -1: none */
	struct kv_map map; /* its bytes are -1 after a step, until a client's command counts them */
	struct client_sessions *sessions;
};

/* This node's replica of a group. */
struct replica {
	struct raft *raft; /* NULL: it has none, and the rest is not used */
	int64_t era;
	struct shard shards[SHARDS];
	struct node *node;
	uint64_t erasing;     /* the timer that takes dropped shards off the disk; 0: none */
	size_t dropped_bytes; /* since it was set */
};

/* A command of a move, for the old or the new owner. */
struct step {
	enum { FREEZE, INSTALL, DROP } kind;
	int64_t number;
	int heir;                  /* FREEZE: the new owner */
	json_t *values, *sessions; /* INSTALL: borrowed; the sessions may be NULL */
};

/* ---- the node ------------------------------------------------------------ */

/* Where to ask for a shard: it belonged to this group after that move. */
struct way {
	int64_t move;
	int owner;
};

/* Messages have these numbers. */
enum layout { LAYOUT_UNKNOWN, LAYOUT_DISJOINT, LAYOUT_EVERYWHERE };

struct sharding {
	struct node *node;
	struct sharding_options options;
	enum layout
	    layout; /* while it is unknown, this node serves nothing, and looks for a controller of disjoint groups */
	struct ring to_shard, to_group;
	struct raft_groups *raft_groups;
	struct controller controller;
	struct replica replicas[GROUPS_MAX];

	/* admission.c */
	bool is_behind;             /* the configuration seems out of date */
	bool knows_controller;      /* a controller of disjoint groups has answered this node, in any incarnation */
	bool has_warned;            /* that this node has lost its seat */
	int64_t *first_directories; /* by node: the first one that has asked us for the layout; 0: none */

	/* routing.c */
	struct way ways[SHARDS];

	/* calls.c */
	struct client_relay *relay;   /* the session for commands that have none */
	int contacts[GROUPS_MAX + 1]; /* which of each group's members to ask first, from 0 */
	struct rtt round_trips;
};

/* ---- owners.c: which group owns which shard ------------------------------ */

/* Makes the first configuration. All nodes come to the same result. */
void owners_begin(struct configuration *, const struct ring *to_group);
/* The number of the last move that was planned. */
int64_t owners_last_move(const struct configuration *);
/* Whether shards may move to this group. */
bool owners_takes_shards(const struct configuration *, int group);
/* Ends the joining and leaving of the groups that need no more moves. */
void owners_settle(struct configuration *);
/*
 * Chooses the next move, once the last one is finished. Returns its shard and sets its plan, or returns -1 if there is
 * none. `anyway`: move a shard even if no group joins or leaves.
 */
int owners_choose(const struct configuration *, const struct ring *to_group, bool anyway, struct plan *);

/* ---- controller.c: the controller's state machine ------------------------ */

extern const struct raft_group_machine controller_machine; /* its state is a struct controller */

/* These return a command for it, as a new reference. */
json_t *controller_plan(int shard, const struct plan *);
json_t *controller_finish(int64_t move);
json_t *controller_change(int group, bool is_member, json_t *tag);
/* Asks for a node's seat in this era of its group. A founder first opens the seats of all nodes. */
json_t *controller_seat(int node, int64_t era, int64_t directory, bool is_founder);
/* Returns a query. Its reply, and that to controller_seat(), has the "configuration" and the node's "seat". */
json_t *controller_query(int node);
/* Returns whether a reply has a configuration, and takes that unless the controller runs on this node. */
bool controller_learn(struct controller *, const json_t *reply);

/* ---- replica.c: a group's state machine ---------------------------------- */

extern const struct raft_group_machine replica_machine; /* its state is a struct replica */

/* Makes the state of a new group, which has no values and serves no shard. */
void replica_init(struct replica *, struct node *, int64_t era);
/* Frees that state. Its Raft group must have ended. */
void replica_free(struct replica *);
/* Returns the command for a step, as a new reference. Its reply has a "shard": after FREEZE, with the shard's data. */
json_t *replica_step(int shard, const struct step *);
/* Returns the shard that a command is for, or -1 if it names none. */
int replica_shard_of(const json_t *command);

/* ---- groups.c: which node runs which group ------------------------------- */

/* The members of a group or of the controller, as places in the list of init. */
struct members {
	int first, count;
};

struct members sharding_members(const struct sharding *, int group);
/* The group that a node belongs to, unless groups are everywhere. */
int sharding_group_of(const struct sharding *, int node);
/* This node's part in a group or in the controller, or NULL. */
struct raft *sharding_raft(const struct sharding *, int group);
/* Sets the layout, once. If groups are everywhere, it starts them all. */
void sharding_set_layout(struct sharding *, enum layout);
/* Starts this node's part in the controller, and the task that moves shards. */
void sharding_start_controller(struct sharding *);
/* Starts this node's own group in a new era, in place of any older one. The first group also starts the controller. */
void sharding_enter_era(struct sharding *, int group, int64_t era);

/* ---- admission.c: whether a node may run its group ----------------------- */

/* The task that follows the controller where groups are not everywhere. Its argument is the struct sharding. */
void admission_run(struct node *, void *sharding);

/* ---- calls.c: asking a group, wherever it runs --------------------------- */

constexpr int64_t ANY_ERA = -1;

struct call {
	int group;
	int64_t era; /* the group must be in this one, or ANY_ERA */
	bool is_query;
	json_t *command; /* borrowed. Unless it is a query, it must be harmless if it is applied twice */
	bool has_left;   /* set once it was sent to another node: a copy may then be applied later, despite error 11 */
};

/* Returns the group's reply (a new reference), errors included, or NULL if the node is ending. Runs in a task. */
json_t *task_sharding_call(struct sharding *, struct call *);
/* Whether that is error 11. */
bool sharding_is_refusal(const json_t *reply);

/* ---- routing.c: finding a shard's owner ---------------------------------- */

/* The newest way to a shard that this node knows. */
struct way routing_find(struct sharding *, int shard);
/* Takes note of a way, if it is newer. */
void routing_learn(struct sharding *, int shard, struct way);

/* ---- moves.c: moving shards ---------------------------------------------- */

/* The task that moves shards while this node leads the controller. Its argument is the struct sharding. */
void moves_run(struct node *, void *sharding);

#endif
