/*
 * The state of HotStuff, its messages, and what its files call of each other.
 *
 * Why it works. Of n nodes at most f lie. A quorum is so large that any two of them share an honest node. Leaders
 * propose blocks, the paper's "nodes", which form a tree. The votes of a quorum for a block are a quorum certificate, a
 * QC, and every block carries the QC of its parent:
 *
 *	b  <-  b'  <-  b''  <-  b*
 *
 * 1. An honest node votes at rising heights only. So at most one block of a height gets a QC.
 * 2. A node that sees b* locks b', two blocks down. It then votes only for blocks that extend b', or whose parent is
 *    higher than b'.
 * 3. It commits b if b, b' and b'' have consecutive heights. A quorum has voted for b'', and so has locked b. Take the
 *    lowest block above b that has a QC and does not extend b. By 1 it is above b'', and its parent is below b. So by 2
 *    no honest node of that quorum has voted for it, and it has no QC after all.
 *
 * None of this depends on who leads, or when. That is left to the pacemaker. It divides the heights into terms, and
 * node t mod n leads all heights of term t. If a leader fails, the rest of its term is skipped. The paper fills such a
 * gap with blank blocks, and has a view for each height.
 *
 *	hotstuff_request	client's node to all	perform this command			pending.h
 *	hotstuff_proposal	leader to all		this block extends the highest QC	chain.c
 *	hotstuff_vote		all to next leader	I vote for no other at this height
 *	hotstuff_timeout	all to all		I want this term to begin		pacemaker.c
 *	hotstuff_new_view	all to new leader	it has begun; my highest QC
 *	hotstuff_checkpoint	all to block's leader	my state after this block		checkpoint.c
 *	hotstuff_stable		that leader to all	a quorum has this state
 *	hotstuff_status		any to all		I wait, and have come so far		status.c
 *	hotstuff_blocks		in answer		you lack these
 *
 * A vote for b'' also goes to the nodes whose clients wait for b, and takes the place of a reply.
 *
 * Signed things must be passed on exactly as they are. So their structs keep the JSON that they were decoded from, and
 * their other pointers point into it. Arguments are borrowed unless it says otherwise.
 */
#ifndef HOTSTUFF_INTERNAL_H
#define HOTSTUFF_INTERNAL_H

#include <assert.h>

#include "fingerprint.h"
#include "hotstuff.h"
#include "leader_timeout.h"
#include "pending.h"
#include "record_log.h"
#include "sessions.h"
#include "signed.h"
#include "wire.h"

/* So many empty blocks must follow a block directly before all nodes see that it is committed: b', b'' and b*. */
constexpr int HOTSTUFF_FLUSH = 3;

/* ---- messages ------------------------------------------------------------ */

/* Names a block, or the snapshot after one. The genesis block b0 is {0, 0}. */
struct hotstuff_id {
	int64_t height, digest;
};

enum hotstuff_subject { SUBJECT_BLOCK, SUBJECT_SNAPSHOT, SUBJECTS };

struct hotstuff_vote {
	struct hotstuff_id id;
	int64_t signature;
};

/* The proof that a quorum has voted for the same block, or for the same snapshot. */
struct hotstuff_qc {
	struct hotstuff_id id;
	json_t *signatures; /* by the voter's id */
	json_t *json;
};

struct hotstuff_block {
	struct hotstuff_id id;
	struct hotstuff_qc justify; /* of its parent */
	json_t *cmd;                /* an array of signed requests */
	json_t *json;
	int quiet; /* in the tree: how many empty blocks end here, each directly above its parent */
};

/* The most frequent types come first. */
enum hotstuff_type {
	MESSAGE_PROPOSAL,
	MESSAGE_VOTE,
	MESSAGE_CHECKPOINT,
	MESSAGE_STABLE,
	MESSAGE_STATUS,
	MESSAGE_BLOCKS,
	MESSAGE_TIMEOUT,
	MESSAGE_NEW_VIEW,
};

/* messages.c says which members each type has. */
struct hotstuff_message {
	int signer;
	json_t *json; /* as it came */

	json_t *block;
	struct hotstuff_id id; /* what a vote is for */
	struct hotstuff_qc qc;

	int64_t term, wanted, executed; /* of the sender */
	struct hotstuff_id leaf;

	json_t *blocks;            /* a part of a branch, the highest block first; `qc` is of that block */
	json_t *stable, *snapshot; /* the sender's stable checkpoint: its QC, and what that proves */
};

typedef void hotstuff_handler_fn(struct hotstuff *, const struct hotstuff_message *);

/* ---- state --------------------------------------------------------------- */

struct hotstuff_peer {
	struct hotstuff_vote votes[SUBJECTS]; /* the highest ones that it has sent here */
	int64_t wanted;                       /* the highest term that it wants */
	int64_t new_view_term, new_view_qc;   /* of its last NEW-VIEW: the term, and the height of the QC */
	int64_t help_ms;                      /* its status is not answered before this time */
	int64_t replaced_in;                  /* the term after its last one that timed out; 0: none did */
};

