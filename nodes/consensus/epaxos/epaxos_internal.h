/*
 * The state of Egalitarian Paxos, its messages, and what its files call of each other.
 *
 * Every node is a replica, and owns a row of instances: R.1, R.2, and so on. It puts a command into its next instance,
 * and is then the command leader. Each instance is a consensus of its own on a value: a command with its dependencies,
 * or a no-op. Ballot 0 belongs to the owner, and a later ballot b to replica b mod n.
 *
 * Of n replicas a majority is n / 2 + 1, rounded down. A fast quorum is n - 1 replicas with the owner among them, and
 * at least a majority. Why that works, for every n:
 *
 * Agreement: an instance commits one value. On the slow path that is Paxos: a majority accepts the value in one ballot,
 * and a later ballot takes the value that a majority reports with the highest accepted ballot. On the fast path all
 * replicas but at most one have pre-accepted the owner's dependencies unchanged. A recovery that finds nothing accepted
 * or committed counts the owner, and those of its majority that report this. If they are a majority, it proposes the
 * same value. Otherwise it proposes a no-op. Then two replicas of its majority have not pre-accepted the value, or one
 * has not and the owner has answered without having committed. All of these have left ballot 0, so the fast path has
 * not succeeded and never will.
 *
 * Visibility: of two committed commands that interfere, at least one depends on the other. The dependencies of a
 * command include what a majority answered when it pre-accepted the command. That holds on both paths, and for the
 * value that a recovery counts. The two majorities share a replica. It saw one command first, and named it in its
 * answer to the second.
 *
 * So all replicas have the same graph, in which interfering commands are joined by an edge. execution.c makes an order
 * of it.
 *
 *	epaxos_pre_accept	owner to all	phase 1: my command, and the dependencies that I know	acceptor.c
 *	epaxos_pre_accept_ok	in answer	those, and the ones that I know				leader.c
 *	epaxos_accept		leader to all	phase 2: accept this value in my ballot			acceptor.c
 *	epaxos_accept_ok	in answer	I have							leader.c
 *	epaxos_commit		leader to all	this is the value; also the answer to a late request	acceptor.c
 *	epaxos_prepare		any to all	explicit prepare: join my ballot			acceptor.c
 *	epaxos_prepare_ok	in answer	I do, and this is what I have				recovery.c
 *	epaxos_fetch		any to one	I have these commits, and lack others			catch_up.c
 *	epaxos_missed		in answer	here they are, or a snapshot				catch_up.c
 *	epaxos_life		any to any	this is my incarnation					incarnation.h
 *
 * Arguments are borrowed unless it says otherwise.
 */
#ifndef EPAXOS_INTERNAL_H
#define EPAXOS_INTERNAL_H

#include <sys/queue.h>

#include <assert.h>

#include "epaxos.h"
#include "incarnation.h"
#include "record_log.h"
#include "rtt.h"
#include "wire.h"

/* ---- values -------------------------------------------------------------- */

/* Names an instance: the paper's L.i. */
struct epaxos_id {
	int replica;
	int64_t index; /* from 1 */
};

/* An index for each row. It stands for the instances up to these. */
struct epaxos_vector {
	int64_t at[EPAXOS_NODES_MAX];
};

struct epaxos_command {
	json_t *json; /* the whole of it, which owns the other members; NULL: there is no command */
	const char *key;
	json_t *operation;
	int64_t room; /* bytes by which it may make its register grow; -1: it only reads */
};

/* What an instance agrees on. The command depends on all instances within `deps` whose commands interfere with it. */
struct epaxos_value {
	struct epaxos_command command; /* none: a no-op, which interferes with nothing */
	struct epaxos_vector deps;
};

enum epaxos_status {
	EPAXOS_NOT_SEEN,
	EPAXOS_PRE_ACCEPTED,
	EPAXOS_ACCEPTED,
	EPAXOS_COMMITTED,
	EPAXOS_EXECUTED,
};

/* ---- messages ------------------------------------------------------------ */

/* The most frequent types come first. */
enum epaxos_type {
	EPAXOS_PRE_ACCEPT,
	EPAXOS_PRE_ACCEPT_OK,
	EPAXOS_COMMIT,
	EPAXOS_ACCEPT,
	EPAXOS_ACCEPT_OK,
	EPAXOS_PREPARE,
	EPAXOS_PREPARE_OK,
	EPAXOS_FETCH,
	EPAXOS_MISSED,
};

