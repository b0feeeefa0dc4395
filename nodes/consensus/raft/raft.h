/*
 * Raft: a log that all nodes of a cluster agree on, and a state machine that every node runs over it.
 *
 * A program describes its state machine in a struct raft_machine, keeps a struct raft in its state, and adds
 * RAFT_ROUTES to its routes. It hands its clients' requests to raft_propose() (commands, which change the state) and
 * raft_query() (queries, which only read it). Any node takes both, and forwards them to the leader.
 * nodes/consensus/lin-kv.c is an example.
 *
 * Clients get linearizable answers as long as a majority of the voters can talk to each other. All nodes of init are
 * voters, unless raft_reconfigure() or raft_administer() changes that. Time-outs adapt to the latency that the leader
 * observes, so there is nothing to configure.
 *
 * Stable storage. With --data-dir, terms, votes, the log and snapshots of the state machine are durable before anything
 * is promised on them. A node that was killed may be started again at any time. Its state machine is restored, and the
 * program has nothing to store itself.
 *
 * Without --data-dir everything is in memory, and a node that was killed is lost for good. If it is started again all
 * the same, peers that had met it before ignore it and tell it so. From then on it takes no part, and its clients get
 * error 11 (common/incarnation.h). So such a cluster works as long as a majority of the voters was never
 * killed. It is safe if every node that counts a restarted node's messages had met that node before. Nodes look for
 * each other when they start, and do not stop until they have met.
 *
 * Sources. "Raft" is the paper: Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm, extended
 * version, 2014. What goes beyond it is in Ongaro's thesis, Consensus: Bridging Theory and Practice, 2014. Comments
 * name the section: (Raft §5.2), (Raft thesis §9.6).
 *
 * README.md in this folder is a tour through the files of the implementation, in the order of the algorithm.
 */
#ifndef RAFT_H
#define RAFT_H

#include "node.h"

struct raft; /* one node's part in the cluster */

/* ---- limits -------------------------------------------------------------- */

#define RAFT_REQUESTS_MAX 16384             /* client requests in flight at one node: more are refused with error 11 */
#define RAFT_TICKETS_MAX  RAFT_REQUESTS_MAX /* another name for it */

#define RAFT_BATCH_ENTRIES 256               /* entries in one message, ... */
#define RAFT_BATCH_BYTES   ((size_t)1 << 20) /* ... of about so many bytes at most; but one entry always fits */
#define RAFT_WINDOW        4096              /* entries on their way to one follower; one batch may exceed it */
#define RAFT_STASH_MAX     256               /* messages that carry them; a follower can keep all that come too early */
#define RAFT_FORWARDS_MAX  8                 /* leaders that are asked for one request, each having refused it */

/* Applied entries are kept for followers that lag. At twice these numbers the older half is dropped from the log. */
#define RAFT_LOG_ENTRIES 2048
#define RAFT_LOG_BYTES   ((size_t)8 << 20)

/* A leader keeps more for a follower that has needed a snapshot and answers, while its log has at most these bytes. */
#define RAFT_PINNED_BYTES ((size_t)32 << 20)

#define RAFT_UNAPPLIED_BYTES ((size_t)64 << 20)  /* of the leader's log: beyond that, commands get error 11 */
#define RAFT_CHUNK_BYTES     ((size_t)256 << 10) /* of a snapshot in one message */
#define RAFT_SNAPSHOT_BYTES  ((size_t)1 << 30)   /* the largest snapshot that a follower accepts */

/*
 * Stored records are rewritten when they take FACTOR times the space of the live ones, which count as BYTES at least.
 */
#define RAFT_STORED_FACTOR 4
#define RAFT_STORED_BYTES  ((size_t)1 << 20)

/* They are also rewritten after a restart that has applied at least this many entries again. */
#define RAFT_REPLAYED_ENTRIES 64

#define RAFT_TERM_MAX ((int64_t)1 << 60) /* messages with higher terms or indices are dropped as impossible */

#define RAFT_TIMEOUT_MIN_MS 300  /* the shortest election time-out; each one is drawn from [1, 5/4) of it */
#define RAFT_TIMEOUT_MAX_MS 4000 /* the longest that latency makes it */

#define RAFT_CATCH_UP_ROUNDS 10 /* election time-outs that new voters get to catch up, if they keep answering */

