/*
 * The state of Tendermint, its messages, and what its files call of each other.
 *
 * Why it works. Of n nodes at most f lie. A quorum is so large that any two of them share an honest node. The nodes
 * decide one block for each height, in as many rounds as that takes. In each round they prevote, and then precommit,
 * for the proposer's block or for nil. The prevotes of a quorum for a block are a polka.
 *
 * 1. An honest node prevotes once in a round. So a round has a polka for at most one block.
 * 2. A node precommits a block only if it has seen that polka. It is then locked: in later rounds it prevotes for
 *    another block only if it is shown a polka for that, from a round that is no earlier than its lock.
 * 3. A block is decided when a quorum has precommitted it in one round. The honest nodes of that quorum are locked on
 *    it, and every later polka needs one of them. The first polka for another block would need an earlier one. So
 *    there is none, and no other block is ever decided.
 *
 * Why it ends. A proposer proposes the block of the latest polka that it has seen, its valid value. Once it knows the
 * latest of all, every lock gives way.
 *
 *	request		client's node to all	perform this command				pending.h
 *	proposal	proposer to all		this block, perhaps with a polka for it		consensus.c
 *	prevote		all to all		I accept this block, or nil
 *	precommit	all to all		I have seen a polka and am locked, or nil
 *	status		any to all		I wait, and have come so far			gossip.c
 *	polka		in answer		a later valid value than yours; also to the next proposer
 *	decisions	in answer		the blocks that you lack, perhaps with a snapshot
 *
 * Every message is signed. Arguments are borrowed unless it says otherwise.
 */
#ifndef TENDERMINT_INTERNAL_H
#define TENDERMINT_INTERNAL_H

#include <assert.h>

#include "fingerprint.h"
#include "pending.h"
#include "signed.h"
#include "tendermint.h"
#include "wire.h"

constexpr int TENDERMINT_NIL = 0; /* in place of a block's id, which is its fingerprint */
constexpr int32_t TENDERMINT_ROUND_MAX = INT32_MAX;

/* ---- messages ------------------------------------------------------------ */

/* The first three are also the steps of a round. */
enum tendermint_type { PROPOSAL, PREVOTE, PRECOMMIT, STEPS, STATUS = STEPS, POLKA, DECISIONS };

/*
 * A block, with the votes of a quorum for it in one round: prevotes for a polka, or precommits for a decision. A block
 * is {"requests": [...]}. At every TENDERMINT_CHECKPOINT-th height it also has "state", the fingerprint of the snapshot
 * before it.
 */
struct tendermint_certificate {
	json_t *json; /* NULL: there is none. The others point into it */
	int64_t height, round;
	json_t *block;
	json_t *signatures; /* by the voter's id */
};

/* messages.c says which members each type has. */
struct tendermint_message {
	enum tendermint_type type;
	int signer;
	json_t *json; /* as it was signed; NULL: there is no such message. The others point into it */

	int64_t height, round;
	int64_t id;                          /* of the block that it proposes, or votes for */
	json_t *block;                       /* of a proposal without a polka */
	struct tendermint_certificate polka; /* its round is the paper's vr */
	int64_t valid_round;                 /* of a status */
	json_t *decisions, *snapshot;
};

typedef void tendermint_handler_fn(struct tendermint *, const struct tendermint_message *);

/* ---- state --------------------------------------------------------------- */

/* The paper keeps all messages. A liar could send any number, so here a node keeps two of each step from each peer. */
struct tendermint_peer {
	struct tendermint_message now[STEPS];   /* of this node's height and round */
	struct tendermint_message later[STEPS]; /* the latest one beyond that */
	int64_t helped_ms;                      /* when its status was last answered */
};

/* What a node must not forget within a height. */
struct tendermint_promises {
	int64_t height, round;
	enum tendermint_type step;
	bool has_proposed;
	int64_t prevote, precommit; /* of this round; -1: none yet */
	int64_t locked_id, locked_round;
};

struct tendermint {
	struct node *node;
	int faulty; /* f */
	int quorum;
	int64_t interval; /* TENDERMINT_CHECKPOINT, or less: see node_limit() */
	bool forgets_locks;
	struct sessions sessions;
	struct pending pending;
	struct record_log records;
	struct tendermint_peer *peers; /* by node, with this one */
	uint64_t timer;

