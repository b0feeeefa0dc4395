/*
 * The state of a node in a chain, its messages, and what the modules offer each other, in reading order.
 *
 * Why it works. All rests on one invariant: a member's updates are a prefix of its predecessor's (the paper's Update
 * Propagation Invariant). Removing a member keeps it, and so does appending one that copies its predecessor's state. So
 * every member with a copy has all that any tail has committed, and any one of them can carry on. For the same reason a
 * member without an uncommitted update of a key has that key's latest value, and can answer a read by itself.
 *
 *	chain_forward		any to head	give this command a number			propagation.c
 *	chain_update		down the chain	this is the next update
 *	chain_ack		tail to all	I have committed up to this number
 *	chain_sync		up the chain	at each poll: I have so many updates
 *	chain_sync_ok		in answer	I am alive; here is a copy if you have none
 *	chain_version		any to tail	how far have you committed?			clients.c
 *	chain_version_ok	in answer	so far
 *	chain_ping		outside to tail	may I join?					configuration.c
 *
 * All but the last carry the epoch of a configuration, and count only in that one. Arguments are borrowed unless it
 * says otherwise.
 */
#ifndef CHAIN_INTERNAL_H
#define CHAIN_INTERNAL_H

#include <assert.h>
#include <sys/queue.h>

#include "chain.h"
#include "dedup.h"
#include "kv_cell.h"
#include "kv_map.h"
#include "rtt.h"
#include "wire.h"

/* ---- messages ------------------------------------------------------------ */

enum chain_type {
	CHAIN_FORWARD,
	CHAIN_UPDATE,
	CHAIN_ACK,
	CHAIN_SYNC,
	CHAIN_SYNC_OK,
	CHAIN_VERSION,
	CHAIN_VERSION_OK,
};

/* Names a request across the cluster. Ids begin anew in each process, but two processes never share an epoch. */
struct chain_origin {
	int64_t epoch, node, id;
};

/* A command with its place in the order. Members pass it on and store it as the head has made it. */
struct chain_update {
	int64_t number;
	const char *key;
	json_t *command;
	struct chain_origin origin;
	json_t *json; /* all of this; `key` and `command` point into it */
};

/* messages.c says which members each type has. */
struct chain_message {
	int peer;        /* the sender */
	int64_t id;      /* of a request, at its client's node */
	const char *key; /* as canonical text */
	json_t *command;
	struct chain_update update;
	int64_t last;      /* the number of the sender's last update; -1: it has no copy */
	int64_t committed; /* and that of its last committed one */
	json_t *copy;      /* that of chain_replica_copy(); may be NULL */
};

typedef void chain_handler_fn(struct chain *, const struct chain_message *);

/* ---- state --------------------------------------------------------------- */

/* A request of one of this node's clients. */
struct chain_request {
	TAILQ_ENTRY(chain_request) entry;
	struct request *client;
	char *key; /* as canonical text */
	json_t *command;
	bool reads;
	int64_t id;
	int64_t came_ms;
	int64_t epoch; /* in which the head or the tail was asked; -1: not yet */
};

TAILQ_HEAD(chain_requests, chain_request);

struct chain_configuration {
	int64_t epoch;
	int *members; /* the indices of nodes, from the head to the tail */
	int count;
};

struct chain_neighbour {
	int node;   /* its index; -1: this is the end of the chain */
	int silent; /* polls since its last message */
};

struct chain {
	struct node *node;
	chain_apply_fn *apply;
	int64_t lease_ms;
	size_t pending_max; /* CHAIN_PENDING_MAX, or less: see node_limit() */

	/* replica.c: durable */
	int64_t incarnation;
	bool is_new;                  /* this incarnation does not know yet whether it is the node's first one */
	struct kv_map registers;      /* the committed values; without any object this node has no copy */
	int64_t committed;            /* the number of the last update in them */
	struct chain_update *pending; /* the updates after it: the paper's Sent */
	size_t pending_count, pending_capacity;