#define RAFT_CLOCK_DRIFT 8 /* for leases: clocks differ in rate by less than one part in so many */

/* ---- what the program provides ------------------------------------------- */

struct raft_machine {
	/*
	 * Performs a committed command and returns the body of the reply (a new reference).
	 *
	 * Every node calls this for every command, in the same order, and most throw the reply away. So state and reply
	 * must follow from the earlier state and the command alone. The command is borrowed, and must not be kept.
	 *
	 * The body may be of type "error". Its code may be a definite one if the state is unchanged. That is also the
	 * answer to a command that no client of this program can have sent, since a faulty peer may forward one.
	 */
	json_t *(*apply)(struct node *, json_t *command);
	/* Answers a query, under the same rules, without changing the state. Only one node calls it. */
	json_t *(*query)(struct node *, json_t *query);
	/* Returns the whole state as JSON (a new reference). */
	json_t *(*snapshot)(struct node *);
	/* Replaces the whole state. The snapshot is borrowed. False if it is none; the state must then be as before. */
	bool (*restore)(struct node *, json_t *snapshot);
};

struct raft_options {
	/*
	 * How long a request may wait, in milliseconds, before it gets error 11 instead of an answer. This ends only
	 * requests that certainly were not performed: queries, and commands that no leader was asked to perform. Others
	 * wait for NODE_DEADLINE_MS, which is also the longest patience, and what 0 stands for. A slow network
	 * gets more: see raft_patience_ms().
	 */
	int64_t patience_ms;
	/*
	 * Answers queries on the strength of a lease (Raft thesis §6.4.1), without a round of messages. This is only
	 * linearizable if the nodes' monotonic clocks keep to RAFT_CLOCK_DRIFT. Without it, nothing is assumed of
	 * clocks.
	 */
	bool lease;
	/* The program lets no node run this group again after it has lost its data. Then init does not matter. */
	bool never_wiped;
};

/* ---- functions ----------------------------------------------------------- */

/*
 * Starts this node's part, in the program's start(). The options are copied. With --data-dir this restores the state
 * machine. Records that Raft has not written end the process with a message.
 *
 * The program owns the state machine. The engine borrows it until raft_free(), and never frees it.
 */
struct raft *raft_new(struct node *, const struct raft_machine *, const struct raft_options *);
/* Ends it, in the program's stop(). Requests are left unanswered. NULL is ignored. */
void raft_free(struct raft *);

/*
 * Takes a message of any type in RAFT_ROUTES. Malformed ones are dropped; one that does not come from another node of
 * the cluster gets error 10.
 */
void raft_receive(struct raft *, const struct message *);

#define RAFT_ROUTES(handler)                                                                          \
	{"raft_append", handler}, {"raft_append_ok", handler}, {"raft_forward", handler},             \
	    {"raft_forward_ok", handler}, {"raft_vote", handler}, {"raft_vote_ok", handler},          \
	    {"raft_snapshot", handler}, {"raft_snapshot_ok", handler}, {"raft_timeout_now", handler}, \
	    {"raft_life", handler}, {"raft_detour", handler}, {"raft_probe", handler},                \
	{                                                                                             \
		"raft_probe_ok", handler                                                              \
	}

/*
 * Performs a command: apply() runs on all nodes, in the same order everywhere, and its reply goes to the client.
 * Consumes the request, steals the command. Otherwise the client gets one of two errors:
 *
 *	error 11	The command has not happened and never will: no leader was found, the leader refused it, a
 *			limit was reached, or another command was committed in its place.
 *	error 0		Nobody can tell: the leader that had it was lost.
 */
void raft_propose(struct raft *, struct request *, json_t *command);

/*
 * The same for a client that may send its request again, to any node (Raft thesis §6.3). Call it in the handler of that
 * request, which it defers. If the request has a session, the command is performed once, and each copy gets its result.
 * Error 11 then only says that this copy has done nothing. client_sessions.h says how a client asks for a session, and
 * has the other errors and the limits. A request without a session is performed as by raft_propose(). The sessions are
 * a part of Raft's snapshots, so the state machine need not know of them.
 *
 * The command must not be an object with the member "raft_member", and a reply must not change after apply().
 */
void raft_propose_once(struct raft *, const struct message *, json_t *command);

