/*
 * The state of Zab, its messages, and what its files call of each other.
 *
 * Why it works. Each leader has an epoch, and goes through three phases with a majority of the nodes.
 *
 * 1. Discovery. They promise to follow no leader of this or an earlier epoch but this one, and say how recent their
 *    histories are. So an epoch has one leader, and earlier leaders can commit nothing more. The leader goes on only if
 *    its own history is the most recent. A committed transaction is in the history of a majority, so the leader has it.
 * 2. Synchronization. They replace their histories by the leader's. In the same step they store its epoch as their
 *    current one, which makes that history more recent than any from before. Then the leader commits all of it.
 * 3. Broadcast. Only now does the leader propose anything new, so it knows all that comes before.
 *
 *	looking		any to all		I have no leader; my history is so recent	election.c
 *	leading		in answer		follow me
 *	follower_info	follower to leader	the last epoch that I have accepted (CEPOCH)	follower.c, leader.c
 *	new_epoch	leader to follower	accept this one (NEWEPOCH)
 *	ack_epoch	follower to leader	I do; my history is so recent (ACK-E)
 *	new_leader	leader to follower	make this your history (NEWLEADER)
 *	ack		follower to leader	I have stored all up to this zxid (ACK-LD, ACK)
 *	propose		leader to follower	append these transactions (PROPOSE)
 *	commit		leader to follower	deliver all up to this zxid (COMMIT-LD, COMMIT)
 *	ping		leader to follower	the same, and answer with an ack
 *	request		follower to leader	prepare these
 *
 * The paper assumes a TCP connection between the leader and each follower. Here a link takes its place. The follower
 * gives each link a higher number than the one before, and all messages but the first two carry that number. So no
 * message of an old link has any effect. Within a link, lost messages are repeated, and early ones wait for their turn.
 */
#ifndef ZAB_INTERNAL_H
#define ZAB_INTERNAL_H

#include <assert.h>

#include "record_log.h"
#include "reorder.h"
#include "wire.h"
#include "zab.h"

constexpr int ZAB_TICK_MS = 250;   /* between two pings, and between two repeats of a message of the first phases */
constexpr int ZAB_RESEND_MS = 600; /* proposals and requests are sent again after so long without an acknowledgement */
constexpr int ZAB_SILENCE_MS = 1500; /* a link ends after so long without a message */
constexpr int ZAB_EARLY_MAX = 256;   /* messages of a link that wait for an earlier one */
constexpr int ZAB_BATCH_MAX = 64;    /* transactions or requests in one message */
constexpr int64_t ZAB_EPOCH_MAX = ORDINAL_MAX / ZAB_EPOCH_SIZE - 2;

/* ---- messages ------------------------------------------------------------ */

/* The most frequent types come first. */
enum zab_type {
	ZAB_ACK,
	ZAB_PROPOSE,
	ZAB_COMMIT,
	ZAB_PING,
	ZAB_REQUEST,
	ZAB_LOOKING,
	ZAB_LEADING,
	ZAB_FOLLOWER_INFO,
	ZAB_NEW_EPOCH,
	ZAB_ACK_EPOCH,
	ZAB_NEW_LEADER,
};

/* How recent a history is: by the epoch of its last leader, and then by its length. */
struct zab_recency {
	int64_t current_epoch, last_zxid;
};

/* The end of a history, which replaces all that comes after a committed transaction. It is also a record. */
struct zab_tail {
	int64_t epoch;    /* of the leader whose history it is */
	int64_t after;    /* the zxid of that transaction; 0: none */
	json_t *snapshot; /* the state after it; NULL: the receiver has it */
	json_t *entries;  /* [[zxid, transaction], ...] */
};

/* messages.c says which members each type has. */
struct zab_message {
	int from;
	json_t *body;
	int64_t link;

	int64_t accepted_epoch;
	struct zab_recency recency;
	bool is_promise;   /* the follower had accepted only lower epochs before this link */
	int64_t delivered; /* it needs nothing up to this zxid */
	struct zab_tail tail;

	int64_t zxid;
	json_t *requests;
	int64_t number; /* of the first of them, from 0 in each link. In a commit or ping: of the next one expected */
};

typedef void zab_handler_fn(struct zab *, const struct zab_message *);

/* ---- state --------------------------------------------------------------- */

enum zab_role { ROLE_LOOKING, ROLE_FOLLOWING, ROLE_LEADING };

/* How far a leader has come, or a link. Discovery has two steps. */
enum zab_phase { PHASE_ASK_EPOCH, PHASE_ACCEPT_EPOCH, PHASE_SYNCHRONIZATION, PHASE_BROADCAST };

/* The last transactions: all that are not delivered, and some before them for followers that lag. */
struct zab_history {
	json_t *entries;   /* [[zxid, transaction], ...] */
	int64_t before;    /* the zxid before the first entry */
	int64_t delivered; /* the zxid of the last delivered transaction; at least `before` */
};

