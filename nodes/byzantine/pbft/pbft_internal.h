/*
 * The state of PBFT, its messages, and what its files call of each other.
 *
 * Why it works. Of n nodes at most f lie. A quorum is so large that any two of them share f + 1 nodes, and so an honest
 * one. Time is divided into views; the primary of view v is node v mod n. It proposes a batch of requests for each
 * slot, which is the paper's sequence number. Nobody takes its word for that:
 *
 * 1. An honest node sends one PREPARE for a slot in a view. So at most one batch gets the prepares of a quorum, even if
 *    the primary proposes several. A node that has seen them has the batch "prepared", and sends a COMMIT.
 * 2. The commits of a quorum show that a quorum has the batch prepared. It is "committed" then, and is executed.
 * 3. A new view rests on the VIEW-CHANGE messages of a quorum, which show what their senders have prepared. One of them
 *    is an honest node of step 2. So every committed batch keeps its slot in all later views.
 *
 * Every message is signed, and counts for its signer, whoever brings it. So the votes of a quorum are a certificate
 * that convinces any other node. A liar can hide a certificate, but cannot make one up.
 *
 *	pbft_request		client's node to all	perform this command			pending.h
 *	pbft_pre_prepare	primary to all		this batch gets this slot		agreement.c
 *	pbft_prepare		all to all		I vote for no other batch there
 *	pbft_commit		all to all		I have the prepares of a quorum
 *	pbft_reply		all to client's node	I have executed it, with this result	requests.c
 *	pbft_checkpoint		all to all		my state after this slot		checkpoint.c
 *	pbft_view_change	all to all		I leave the view, with these proofs	view_change.c
 *	pbft_new_view		new primary to all	a quorum has left it
 *	pbft_status		any to all		I wait, and have come so far		status.c
 *	pbft_missed		in answer		you lack these
 *
 * Signed things must be passed on exactly as they are. So their structs keep the JSON that they were decoded from, and
 * their other pointers point into it. Arguments are borrowed unless it says otherwise.
 */
#ifndef PBFT_INTERNAL_H
#define PBFT_INTERNAL_H

#include <assert.h>

#include "fingerprint.h"
#include "leader_timeout.h"
#include "pbft.h"
#include "pending.h"
#include "record_log.h"
#include "sessions.h"
#include "signed.h"
#include "wire.h"

/* ---- messages ------------------------------------------------------------ */

/* The most frequent types come first. */
enum pbft_type {
	MESSAGE_PREPARE,
	MESSAGE_COMMIT,
	MESSAGE_PRE_PREPARE,
	MESSAGE_REPLY,
	MESSAGE_CHECKPOINT,
	MESSAGE_STATUS,
	MESSAGE_MISSED,
	MESSAGE_VIEW_CHANGE,
	MESSAGE_NEW_VIEW,
};

/* messages.c says which members each type has. */
struct pbft_message {
	int signer;
	json_t *json; /* as it came */

	int64_t view, slot, digest;
	json_t *batch; /* an array of signed requests */

	struct request_id id; /* the paper's client and timestamp */
	json_t *result;

	json_t *checkpoint;           /* the certificate of the sender's stable one; null for slot 0 */
	json_t *state;                /* the snapshot after it */
	json_t *prepared, *committed; /* arrays of certificates */
	json_t *changes;              /* an array of VIEW-CHANGE messages */

	int64_t stable, executed; /* of the sender */
	json_t *wanted;           /* {node: view}: who wants a later view, as far as the sender knows */
};

typedef void pbft_handler_fn(struct pbft *, const struct pbft_message *);

/* ---- votes and proofs ---------------------------------------------------- */

enum pbft_phase { VOTE_PREPARE, VOTE_COMMIT, VOTE_CHECKPOINT, VOTE_PHASES };

/* A PREPARE, COMMIT or CHECKPOINT. A checkpoint belongs to no view: its votes name view 0. */
struct pbft_vote {
	enum pbft_phase phase;
	int64_t view, slot;
	int64_t digest; /* of the batch, or of the state after the slot; 0: there is no vote */
	int64_t signature;
};

/* The proof that a quorum has cast the same vote. */
struct pbft_certificate {
	enum pbft_phase phase;
	int64_t view, slot, digest;
	json_t *signatures; /* by the voter's id */
	json_t *batch;      /* with that digest; a checkpoint has none */
	json_t *json;       /* NULL: there is no certificate */
};

struct pbft_view_change {
	int64_t view;                                  /* that the sender wants */
	struct pbft_certificate checkpoint;            /* C: its stable one. Slot 0 needs no certificate */
	struct pbft_certificate prepared[PBFT_WINDOW]; /* P: of later slots, in their order */
	int prepared_count;
	json_t *json;
};

