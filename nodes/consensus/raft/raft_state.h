/*
 * The state of a Raft node.
 *
 * The core is the "State" box of Figure 2:
 *
 *	currentTerm, votedFor, log[]	term, voted_for, log	on all servers, persistent
 *	commitIndex, lastApplied	commit_index, last_applied	on all servers
 *	nextIndex[], matchIndex[]	peers[i].next_index, peers[i].match_index	on leaders
 *
 * Everything else serves timing, fewer messages, clients and disks. It is grouped by the modules that change it.
 * All times are in milliseconds of node_now_ms(); a field that ends in `_due` or `_until` is a point in time.
 * raft_internal.h declares what the modules offer each other.
 */
#ifndef RAFT_STATE_H
#define RAFT_STATE_H

#include <sys/queue.h>
#include <sys/tree.h>

#include "buffer.h"
#include "client_sessions.h"
#include "dedup.h"
#include "incarnation.h"
#include "raft.h"
#include "reorder.h"
#include "rtt.h"

/* ---- the log (log.c) ----------------------------------------------------- */

struct raft_entry {
	int64_t term;
	json_t *command; /* owned; see raft_request_command(), configuration.c. NULL: a term's no-op entry (Raft §8) */
	size_t bytes;    /* about what it takes in memory */
};

/*
 * Entries base+1 ... last, in a ring. Earlier ones were compacted away: their effect is in the state machine, and only
 * the term of the last of them is kept, and the last configuration among them.
 */
struct raft_log {
	struct raft_entry *ring;
	size_t first, count, capacity;
	size_t bytes;
	int64_t base, base_term;
	int64_t changed; /* the first index at which the log may differ from what storage.c has written */

	json_t *base_configuration;  /* owned; NULL: there was none up to the base */
	int64_t configuration_index; /* of the latest configuration; at most the base if that is base_configuration */
};

/* ---- voters (configuration.c, membership.c) ------------------------------ */

/* A set of nodes. */
struct raft_voters {
	bool *has; /* by place; owned */
	int count;
};

/* A change of voters that is not in the log yet, because the new ones are catching up (Raft thesis §4.2.1). */
struct raft_change {
	struct raft_voters voters;
	int round;           /* from 1 on; 0: there is no such change */
	int64_t round_ms;    /* when that round began, ... */
	int64_t round_index; /* ... and the leader's last entry then */
};

/* ---- client requests (requests.c, forwarding.c) -------------------------- */

/* Where a client request is on its way. */
enum request_stage {
	REQUEST_WAITING,   /* for a leader to be known */
	REQUEST_FORWARDED, /* to the leader, which has not answered yet */
	REQUEST_PROPOSED,  /* command: it is an entry of the log, not applied yet */
	REQUEST_READING,   /* query: it waits for the leader to be confirmed, or for entries to be applied */
	REQUEST_STAGES
};

/* Who waits for the answer at this node: a client, or a task of the program (call.c). */
struct raft_client {
	struct request *request;
	struct raft_call *call;
};

/*
 * A command or query of one of this node's clients, or one that a peer has forwarded. Always in the list of its stage.
 */
struct raft_request {
	TAILQ_ENTRY(raft_request) entry;
	enum request_stage stage;
	bool is_query;
	json_t *command;           /* owned; NULL once it is in the log */
	json_t *tag;               /* of its client's request (sessions.c); owned, may be NULL */
	struct raft_client client; /* to be answered; none if a peer has forwarded it: */
	int peer;                  /* ... this one (-1: none), ... */
	int64_t peer_id;           /* ... which knows it by this number ... */
	int64_t peer_incarnation;  /* ... in this incarnation */
	int64_t born_ms;
	int64_t id;    /* forwarded: its number, ... */
	int leader;    /* ... and to whom */
	int forwards;  /* how often it was forwarded; at most RAFT_FORWARDS_MAX */
	int64_t index; /* proposed: its entry; reading: answered once this entry is applied */
	int64_t term;  /* proposed: its entry's; forwarded: the leader's */
	int64_t round; /* reading, at a leader: answered once this round of heartbeats is confirmed */
};

TAILQ_HEAD(raft_requests, raft_request);

/* ---- what a node knows of each peer -------------------------------------- */

/* How a leader replicates to a follower. The three states are those of etcd's tracker. */
enum progress {
	PROGRESS_PROBE,     /* searching where the logs agree, with one message at a time */
	PROGRESS_REPLICATE, /* they agree: entries are sent without waiting for answers (Raft thesis §10.2.1) */
	PROGRESS_SNAPSHOT,  /* the follower needs entries that were compacted away */
};

/* The messages with entries that are on their way to a follower, oldest first. etcd calls them inflights, too. */
struct raft_inflights {
	int64_t last_index[RAFT_STASH_MAX]; /* a ring: the last entry of each */
	size_t first, count;
};

