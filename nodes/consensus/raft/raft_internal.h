/*
 * What the modules of Raft offer each other. Programs include raft.h instead; the state is in raft_state.h.
 *
 * A `peer` is the place of another node of the cluster. An `index` is a position in the log, from 1 on.
 */
#ifndef RAFT_INTERNAL_H
#define RAFT_INTERNAL_H

#include "raft_state.h"
#include "wire.h"

/* ---- messages.c ---------------------------------------------------------- */

/* The most frequent types come first. */
enum raft_type {
	RAFT_APPEND, /* AppendEntries */
	RAFT_APPEND_OK,
	RAFT_FORWARD, /* a client request, for the leader */
	RAFT_FORWARD_OK,
	RAFT_SNAPSHOT, /* InstallSnapshot */
	RAFT_SNAPSHOT_OK,
	RAFT_TIMEOUT_NOW, /* TimeoutNow */
	RAFT_VOTE,        /* RequestVote */
	RAFT_VOTE_OK,
	RAFT_DETOUR, /* carries one of the messages before RAFT_VOTE through a third node */
	RAFT_PROBE,  /* tests a way to a follower */
	RAFT_PROBE_OK,
};

struct raft_place {
	int64_t index, term;
};

/* The tables of messages.c say which members each type has. The JSON values are borrowed. */
struct raft_message {
	int peer; /* the sender */
	int64_t term;
	int64_t at; /* when a request left, by its sender's clock; the answer brings it back. -1: it does not */

	/* RequestVote and its result. */
	bool prevote;
	bool transfer; /* the leader has asked for this election */
	bool granted;
	int64_t last_index, last_term; /* the end of the sender's log */

	/* What a leader adds to each message: see replication_stamp(). */
	int64_t round, timeout, promise;

	/* AppendEntries. */
	int64_t prev, prev_term; /* prevLogIndex and prevLogTerm */
	int64_t commit;          /* leaderCommit */
	json_t *entries;         /* each is [term, command], or [term] for a no-op */
	bool probe;              /* the leader does not know yet where the logs agree */
	bool answer;             /* it wants a result */
	json_t *reads;           /* queries that the follower may answer once it has applied last_index (read.c) */
	json_t *json;            /* on a detour: the message that it carries */

	/* Its result. */
	int64_t match;              /* the sender's log agrees with the leader's up to here; -1: it does not say */
	struct raft_place conflict; /* entries after `prev` were refused, and the logs may agree here; index -1: no */

	/* InstallSnapshot and its result. */
	int64_t index, index_term; /* lastIncludedIndex and lastIncludedTerm */
	json_t *configuration;
	int64_t offset;
	json_t *data; /* a string */
	bool done;
	int64_t sessions; /* 1: the snapshot has sessions; -1: it has none */

	/* A client request and its result. */
	int64_t id, incarnation;
	bool is_query;
	json_t *command, *tag;
	json_t *reply; /* NULL: the request was refused */

	/* Detours and probes. */
	int from, to; /* the two ends of the way */
};

/* Receives a message of one type, whose members have the right types and ranges. */
typedef void raft_handler_fn(struct raft *, const struct raft_message *);

void raft_send(struct raft *, int peer, enum raft_type, const struct raft_message *);
/* Takes a message of that peer for this group. A malformed one is dropped. */
void raft_take(struct raft *, int peer, const struct message *);
/* The members of an AppendEntries. */
extern const struct wire_member raft_append_members[];

/* ---- groups.c: the groups of a node -------------------------------------- */

/* The group of that name ("": the one without a name), or NULL. */
struct raft *raft_groups_find(const struct raft_groups *, const char *name);

/* ---- raft.c: terms, roles, turns ----------------------------------------- */

/*
 * Creates a node's part in one group. The options and members are copied; NULL stands for all nodes. groups.c fills in
 * what the group needs besides.
 */
struct raft *raft_create(struct node *, const int *members, int count, const struct raft_options *);
/* Starts it, once its records are loaded. */
void raft_begin(struct raft *);
void raft_end(struct raft *); /* frees it */

/* How many of these voters are a majority. */
int raft_quorum(const struct raft_voters *);
/*
 * The highest value that a majority of the voters has reached, where this node has `own` and a peer what of() returns.
 * In a joint configuration a majority of each half must have reached it. `own` only counts where this node is a voter.
 */
int64_t raft_quorum_value(const struct raft *, int64_t own, int64_t (*of)(const struct raft_peer *));
/* Becomes a follower in that term, which is not below the current one. `leader`: -1 if it is not known. */
void raft_follow(struct raft *, int64_t term, int leader);