/* The paper's O, the pre-prepares, is not sent: every node works it out from V. */
struct pbft_new_view {
	int64_t view;
	struct pbft_view_change *changes; /* V: in the order of their signers; allocated */
	int change_count;
	json_t *json;
};

/* ---- state --------------------------------------------------------------- */

/* What the paper's log has about one sequence number. */
struct pbft_slot {
	json_t *batch; /* pre-prepared in the node's view; NULL: none */
	int64_t digest;
	struct pbft_vote *votes[VOTE_PHASES]; /* by node: the vote of its highest view */
	struct pbft_certificate prepared;     /* of the highest view in which the slot has prepared here */
	struct pbft_certificate committed;    /* this batch is final */
	json_t *state;                        /* at a checkpoint: the snapshot after this slot */
};

struct pbft_peer {
	struct pbft_view_change view_change; /* its message with the highest view; view 0: none */
	int64_t help_ms;                     /* its status is not answered before this time */
};

struct pbft {
	struct node *node;
	int faulty; /* f */
	int quorum;
	int64_t interval, window; /* PBFT_CHECKPOINT and PBFT_WINDOW, or less: see node_limit() */
	struct sessions sessions;
	struct record_log records;
	struct pbft_peer *peers; /* by node, with this one */
	uint64_t timer;

	int64_t view;                  /* the last one that the node has seen begin */
	int64_t wanted;                /* if this is higher, the node has left `view`: it listens, but casts no votes */
	struct pbft_new_view new_view; /* the message that began `view`; empty in view 0 */
	int64_t carried;               /* max-s: up to this slot that message says what is proposed */

	int64_t stable;                      /* h, the low water mark. The high one, H, is stable + window */
	struct pbft_certificate checkpoint;  /* of that slot, unless it is 0 */
	json_t *state;                       /* the snapshot after it */
	struct pbft_slot slots[PBFT_WINDOW]; /* a ring of those between the water marks */
	int64_t executed;

	struct pending pending;

	int64_t timeout_ms;
	int64_t view_ms;    /* the time for a new view until it executes a request; 0: it has, and timeout_ms counts */
	int64_t waiting_ms; /* since when the node waits for the oldest request, or for the new view */
	int64_t moved_ms;   /* when it last made progress, or had nothing to wait for */
	int64_t status_ms;  /* when it last sent its status */
	int64_t relayed_ms; /* when it last passed the oldest request on */
};

/* ---- pbft.c -------------------------------------------------------------- */

int pbft_primary(const struct pbft *, int64_t view);
/* Returns whether this node has asked for a later view than the one that it is in. */
bool pbft_has_left(const struct pbft *);
/* Returns whether this node is the primary of its view, and has not left it. */
bool pbft_leads(const struct pbft *);
/* Returns whether a slot is between the water marks. */
bool pbft_in_window(const struct pbft *, int64_t slot);
/* Returns what the node knows of such a slot. */
struct pbft_slot *pbft_slot(struct pbft *, int64_t slot);
/* Forgets all of it. */
void pbft_clear_slot(const struct pbft *, struct pbft_slot *);
/* Executes and proposes all that it can. Handlers only take note, and this follows each of them. */
void pbft_advance(struct pbft *);

/* ---- requests.c ---------------------------------------------------------- */

/* Sets up `pending`. */
void pbft_requests_init(struct pbft *);
pbft_handler_fn pbft_on_reply;
/* Executes the next slot. Returns false if that is not committed. */
bool pbft_execute(struct pbft *);
/* Removes executed requests from the pending ones. */
void pbft_forget_done(struct pbft *);
/* Repeats requests. */
void pbft_requests_tick(struct pbft *);

/* ---- agreement.c --------------------------------------------------------- */

/* At the primary: proposes one batch. Returns false if it has no request or no slot for one. */
bool pbft_propose(struct pbft *);
pbft_handler_fn pbft_on_pre_prepare, pbft_on_prepare, pbft_on_commit;
/* Accepts a batch for a slot in this view, unless the slot has one or is outside the window. */
void pbft_accept(struct pbft *, int64_t slot, json_t *batch);
/* These keep a valid certificate of prepares or commits, if its slot is in the window. */
void pbft_prepared(struct pbft *, const struct pbft_certificate *);
void pbft_committed(struct pbft *, const struct pbft_certificate *);

/* ---- votes.c ------------------------------------------------------------- */