/* The state after a block, as {"block", "state"}. */
struct hotstuff_snapshot {
	struct hotstuff_id id; /* the block's height, and the digest of the whole */
	json_t *json;          /* NULL: there is none */
};

struct hotstuff_pacemaker {
	int64_t term;       /* the last one that the node has seen begin */
	int64_t timeout_ms; /* how long the leader may take for its next step */
	int64_t since_ms;   /* when it took the last one, or the node had nothing to wait for */
	int64_t longest_ms; /* the longest step while the oldest request has waited */
	int steps;          /* and how many there were */
};

struct hotstuff {
	struct node *node;
	int faulty; /* f */
	int quorum;
	int64_t term_heights, interval; /* HOTSTUFF_TERM and HOTSTUFF_CHECKPOINT, or less: see node_limit() */
	struct sessions sessions;
	struct record_log records;
	struct hotstuff_peer *peers; /* by node, with this one */
	uint64_t timer;

	/* The tree. The first block is its root: b0, or that of the stable checkpoint. Parents precede children. */
	struct hotstuff_block *blocks;
	size_t block_count, block_capacity;
	struct hotstuff_block early[HOTSTUFF_EARLY]; /* proposals that are not in it yet, by height; json NULL: none */

	struct hotstuff_id voted; /* the last block that the node has voted for; its height is the paper's vheight */
	struct hotstuff_id b_lock, b_exec;
	struct hotstuff_qc qc_high; /* the highest QC whose block has been in the tree; that block is b_leaf */
	struct hotstuff_pacemaker pacemaker;

	struct hotstuff_snapshot latest; /* this node's last checkpoint, unless that is stable */
	struct hotstuff_qc latest_qc;    /* the highest QC of any snapshot */
	json_t *stable;                  /* the snapshot after the root; NULL if that is b0 */
	struct hotstuff_qc stable_qc;

	struct pending pending;
	int64_t status_ms; /* when the node last sent its status */
};

/* ---- hotstuff.c ---------------------------------------------------------- */

/* Takes all steps that have become possible. Most handlers only take note, and this follows each of them. */
void hotstuff_advance(struct hotstuff *);

/* ---- requests.c ---------------------------------------------------------- */

/* Sets up `pending`. */
void hotstuff_requests_init(struct hotstuff *);
/* Returns whether a block has a request of that node's clients. */
bool hotstuff_has_request_of(const struct hotstuff *, const struct hotstuff_block *, int owner);
/* Executes the block after b_exec, and answers this node's clients. */
void hotstuff_execute(struct hotstuff *, const struct hotstuff_block *);
/* Removes executed requests from the pending ones. */
void hotstuff_forget_done(struct hotstuff *);

/* ---- chain.c ------------------------------------------------------------- */

/* The paper's update(b*), given the valid QC that b* carries. Does nothing unless its block is in the tree. */
void hotstuff_update(struct hotstuff *, const struct hotstuff_qc *);
hotstuff_handler_fn hotstuff_on_proposal;
/* Handles a proposal whose parent and term have come. Returns false if there is none. */
bool hotstuff_deliver(struct hotstuff *);
/* Sends this node's last vote to the leader of the next height. */
void hotstuff_send_vote(struct hotstuff *);
/* Makes a QC of the block that this node last voted for. Returns false if it has one, or too few votes. */
bool hotstuff_count_votes(struct hotstuff *);
/* Proposes a block at this height, on top of b_leaf. */
void hotstuff_propose(struct hotstuff *, int64_t height);

/* ---- tree.c -------------------------------------------------------------- */

/* Pointers to blocks of the tree are valid until it changes. */

bool hotstuff_is_same(struct hotstuff_id, struct hotstuff_id);
/* Returns that block of the tree, or NULL. */
const struct hotstuff_block *hotstuff_find(const struct hotstuff *, struct hotstuff_id);
/* Returns a block's parent, or NULL if that is not in the tree. */
const struct hotstuff_block *hotstuff_parent(const struct hotstuff *, const struct hotstuff_block *);
/* Returns whether any block of the tree has this height. */
bool hotstuff_has_height(const struct hotstuff *, int64_t height);
/* Returns whether a block is `ancestor`, or descends from it within the tree. */
bool hotstuff_extends(const struct hotstuff *, const struct hotstuff_block *, struct hotstuff_id ancestor);
/* Adds and stores a block whose parent is in the tree, unless it is there already. */
void hotstuff_add(struct hotstuff *, const struct hotstuff_block *);
/* Makes a block the root, and forgets all that do not descend from it. The block need not be in the tree. */
void hotstuff_set_root(struct hotstuff *, const struct hotstuff_block *);

/* ---- certificate.c ------------------------------------------------------- */