/* messages.c says which members each type has. */
struct epaxos_message {
	int peer;
	int64_t sent_ms; /* of a request, by its sender's clock; the answer brings it back */

	/* A report: what the sender has of one instance. */
	struct epaxos_id id;
	int64_t ballot;
	struct epaxos_value value;
	enum epaxos_status status;
	int64_t accepted_ballot;
	bool unchanged;

	struct epaxos_vector committed; /* how far the sender has each row without a gap */
	json_t *commits;                /* an array, whose items are as in an epaxos_commit */
	json_t *snapshot;               /* in its place, if they are forgotten */
};

typedef void epaxos_handler_fn(struct epaxos *, const struct epaxos_message *);

/* The state of a replica that has executed all instances within `executed`, and some beyond. */
struct epaxos_snapshot {
	struct epaxos_vector executed;
	json_t *beyond; /* an array of those, each as in an epaxos_commit */
	json_t *registers;
};

/* ---- state --------------------------------------------------------------- */

/* The phase that this replica runs for an instance, as the leader of the instance's ballot. */
struct epaxos_round {
	enum epaxos_type phase; /* its request: EPAXOS_PRE_ACCEPT, EPAXOS_ACCEPT or EPAXOS_PREPARE */
	bool answered[EPAXOS_NODES_MAX];
	int answers;
	int unchanged; /* replicas that are known to have pre-accepted the owner's dependencies, with the owner */
	struct epaxos_value value; /* phase 1: the union of the answers. Prepare: the best value so far */
	int64_t accepted_ballot;   /* prepare: the highest that was reported; -1: none */
	int64_t slow_ms;           /* phase 1, once a majority has answered: when to stop waiting for a fast quorum */
	int64_t sent_ms;
	int repeats;
};

/* What Tarjan's algorithm notes about an instance. */
struct epaxos_visit {
	int64_t number, lowlink;
	struct epaxos_id last;          /* the last instance that was looked at for an edge */
	struct epaxos_instance *caller; /* from which the search came here */
	struct epaxos_instance *below;  /* on the stack */
};

struct epaxos_instance {
	struct epaxos_id id;

	/* These are stored. */
	enum epaxos_status status;
	int64_t ballot;          /* that the replica has joined: it takes part in no lower one */
	int64_t accepted_ballot; /* in which it has accepted its value. Joining a ballot does not change it */
	/* The owner's command, if the replica has seen it. It stays when a no-op is accepted, which may still lose. */
	struct epaxos_command command;
	bool is_noop;
	struct epaxos_vector deps;
	bool unchanged; /* it is pre-accepted, with the dependencies that the owner proposed */

	int64_t changed_ms;
	struct epaxos_round *round; /* NULL: this replica does not lead `ballot` */
	struct request *client;     /* at the owner; may be NULL */
	struct epaxos_visit visit;
};

/* A request that has no instance yet. */
struct epaxos_waiting {
	TAILQ_ENTRY(epaxos_waiting) link;
	struct request *client;
	struct epaxos_command command;
};

struct epaxos {
	struct node *node;
	int self, count; /* this replica's index, and n */
	struct record_log records;
	struct incarnations incarnations;

	/* The paper's cmds: for each row a ring of the instances after `forgotten`, up to executed + span. */
	struct epaxos_instance **cmds;
	struct epaxos_vector forgotten; /* executed, and no longer in memory */
	struct epaxos_vector executed;  /* without a gap */
	struct epaxos_vector known;     /* to exist */
	int64_t keep;                   /* how far `forgotten` stays behind `executed` */
	int64_t window;                 /* EPAXOS_WINDOW, or less: see node_limit() */
	int64_t span;                   /* more than that, for a replica that is a little behind the owner */

	/* Execution. */
	bool learned;   /* of a command or a commit, since it last tried */
	int64_t visits; /* the last number that Tarjan's algorithm has given out */
	epaxos_apply_fn *apply;
	json_t *registers; /* {key: [version, value]} */
	int64_t bytes;     /* of their keys and values */

	TAILQ_HEAD(, epaxos_waiting)
	waiting;
	size_t waiting_count;

	/* Time-outs. */
	uint64_t timer; /* 0 while all known instances are executed */
	struct rtt round_trips;
	int last_heard; /* the peer whose message came last */
	int fetch_peer; /* the one that was asked last */
	int64_t fetched_ms;
	int fetches; /* in a row that have brought nothing */