/*
 * Answers the request with what query() returns. The answer is linearizable (Raft §8), though no entry is written.
 * Consumes the request, steals the query. Error 11 if it was not performed in time.
 */
void raft_query(struct raft *, struct request *, json_t *query);

/*
 * The same for a program that needs the answer itself. Call them inside a task (task.h): they wait, and return the body
 * that a client would get (a new reference), errors included. They return NULL if the node is ending.
 */
json_t *task_raft_propose(struct raft *, json_t *command);
json_t *task_raft_query(struct raft *, json_t *query);

/*
 * With --data-dir: stores a snapshot of the state machine now. It is durable before any message of this turn leaves.
 * Raft does not need this; it is for a program that tells others what it has applied. It writes the state of all groups
 * of the node. Do not call it from a function of the state machine.
 */
void raft_store_snapshot(struct raft *);

/* Returns the election time-out as it is now: at least RAFT_TIMEOUT_MIN_MS, and three round trips. */
int64_t raft_timeout_ms(const struct raft *);
/* Returns the patience of the options, or one and a half such time-outs if that is more and a client still waits. */
int64_t raft_patience_ms(const struct raft *);

/* Returns whether this node takes itself for the leader. Another node may do so, too: use it only to save work. */
bool raft_leads(const struct raft *);

/*
 * At the leader: hands leadership over to that peer, a place in the list of init, once its log is complete
 * (Raft thesis §3.10). The leader gives up after an election time-out. At other nodes, or if that peer is no voter,
 * this does nothing.
 */
void raft_transfer(struct raft *, int peer);

/*
 * For the program's describe(): the role, the term with its leader and this node's vote, the last entries, a
 * leader's indices, the state, and the configuration if the voters were ever changed.
 */
json_t *raft_describe(const struct raft *);
/* For the program's describe_timer(): the election time-out. A leader has none. */
int64_t raft_describe_timer(const struct raft *);
/* Returns a few words for a command (borrowed), as a new string. A faulty peer may have sent any value. */
typedef json_t *raft_command_text_fn(json_t *command);
/* Like raft_describe(), but without the state, and with the program's own words for its commands. */
json_t *raft_describe_consensus(const struct raft *, raft_command_text_fn *);

/* ---- changing the voters ------------------------------------------------- */

/*
 * Each node of init is a voter or a learner. Only voters count towards majorities. A learner gets the log, runs the
 * state machine and takes requests like any follower, but the others go on without it. The configuration, which says
 * who votes, is part of the log: with --data-dir it outlives restarts, and it holds until the program changes it again.
 *
 * A learner's disk may be wiped, if its later inits say so (node_is_joining()). It is then a new
 * server under the old name: it catches up as a learner, and only configurations that add it from then on count it.
 */

/*
 * At the leader: begins to make these `count` nodes the voters, and all others learners, by joint consensus (Raft §6).
 * Nodes are places in the list of init, and the array is copied. The old and the new voters need have no node in
 * common. Requests are served meanwhile, but for a while they take a majority of the old voters and one of the new. A
 * leader that is not among the new voters hands over to one of them in the end.
 *
 * Returns false, and does nothing, if this node does not lead or is about to hand over, if another change is under way,
 * or if the array is empty or has a node twice or one that does not exist.
 *
 * True does not promise the change. The leader gives it up if a learner that is to vote, or half of all new voters, is
 * silent for an election time-out or does not catch up in RAFT_CATCH_UP_ROUNDS of them. The change may also be lost
 * with the leader. To learn the outcome, ask raft_is_voter() at the leader once raft_is_reconfiguring() is false there.
 *
 * Do not call it from a function of the state machine.
 */
bool raft_reconfigure(struct raft *, const int *voters, int count);

/* Returns whether this node knows of a change of voters, and not yet of its end. */
bool raft_is_reconfiguring(const struct raft *);

/*
 * Returns whether a node, a place in the list of init, votes in the latest configuration that this node has. In the
 * midst of a change both the old and the new voters do.
 */
bool raft_is_voter(const struct raft *, int node);

/*
 * Handles an administrator's {"type": "add_member" or "remove_member", "node_id": ID} at any node. It makes that node
 * a voter or a learner, and replies once the change is committed: from then on a removed node may be wiped. If the
 * request has a session, as in raft_propose_once(), a late copy undoes nothing. Error 22: it is the last voter.
 * Error 1: there is no such node. Error 0: the change is not complete, and the request should be repeated.
 */