/* Signs this node's vote, and sends it to the node that collects such votes. That may be this one. */
void hotstuff_cast_vote(struct hotstuff *, enum hotstuff_subject, struct hotstuff_id, int collector);
hotstuff_handler_fn hotstuff_on_vote, hotstuff_on_checkpoint;
/* The paper's QC(V). Returns false unless a quorum has voted for `id`. Otherwise the caller releases qc->json. */
bool hotstuff_certify(const struct hotstuff *, enum hotstuff_subject, struct hotstuff_id, struct hotstuff_qc *);
/* Returns the QC of b0, which has no votes. The caller releases its JSON. */
struct hotstuff_qc hotstuff_genesis_qc(const struct node *);
/* Checks a QC: it needs the signatures of a quorum, unless it is that of b0. */
bool hotstuff_qc_is_valid(const struct hotstuff *, enum hotstuff_subject, const struct hotstuff_qc *);
/* Replaces a QC that the caller owns by a copy of another. */
void hotstuff_qc_set(struct hotstuff_qc *, const struct hotstuff_qc *other);

/* ---- pacemaker.c --------------------------------------------------------- */

int64_t hotstuff_term_of(const struct hotstuff *, int64_t height);
/* The paper's getLeader(). */
int hotstuff_leader(const struct hotstuff *, int64_t term);
/* Returns the node that proposes at this height. */
int hotstuff_leader_at(const struct hotstuff *, int64_t height);
/* Goes on to the term of the next height, if this is the last height of a term, or the node was in an earlier one. */
void hotstuff_pass_height(struct hotstuff *, int64_t height);
/* The paper's updateQCHigh(). */
void hotstuff_update_qc_high(struct hotstuff *, const struct hotstuff_qc *);
/* The paper's onBeat(): proposes a block if this node leads and may. Returns whether it has. */
bool hotstuff_beat(struct hotstuff *);
/* Sends qc_high to the leader of this term, unless that has no more need of it. */
void hotstuff_send_new_view(struct hotstuff *);
hotstuff_handler_fn hotstuff_on_timeout, hotstuff_on_new_view;
/* Tells the pacemaker that the oldest pending request is executed. */
void hotstuff_oldest_done(struct hotstuff *);
/* Gives up on a leader that takes too long. */
void hotstuff_pacemaker_tick(struct hotstuff *);

/* ---- checkpoint.c -------------------------------------------------------- */

/* Votes on the state after the block that was just executed, if that is a checkpoint. */
void hotstuff_take_checkpoint(struct hotstuff *, const struct hotstuff_block *);
hotstuff_handler_fn hotstuff_on_stable;
/* Makes this node's last checkpoint the stable one, if a quorum has voted for it. */
void hotstuff_stabilize(struct hotstuff *);
/* Jumps to a snapshot (may be NULL) above b_exec. Returns false unless the QC (may be NULL) proves it. */
bool hotstuff_install(struct hotstuff *, json_t *qc, json_t *snapshot);

/* ---- status.c ------------------------------------------------------------ */

/* Repeats requests, and asks for help while nothing moves. */
void hotstuff_status_tick(struct hotstuff *);
hotstuff_handler_fn hotstuff_on_status, hotstuff_on_blocks;

/* ---- messages.c ---------------------------------------------------------- */

/* Signs a message, and sends it as signed_send() does. */
void hotstuff_send(struct hotstuff *, int to, enum hotstuff_type, const struct hotstuff_message *);
/* Returns a vote as a new message, without a signature. */
json_t *hotstuff_encode_vote(const struct node *, enum hotstuff_subject, struct hotstuff_id);
/* Returns false if a value (may be NULL) does not have the form of a block. */
bool hotstuff_decode_block(const struct hotstuff *, json_t *, struct hotstuff_block *);
/* Messages and records have the same forms of these structs. */
extern const struct wire_member hotstuff_id_members[], hotstuff_qc_members[], hotstuff_block_members[];

/* ---- records.c ----------------------------------------------------------- */

/* Each stores a change that the state has already, before any message of this turn leaves. */
void hotstuff_store_block(struct hotstuff *, const struct hotstuff_block *);
void hotstuff_store_vote(struct hotstuff *);
void hotstuff_store_term(struct hotstuff *);
void hotstuff_store_snapshot(struct hotstuff *);
/* Takes up what an earlier process has stored. */
void hotstuff_load(struct hotstuff *);

/* ---- safety.c ------------------------------------------------------------ */

/* These end a simulation if an invariant is broken. */

/* No other block of this height has a QC. */
void hotstuff_check_certified(const struct hotstuff *, struct hotstuff_id);
/* This node has voted for no other block of this height, not before a restart either. */
void hotstuff_check_voted(const struct hotstuff *, struct hotstuff_id);
/* At each vote and start: the lock never moves back, and is as high as the last vote demands. */
void hotstuff_check_lock(const struct hotstuff *);
/* All nodes execute the same block after b_exec, and it is a child of b_exec. */
void hotstuff_check_executed(const struct hotstuff *, const struct hotstuff_block *);
/* All nodes have the same snapshot at a checkpoint. */
void hotstuff_check_snapshot(const struct hotstuff *, struct hotstuff_id);

#endif