/* What a looking node has heard of another one. */
struct zab_candidate {
	int64_t heard_ms; /* -1: nothing */
	struct zab_recency recency;
};

/* A follower's end of its link. */
struct zab_link {
	int leader;
	int64_t number;
	bool is_promise;      /* as in the message */
	int64_t committed;    /* the highest zxid that the leader has committed */
	struct reorder early; /* proposals */
	json_t *requests;     /* that the leader has not acknowledged */
	int64_t taken;        /* the number of the first of them */
	int64_t waiting_ms;   /* when they were last sent, or the leader last acknowledged one */
};

/* The leader's end. */
struct zab_follower {
	int64_t link;         /* the number of its last one; 0: it has had none with this leader */
	enum zab_phase phase; /* for which it is ready. PHASE_ASK_EPOCH: the link is closed */
	int64_t heard_ms;
	int64_t accepted_epoch;
	bool has_promised;
	int64_t delivered;    /* as in ack_epoch */
	int64_t acked;        /* it has stored the history up to this zxid */
	int64_t waiting_ms;   /* when the rest was last sent, or `acked` last grew */
	int64_t taken;        /* the number of its next request */
	struct reorder early; /* requests */
};

struct zab {
	struct node *node;
	struct zab_program program;
	struct record_log records;
	uint64_t timer;

	/* On the disk. */
	int64_t accepted_epoch; /* the paper's f.p */
	int64_t current_epoch;  /* the paper's f.a */
	struct zab_history history;

	enum zab_role role;
	enum zab_phase phase;
	int64_t since_ms; /* when it began to look or to lead, or last heard of its leader */
	int64_t links;    /* the number of this node's last link */

	struct zab_candidate *candidates; /* by node, while it is looking */
	struct zab_link link;             /* while it is following */
	struct zab_follower *followers;   /* by node, while it is leading */
};

/* ---- election.c ---------------------------------------------------------- */

/* Gives up the present role, and looks for a leader. The reason goes to the log. */
void zab_look(struct zab *, const char *reason);
bool zab_is_quorum(const struct zab *, int count);
bool zab_is_more_recent(struct zab_recency, struct zab_recency than);
void zab_send_looking(struct zab *);
zab_handler_fn zab_on_looking, zab_on_leading;
/* Takes note of a node that has no established leader. Only for a looking node, which may stop looking. */
void zab_note_candidate(struct zab *, const struct zab_message *);
void zab_looking_tick(struct zab *);

/* ---- follower.c ---------------------------------------------------------- */

void zab_follow(struct zab *, int leader);
zab_handler_fn zab_on_new_epoch, zab_on_new_leader, zab_on_propose, zab_on_commit, zab_on_ping;
/* Sends a request (stolen) to the leader. */
void zab_forward(struct zab *, json_t *request);
void zab_following_tick(struct zab *);
void zab_close_link(struct zab_link *);

/* ---- leader.c ------------------------------------------------------------ */

void zab_lead(struct zab *);
zab_handler_fn zab_on_follower_info, zab_on_ack_epoch, zab_on_ack, zab_on_request;
/* Prepares a request (borrowed), and proposes its transaction. */
void zab_broadcast(struct zab *, json_t *request);
void zab_leading_tick(struct zab *);
/* Closes a link for good: it would take its requests a second time. */
void zab_drop_follower(struct zab_follower *);

/* ---- history.c ----------------------------------------------------------- */

int64_t zab_zxid_of(const json_t *entry);
int64_t zab_last_zxid(const struct zab *);
struct zab_recency zab_recency(const struct zab *);
/* Returns whether a value is an array of entries whose zxids rise, and are above `after`. */
bool zab_are_entries(const json_t *, int64_t after);
/* Returns a new array of at most `limit` entries that follow a zxid, which must be at least history.before. */
json_t *zab_entries_after(const struct zab *, int64_t zxid, size_t limit);
/* Returns what a node needs that has delivered up to this zxid. Release its snapshot and its entries. */
struct zab_tail zab_tail_after(const struct zab *, int64_t delivered);

/* These change what is on the disk, before any message of this turn leaves. */
void zab_accept_epoch(struct zab *, int64_t epoch);
void zab_append(struct zab *, json_t *entry);
/* Takes a history and its epoch in one step. Returns false, and changes nothing, if the tail does not fit. */
bool zab_adopt(struct zab *, const struct zab_tail *);

/* Delivers the transactions up to this zxid, as far as the history has them. */
void zab_deliver(struct zab *, int64_t committed);
/* Takes up what an earlier process has stored. Returns how often the node has started before. */
int64_t zab_load(struct zab *);

/* ---- messages.c ---------------------------------------------------------- */

void zab_send(struct zab *, int to, enum zab_type, const struct zab_message *);
/* Handles the body of a message, which may have waited for its turn. */
void zab_handle(struct zab *, int from, json_t *body);
extern const struct wire_member zab_tail_members[];

#endif