	/* How many instances this process has committed as their leader, for people. */
	int64_t fast_commits, slow_commits, recoveries;
};

/* ---- epaxos.c ------------------------------------------------------------ */

int epaxos_majority(const struct epaxos *);
int epaxos_fast_quorum(const struct epaxos *);
/* Returns how long to wait for the answer to a request that has been repeated so often, in milliseconds. */
int64_t epaxos_timeout(const struct epaxos *, int repeats);
/* Ends each event: executes what can be executed, proposes what can be proposed, and sets the timer. */
void epaxos_advance(struct epaxos *);

/* ---- instances.c --------------------------------------------------------- */

/* Returns an instance, or NULL if it is not in memory. */
struct epaxos_instance *epaxos_find(const struct epaxos *, struct epaxos_id);
/* The same for one that is known to exist: makes it if need be. NULL if it is forgotten, or beyond the ring. */
struct epaxos_instance *epaxos_instance(struct epaxos *, struct epaxos_id);
/* Returns the highest index of a row that can be in memory. */
int64_t epaxos_top(const struct epaxos *, int replica);
/* Steps `id`, which begins as {}, to the next instance beyond `executed` that is in memory. Returns it, or NULL. */
struct epaxos_instance *epaxos_next_open(const struct epaxos *, struct epaxos_id *);
/* Frees a row's instances up to an index, which count as executed from now on. */
void epaxos_forget(struct epaxos *, int replica, int64_t index);
/* Moves `executed` as far as there is no gap, and forgets what is more than `keep` behind. */
void epaxos_truncate(struct epaxos *);

/* Returns the value of an instance, which lends its command. */
struct epaxos_value epaxos_value(const struct epaxos_instance *);
/* Gives an instance a status and a value, in memory. */
void epaxos_put(struct epaxos *, struct epaxos_instance *, enum epaxos_status, const struct epaxos_value *);
/* Replaces a command that is owned by a reference to another. */
void epaxos_keep_command(struct epaxos_command *, const struct epaxos_command *);

bool epaxos_interfere(const struct epaxos_command *, const struct epaxos_command *);
/* Returns whether an instance has a command that interferes with this one, and is not committed as a no-op. */
bool epaxos_conflicts(const struct epaxos_instance *, const struct epaxos_command *);
/* Raises a value's dependencies to cover every instance but `id` that this replica knows to conflict with it. */
void epaxos_add_conflicts(const struct epaxos *, struct epaxos_id id, struct epaxos_value *);
/* Raises a vector to cover another. */
void epaxos_unite(const struct epaxos *, struct epaxos_vector *, const struct epaxos_vector *);
bool epaxos_covers(const struct epaxos *, const struct epaxos_vector *, const struct epaxos_vector *);

/* ---- acceptor.c ---------------------------------------------------------- */

/* Each changes an instance that is not committed, durably. */
void epaxos_pre_accept(struct epaxos *, struct epaxos_instance *, const struct epaxos_value *proposed);
void epaxos_join(struct epaxos *, struct epaxos_instance *, int64_t ballot);
void epaxos_accept(struct epaxos *, struct epaxos_instance *, int64_t ballot, const struct epaxos_value *);
void epaxos_commit(struct epaxos *, struct epaxos_instance *, const struct epaxos_value *);
epaxos_handler_fn epaxos_on_pre_accept, epaxos_on_accept, epaxos_on_prepare, epaxos_on_commit;

/* ---- leader.c ------------------------------------------------------------ */

/* Begins a phase in the instance's ballot: asks all peers, and counts this replica's answer. */
void epaxos_begin_round(struct epaxos *, struct epaxos_instance *, enum epaxos_type phase);
/* Ends the instance's round, if it has one. */
void epaxos_end_round(struct epaxos_instance *);
/* Counts an answer, and returns its instance. Returns NULL if no round in that phase and ballot waits for it. */
struct epaxos_instance *epaxos_count_answer(struct epaxos *, const struct epaxos_message *, enum epaxos_type phase);