/* Returns a vote as a new message, without a signature. */
json_t *pbft_encode_vote(const struct pbft *, const struct pbft_vote *);
/* Signs, notes and sends this node's vote for a slot in the window. */
void pbft_cast_vote(struct pbft *, struct pbft_vote);
/* Returns this node's vote in such a slot. */
const struct pbft_vote *pbft_own_vote(struct pbft *, enum pbft_phase, int64_t slot);
/* Notes another node's vote. Returns false if it is outside the window, or of an earlier view than its last one. */
bool pbft_note_vote(struct pbft *, enum pbft_phase, const struct pbft_message *);
/* Returns whether two votes for one phase and slot say the same. */
bool pbft_votes_agree(const struct pbft_vote *, const struct pbft_vote *);
/* Returns whether a quorum has voted so. */
bool pbft_has_quorum(struct pbft *, const struct pbft_vote *);

/* ---- certificate.c ------------------------------------------------------- */

/* Makes the certificate of a vote that has a quorum. The caller clears it. */
struct pbft_certificate pbft_certify(struct pbft *, const struct pbft_vote *);
/* Returns false if a value (may be NULL) does not have the form of a certificate of that phase. */
bool pbft_decode_certificate(const struct pbft *, json_t *, enum pbft_phase, struct pbft_certificate *);
/* Checks a certificate: it needs the signatures of a quorum, and the batch that has their digest. */
bool pbft_certificate_is_valid(const struct pbft *, const struct pbft_certificate *);
/* Does both. */
bool pbft_read_certificate(const struct pbft *, json_t *, enum pbft_phase, struct pbft_certificate *);
/* Replaces a certificate that the caller owns by a copy of another. */
void pbft_certificate_set(struct pbft_certificate *, const struct pbft_certificate *other);
void pbft_certificate_clear(struct pbft_certificate *);

/* ---- checkpoint.c -------------------------------------------------------- */

/* Votes on the state after the slot that was just executed. */
void pbft_take_checkpoint(struct pbft *);
pbft_handler_fn pbft_on_checkpoint;
/* Makes the checkpoint of a valid certificate the stable one, if it is a later one and the node has executed it. */
void pbft_stabilize(struct pbft *, const struct pbft_certificate *);
/* The same, but a node that lags jumps to `state`, if that is there and has the certificate's digest. */
void pbft_catch_up(struct pbft *, const struct pbft_certificate *, json_t *state);

/* ---- view_change.c ------------------------------------------------------- */

/* Stops voting in all views below that one, and says so. */
void pbft_leave(struct pbft *, int64_t view);
pbft_handler_fn pbft_on_view_change, pbft_on_new_view;
/* Accepts the batches that the view has carried over, as far as they are in the window. */
void pbft_carry_over(struct pbft *);
/* Gives up on a primary that takes too long. */
void pbft_view_tick(struct pbft *);

/* ---- status.c ------------------------------------------------------------ */

/* Asks for help while nothing moves. */
void pbft_status_tick(struct pbft *);
pbft_handler_fn pbft_on_status, pbft_on_missed;

/* ---- messages.c ---------------------------------------------------------- */

/* Returns a new message, without a signature. */
json_t *pbft_encode(const struct pbft *, enum pbft_type, const struct pbft_message *);
/* Signs a message, and sends it as signed_send() does. */
void pbft_send(struct pbft *, int to, enum pbft_type, const struct pbft_message *);
/* Reads a message that is part of another, or a record. Returns false unless it has that type, and is signed. */
bool pbft_decode(const struct pbft *, enum pbft_type, json_t *, struct pbft_message *);

/* ---- records.c ----------------------------------------------------------- */

/* Each stores a change that the state has already, before any message of this turn leaves. */
void pbft_store_accepted(struct pbft *, int64_t slot);
void pbft_store_prepared(struct pbft *, int64_t slot);
void pbft_store_committed(struct pbft *, int64_t slot);
void pbft_store_stable(struct pbft *);
void pbft_store_stable_with_state(struct pbft *);
void pbft_store_wanted(struct pbft *);
void pbft_store_new_view(struct pbft *);
/* Takes up what an earlier process has stored. */
void pbft_load(struct pbft *);

/* ---- safety.c ------------------------------------------------------------ */

/* Tells a simulation that a batch is committed. */
void pbft_claim_committed(const struct pbft *, const struct pbft_certificate *);
/* Ends it if an earlier view has committed a batch in a slot, and this view does not carry that digest over. */
void pbft_check_carried(const struct pbft *, int64_t slot, int64_t digest);
/* Ends it if another node's state had another digest after the slot that this one has just executed. */
void pbft_check_state(const struct pbft *, int64_t digest);

#endif