	/* The paper's variables. A round of -1 stands for none. */
	struct tendermint_promises at;
	struct tendermint_certificate valid; /* validValue and validRound */
	uint64_t timeouts[STEPS];            /* of this round; 0: not scheduled yet */

	json_t *decisions;     /* their certificates, from the last checkpoint on */
	json_t *snapshot;      /* the state before the first of them; NULL: that is the initial state */
	json_t *next_snapshot; /* the state now, if this height is a checkpoint; otherwise NULL */
	int64_t next_digest;   /* its fingerprint */

	int64_t status_ms; /* when it last sent its status */
};

/* ---- consensus.c --------------------------------------------------------- */

/* Follows the paper's rules until none applies. Handlers only take note of their messages, and this follows each. */
void tendermint_advance(struct tendermint *);
/* Begins round 0 of a height, without a lock or a valid value. */
void tendermint_start_height(struct tendermint *, int64_t height);
/* Sends this node's vote of a step, if it has one, to a node or to SIGNED_TO_ALL. */
void tendermint_send_vote(struct tendermint *, enum tendermint_type step, int to);
/* Makes a polka of this height the valid value. */
void tendermint_set_valid(struct tendermint *, const struct tendermint_certificate *);

/* ---- votes.c ------------------------------------------------------------- */

int tendermint_proposer(const struct tendermint *, int64_t height, int64_t round);
/* Keeps a proposal or a vote, unless it is too old, or its sender has sent another for that step. */
tendermint_handler_fn tendermint_keep;
/* Forgets the messages of the last round, and brings in those of the new one. */
void tendermint_turn_round(struct tendermint *);
/* Returns how many nodes have voted for this id in this round. */
int tendermint_count(const struct tendermint *, enum tendermint_type step, int64_t id);
/* Returns how many have voted for anything, or are past this round. */
int tendermint_count_any(const struct tendermint *, enum tendermint_type step);
/* Returns the highest round of this height that more than f nodes have reached, or this one if that is higher. */
int64_t tendermint_reached_round(const struct tendermint *);

/* Makes a certificate from the votes of this round. The caller releases its JSON. */
struct tendermint_certificate tendermint_certify(const struct tendermint *, enum tendermint_type step, json_t *block);
/* Returns whether a quorum has signed a certificate's votes. */
bool tendermint_is_certified(
    const struct tendermint *, enum tendermint_type step, const struct tendermint_certificate *);

/* ---- blocks.c ------------------------------------------------------------ */

/* The paper's getValue(): returns a new block of pending requests. */
json_t *tendermint_make_block(struct tendermint *);
/* The paper's valid(), for this height. */
bool tendermint_is_valid(const struct tendermint *, json_t *block);
/* Executes the block of this height, answers this node's clients, and begins the next height. */
void tendermint_decide(struct tendermint *, const struct tendermint_certificate *);
/* Takes a decision of this height, or of a later checkpoint with its snapshot (may be NULL). Returns whether it has. */
bool tendermint_adopt(struct tendermint *, json_t *decision, json_t *snapshot);

/* ---- gossip.c ------------------------------------------------------------ */

/* Repeats requests, and asks for help while one has waited too long. */
void tendermint_gossip_tick(struct tendermint *);
tendermint_handler_fn tendermint_on_status, tendermint_on_polka, tendermint_on_decisions;

/* ---- messages.c ---------------------------------------------------------- */

/* Returns a message of that type as JSON (a new reference), without a signature. */
json_t *tendermint_encode(const struct tendermint *, enum tendermint_type, const struct tendermint_message *);
/* Signs a message, and sends it as signed_send() does. This node keeps its own proposals and votes, too. */
void tendermint_send(struct tendermint *, int to, enum tendermint_type, const struct tendermint_message *);
extern const struct wire_member tendermint_certificate_members[];

/* ---- records.c ----------------------------------------------------------- */

/* Each stores a change that the state has already, before any message of this turn leaves. */
void tendermint_store_promises(struct tendermint *);
void tendermint_store_valid(struct tendermint *);
/* The snapshot is that from before the decision, if the node has jumped there; otherwise NULL. */
void tendermint_store_decision(struct tendermint *, json_t *decision, json_t *snapshot);
/* Takes up what an earlier process has stored. */
void tendermint_load(struct tendermint *);

#endif