/* Ends the handling of a message, request or timer: saves what must be durable, and sets the next timer. */
void raft_finish(struct raft *);
/* Makes sure that the timer runs at `due` or earlier. */
void raft_arm(struct raft *, int64_t due);
/* Leader: sends everything there is to send at the end of this turn, so that it shares messages. */
void raft_wake(struct raft *);

/* Logs one decision of the protocol, at level debug. */
void raft_trace(struct raft *, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

/* Whether that place is another member of the group. */
static inline bool
raft_is_peer(const struct raft *r, int place)
{
	return place != r->self && r->members.has[place];
}

static inline int64_t
raft_now(const struct raft *r)
{
	return node_now_ms(r->node);
}

/* ---- detour.c: ways around a cut link ------------------------------------ */

/* All ways are direct again. */
void detour_forget(struct raft *);
/* Returns whether messages to this peer go through another node now. */
bool detour_is_taken(const struct raft *, int peer);
/* Sends a message that way. Steals the body. */
void detour_send(struct raft *, int peer, json_t *body);
/* Leader: sends the probes that are due. Heartbeats set the pace, so they need no timer. */
void detour_tick(struct raft *);
/* Leader: a peer has answered in this term. */
void detour_heard(struct raft *, int peer);
raft_handler_fn detour_receive, detour_probe, detour_probe_ok;

/* ---- latency.c: time-outs that follow the network ------------------------ */

/* The answer to a message that left at `sent_ms` has come. Times that cannot be are ignored. */
void raft_round_trip(struct raft *, int64_t sent_ms);
/* The time between two heartbeats. */
int64_t raft_heartbeat_ms(const struct raft *);
/*
 * When a follower must get its next message. It counts by the time-out that it was told last, not by the current one.
 */
int64_t raft_heartbeat_due(const struct raft_peer *);

/* ---- election_timer.c: when to hold an election -------------------------- */

void election_timer_begin(struct raft *);
/* The first sign that anybody else is there starts the timer; later ones do nothing. */
void election_timer_wake(struct raft *, bool by_client);
/* Draws a new random time-out, which begins now. */
void election_timer_reset(struct raft *);
/* Does what is due: elections, prevotes, and a leader's stepping down. */
void election_timer_tick(struct raft *);
/* When election_timer_tick() has something to do next; INT64_MAX: never. */
int64_t election_timer_next(const struct raft *);
/* Whether this node must not vote now, because a leader may rely on it (Raft thesis §4.2.3 and §6.4.1). */
bool election_timer_has_promised(const struct raft *);

/* ---- election.c: candidates, votes, and the winner ----------------------- */

/* Becomes a candidate in the next term. `transferred`: the leader has asked for it, so that voters need not wait. */
void election_start(struct raft *);
/* Forgets votes and prevotes: a leader was heard, or the term is new. */
void election_forget(struct raft *);
/* Whether a log that ends with that entry is at least as up-to-date as this node's (Raft §5.4.1). */
bool election_is_up_to_date(const struct raft *, int64_t last_index, int64_t last_term);
/* Sends raft_vote to all other voters. */
void election_ask(struct raft *, bool prevote);
/* Sends raft_vote_ok. `at` is the time in the request, which the candidate measures latency by; -1: do not measure. */
void election_answer(struct raft *, int peer, bool prevote, int64_t term, bool granted, int64_t at);
raft_handler_fn election_vote, election_vote_ok;

/* ---- prevote.c: would I win? --------------------------------------------- */

/*
 * Asks for prevotes, and becomes a candidate once a majority would vote for this node. `transferred`: at once. A
 * learner that nobody needs only forgets its leader.
 */
void election_campaign(struct raft *, bool transferred);
/* Whether a majority would vote for this node in the next term. */
bool prevote_is_won(const struct raft *);
/* Becomes a candidate if it would win and the time has come. */
void prevote_stand_if_due(struct raft *);
/* A peer asks for a prevote. The end of its log is (last_index, last_term). */
void prevote_asked(struct raft *, int peer, int64_t term, int64_t last_index, int64_t last_term, int64_t at);
/* Whether a peer waits for the answer to that. */
bool prevote_is_awaited(const struct raft *);
/* Gives those answers: our promise has ended, and no leader was heard. */
void prevote_answer_late(struct raft *);

/* ---- transfer.c: handing over leadership --------------------------------- */

/* Leader: tells the peer to start an election if it is the one to take over, and has the whole log. */
void transfer_continue(struct raft *, int peer);
/* Leader: gives up if that took too long. */
void transfer_tick(struct raft *);
raft_handler_fn transfer_timeout_now;

/* ---- replication.c: a leader sends its log ------------------------------- */

/* Appends to the log (steals it; NULL: the no-op). False, for a client's command only, if too much is uncommitted. */
bool replication_propose(struct raft *, json_t *command);
/* Sends each follower what it should get now: entries, a heartbeat, a snapshot, or nothing. */
void replication_flush(struct raft *);
/* When that must be done next, at the latest; INT64_MAX at nodes that do not lead. */
int64_t replication_next(const struct raft *);
/* Adds to a message of a leader what progress_heard() wants back: term, time, heartbeat round, promise. */
void replication_stamp(struct raft *, int peer, struct raft_message *);

/* ---- progress.c: a leader learns what its followers have ----------------- */

/* Begins and ends the work of a leader. */
void progress_begin(struct raft *);
void progress_end(struct raft *);
/* Forgets all that was known of a follower, and begins to probe it. */
void progress_restart(struct raft *, int peer);
/* Takes what replication_stamp() had added and the follower has sent back. False if it is no answer to this leader. */
bool progress_heard(struct raft *, const struct raft_message *);
/* The follower has mentioned its match index in a message about something else. */
void progress_overheard(struct raft *, int peer, int64_t match_index);
raft_handler_fn progress_append_ok;

/* ---- inflights.c: what is on its way to a follower ----------------------- */

/* Whether the follower is in the state REPLICATE, and must answer before it is sent further entries. */
bool inflights_are_full(const struct raft *, const struct raft_peer *);
/* Whether half of the messages that may be on their way are. Then it is time to ask for an answer. */
bool inflights_are_half_full(const struct raft *, const struct raft_peer *);
/* Notes a message that was just sent. Its entries end before next_index. */
void inflights_add(struct raft_peer *);
/* Forgets the messages whose entries end at match_index or before. */
void inflights_release(struct raft_peer *);

/* ---- follower.c: a follower takes entries -------------------------------- */

/*
 * A message of a leader has come. True: this node follows it, and has taken note of the time-out that it announces.
 * False: its term is over, and the sender was told so.
 */
bool follower_accepts(struct raft *, const struct raft_message *);
/* Returns an answer with this node's term and a message's stamp (replication_stamp()), and no result yet. */
struct raft_message follower_echo(const struct raft *, const struct raft_message *);
/* Answers with this node's match index. */
void follower_acknowledge(struct raft *, const struct raft_message *);
/* Forgets messages that came too early. */
void follower_forget(struct raft *);
raft_handler_fn follower_append;

/* ---- commit.c: committing and applying ----------------------------------- */

/* Leader: commits what a majority has stored. */
void commit_advance(struct raft *);
/* Commits and applies entries up to `index`, which must be in the log. An index committed already is ignored. */
void commit_up_to(struct raft *, int64_t index);

/* ---- configuration.c: which nodes vote ----------------------------------- */

/* Makes a set empty. It may be zeroed, or one in use. */
void configuration_clear(const struct raft *, struct raft_voters *);
/* Adds a node to a set. False if the group has no such member, or if the set has it already. */
bool configuration_add(const struct raft *, struct raft_voters *, int node);
/* Returns the entry for C_old,new, or with c_old NULL for C_new (a new reference). */
json_t *configuration_entry(const struct raft *, const struct raft_voters *c_old, const struct raft_voters *c_new);
/* Whether an entry's `command` is a configuration. */
bool configuration_is_entry(const json_t *command);
/* Whether a leader of this cluster can have made it. Only such a configuration may get into the log. */
bool configuration_is_valid(const struct raft *, const json_t *entry);
/* Makes all members voters. */
void configuration_begin(struct raft *);
/* The log has changed: uses the latest configuration in it from now on. */
void configuration_update(struct raft *);
void configuration_end(struct raft *); /* frees it */
/* Sets the voters as of that entry, which is the base or in the log. Returns false if that configuration is joint. */
bool configuration_voters_at(const struct raft *, int64_t index, struct raft_voters *);
/* Whether the configuration in use is a C_old,new. */
bool configuration_is_joint(const struct raft *);
/* Whether this node knows that it is committed. */
bool configuration_is_committed(const struct raft *);

/* ---- identity.c: wiped nodes are new servers ----------------------------- */

/* Decides which server this node is in a new group. */
void identity_begin(struct raft *);
/* A message has come from the server with that identity. */
void identity_heard(struct raft *, int peer, int64_t identity);

/* Whether the configuration in use means the server that is at this place now. If not, that server counts nowhere. */
static inline bool
identity_is_current(const struct raft *r, int place)
{
	return r->peers[place].identity == r->membership.identities[place];
}

/* ---- membership.c: changing the voters ----------------------------------- */

/* As raft_reconfigure(), with a set that is copied. A function of the state machine may call it. */
bool membership_begin(struct raft *, const struct raft_voters *);
/* Leader: takes the next step of a change, if there is one and it is time. */
void membership_advance(struct raft *);
/* Leader: whether a committed configuration has no place for this node. */
bool membership_must_step_down(const struct raft *);
/* Drops the change whose new voters are catching up, if there is one. */
void membership_forget(struct raft *);

/* ---- administration.c: add_member and remove_member ---------------------- */

/* Whether a command with a tag is an administrator's, and not the state machine's. */
bool administration_is_command(const json_t *command);
/* As raft_sessions_apply(), for such a command. */
json_t *administration_apply(struct raft *, int64_t index, const json_t *command, const json_t *tag);

/* ---- sessions.c: each request once --------------------------------------- */

/* Performs the command of the entry at `index`, unless its tag shows it to be a copy. Returns the body of the reply. */
json_t *raft_sessions_apply(struct raft *, int64_t index, json_t *command, const json_t *tag);
/* Returns the sessions of clients and administrators as new JSON, or NULL if there are none. */
json_t *raft_sessions_snapshot(const struct raft *);
/* Replaces both the state machine's state and the sessions (NULL: none), or else neither. Both are borrowed. */
bool raft_sessions_restore(struct raft *, json_t *state, const json_t *sessions);

/* ---- safety.c: the properties of Figure 3, over all nodes of a simulation --- */

/* Each ends the process with a message if nodes contradict each other. Outside simulations they do nothing. */
void safety_check_leader(struct raft *);                                /* this node has won an election */
void safety_check_entry(struct raft *, int64_t index);                  /* this entry is new in the log */
void safety_check_snapshot(struct raft *, int64_t index, int64_t term); /* it stands for entries up to there */
void safety_check_committed(struct raft *);                             /* what was committed and has become durable */

/* ---- log.c --------------------------------------------------------------- */

int64_t log_last(const struct raft_log *); /* the last entry's index; the base if there is none */
/* The term of an entry, or of the base; -1 if the log does not reach there. */
int64_t log_term(const struct raft_log *, int64_t index);
/* An entry, which must be in the log. Valid until the log changes. */
struct raft_entry *log_at(const struct raft_log *, int64_t index);
void log_append(struct raft_log *, int64_t term, json_t *command); /* steals command */
/* Drops all entries after `last`, which is not before the base. */
void log_truncate(struct raft_log *, int64_t last);
/* Drops all entries up to `base`, which is in the log; its term is kept. */
void log_compact(struct raft_log *, int64_t base);
/* Drops everything: the log begins after that entry, with that configuration (borrowed; NULL: none). */
void log_reset(struct raft_log *, int64_t base, int64_t base_term, json_t *configuration);
/* The latest configuration up to `index`, which is the base or in the log. Borrowed; NULL if there is none. */
json_t *log_configuration(const struct raft_log *, int64_t index);
/* The last index up to `index`, which is in the log, whose term is at most `term`; base-1 if there is none. */
int64_t log_term_end(const struct raft_log *, int64_t index, int64_t term);

/* ---- storage.c: stable storage ------------------------------------------- */

/* Loads what an earlier incarnation of this node has stored, and counts this one. */
void storage_open(struct raft_groups *);
/* Gives a new group the records that were loaded before it was added. */
void storage_claim(struct raft *);
/* Resumes from the records that the group has got. */
void storage_begin(struct raft *);
/* Stores what has changed since the last call. It is durable before any message of this turn leaves. */
void storage_save(struct raft *);
/* Replaces all records of the node by those that its groups need now. */
void storage_rewrite(struct raft_groups *);
/* The last entry that may be counted as stored here: it is durable. Without a disk, the last one of the log. */
int64_t storage_synced(const struct raft *);

/* ---- snapshot.c ---------------------------------------------------------- */

/* Drops applied entries from the log if there are too many. */
void snapshot_compact(struct raft *);
/* Leader: sends the next chunk to a follower. */
void snapshot_send(struct raft *, int peer);
/* Leader: frees the snapshot if no follower needs it any more. */
void snapshot_drop(struct raft *);
raft_handler_fn snapshot_receive, snapshot_ok;

/* ---- read.c: queries without a log entry --------------------------------- */

/* Leader: a query has come. It is answered once this node is confirmed to lead. */
void read_begin(struct raft *, struct raft_request *);
/* Answers the queries that can be answered now. */
void read_confirm(struct raft *);
/* Whether no other node can lead now, going by the clocks (Raft thesis §6.4.1). */
bool read_has_lease(const struct raft *);
/* Leader, if it is a majority with that peer: the peer may answer its query of that number itself. */
void read_allow(struct raft *, int peer, int64_t id);
/* Follower: takes such permissions from a message of its leader. */
void read_allowed(struct raft *, const struct raft_message *);
/* Leads no more: forgets the permissions that were not sent. */
void read_forget(struct raft *);

/* ---- thrifty.c: few messages --------------------------------------------- */

/* Whether any two voters are a majority. */
bool thrifty_is_pair(const struct raft *);
/* Whether this node and that peer are two such voters. Then whatever the one takes from the other is committed. */
bool thrifty_is_pair_with(const struct raft *, int peer);
/* Whether the leader wants an answer from this follower now, about entries or about a round of heartbeats. */
bool thrifty_asks(const struct raft *, int peer);
/* Whether this follower lacks so many entries that they should not wait for the next heartbeat. */
bool thrifty_lags(const struct raft *, const struct raft_peer *);
/* When another follower is to be asked in place of one that has not answered; INT64_MAX: never. */
int64_t thrifty_next(const struct raft *);

/* ---- call.c: requests of the program's own tasks -------------------------- */

/* As task_raft_propose() or task_raft_query(), with a tag that may be NULL. Steals command and tag. */
json_t *raft_call(struct raft *, bool is_query, json_t *command, json_t *tag);
/* Gives a waiting task its answer. Steals body. */
void raft_call_answer(struct raft_call *, json_t *body);

/* ---- requests.c: client requests ----------------------------------------- */

#define RAFT_FENCED "this node was started again without its memory"

/* Takes a client's command or query. Steals command and tag (may be NULL). Answers with error 11 at a limit. */
void raft_request_submit(struct raft *, bool is_query, struct raft_client, json_t *command, json_t *tag);
/* Creates a request without a client. Steals command. */
struct raft_request *raft_request_new(struct raft *, bool is_query, json_t *command);
/* Sends a request that nobody has performed on its way: into the log, to the leader, or to wait for one. */
void raft_request_route(struct raft *, struct raft_request *);
void raft_request_move(struct raft *, struct raft_request *, enum request_stage);
/* Answers the client, or the peer that has forwarded the request, and frees it. Steals body. */
void raft_request_answer(struct raft *, struct raft_request *, json_t *body);
void raft_request_free(struct raft *, struct raft_request *);
/* The state machine's command in an entry's `command`. Borrowed; NULL for the no-op and configurations. */
json_t *raft_request_command(const json_t *entry);
/* The tag in an entry's `command`. Borrowed; NULL if it has none. */
json_t *raft_request_tag(const json_t *entry);
/* The leader has changed, has become known, or is lost. */
void raft_requests_reroute(struct raft *);
/* The entry at `index` was applied. `body` is the state machine's reply (stolen); NULL if it was not asked. */
void raft_requests_applied(struct raft *, int64_t index, const struct raft_entry *, json_t *body);
/* A snapshot covers entries up to `index`: nobody can tell what became of the commands proposed there. */
void raft_requests_covered(struct raft *, int64_t index);
/* This node takes no part any more: answers everybody with an error that has this text. */
void raft_requests_fail(struct raft *, const char *why);
/* Answers requests that have waited too long. */
void raft_requests_tick(struct raft *);
int64_t raft_requests_next(const struct raft *);
void raft_requests_free(struct raft *);

/* ---- forwarding.c: client requests between nodes ------------------------- */

/* Whether this node takes requests as the leader. */
bool forwarding_is_leader(const struct raft *);
/* Forwards a request to the leader, which is known. */
void forwarding_send(struct raft *, struct raft_request *);
/* Answers the peer that has forwarded request `id`. Steals body; NULL: it was not performed and never will be. */
void forwarding_answer(struct raft *, int peer, int64_t id, json_t *body);
/* The request that was forwarded under that number, or NULL. */
struct raft_request *forwarding_find(struct raft *, int64_t id);
/* This command was applied: answers the client if this node had forwarded it. `body` is borrowed. */
void forwarding_applied(struct raft *, const json_t *command, json_t *body);
/* Whether the peer that has forwarded a proposed request will answer its client without being told. */
bool forwarding_is_known(const struct raft *, const struct raft_request *);
raft_handler_fn forwarding_receive, forwarding_ok;

#endif