/* The way to a peer. */
struct raft_detour {
	int via;           /* messages to the peer go through this node; -1: directly */
	int64_t until;     /* at a node that does not lead: they do so until then */
	int tried;         /* leader: the node through which it has sent its last probe, ... */
	int64_t probe_due; /* ... and when it may send the next one */
	int64_t direct_ms; /* leader: when the peer last answered while it needed no detour */
};

/* The requests that one server has forwarded to us. */
struct raft_forwards {
	int64_t identity;
	struct dedup seen;
};

constexpr int RAFT_IDENTITIES_KEPT = 4; /* servers that have had the same place, whose late messages are recognised */

struct raft_peer {
	/* identity.c */
	int64_t identity; /* of the server whose message came last from this place; all below is about that server */

	/* election.c, prevote.c: as a voter */
	bool vote_granted;             /* it votes for us in the term in which we are a candidate */
	bool prevote_granted;          /* it would vote for us in the next term */
	bool prevote_waits;            /* it has asked for our prevote, and is answered when our promise ends */
	bool has_answered;             /* a request for a prevote, since a leader was heard or the term began */
	int64_t last_index, last_term; /* the end of its log when it answered */

	/* replication.c, progress.c: as our follower */
	enum progress progress;
	int64_t next_index;      /* of the next entry to send to it */
	int64_t match_index;     /* of the highest entry known to be replicated on it */
	bool paused;             /* PROBE: a message is on its way */
	int64_t sent_ms;         /* when the last message left, ... */
	int64_t told_timeout_ms; /* ... and the election time-out that it announced */
	bool must_send;          /* it waits for what we have for it: not to be put off until the heartbeat */
	int64_t moved_ms;        /* when match_index last moved, or entries were sent while none were on their way */
	int64_t heard_ms;        /* when it last answered in this term */
	bool pins_log;           /* it has answered while it needed a snapshot: snapshot.c keeps its next entries */

	/* inflights.c */
	struct raft_inflights inflights; /* REPLICATE */

	/* read.c */
	int64_t round_sent, round_acked; /* the last heartbeat round it was asked to confirm, and did */
	int64_t lease_until;             /* it votes for nobody else before that */
	json_t *reads;                   /* numbers of its queries that it may answer itself; owned, may be NULL */

	/* thrifty.c */
	int64_t asked_index;   /* the last entry it had been sent when it was last asked to answer, ... */
	int64_t asked_ms;      /* ... and since when it owes an answer about entries */
	int64_t unanswered_ms; /* when the oldest unanswered message left; INT64_MAX: none */

	/* snapshot.c */
	size_t snapshot_offset; /* of the chunk on its way */

	/* forwarding.c */
	struct raft_forwards forwards[RAFT_IDENTITIES_KEPT]; /* the most recently used first */

	/* detour.c */
	struct raft_detour detour;
};

/* ---- limits -------------------------------------------------------------- */

/* The limits of raft.h as variables, so that tests and --small-limits can make them small. */
struct raft_limits {
	size_t requests, log_entries, log_bytes, unapplied_bytes, chunk_bytes, stash, stored_bytes;
	size_t batch_entries, batch_bytes;
	int64_t window;
	bool patient; /* hold no elections but those that a test asks for */
};

/* ---- stable storage (storage.c) ------------------------------------------ */

struct raft_storage {
	int64_t start_term;     /* the term in which this incarnation began */
	int64_t term;           /* as stored */
	int voted_for;          /* as stored */
	int64_t promise_ms;     /* the longest promise not to vote that was ever given, rounded up */
	int64_t snapshot_index; /* of the stored snapshot */
	int64_t loaded_index;   /* the last entry that this incarnation found at its start */
	int64_t written;        /* the last entry that was written; it is durable ... */
	uint64_t syncs;         /* ... as soon as the node has done more syncs than these; ... */
	int64_t synced;         /* ... until then only entries up to here are */
};

/* ---- the node ------------------------------------------------------------ */

enum role { ROLE_FOLLOWER, ROLE_PRE_CANDIDATE, ROLE_CANDIDATE, ROLE_LEADER };

/* raft.c: the timer, and the end of a turn. */
struct raft_turn {
	uint64_t timer;
	int64_t timer_due;
	uint64_t flush; /* the timer that runs replication_flush() at the end of this turn; 0: none */
};

/* election_timer.c, prevote.c: when this node stands for election, and when it may vote. */
struct raft_election {
	bool awake;            /* a request or message has come since the start */
	int64_t due;           /* when this node may become a candidate */
	int64_t prevote_due;   /* when it asks for prevotes, or asks again */
	int64_t promise_until; /* before this it votes for nobody else than its leader */
	bool gave_way;         /* to another node that asked for prevotes, since a leader was heard or the term began */
	bool is_needed; /* since then, a node that counts on our vote has asked for it with a log that is behind */
	int rounds;     /* since then, how often this node has asked for prevotes */
};