void raft_administer(struct raft *, const struct message *);

/*
 * The two halves of that, for a program with several groups. raft_member_change() returns the request as
 * {"node_id", "is_member"} (a new reference), with a "tag" if it has a session, or answers it with an error and returns
 * NULL. task_raft_change_member() makes such a change (borrowed) in one group, and returns like task_raft_propose().
 */
json_t *raft_member_change(struct node *, const struct message *);
json_t *task_raft_change_member(struct raft *, const json_t *change);

/* ---- several groups in one node ------------------------------------------ */

/*
 * A group is a Raft cluster of its own, with its own leader, log and state machine. raft_new() makes the only group of
 * a node. A program with several, such as one for each part of its data, uses these functions in place of raft_new(),
 * raft_receive() and raft_free(). All other functions above work on each group.
 *
 * A group's members are all nodes of init, or those that the program names. Only they get its log, and it has its own
 * voters among them. Groups know nothing of each other: there is no order between the commands of two of them.
 */
struct raft_groups;

/* A state machine as in struct raft_machine, but its functions get the `state` that was given to raft_groups_add(). */
struct raft_group_machine {
	json_t *(*apply)(void *state, json_t *command);
	json_t *(*query)(void *state, json_t *query);
	json_t *(*snapshot)(void *state);
	bool (*restore)(void *state, json_t *snapshot);
};

/* To be called in start(). With --data-dir this loads the records of all groups. */
struct raft_groups *raft_groups_new(struct node *);
/*
 * Starts this node's part in a group of all nodes, in start() or later. The name is copied, and must not be in use.
 * Messages of a group that was not added yet are dropped. With --data-dir this restores the state machine, and records
 * of groups that are never added are kept. NULL stands for the group without a name, which continues what a program
 * with raft_new() has stored.
 *
 * The program owns the machine and its state. The engine borrows them until raft_groups_free(), and never frees them.
 */
struct raft *raft_groups_add(struct raft_groups *, const char *name, const struct raft_group_machine *, void *state,
    const struct raft_options *);
/*
 * The same for a group of `count` nodes, which needs a name. The members are places in the list of init, and this node
 * is one of them. The array is copied. Each member must name the same members, whenever it starts. Other nodes know
 * nothing of the group, so the program must pass their clients' requests on to a member.
 *
 * If all members were wiped (node_is_joining(), and none is an initial member), the group begins anew with an empty
 * log. Give it a name that it has never had, because messages of the old group may still arrive.
 */
struct raft *raft_groups_add_among(struct raft_groups *, const char *name, const int *members, int count,
    const struct raft_group_machine *, void *state, const struct raft_options *);
/*
 * Ends this node's part in a group for good, and deletes its records. Waiting requests get error 11 or 0. Never add a
 * group of that name again. Do not call it from a function of a state machine.
 */
void raft_groups_remove(struct raft *);
/*
 * Returns the names of the groups that have stored records and were not added yet, as a new array. Returns NULL if no
 * earlier incarnation has stored anything. A group that has neither voted nor heard a leader has no records, unless
 * raft_store_snapshot() was called.
 */
json_t *raft_groups_stored(const struct raft_groups *);
/*
 * Returns this node's directory id: a random number above 0 that lasts exactly as long as the node's data, and so
 * without --data-dir as long as its process. It is durable before any message of this turn leaves.
 */
int64_t raft_groups_directory(struct raft_groups *);
/*
 * For a program that adds all its groups in start(), after the last one. If the node has loaded only records of
 * other groups, they are another program's: the node fails, and leaves them alone.
 */
void raft_groups_refuse_others(struct raft_groups *);
/* Takes a message of any type in RAFT_ROUTES, for whichever group it is. */
void raft_groups_receive(struct raft_groups *, const struct message *);
/* For the program's describe(): raft_describe() of each group, by name. */
json_t *raft_groups_describe(struct raft_groups *);
/* The same as a small table, with only the role, term, leader, vote and commit index. */
json_t *raft_groups_describe_roles(struct raft_groups *);
/* Ends all groups, in stop(). Requests are left unanswered. NULL is ignored. */
void raft_groups_free(struct raft_groups *);

#endif