/* Runs phase 1 for a command in this replica's next instance, which must be within its window. */
void epaxos_propose(struct epaxos *, struct request *client, const struct epaxos_command *);
/* Runs phase 2 in the instance's ballot. The value may be that of its round. */
void epaxos_begin_accept(struct epaxos *, struct epaxos_instance *, const struct epaxos_value *);
epaxos_handler_fn epaxos_on_pre_accept_ok, epaxos_on_accept_ok;
/* Asks again who has not answered, and gives up waiting for fast quorums. */
void epaxos_leader_tick(struct epaxos *);

/* ---- recovery.c ---------------------------------------------------------- */

epaxos_handler_fn epaxos_on_prepare_ok;
/* Takes over instances that have made no progress. */
void epaxos_recovery_tick(struct epaxos *);

/* ---- execution.c --------------------------------------------------------- */

/* Executes all committed instances whose dependencies allow it. May free executed instances. */
void epaxos_execute(struct epaxos *);

/* ---- registers.c --------------------------------------------------------- */

/* Returns how many changes a key's register has had. */
int64_t epaxos_version(const struct epaxos *, const char *key);
/* Performs a command. Returns the body of the reply (a new reference). */
json_t *epaxos_perform(struct epaxos *, const struct epaxos_command *);
/* Returns whether a value has the form of `registers`. */
bool epaxos_are_registers(json_t *);
/* Takes those of another replica's registers that have a higher version. */
void epaxos_merge_registers(struct epaxos *, json_t *registers);
/* Returns {key: value} (a new reference). */
json_t *epaxos_describe_registers(const struct epaxos *);

/* ---- clients.c ----------------------------------------------------------- */

/* Proposes the waiting commands that need not be held back. */
void epaxos_propose_waiting(struct epaxos *);
/* Ends the request of an instance that is executed, if it has one: with a result (stolen), or without one (NULL). */
void epaxos_finish_request(struct epaxos *, struct epaxos_instance *, json_t *result);
void epaxos_free_waiting(struct epaxos *);

/* ---- catch_up.c ---------------------------------------------------------- */

epaxos_handler_fn epaxos_on_fetch, epaxos_on_missed;
/* Merges a snapshot into the state, in memory. */
void epaxos_merge_snapshot(struct epaxos *, const struct epaxos_snapshot *);
/* Asks a peer for commits that are overdue. */
void epaxos_catch_up_tick(struct epaxos *);

/* ---- messages.c ---------------------------------------------------------- */

/* Sends a message, with the members of its type and the incarnations. */
void epaxos_send(struct epaxos *, int peer, enum epaxos_type, const struct epaxos_message *);

/* ---- forms.c: the JSON that messages and records share ------------------- */

extern const char *const epaxos_status_names[];
extern const struct wire_codec epaxos_vector_codec;
extern const struct wire_member epaxos_command_members[];
/* These forms are parts of a struct epaxos_message. Each includes the one before. */
extern const struct wire_member epaxos_id_members[], epaxos_value_members[], epaxos_report_members[];

/* Returns what this replica has of an instance, which lends its command. */
struct epaxos_message epaxos_report(const struct epaxos_instance *);
/* Each returns a new reference. */
json_t *epaxos_encode(const struct epaxos *, const struct wire_member *form, const struct epaxos_instance *);
json_t *epaxos_encode_snapshot(const struct epaxos *);
/* Each returns false if the JSON, which may be NULL, is malformed. What it fills in borrows from the JSON. */
bool epaxos_decode(const struct epaxos *, const struct wire_member *form, json_t *, struct epaxos_message *);
bool epaxos_decode_snapshot(const struct epaxos *, json_t *, struct epaxos_snapshot *);

/* ---- records.c ----------------------------------------------------------- */

/* Each stores a change that the state has already, before any message of this turn leaves. */
void epaxos_store_instance(struct epaxos *, const struct epaxos_instance *);
void epaxos_store_snapshot(struct epaxos *);
/* Takes up what an earlier process has stored. */
void epaxos_load(struct epaxos *);

/* ---- safety.c ------------------------------------------------------------ */

/* In a simulation each ends the run if another replica disagrees: on the value of a committed instance, ... */
void epaxos_claim_value(const struct epaxos *, const struct epaxos_instance *);
/* ... or on the version of the register that it is about to be executed on. */
void epaxos_claim_order(const struct epaxos *, const struct epaxos_instance *);
/* The ballot of an open instance never falls, not even in a restart. */
void epaxos_claim_ballot(const struct epaxos *, const struct epaxos_instance *);

#endif