/* transfer.c: handing over leadership. */
struct raft_handover {
	int to;         /* leader: hands over to this peer; -1: none */
	int64_t end;    /* ... and gives up then */
	bool was_tried; /* leader: it tried to in this term, so its lease no longer counts */
	bool is_asked;  /* candidate: the leader has asked for this election */
};

/* configuration.c, membership.c: which nodes vote. */
struct raft_membership {
	json_t *configuration;           /* the latest one in the log; owned. NULL: there is none, and all nodes vote */
	struct raft_voters c_old, c_new; /* the same, decoded; c_old is empty unless the configuration is joint */
	int64_t *identities;             /* by place: the server that it means; owned */
	struct raft_change change;       /* leader */
};

/* follower.c: how far this node's log is its leader's. */
struct raft_follower {
	int64_t match_index;  /* our log is that of this term's leader up to here; 0: not known yet */
	struct reorder stash; /* messages that came before those they continue */
	int64_t gap_since;    /* since when entries before those are missing; 0: none are */
};

/* snapshot.c: a snapshot on its way, as text. */
struct raft_snapshot {
	struct buffer text;
	int64_t index, term; /* of the last entry that it stands for */
	bool has_sessions;   /* the text is [state, sessions], and not the state alone */
};

/* read.c: a leader's rounds of heartbeats. */
struct raft_rounds {
	int64_t last;
	bool is_open; /* nothing of the last one was sent yet, so further queries can join it */
};

/* requests.c, forwarding.c: the requests that wait at this node. */
struct raft_clients {
	struct raft_requests requests[REQUEST_STAGES];
	size_t count;
	int64_t incarnation;  /* tells the requests of this process from those of an earlier one */
	int64_t next_forward; /* the number of the last forwarded request */
};

struct raft {
	/* These do not change once groups.c has set them. */
	struct node *node;
	struct raft_groups *groups; /* which own it */
	RB_ENTRY(raft) entry;
	char *name;    /* "": it has none */
	uint64_t hash; /* of the name; 0: it has none */
	const struct raft_group_machine *machine;
	void *state;                             /* of the machine */
	const struct raft_machine *only_machine; /* raft_new(): what `machine` calls */
	struct raft_options options;
	struct raft_limits limits;
	int count, self;                      /* nodes are named by their place in the list of init */
	struct raft_voters members;           /* the nodes that get the log */
	struct incarnations *incarnations;    /* those of `groups`, or if the program has named the members: */
	struct incarnations own_incarnations; /* ... these */

	/* Figure 2. */
	enum role role;
	int64_t term;
	int voted_for; /* in this term; -1: nobody */
	int leader;    /* of this term; -1: not known */
	struct raft_log log;
	int64_t commit_index, last_applied;
	struct raft_peer *peers; /* by place; this node's own has only its identity */

	/* Each of these belongs to the modules that its struct names. */
	struct raft_turn turn;
	struct raft_election election;
	struct raft_handover handover;
	struct raft_membership membership;
	struct raft_follower follower;
	struct raft_snapshot outgoing; /* leader: without a text there is none */
	struct raft_snapshot incoming; /* follower: the chunks that have come so far */
	struct raft_rounds rounds;
	struct raft_clients clients;
	struct raft_storage storage;
	struct client_sessions *sessions;
	struct client_sessions *administrators; /* apart, so that busy clients cannot make their sessions expire */

	struct rtt latency;        /* latency.c */
	int64_t leader_timeout_ms; /* latency.c: the election time-out that the leader has announced; 0: none */
	int64_t urgent_index;      /* replication.c, leader: clients wait for entries up to here to be committed */
	int64_t checked_index;     /* safety.c: committed entries were compared with the other nodes' up to here */
};

/* ---- the groups of a node (groups.c) ------------------------------------- */

RB_HEAD(raft_tree, raft);
RB_PROTOTYPE(raft_tree, raft, entry, by_name)

struct raft_groups {
	struct node *node;
	struct raft_tree tree;            /* by name */
	bool is_single;                   /* made by raft_new(): there will be no others */
	int64_t incarnation;              /* the same for each group */
	int64_t identity;                 /* identity.c: this node's, if it was wiped; otherwise 0 */
	struct incarnations incarnations; /* of the groups of all nodes */

	/* storage.c */
	bool durable;
	int64_t directory; /* raft_groups_directory(); 0: nobody has asked for it yet */
	int64_t starts;    /* how often this node was started, this time included */
	json_t *unclaimed; /* arrays of records, by name, of groups that were not added yet; owned */
	bool has_claimed;  /* a group has found records of its own among them */
};

#endif