	/* configuration.c */
	struct kv_cell cell;
	struct chain_configuration seen; /* what the cell had last */
	int64_t epoch;                   /* of the configuration in which this process is a member; -1: none */
	int head, tail;                  /* of that one */
	struct chain_neighbour predecessor, successor;
	bool has_no_lease;   /* it answers reads for as long as it takes itself for a member */
	int64_t lease_until; /* no later configuration commits anything before then */
	int64_t wait_until;  /* leases of earlier configurations may last until then */
	struct rtt polls;    /* how long the service takes to answer */

	/* propagation.c */
	struct chain_update *early; /* updates that have overtaken others: a ring of pending_max, by number */
	struct dedup *forwarded;    /* at the head, by node */

	/* clients.c */
	struct chain_requests requests;
	size_t request_count;
	int64_t last_id;
};

/* ---- propagation.c: updates go down the chain, acknowledgements come back ---- */

chain_handler_fn chain_on_forward, chain_on_update, chain_on_ack, chain_on_sync, chain_on_sync_ok;
/* Commits the updates up to that number. Ignores numbers that are not pending. */
void chain_commit(struct chain *, int64_t number);
/* At the tail: commits all updates and tells the members, unless old leases may still last. */
void chain_commit_at_tail(struct chain *);
/* Tells the predecessor what this node has, so that it sends what is missing. */
void chain_sync(struct chain *);
/* Forgets the updates that have overtaken others. */
void chain_forget_early(struct chain *);

/* ---- clients.c: requests, and reads at any member ---------------------------- */

chain_handler_fn chain_on_version, chain_on_version_ok;
/* Answers the client of a committed update, if it waits at this node. Steals the reply. */
void chain_clients_committed(struct chain *, const struct chain_origin *, json_t *reply);
/* Tries all waiting requests again. */
void chain_clients_retry(struct chain *);
void chain_clients_free(struct chain *);

/* ---- configuration.c: members and leases ------------------------------------- */

/* Starts the task that polls and changes the configuration. */
void chain_configuration_start(struct chain *);
void chain_configuration_free(struct chain *);
void chain_on_ping(struct chain *, const struct message *);
/* Returns whether this process has a place in the chain, as far as it knows. */
bool chain_is_member(const struct chain *);
/* These return whether a member is the first or the last one. */
bool chain_is_head(const struct chain *);
bool chain_is_tail(const struct chain *);
/* Returns whether this node is a member with a copy, and the leases of earlier configurations are over. */
bool chain_may_commit(const struct chain *);
/* Returns whether it is a member with a copy, and a lease for a read that came at that time. */
bool chain_may_read(const struct chain *, int64_t came_ms);

/* ---- replica.c: this node's copy, in memory and on disk ----------------------- */

void chain_replica_load(struct chain *);
void chain_replica_free(struct chain *);
bool chain_has_copy(const struct chain *);
/* Returns the number of the last update; -1 without a copy. */
int64_t chain_replica_last(const struct chain *);
/* Stores the next update. */
void chain_replica_append(struct chain *, const struct chain_update *);
/* Applies the first pending update. */
void chain_replica_apply(struct chain *);
/* Returns whether an update of the key is pending. */
bool chain_replica_is_dirty(const struct chain *, const char *key);
/* Returns the copy as a new value, which shares its parts with the replica; null if there is none. */
json_t *chain_replica_copy(const struct chain *);
/* These replace the copy, durably: by such a value unless it is malformed, by one without any key, or by none. */
void chain_replica_install(struct chain *, json_t *copy);
void chain_replica_begin_empty(struct chain *);
void chain_replica_drop(struct chain *);

/* ---- messages.c: JSON -------------------------------------------------------- */

/* Only members send messages. */
void chain_send(struct chain *, int peer, enum chain_type, const struct chain_message *);
/* Messages and records have the same form of a struct chain_update. */
extern const struct wire_member chain_update_members[];

#endif
